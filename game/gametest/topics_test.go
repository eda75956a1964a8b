package gametest_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/game/structs"
)

func TestSimDeliversAndShowsPublications(t *testing.T) {
	s, err := gametest.New(zones, game.Setup{})
	if err != nil {
		t.Fatal(err)
	}
	ada := s.Join(game.Player{ID: "ada", Name: "Ada"})
	s.Command(ada, []byte(`say {"text":"hello"}`))
	s.Run(2)
	if len(s.Published) != 1 || s.Published[0].TopicKey != Chat.Of("") || s.Messages != 0 {
		t.Errorf("published %q, and sent %d messages", s.Published, s.Messages)
	}
	if got := s.Hears(); !slices.Equal(got, []game.TopicKey{Chat.Of(""), Chat.Of("owls")}) {
		t.Errorf("it hears %v", got)
	}
	if err := s.Deliver(Chat.Of("foxes"), Line{}); !errors.Is(err, loop.ErrNotHeard) {
		t.Errorf("for another guild: %v", err)
	}
	if err := errors.Join(s.Deliver(Chat.Of("owls"), Line{Text: "psst"}), s.Deliver(Chat.Of(""), 7)); err != nil {
		t.Fatal(err)
	}
	s.Step()
	if len(s.Sent) != 1 || len(s.Logged) != 1 || !strings.Contains(s.Logged[0], "does not fit its type") {
		t.Errorf("sent %v, and logged %q", s.Sent, s.Logged)
	}

	for range 2 * game.PlayerPublishBurst {
		s.Command(ada, []byte(`say {}`))
	}
	s.Step()
	if len(s.Sent) != game.PlayerPublishBurst || !strings.Contains(string(s.Sent[0].Data), "too fast") {
		t.Errorf("a flood has got %d replies", len(s.Sent))
	}
}

func TestClusterCarriesTheServersPublications(t *testing.T) {
	c := gametest.NewCluster(zones)
	north, _, _ := c.Enter(game.Destination{Name: "north"}, game.Player{ID: "ada"})
	south, _, _ := c.Enter(game.Destination{Name: "south"}, game.Player{ID: "bob"})
	c.Step()
	if err := c.Publish(Chat.Of(""), Line{Text: "welcome"}); err != nil {
		t.Fatal(err)
	}
	if err := c.Publish(Chat.Of(""), Line{Text: strings.Repeat("x", 5000)}); !errors.Is(err, game.ErrCallRefused) {
		t.Errorf("a large publication: %v", err)
	}
	c.Run(3)
	if north.Messages != 1 || south.Messages != 1 {
		t.Errorf("the matches have sent %d and %d messages", north.Messages, south.Messages)
	}
}

func TestChecksPlayPublications(t *testing.T) {
	options := gametest.Options{Runs: 1, Ticks: 200}
	if err := gametest.Verify(zones, options); err != nil {
		t.Error(err)
	}
	var heard int32
	impure := structs.Rules[Purse]{
		Def:    game.Def{Name: "impure", Version: 1, Exact: true},
		Topics: func(*Purse) []game.TopicKey { return []game.TopicKey{Chat.Of("")} },
		Handlers: []structs.Handler[Purse]{structs.Published(Chat, func(p *Purse, _ *structs.Tick, _ string, _ Line) {
			heard++
			p.Gold = heard
		})},
	}.Game()
	if err := gametest.Verify(impure, options); err == nil || !strings.Contains(err.Error(), "Gold") {
		t.Errorf("a handler that is not deterministic: %v", err)
	}
}

func TestTopicsMustNotChangeTheState(t *testing.T) {
	s, err := gametest.New(structs.Rules[Purse]{
		Def:      game.Def{Name: "impure", Version: 1},
		Topics:   func(p *Purse) []game.TopicKey { p.Gold = 1; return nil },
		Handlers: []structs.Handler[Purse]{structs.Published(Chat, func(*Purse, *structs.Tick, string, Line) {})},
	}.Game(), game.Setup{})
	if err != nil {
		t.Fatal(err)
	}
	defer func() {
		if got := fmt.Sprint(recover()); !strings.Contains(got, "Topics has changed the state") {
			t.Errorf("got %s", got)
		}
	}()
	s.Step()
}

func TestMistakesInDeclaringTopics(t *testing.T) {
	type rules = structs.Rules[Zone]
	handler := func(name string) structs.Handler[Zone] {
		return structs.Published(structs.Topic[Line]{Name: name}, (*Zone).heard)
	}
	for want, r := range map[string]rules{
		"none has a handler": {Topics: (*Zone).topics},
		"never runs":         {Handlers: []structs.Handler[Zone]{handler("chat")}},
		"lower-case":         {Topics: (*Zone).topics, Handlers: []structs.Handler[Zone]{handler("Chat")}},
		"two handlers":       {Topics: (*Zone).topics, Handlers: []structs.Handler[Zone]{handler("a"), handler("a")}},
	} {
		if err := r.Game().Err; err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}
