package loop

import (
	"errors"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
)

// market is a world with a clock, a door, a shop and grants.
type market struct {
	Traders []trader `show:"all"`
	Now     game.Time
	Rung    []game.Time // when each bell has rung
	Back    bool        // the time has gone back
	Refused []string    // players of grants
	Closed  bool
}

type trader struct {
	Number uint32 `show:"player"`
	Purse  wallet `show:"own"`
}

type (
	wallet struct {
		Gold int32 `show:"own"`
	}
	bell struct{}
)

var (
	gold  = structs.Grant[int32]{Name: "gold"}
	till  = structs.Service[uint32, int32]{Name: "till"}
	coach = structs.Transfer[struct{}]{Name: "gift"}
)

func (m *market) purse(player uint32) *wallet {
	for i := range m.Traders {
		if m.Traders[i].Number == player {
			return &m.Traders[i].Purse
		}
	}
	return nil
}

func marketDef() game.Def {
	type tick = structs.Tick
	return structs.Rules[market]{
		Def: game.Def{Name: "market", Version: 1, Exact: true, Clock: true, Saves: true, Seats: 4},
		Door: func(m *market, v game.Visitor) error {
			switch {
			case v.ID == "cursed":
				panic("boom")
			case v.ID != "owner" && (m.Closed || v.Free <= 1):
				return errors.New("not today")
			}
			return nil
		},
		Join: func(m *market, _ *tick, p game.Player) { m.Traders = append(m.Traders, trader{Number: p.Number}) },
		Step: func(m *market, t *tick) { m.Back, m.Now = m.Back || t.Now() < m.Now, t.Now() },
		Commands: []structs.Handler[market]{
			structs.Command("ring", func(_ *market, t *tick, _ uint32, after game.Time) error {
				t.At(t.Now()+after, bell{})
				return nil
			}),
			structs.Command("close", func(m *market, _ *tick, _ uint32, _ struct{}) error {
				m.Closed = true
				return nil
			}),
			structs.Command("pay", func(_ *market, t *tick, _ uint32, to string) error {
				gold.Send(t, to, 5)
				t.AddPoints("paid", "a", 5)
				return nil
			}),
			structs.Command("go", func(_ *market, t *tick, player uint32, _ struct{}) error {
				coach.Send(t, game.Destination{Name: "far"}, struct{}{}, player)
				return nil
			}),
			structs.Await("buy", till, func(_ *market, _ *tick, player uint32, _ struct{}) (uint32, error) {
				return player, nil
			}),
		},
		Handlers: []structs.Handler[market]{
			structs.PlayerSave((*market).purse),
			structs.Timer(func(m *market, t *tick, _ bell) { m.Rung = append(m.Rung, t.Now()) }),
			structs.Receive(gold, func(m *market, _ *tick, player uint32, amount int32) error {
				if m.purse(player).Gold += amount; amount == 13 {
					panic("boom")
				} else if m.purse(player).Gold > 100 {
					return errors.New("the purse is full")
				}
				return nil
			}),
			structs.GrantOutcome(gold, func(m *market, _ *tick, to string, _ int32, err error) {
				if errors.Is(err, game.ErrCallRefused) {
					m.Refused = append(m.Refused, to)
				}
			}),
			structs.Answer(till, func(m *market, _ *tick, player uint32, amount int32, _ error) error {
				m.purse(player).Gold += amount
				return nil
			}),
			structs.Outcome(coach, func(*market, *tick, struct{}, game.TransferResult) {}),
			structs.Arrival(coach, func(*market, *tick, struct{}, game.Arrival) {}),
		},
	}.Game()
}

// startMarket starts the world with the player "a", who has lease 7 and 10 gold.
func startMarket(t *testing.T, change func(*Config)) (*Match, *link) {
	t.Helper()
	m := startRecorded(t, func(c *Config) {
		c.Game, c.Progress, c.World, c.Name = marketDef(), true, true, "square"
		if change != nil {
			change(c)
		}
	})
	a := who("a")
	a.Who.Lease, a.Who.Save = 7, `{"Gold":10}`
	return m, enter(t, m, "a", a)
}

func marketOf(t *testing.T, m *Match) (state market) {
	t.Helper()
	ok(t, m.Look(func(_ uint32, w game.Match) { state = *structs.State[market](w) }))
	return state
}

// wantSave waits for a new Info, and returns its one pending save.
func wantSave(t *testing.T, m *Match, gold string) Save {
	t.Helper()
	wait(31)
	saves := m.Info().Pending.Saves
	if len(saves) != 1 || !strings.HasSuffix(saves[0].Data, ":"+gold+"}") {
		t.Fatalf("pending: %+v, want %s gold", saves, gold)
	}
	return saves[0]
}
