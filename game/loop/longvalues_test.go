package loop

import (
	"bytes"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/structs"
)

// saga is a story whose commands say how many bytes to add to it, or to a player's notes.
type saga struct {
	Story   string `show:"all"`
	Drift   int32  // bytes that each Step adds
	Tellers []teller
}

type teller struct {
	Number uint32
	Notes  sagaNotes
}

type sagaNotes struct{ Text string }

func resized(s string, by int) string { return strings.Repeat("x", len(s)+by) }

func sagaDef() game.Def {
	type tick = structs.Tick
	return structs.Rules[saga]{
		Def:  game.Def{Name: "saga", Version: 1, Exact: true, Saves: true},
		Join: func(m *saga, _ *tick, p game.Player) { m.Tellers = append(m.Tellers, teller{Number: p.Number}) },
		Step: func(m *saga, _ *tick) { m.Story = resized(m.Story, int(m.Drift)) },
		Commands: []structs.Handler[saga]{
			structs.Command("write", func(m *saga, _ *tick, _ uint32, n int32) error {
				m.Story = resized(m.Story, int(n))
				return nil
			}),
			structs.Command("drift", func(m *saga, _ *tick, _ uint32, n int32) error { m.Drift = n; return nil }),
			structs.Command("note", func(m *saga, _ *tick, player uint32, n int32) error {
				save := &m.Tellers[player-1].Notes
				save.Text = resized(save.Text, int(n))
				return nil
			}),
			structs.Command("end", func(m *saga, t *tick, _ uint32, n int32) error {
				t.End(sagaNotes{resized("", int(n))})
				return nil
			}),
		},
		Handlers: []structs.Handler[saga]{structs.PlayerSave(func(m *saga, player uint32) *sagaNotes {
			if int(player) > len(m.Tellers) {
				return nil
			}
			return &m.Tellers[player-1].Notes
		})},
	}.Game()
}

// sagaRig is a match with one player, whose save has so many bytes of text.
type sagaRig struct {
	*Match
	t      *testing.T
	player *link
	log    bytes.Buffer
}

func startSaga(t *testing.T, def game.Def, format journal.Format, stored int) *sagaRig {
	r := &sagaRig{t: t}
	r.Match, _ = startTest(t, func(c *Config) {
		c.Game, c.Format = def, format
		c.Progress, c.Log = true, slog.New(slog.NewTextHandler(&r.log, nil))
	})
	a := who("a")
	a.Who.Lease, a.Who.Save = 1, fmt.Sprintf(`{"Text":%q}`, resized("", stored))
	r.player = enter(t, r.Match, "a", a)
	return r
}

// want sends a command, and checks whether it is accepted.
func (r *sagaRig) want(accepted bool, command string, n int) {
	r.t.Helper()
	r.player.messages = nil
	tell(r.t, r.Match, r.player, fmt.Sprintf("%s#1 %d", command, n))
	if reply := r.player.messages[len(r.player.messages)-1].text; strings.Contains(reply, `"value"`) != accepted {
		r.t.Errorf("%s %d: %s\n%s", command, n, reply, &r.log)
	}
}

func (r *sagaRig) wantLog(text string) {
	r.t.Helper()
	if !strings.Contains(r.log.String(), text) {
		r.t.Errorf("the log lacks %q:\n%s", text, &r.log)
	}
}

func TestOnlyAnEventThatLengthensAStringIsUndone(t *testing.T) {
	bubble(t, func(t *testing.T) {
		r := startSaga(t, sagaDef(), journal.Latest(), 0)
		r.want(true, "write", game.MaxLargePayload)
		r.want(false, "write", 1)
		r.wantLog("a string is too long in state.story")
		if cut := r.cfg.Stats.Truncated(); len(cut) != 0 {
			t.Errorf("truncated: %v", cut)
		}

		r.want(true, "write", -10)
		r.want(true, "drift", 4) // Step is no event, so the match goes on
		wait(10)
		r.want(true, "drift", 0)
		wait(int(ticks(faultWindow, r.cfg.Hz)))
		r.wantLog("string in state.story is truncated for players")
		r.want(true, "note", 1)
		r.want(true, "write", -1)
		r.want(false, "write", 1)
	})
}

func TestLimitOfASave(t *testing.T) {
	const envelope = len(`{"Text":""}`)
	for name, c := range map[string]struct {
		change func(*game.Def)
		format journal.Format
		limit  int
	}{
		"default":    {func(*game.Def) {}, journal.Latest(), game.MaxDefaultSave},
		"earlier":    {func(*game.Def) {}, journal.Format11, game.MaxSave},
		"many seats": {func(d *game.Def) { d.MostSeats = 300 }, journal.Latest(), game.MaxSave},
		"shared":     {func(d *game.Def) { d.SmallSaves = true }, journal.Latest(), game.MaxSave},
		"large":      {func(d *game.Def) { d.LargeSaves = true }, journal.Latest(), game.MaxLargeSave},
	} {
		bubble(t, func(t *testing.T) {
			def := sagaDef()
			c.change(&def)
			r := startSaga(t, def, c.format, 0)
			r.want(true, "note", c.limit-envelope)
			r.want(false, "note", 1)
			r.wantLog("its longest field is Text")
			var head journal.Header
			ok(t, journal.DecodeHeader(journal.AppendHeader(nil, new(r.Header())), &head))
			if head.SaveLimit() != c.limit {
				t.Errorf("%s: a stored match has the limit %d", name, head.SaveLimit())
			}
		})
	}
}

func TestAStoredSaveBeyondItsLimitLoadsAndStays(t *testing.T) {
	bubble(t, func(t *testing.T) {
		r := startSaga(t, sagaDef(), journal.Latest(), 30_000)
		r.want(true, "write", 1)
		r.want(false, "note", 1)
		r.want(true, "note", -1)
		if size := len(r.core.saves.Of(r.core.savesTick(), 1)); size != len(`{"Text":""}`)+29_999 {
			t.Errorf("the save has %d bytes", size)
		}
	})
}

func TestPlayersAreToldOfAResultThatIsTooLong(t *testing.T) {
	bubble(t, func(t *testing.T) {
		r := startSaga(t, sagaDef(), journal.Latest(), 0)
		tell(t, r.Match, r.player, "end 20000")
		var got []string
		for _, m := range r.player.messages {
			got = append(got, fmt.Sprint(m.kind, " ", m.text))
		}
		const told = `0 {"id":"","error":"the result is too long to send: it has 20011 bytes, the maximum is 16384"}`
		if !slices.Equal(got, []string{told, "1 "}) {
			t.Errorf("got %q", got)
		}
	})
}
