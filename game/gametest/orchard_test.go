package gametest_test

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
	"github.com/overtime-server/overtime/game/structs"
)

// orchard is a world whose trees bear fruit for the one who planted them.
type orchard struct {
	Owner   string
	Baskets baskets `show:"all"`
	Said    []string
}

type baskets struct {
	All []*picker `show:"all"`
}

type picker struct {
	Number uint32 `show:"player"`
	Basket basket `show:"own"`
}

type basket struct {
	Apples int32  `show:"own"`
	Note   string `show:"own"`
}

type ripen struct{ For string }

var (
	apples = structs.Grant[basket]{Name: "apples"}
	walk   = structs.Transfer[struct{}]{Name: "walk"}
)

func (b *baskets) of(player uint32) *basket {
	if i := slices.IndexFunc(b.All, func(p *picker) bool { return p.Number == player }); i >= 0 {
		return &b.All[i].Basket
	}
	return nil
}

func orchardRules() structs.Rules[orchard] {
	type tick = structs.Tick
	shared := structs.Within(func(m *orchard) *baskets { return &m.Baskets },
		structs.PlayerSave((*baskets).of),
		structs.Receive(apples, func(b *baskets, _ *tick, player uint32, more basket) error {
			save := b.of(player)
			if save.Apples, save.Note = save.Apples+more.Apples, save.Note+more.Note; save.Apples > 10 {
				return errors.New("the basket is full")
			}
			return nil
		}))
	return structs.Rules[orchard]{
		Def: game.Def{Name: "orchard", Version: 1, Exact: true, Clock: true, Saves: true, Worlds: true,
			Named: func(string) ([]byte, error) { return nil, nil }},
		Start: func(m *orchard, s game.Setup) error { m.Owner = s.Name; return nil },
		Door: func(m *orchard, v game.Visitor) error {
			if v.ID != m.Owner && v.Now%game.Day < 6*game.Hour {
				return errors.New("come back in the morning")
			}
			return nil
		},
		Join: func(m *orchard, _ *tick, p game.Player) {
			m.Baskets.All = append(m.Baskets.All, &picker{p.Number, basket{Apples: 1}})
		},
		Leave: func(m *orchard, _ *tick, player uint32) {
			m.Baskets.All = slices.DeleteFunc(m.Baskets.All, func(p *picker) bool { return p.Number == player })
		},
		Commands: []structs.Handler[orchard]{
			structs.Command("plant", func(_ *orchard, t *tick, player uint32, days int8) error {
				t.At(t.Now()+game.Time(days)*game.Day, ripen{t.Player(player).ID})
				return nil
			}),
			structs.Command("eat", func(m *orchard, t *tick, player uint32, _ struct{}) error {
				m.Baskets.of(player).Apples--
				save, _ := structs.Saved[basket](t, player)
				save.Apples--
				return structs.SetSaved(t, player, save)
			}),
			structs.Command("visit", func(_ *orchard, t *tick, player uint32, name string) error {
				walk.Send(t, game.Destination{Name: name, Existing: true}, struct{}{}, player)
				return nil
			}),
		},
		Handlers: append(shared,
			structs.Timer(func(_ *orchard, t *tick, e ripen) {
				apples.Send(t, e.For, basket{Apples: 4})
				t.AddPoints("harvest", e.For, 4)
			}),
			structs.Arrival(walk, func(*orchard, *tick, struct{}, game.Arrival) {}),
			structs.Outcome(walk, func(m *orchard, _ *tick, _ struct{}, r game.TransferResult) {
				m.Said = append(m.Said, r.Reason())
			})),
	}
}

func enterOrchard(t *testing.T, c *gametest.Cluster, name, player string) (*gametest.Sim, uint32) {
	t.Helper()
	s, number, err := c.Enter(game.Destination{Name: name}, game.Player{ID: player})
	if err != nil {
		t.Fatal(err)
	}
	c.Step()
	return s, number
}

func TestCheckOfALastingGame(t *testing.T) {
	gametest.Check(t, orchardRules().Game(), gametest.Options{Name: "ada"})
	rules := orchardRules()
	rules.Door = func(m *orchard, v game.Visitor) error { m.Said = append(m.Said, v.ID); return nil }
	if err := gametest.Verify(rules.Game(), gametest.Options{}); err == nil || !strings.Contains(err.Error(), "Door") {
		t.Errorf("a door that changes the state: %v", err)
	}
}

