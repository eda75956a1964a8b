package sim

import (
	"fmt"
	"slices"
	"strings"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
)

// bazaar and joust are the games of testdata/89a9763b and testdata/4e77b4b4, so they must not change. T has the fields
// that version 3 adds, and E is a bazaarTrader, or from that version on a pointer to one.
type bazaar[T, E any] struct {
	Traders []E `show:"all"`
	Notes   []string
}

type bazaarTrader[T any] struct {
	Number uint32 `show:"player"`
	Facing float64
	Purse  bazaarPurse[T]
}

type bazaarPurse[T any] struct {
	Gold  int32 `save:"Coins"`
	Charm T
}

type (
	bazaarCoins struct {
		Gold int32 `save:"Coins"`
	}
	bazaarInput struct {
		Facing float64 `input:"angle"`
	}
	bazaarPayment struct {
		From uint32
		To   string
	}
	bazaarCharm struct{ Luck int32 }
)

var (
	bazaarGift  = structs.Grant[bazaarCoins]{Name: "gift", Refund: true}
	bazaarCargo = structs.Transfer[bazaarCoins]{Name: "cargo"}
)

func (*bazaar[T, E]) open(e *E) *bazaarTrader[T] {
	if x, ok := any(*e).(*bazaarTrader[T]); ok {
		return x
	}
	return any(e).(*bazaarTrader[T])
}

func (m *bazaar[T, E]) trader(player uint32) *bazaarTrader[T] {
	return m.open(&m.Traders[slices.IndexFunc(m.Traders, func(e E) bool { return m.open(&e).Number == player })])
}

func (m *bazaar[T, E]) Scores(s []game.Score) []game.Score {
	for _, e := range m.Traders {
		x := m.open(&e)
		s = append(s, game.Score{Player: x.Number, Points: x.Purse.Gold})
	}
	return s
}

func bazaarGame[T, E any](version uint32, charm T, element func(bazaarTrader[T]) E) game.Def {
	type state = bazaar[T, E]
	type tick = structs.Tick
	unpack := func(m *state, what string, c bazaarCoins) {
		if version < 3 {
			panic("the event waits for version 3")
		}
		m.Notes = append(m.Notes, fmt.Sprint(what, " ", c.Gold))
	}
	return structs.Rules[state]{
		Def: game.Def{
			Name: "bazaar", Version: version, Loads: []uint32{1, 2}[:version-1], Hz: 10, Seats: 4, Exact: true,
			Saves: true, Worlds: true, Named: func(string) ([]byte, error) { return nil, nil },
		},
		Join: func(m *state, _ *tick, p game.Player) {
			x := bazaarTrader[T]{Number: p.Number, Purse: bazaarPurse[T]{Charm: charm}}
			m.Traders = append(m.Traders, element(x))
		},
		Input: structs.Input(func(m *state, _ *tick, p uint32, in bazaarInput) { m.trader(p).Facing = in.Facing }),
		Commands: []structs.Handler[state]{
			structs.Command("earn", func(m *state, _ *tick, p uint32, gold int32) error {
				m.trader(p).Purse.Gold += gold
				return nil
			}),
			structs.Command("gift", func(_ *state, t *tick, p uint32, to string) error {
				t.After(1, bazaarPayment{p, to})
				return nil
			}),
			structs.Command("shower", func(m *state, t *tick, p uint32, to string) error {
				for range 300 {
					m.trader(p).Purse.Gold--
					bazaarGift.Send(t, to, bazaarCoins{1})
				}
				return nil
			}),
			structs.Command("brew", func(_ *state, t *tick, _ uint32, gold int32) error {
				t.After(1, bazaarCoins{gold})
				return nil
			}),
			structs.Command("ship", func(_ *state, t *tick, _ uint32, gold int32) error {
				bazaarCargo.Send(t, game.Destination{Name: "depot"}, bazaarCoins{gold})
				return nil
			}),
			structs.Command("end", func(_ *state, t *tick, _ uint32, _ struct{}) error { t.End(true); return nil }),
		},
		Handlers: []structs.Handler[state]{
			structs.PlayerSave(func(m *state, p uint32) *bazaarPurse[T] { return &m.trader(p).Purse }),
			structs.Timer(func(m *state, t *tick, x bazaarPayment) {
				m.trader(x.From).Purse.Gold -= 5
				bazaarGift.Send(t, x.To, bazaarCoins{5})
			}),
			structs.Receive(bazaarGift, func(m *state, _ *tick, p uint32, c bazaarCoins) error {
				m.trader(p).Purse.Gold += c.Gold
				return nil
			}),
			structs.Timer(func(m *state, _ *tick, c bazaarCoins) { unpack(m, "brewed", c) }),
			structs.Arrival(bazaarCargo, func(m *state, _ *tick, c bazaarCoins, _ game.Arrival) {
				m.Notes = append(m.Notes, fmt.Sprint("got ", c.Gold))
			}),
			structs.Outcome(bazaarCargo, func(m *state, _ *tick, c bazaarCoins, r game.TransferResult) {
				unpack(m, fmt.Sprintf("shipped (%v)", r.Err), c)
			}),
			structs.Handle(manorNotes, func(m *state, _ *tick, _ struct{}) (string, error) {
				return strings.Join(m.Notes, "|"), nil
			}),
		},
		Result: true,
	}.Game()
}

