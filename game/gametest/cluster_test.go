package gametest_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
	"github.com/overtime-server/overtime/game/structs"
)

type inn struct {
	Gold int32 `show:"all"`
	News string
}

var travel = structs.Transfer[int32]{Name: "travel"}

// innRules are those of a game in which a player takes all gold of the match to the named one. Leaving counts visits.
func innRules(onArrival func(*inn)) game.Def {
	type tick = structs.Tick
	return structs.Rules[inn]{
		Def: game.Def{Name: "inn", Version: 1, Seats: 1, Exact: true, Saves: true, Worlds: true,
			Named: func(string) ([]byte, error) { return nil, nil }},
		Start: func(m *inn, _ game.Setup) error { m.Gold = 10; return nil },
		Leave: func(_ *inn, t *tick, player uint32) {
			visits, _ := structs.Saved[int](t, player)
			_ = structs.SetSaved(t, player, visits+1)
		},
		Commands: []structs.Handler[inn]{
			structs.Command("go", func(m *inn, t *tick, player uint32, to string) error {
				travel.Send(t, game.Destination{Name: to}, m.Gold, player)
				m.Gold = 0
				return nil
			}),
		},
		Handlers: []structs.Handler[inn]{
			structs.Arrival(travel, func(m *inn, _ *tick, gold int32, a game.Arrival) {
				m.Gold, m.News = m.Gold+gold, "from "+a.From.Name
				onArrival(m)
			}),
			structs.Outcome(travel, func(m *inn, _ *tick, gold int32, r game.TransferResult) {
				if errors.Is(r.Err, game.ErrCallRefused) {
					m.Gold, m.News = m.Gold+gold, r.Err.Error()
				}
			}),
		},
	}.Game()
}

func TestClusterCarriesPlayersDataAndSaves(t *testing.T) {
	c := gametest.NewCluster(innRules(func(*inn) {}))
	home, ada, err := c.Enter(game.Destination{Name: "home"}, game.Player{ID: "ada"})
	if _, _, other := c.Enter(game.Destination{Name: "full"}, game.Player{ID: "bob"}); err != nil || other != nil {
		t.Fatal(err, other)
	}
	home.Command(ada, []byte(`go "full"`))
	c.Run(3)
	if s, _ := c.Where("ada"); s != home || *structs.State[inn](home.Match) != (inn{10,
		"call refused: the match is full"}) {
		t.Fatalf("after a refusal: %+v", structs.State[inn](home.Match))
	}
	home.Command(ada, []byte(`go "away"`))
	c.Run(3)
	away, number := c.Where("ada")
	if away == nil || *structs.State[inn](away.Match) != (inn{20, "from home"}) ||
		structs.State[inn](home.Match).Gold != 0 {
		t.Fatalf("ada is in %+v", away)
	}
	if got := string(away.Saves[number]); got != "1" {
		t.Errorf("the receiver has the save %q, not the one that the sender made when she left", got)
	}
}

func TestCheckSendsArrivals(t *testing.T) {
	gametest.Check(t, innRules(func(*inn) {}), gametest.Options{})
	outside := int32(0)
	err := gametest.Verify(innRules(func(m *inn) { outside++; m.Gold = outside }), gametest.Options{})
	if err == nil || !strings.Contains(err.Error(), "saved bytes differ") {
		t.Errorf("an arrival that reads a global variable: %v", err)
	}
}
