package loop_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
	"github.com/overtime-server/overtime/game/internal/calls"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/game/structs"
)

func ok(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func TestUndoneTickKeepsTheEditsAndPointersOfATest(t *testing.T) {
	s, err := gametest.New(loop.VaultRules().Game(), game.Setup{})
	ok(t, err)
	a, b := s.Join(game.Player{ID: "a"}), s.Join(game.Player{ID: "b"})
	s.Step()
	match, m := s.Match, structs.State[loop.Vault](s.Match)
	m.Runs, m.Chests[b].Gold = 40, 7
	s.Command(b, []byte(`do#1 "command:earn send"`))
	s.Command(a, []byte(`do#1 "command:take send fill fill"`))
	s.Step()
	if s.Match != match || m.Runs != 41 || m.Chests[a].Gold != 100 || m.Chests[b].Gold != 12 {
		t.Errorf("%d runs, chests of %d and %d", m.Runs, m.Chests[a].Gold, m.Chests[b].Gold)
	}
	if len(s.Calls) != 1 || len(s.Sent) != 2 || s.Messages != 2 || !strings.HasPrefix(string(s.Saves[b]), `{"Gold":12,`) {
		t.Errorf("calls %v, messages %s, saves %s", s.Calls, s.Sent, s.Saves[b])
	}
	if len(s.Logged) != 1 || !strings.Contains(s.Logged[0], "player save cannot be written") {
		t.Errorf("the log has %q", s.Logged)
	}
}

func TestHarnessDoesNotRecoverFromAPanic(t *testing.T) {
	rules := loop.VaultRules()
	rules.Commands = []structs.Handler[loop.Vault]{
		structs.Command("fail", func(*loop.Vault, *structs.Tick, uint32, struct{}) error { panic("mistake") }),
	}
	s, err := gametest.New(rules.Game(), game.Setup{})
	ok(t, err)
	s.Command(s.Join(game.Player{}), []byte("fail"))
	defer func() {
		if what := recover(); what != "mistake" {
			t.Errorf("Step panics with %v", what)
		}
	}()
	s.Step()
}

func TestHarnessWaitsForAPurchaseAtTheEnd(t *testing.T) {
	for delay, want := range map[int]string{0: "13 110", 300: "13 110", 8900: "13 110", 9000: "10 110"} {
		s, err := gametest.New(loop.DuelDef(0), game.Setup{Hz: 30})
		ok(t, err)
		a, b := s.Join(game.Player{ID: "a"}), s.Join(game.Player{ID: "b"})
		s.Saves = map[uint32][]byte{a: []byte(`{"Gold":10}`), b: []byte(`{"Gold":10}`)}
		s.Command(a, []byte("buy"))
		s.Command(b, []byte("finish"))
		s.Run(1000)
		m := structs.State[loop.Duel](s.Match)
		played, scores := m.Played, s.Scores()
		s.Leave(b)
		for range delay {
			s.Command(a, []byte("buy"))
			s.Step()
		}
		s.Services = map[string]gametest.Service{"till": func([]byte) ([]byte, error) { return []byte("3"), nil }}
		s.Run(1000)
		s.Step()
		_, err = s.Invoke("recipe", []byte("{}"))
		got := strings.NewReplacer(`{"Gold":`, "", "}", "").Replace(fmt.Sprintf("%s %s", s.Saves[a], s.Saves[b]))
		if got != want || m.Played != played || !slices.Equal(s.Scores(), scores) || string(s.Result) != `"won"` ||
			s.Closing() || err == nil {
			t.Errorf("after %d ticks: saves %s, scores %v, state %+v, %v", delay, got, s.Scores(), m, err)
		}
	}
}

func TestClusterStoresAPurchaseAfterTheEnd(t *testing.T) {
	c := gametest.NewCluster(loop.DuelDef(0))
	c.Services["till"] = func([]byte) ([]byte, error) { return []byte("3"), nil }
	s, a, err := c.Enter(game.Destination{}, game.Player{ID: "a"})
	ok(t, err)
	s.Command(a, []byte("buy"))
	s.Command(a, []byte("finish"))
	c.Run(5)
	if got := string(c.Saves[gametest.SaveKey{Name: "duel", Player: "a"}]); got != `{"Gold":3}` || s.Tick != 2 {
		t.Errorf("the save is %s after tick %d", got, s.Tick)
	}
}

func TestGrantsBeyondTheLimitAreSentLater(t *testing.T) {
	s, err := gametest.New(loop.VaultRules().Game(), game.Setup{})
	ok(t, err)
	s.Command(s.Join(game.Player{ID: "a"}), []byte(`do "timer:flood"`))
	s.Run(5)
	sent := 0
	s.Services = map[string]gametest.Service{game.GrantService: func([]byte) ([]byte, error) { sent++; return nil, nil }}
	if s.Run(5); sent != game.MaxPendingWrites+10 {
		t.Errorf("%d grants are sent", sent)
	}
}

func TestHandlersAreOptional(t *testing.T) {
	type tick = structs.Tick
	c := gametest.NewCluster(structs.Rules[loop.Vault]{
		Def: game.Def{Name: "bare", Version: 1, Named: func(string) ([]byte, error) { return nil, nil }},
		Commands: []structs.Handler[loop.Vault]{
			structs.Await("buy", loop.Till, func(*loop.Vault, *tick, uint32, struct{}) (uint32, error) { return 1, nil }),
			structs.Command("go", func(_ *loop.Vault, t *tick, player uint32, to string) error {
				loop.Coach.Send(t, game.Destination{Name: to}, struct{}{}, player)
				return nil
			}),
		},
	}.Game())
	home, ada, err := c.Enter(game.Destination{Name: "home"}, game.Player{ID: "ada"})
	ok(t, err)
	home.Services = map[string]gametest.Service{"till": func([]byte) ([]byte, error) { return []byte("7"), nil }}
	for command, want := range map[string]string{"buy#1": `"value":7`, `go "home"`: calls.RefusedSelf} {
		home.Command(ada, []byte(command))
		if c.Run(2); len(home.Sent) != 1 || !strings.Contains(string(home.Sent[0].Data), want) {
			t.Errorf("%s: %s", command, home.Sent)
		}
	}
	home.Command(ada, []byte(`go "far"`))
	c.Run(3)
	if far, _ := c.Where("ada"); far == nil || far == home || len(far.Logged) > 0 {
		t.Errorf("ada has not arrived cleanly: %q", home.Logged)
	}
}