func TestHarvestWaitsForItsPlayer(t *testing.T) {
	c := gametest.NewCluster(orchardRules().Game())
	home, ada := enterOrchard(t, c, "ada", "ada")
	for _, days := range []string{"3", "1", "2", "30"} {
		home.Command(ada, []byte("plant "+days))
	}
	c.Step()
	home.Leave(ada)
	c.Sleep(game.Week)
	if len(c.Grants) != 3 || len(home.BoardWrites) != 3 || home.Tick > 100 {
		t.Fatalf("after %d ticks: grants %v, points %v", home.Tick, c.Grants, home.BoardWrites)
	}
	want := func(save string, waiting int) {
		t.Helper()
		c.Run(2)
		got := c.Saves[gametest.SaveKey{Name: "orchard", Player: "ada"}]
		if string(got) != `{"Apples":`+save+`,"Note":""}` || len(c.Grants) != waiting {
			t.Fatalf("the save is %s, and %d grants wait", got, len(c.Grants))
		}
	}
	other, ada := enterOrchard(t, c, "bob", "ada")
	want("9", 1)
	other.Command(ada, []byte("eat"))
	want("7", 1)
	other.Command(ada, []byte("eat"))
	want("9", 0)
}

func TestGrantThatCannotBeSavedIsDeclined(t *testing.T) {
	s, err := gametest.New(orchardRules().Game(), game.Setup{})
	if err != nil {
		t.Fatal(err)
	}
	ada, broken := s.Join(game.Player{ID: "ada"}), s.Join(game.Player{ID: "bob"})
	s.Saves = map[uint32][]byte{broken: []byte(`{"Apples":"many"}`)}
	if s.Give(ada, "apples", basket{Apples: 2}) != nil || s.Give(ada, "apples", "text") == nil ||
		s.Give(broken, "apples", basket{Apples: 2}) == nil {
		t.Error("a grant is accepted or declined wrongly")
	}
	if string(s.Saves[ada]) != `{"Apples":3,"Note":""}` || string(s.Saves[broken]) != `{"Apples":"many"}` {
		t.Errorf("the saves are %s and %s", s.Saves[ada], s.Saves[broken])
	}
}

func TestPlayerWhoseSaveDoesNotFitIsKicked(t *testing.T) {
	c := gametest.NewCluster(orchardRules().Game())
	key, save := gametest.SaveKey{Name: "orchard", Player: "ada"}, `{"Apples":"many"}`
	c.Saves[key] = []byte(save)
	home, ada := enterOrchard(t, c, "ada", "ada")
	if c.Step(); home.Player(ada) != nil || string(c.Saves[key]) != save {
		t.Errorf("seat %v, save %s", home.Player(ada), c.Saves[key])
	}
}

func TestEnteringAWorldLeavesTheLast(t *testing.T) {
	c := gametest.NewCluster(orchardRules().Game())
	home, ada := enterOrchard(t, c, "ada", "ada")
	home.Command(ada, []byte("eat"))
	other, guest := enterOrchard(t, c, "bob", "ada")
	if apples := structs.State[orchard](other.Match).Baskets.of(guest).Apples; apples != -1 || home.Player(ada) != nil {
		t.Errorf("%d apples; at home: %v", apples, home.Player(ada))
	}
}

func TestRefusedVisitorsLearnWhy(t *testing.T) {
	c := gametest.NewCluster(orchardRules().Game())
	home, ada := enterOrchard(t, c, "ada", "ada")
	enterOrchard(t, c, "bob", "bob")
	c.SetTime(c.Now().Next(game.Day, game.Hour))
	for _, name := range []string{`"bbo"`, `"bob"`} {
		home.Command(ada, []byte("visit "+name))
		c.Run(3)
	}
	said := structs.State[orchard](home.Match).Said
	if !slices.Equal(said, []string{"there is no match with that name", "come back in the morning"}) ||
		len(c.Matches) != 2 || home.Player(ada) == nil {
		t.Errorf("%q, with %d matches", said, len(c.Matches))
	}
	if _, _, err := c.Enter(game.Destination{Name: "bob"}, game.Player{ID: "eve"}); err == nil {
		t.Error("a stranger enters at night")
	}
}

func TestSaveReplacesAStructThatIsMadeLate(t *testing.T) {
	rules := orchardRules()
	join := rules.Join
	rules.Join = nil
	rules.Commands = append(rules.Commands,
		structs.Command("arrive", func(m *orchard, t *structs.Tick, player uint32, _ struct{}) error {
			join(m, t, t.Player(player))
			return nil
		}))
	c := gametest.NewCluster(rules.Game())
	key := gametest.SaveKey{Name: "orchard", Player: "ada"}
	c.Saves[key] = []byte(`{"Apples":7,"Note":""}`)
	home, ada := enterOrchard(t, c, "ada", "ada")
	home.Command(ada, []byte("arrive"))
	c.Step()
	if got := structs.State[orchard](home.Match).Baskets.of(ada).Apples; got != 7 {
		t.Errorf("%d apples, and the save is %s", got, c.Saves[key])
	}
}

func TestSaveMustNotHaveANumberOfOneMatch(t *testing.T) {
	rules := orchardRules()
	rules.Handlers[0] = structs.PlayerSave(func(*orchard, uint32) *picker { return nil })
	if err := rules.Game().Err; err == nil || !strings.Contains(err.Error(), "picker.Number") {
		t.Error(err)
	}
}
