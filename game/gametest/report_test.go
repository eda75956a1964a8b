package gametest

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/overtime-server/overtime/game"
)

// mistaken is a game with one mistake and a state of JSON.
type mistaken struct {
	Heard   int
	Votes   map[string]int
	Winner  string
	forgot  int
	mistake string
}

func (m *mistaken) Step(t *game.Tick) {
	for _, e := range t.Events {
		if e.Kind == game.EventCommand && utf8.Valid(e.Data) && strings.HasPrefix(string(e.Data), "vote ") {
			m.Heard++
			m.Votes[string(e.Data)]++
		}
	}
	names := slices.Sorted(maps.Keys(m.Votes))
	if m.mistake == "map" {
		names = slices.Collect(maps.Keys(m.Votes))
	}
	if len(names) > 0 {
		m.Winner = names[0]
	}
	if m.forgot++; m.mistake == "field" && m.forgot%7 == 0 {
		m.Heard++
	}
}

func (m *mistaken) Rows(r *game.Rows)    { r.Put(game.All, 0, 0)[0] = r.Text(m.Winner) }
func (m *mistaken) Save(b []byte) []byte { s, _ := json.Marshal(m); return append(b, s...) }
func (m *mistaken) Load(b []byte) error {
	*m = mistaken{mistake: m.mistake}
	return json.Unmarshal(b, m)
}

func mistakenGame(mistake string) game.Def {
	return game.Def{
		Name: "mistaken", Version: 1, Exact: true, Kinds: []game.Kind{{Name: "winner", Fields: []game.Field{{Name: "name", Bits: 32, Text: true}}}},
		New: func(game.Setup) (game.Match, error) { return &mistaken{Votes: map[string]int{}, mistake: mistake}, nil },
	}
}

// A difference is named by its tick, field and likely cause; it is found because the game is told what it can be told.
func TestDifferenceIsNamed(t *testing.T) {
	vote := Options{Commands: func(r *game.Rand, _ uint32) []byte { return fmt.Append(nil, "vote ", r.IntN(9)) }}
	for mistake, want := range map[string][]string{
		"": nil, "map": {"tick ", ".Winner, which is vote", "ranges over a map"},
		"field": {"tick ", ".Heard, which is", "Save leaves out a field"},
	} {
		err := Verify(mistakenGame(mistake), vote)
		if (err == nil) != (want == nil) {
			t.Errorf("mistake %q: %v", mistake, err)
		}
		for _, w := range want {
			if err != nil && !strings.Contains(err.Error(), w) {
				t.Errorf("mistake %q: %v, want %q", mistake, err, w)
			}
		}
	}
}

// Sim shows what the rules send, in the tick in which they do, and leaves Seen as a test sets it.
func TestSimShowsMessages(t *testing.T) {
	def := mistakenGame("")
	var seen uint32
	def.New = func(game.Setup) (game.Match, error) { return &sender{seen: &seen}, nil }
	s, err := New(def, game.Setup{})
	if err != nil {
		t.Fatal(err)
	}
	p := s.Join(game.Player{})
	for range 5 {
		s.Step()
	}
	s.Input(p, game.Input{Seen: 3})
	s.Step()
	if len(s.Sent) != 1 || s.Sent[0].To != game.All || string(s.Sent[0].Data) != "tick 6" || seen != 3 {
		t.Errorf("%+v, seen %d", s.Sent, seen)
	}
}

type sender struct {
	mistaken
	seen *uint32
}

func (m *sender) Step(t *game.Tick) {
	t.Send(game.All, fmt.Append(nil, "tick ", t.N))
	if in, ok := t.Input(1); ok {
		*m.seen = in.Seen
	}
}

func TestUnreachedLines(t *testing.T) {
	got := unreached("mode: set\nx.org/a/rules.go:12.2,14.9 2 0\nx.org/a/rules.go:3.1,4.2 1 1\nx.org/a/brain.go:5.1,5.9 1 0\n")
	if !slices.Equal(got, []string{"brain.go:5-5", "rules.go:12-14"}) {
		t.Errorf("%q", got)
	}
}

// notes collects what Check logs.
type notes struct {
	testing.TB
	text string
}

func (n *notes) Logf(format string, args ...any) { n.text += fmt.Sprintf(format, args...) }

func TestLargeJSONIsNoted(t *testing.T) {
	for size, want := range map[int]bool{10: false, largeJSON: true} {
		def, n := mistakenGame(""), &notes{TB: t}
		def.New = func(game.Setup) (game.Match, error) {
			return &mistaken{Votes: map[string]int{"a": 1, strings.Repeat("x", size): 1}}, nil
		}
		if Check(n, def, Options{Runs: 1, Ticks: 10}); strings.Contains(n.text, "structs.Save") != want {
			t.Errorf("%d bytes: logged %q", size, n.text)
		}
	}
}
