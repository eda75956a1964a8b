package develop

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
	"github.com/overtime-server/overtime/game/structs"
)

// chat starts a build of a game that notes what it sees. Unless it is fixed, it panics on the command say "boom".
func chat(t *testing.T, o Order, fixed bool, seen *[]string) *gametest.Sim {
	t.Helper()
	type state struct {
		Lines int32 `show:"all"`
	}
	note := func(what ...any) { *seen = append(*seen, fmt.Sprint(what...)) }
	def := structs.Rules[state]{
		Def:   game.Def{Name: "chat", Version: 1},
		Join:  func(_ *state, _ *structs.Tick, p game.Player) { note("join ", p.Number) },
		Leave: func(_ *state, _ *structs.Tick, number uint32) { note("leave ", number) },
		Commands: []structs.Handler[state]{
			structs.Command("say", func(_ *state, _ *structs.Tick, _ uint32, text string) error {
				if text == "boom" && !fixed {
					panic(text)
				}
				note(text)
				return nil
			}),
		},
	}.Game()
	s, err := gametest.New(Guard(def, o, func(string, string) {}), game.Setup{Seed: 1})
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// pausedChat returns a match of two players that has failed, and a function that gives it to the next build.
func pausedChat(t *testing.T, seen *[]string) (s *gametest.Sim, reload func(fixed bool)) {
	t.Helper()
	o := order(t, 1)
	s = chat(t, o, false, seen)
	s.Join(game.Player{})
	s.Join(game.Player{})
	s.Step()
	s.Command(1, []byte(`say "boom"`))
	s.Step()
	*seen = nil
	return s, func(fixed bool) {
		o.Build++
		next := chat(t, o, fixed, seen).Match
		if err := next.Load(s.Match.Save(nil)); err != nil {
			t.Fatal(err)
		}
		s.Match = next
		s.Run(3)
	}
}

func TestEventsWaitForTheFix(t *testing.T) {
	var seen []string
	s, reload := pausedChat(t, &seen)
	s.Command(s.Join(game.Player{}), []byte(`say "hello"`))
	s.Command(1, []byte(`say#7 "awaited"`))
	visitor := s.Join(game.Player{})
	s.Step()
	if len(s.Sent) != 1 || !strings.HasPrefix(string(s.Sent[0].Data), `{"id":"7","error":"the match is paused`) {
		t.Errorf("sent %+v, want a refusal", s.Sent)
	}
	s.Leave(visitor)
	s.Leave(2)
	s.Step()
	reload(false)
	reload(true)
	reload(true)
	if want := []string{"boom", "join 3", "hello", "leave 2"}; !slices.Equal(seen, want) {
		t.Errorf("the fixed game has seen %q, want %q", seen, want)
	}
}

func TestHeldCommandsAreBounded(t *testing.T) {
	var seen []string
	s, reload := pausedChat(t, &seen)
	for range 2 * maxHeldCommands {
		s.Command(1, []byte(`say "more"`))
	}
	s.Join(game.Player{})
	s.Step()
	if reload(true); len(seen) != maxHeldCommands+1 || seen[maxHeldCommands] != "join 3" {
		t.Errorf("the fixed game has seen %d events, want %d commands and a join", len(seen), maxHeldCommands)
	}
}

func TestRestartDropsHeldCommands(t *testing.T) {
	var seen []string
	s, reload := pausedChat(t, &seen)
	Round()
	s.Step()
	if reload(true); !slices.Equal(seen, []string{"join 1", "join 2"}) {
		t.Errorf("the new round has seen %q", seen)
	}
}

func TestTimersStandStillUntilTheFix(t *testing.T) {
	type state struct {
		Rung uint32 `show:"all"`
	}
	type bell struct{}
	build := func(o Order, failsAt uint32) *gametest.Sim {
		def := structs.Rules[state]{
			Def: game.Def{Name: "turn", Version: 1, Hz: 10},
			Step: func(_ *state, t *structs.Tick) {
				if t.N == 1 {
					t.After(1, bell{})
				} else if t.N == failsAt {
					panic("oh")
				}
			},
			Handlers: []structs.Handler[state]{structs.Timer(func(s *state, t *structs.Tick, _ bell) { s.Rung = t.N })},
		}.Game()
		s, err := gametest.New(Guard(def, o, func(string, string) {}), game.Setup{Seed: 1})
		if err != nil {
			t.Fatal(err)
		}
		return s
	}
	o := order(t, 1)
	s := build(o, 5)
	s.Run(104) // of which 100 have no effect
	o.Build++
	fixed := build(o, 0).Match
	if err := fixed.Load(s.Match.Save(nil)); err != nil {
		t.Fatal(err)
	}
	s.Match = fixed
	s.Run(20)
	if rung := structs.State[state](fixed.(*guarded).Match.Match).Rung; rung != 111 {
		t.Errorf("the timer for tick 11 has run in tick %d", rung)
	}
}
