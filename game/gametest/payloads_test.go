package gametest_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
	"github.com/overtime-server/overtime/game/structs"
)

type exhibition struct {
	Title    string            `show:"all"`
	Lines    []string          `show:"all"`
	Notes    map[string]string `show:"all"`
	Pictures []exhibit         `show:"all"`
}

type exhibit struct {
	ID      uint32 `show:"id"`
	Strokes string `show:"all"`
}

func (g *exhibition) hang(t *structs.Tick, _ uint32, text string) error {
	g.Title = game.CutText(text, game.MaxLargePayload) // the same as what players get of the others
	g.Lines, g.Notes = []string{"", text}, map[string]string{"a": text}
	g.Pictures = []exhibit{{t.NewID(), text}}
	return nil
}

func TestTruncatedStringsAreNamed(t *testing.T) {
	fields := []string{"state.lines[]", "state.notes{}", "state.pictures[].strokes"}
	for _, c := range []struct {
		large bool
		size  int
		want  []string
	}{
		{false, game.MaxText - 10, nil},
		{false, game.MaxLargePayload + 1, fields},
		{true, game.MaxLargePayload - 10, nil},
		{true, game.MaxLargePayload + 1, fields},
	} {
		s, err := gametest.New(structs.Rules[exhibition]{
			Def:      game.Def{Name: "exhibition", Version: 1, LargePayloads: c.large},
			Commands: []structs.Handler[exhibition]{structs.Command("hang", (*exhibition).hang)},
		}.Game(), game.Setup{})
		if err != nil {
			t.Fatal(err)
		}
		s.Command(s.Join(game.Player{}), []byte(`hang "`+strings.Repeat("x", c.size)+`"`))
		s.Run(3)
		hung := len(structs.State[exhibition](s.Match).Pictures) > 0
		if err := s.Rows.Check(); err != nil || hung != (c.want == nil) {
			t.Errorf("%d bytes: the command has happened: %v; the rows have %v", c.size, hung, err)
		}
		if c.want == nil {
			if len(s.Logged) > 0 {
				t.Errorf("%d bytes: the log has %q", c.size, s.Logged)
			}
			continue
		}
		if len(s.Logged) != 1+len(fields) || !strings.Contains(s.Logged[0], "command is too long") ||
			!strings.Contains(s.Logged[1], fields[0]) {
			t.Errorf("%d bytes: the log has %q", c.size, s.Logged)
		}

		m, text := structs.State[exhibition](s.Match), strings.Repeat("x", c.size) // no event is to blame for these
		m.Title, m.Pictures = text[:game.MaxLargePayload], []exhibit{{1, text}}
		m.Lines, m.Notes = []string{"", text}, map[string]string{"a": text}
		s.Step()
		if got := s.Rows.TruncatedFields(); !slices.Equal(got, c.want) {
			t.Errorf("%d bytes: truncated %q, want %q", c.size, got, c.want)
		}
		if err := s.Rows.Check(); err == nil || !strings.Contains(err.Error(), strings.Join(fields, ", ")) {
			t.Errorf("%d bytes: %v", c.size, err)
		}
	}
}
