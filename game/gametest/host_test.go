package gametest_test

import (
	"errors"
	"slices"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
	"github.com/overtime-server/overtime/game/internal/hosting"
	"github.com/overtime-server/overtime/game/loop"
)

type stepFunc func(*game.Tick)

func (f stepFunc) Step(t *game.Tick)  { f(t) }
func (stepFunc) Rows(*game.Rows)      {}
func (stepFunc) Save(b []byte) []byte { return b }
func (stepFunc) Load([]byte) error    { return nil }

// enterGame returns a match with player 1, whose id is "a".
func enterGame(t *testing.T, step stepFunc) (*gametest.Cluster, *gametest.Sim) {
	def := game.Def{
		Name: "witness", Version: 1, Saves: true, Arrivals: []string{"door"},
		Kinds: []game.Kind{{Name: "unused", Fields: []game.Field{{Name: "x", Bits: 8}}}},
		New:   func(game.Setup) (game.Match, error) { return step, nil },
	}
	c := gametest.NewCluster(def)
	s, _, err := c.Enter(game.Destination{Game: def.Name}, game.Player{ID: "a"})
	if err != nil {
		t.Fatal(err)
	}
	return c, s
}

func TestClusterKeepsTheLastSaveOfAKickedPlayer(t *testing.T) {
	c, _ := enterGame(t, func(t *game.Tick) {
		t.Kick(1, "out")
		t.Save(1, []byte{byte(t.N)})
	})
	c.Run(4)
	if save := c.Saves[gametest.SaveKey{Name: "witness", Player: "a"}]; string(save) != "\x02" {
		t.Errorf("the save is that of tick %v, and the leave was in tick 2", save)
	}
}

func TestAFinishedMatchRefusesTransfers(t *testing.T) {
	var errs []error
	_, s := enterGame(t, func(t *game.Tick) {
		t.Finish(nil)
		errs = append(errs, t.Transfer(game.Transfer{Kind: "door", To: game.Destination{Name: "other"}}))
	})
	s.Step()
	s.Settle(0, nil)
	s.Step()
	if errs[0] != nil || !errors.Is(errs[1], game.ErrCallRefused) {
		t.Errorf("in the last tick and after it: %v", errs)
	}
}

// As on a server, drops and returns alternate, and commands come only from connected players.
func TestEventsOfAnArrivingPlayer(t *testing.T) {
	const join, drop, back = game.EventJoin, game.EventDrop, game.EventReturn
	for name, c := range map[string]struct {
		act  func(*gametest.Sim, uint32)
		want []game.EventKind
	}{
		"nothing": {func(*gametest.Sim, uint32) {}, []game.EventKind{join, drop, back}},
		"drop":    {(*gametest.Sim).Drop, []game.EventKind{join, drop}},
		"reload":  {(*gametest.Sim).Reload, []game.EventKind{join, drop, back}},
		"command": {func(s *gametest.Sim, n uint32) { s.Command(n, nil) }, []game.EventKind{join, game.EventCommand}},
	} {
		var got []game.EventKind
		_, s := enterGame(t, func(t *game.Tick) {
			for _, e := range t.Events {
				if e.Player == 2 {
					got = append(got, e.Kind)
				}
			}
		})
		c.act(s, s.Arrive(game.Arrival{Kind: "door"}, game.Player{ID: "b"})[0])
		if s.Run(3); !slices.Equal(got, c.want) {
			t.Errorf("%s: events %v, want %v", name, got, c.want)
		}
	}
}

type oldFormat struct{ *gametest.Sim }

func (oldFormat) SawByKeyOnly() bool { return true }

func TestProxyPassesEffectsOn(t *testing.T) {
	_, s := enterGame(t, nil)
	tick := game.Tick{Host: loop.HostProxy{To: func() game.Host { return oldFormat{s} }}}
	tick.Send(game.All, []byte("hello"))
	tick.Lock(true)
	tick.Log("line")
	tick.FinalScore(1, 7)
	tick.Finish(nil)
	if len(s.Sent) != 1 || !s.Locked || len(s.Logged) != 1 || s.FinalScores[1] != 7 || !s.Finished ||
		!hosting.Of(tick.Host).SawByKeyOnly() {
		t.Errorf("the match has %+v", s)
	}
}