// joust uses the features that need match format 7.
type joust struct {
	Riders structs.Collection[uint32, joustRider] `show:"all"`
	Prizes structs.Collection[string, int32]
	Map    string
}

type joustRider struct {
	ID    uint32     `show:"id"`
	Lance [4]float64 `show:"rotation"`
	Spur  int16
}

type joustInput struct {
	Lance [4]float64 `input:"rotation"`
	Spur  int16
}

type joustSettings struct{ Map string }

func (m *joust) notes(t *structs.Tick, _ struct{}) (string, error) {
	notes := []string{"map " + m.Map}
	for id, prize := range m.Prizes.All() {
		notes = append(notes, fmt.Sprint(id, " won ", prize))
	}
	for _, e := range t.Lineup() {
		if r, ok := m.Riders.Get(e.Number); ok {
			notes = append(notes, fmt.Sprintf("%s: %s in a party %t, %.1f %d", e.ID, e.Role, e.Party != 0,
				r.Lance, r.Spur))
		}
	}
	return strings.Join(notes, "|"), nil
}

func joustGame() game.Def {
	type tick = structs.Tick
	return structs.Rules[joust]{
		Def: game.Def{
			Name: "joust", Version: 1, Hz: 10, Seats: 2, Exact: true, Lineup: true,
			Worlds: true, Named: func(string) ([]byte, error) { return nil, nil },
		},
		Settings: structs.Settings(joustSettings{"field"}, func(m *joust, s joustSettings) error {
			m.Map = s.Map
			return nil
		}),
		Input: structs.Input(func(m *joust, _ *tick, p uint32, in joustInput) {
			if in.Spur != 0 {
				m.Riders.Set(p, joustRider{p, in.Lance, in.Spur})
			}
		}),
		Commands: []structs.Handler[joust]{
			structs.Command("earn", func(m *joust, t *tick, p uint32, gold int32) error {
				before, _ := m.Prizes.Get(t.Player(p).ID)
				m.Prizes.Set(t.Player(p).ID, before+gold)
				return nil
			}),
			structs.Command("end", func(_ *joust, t *tick, _ uint32, _ struct{}) error { t.End(true); return nil }),
		},
		Handlers: []structs.Handler[joust]{structs.Handle(manorNotes, (*joust).notes)},
		Result:   true,
	}.Game()
}

// bazaarGames returns joust, and version 1, 2 or 3 of bazaar. The samples are of the first two.
func bazaarGames(version uint32) []game.Def {
	if version < 3 {
		value := func(x bazaarTrader[struct{}]) bazaarTrader[struct{}] { return x }
		return []game.Def{bazaarGame(version, struct{}{}, value), joustGame()}
	}
	pointer := func(x bazaarTrader[bazaarCharm]) *bazaarTrader[bazaarCharm] { return &x }
	return []game.Def{bazaarGame(version, bazaarCharm{Luck: 7}, pointer), joustGame()}
}
