package store

import (
	"testing"

	"github.com/overtime-server/overtime/cluster/internal/storage/store/storetest"
)

func TestChangesContinueABase(t *testing.T) {
	both(t, func(t *testing.T, s *Store) {
		ctx, x := t.Context(), running(t, s, "a")
		write := func(part Part, after, tick uint32, state string, wantWritten bool, want string) {
			t.Helper()
			x.Part, x.After, x.Tick, x.State = part, after, tick, append([]byte(nil), state...)
			written, err := s.WriteMatch(ctx, x)
			if got := readMatch(t, s, x.ID).State; err != nil || written != wantWritten || string(got) != want {
				t.Fatalf("after %q: written %v, state %q, error %v", state, written, got, err)
			}
		}
		column := func() (state []byte) {
			check(t, s.view(ctx, func(c *conn) { c.row(`SELECT state FROM overtime_matches`, nil, &state) }))
			return state
		}
		write(Base, 0, 5, "a", true, "a")
		write(Change, 5, 9, "b", true, "ab")
		write(Change, 9, 10, "c", true, "abc")
		write(Change, 9, 10, "repeated", false, "abc")
		write(Change, 11, 12, "after a lost one", false, "abc")
		if want := "a"; string(column()) != want {
			t.Errorf("the base is stored as %q, want %q", column(), want)
		}
		copied := open(t, storetest.SQLite(t))
		_, err := Copy(ctx, s, copied)
		if check(t, err); string(readMatch(t, copied, x.ID).State) != "abc" {
			t.Error("a copy of the store lacks the changes")
		}

		write(Whole, 0, 12, "d", true, "d") // which, as in v0.4.0, leaves the changes
		write(Base, 0, 13, "e", true, "e")
		write(Change, 13, 14, "f", true, "ef")
		token := x.FencingToken
		x.FencingToken++
		write(Change, 14, 15, "fenced", false, "ef")
		x.FencingToken, x.Asleep = token, true
		write(Whole, 0, 14, "", true, "ef") // only the status, as when the game has failed
		if string(column()) != "ef" {
			t.Errorf("a sleeping match has the state %q", column())
		}
	})
}

func TestABaseSurvivesTheConversion(t *testing.T) {
	storetest.Both(t, func(t *testing.T, address string) {
		s, x := openSchema(t, address, 5), running(t, open(t, storetest.SQLite(t)), "a")
		runAsIs(t, s, func(c *conn) {
			c.exec(`INSERT INTO overtime_matches (due, `+matchColumns+`, state)
				VALUES (0, $1, 'g', '', '', '', 1, $2, $3, 2, 'running', '', $4)`,
				x.ID, x.FencingToken, x.Term, []byte("OVTMTCH\xff\x00a"))
			c.exec(`INSERT INTO overtime_changes (match_id, tick, data) VALUES ($1, 2, $2)`, x.ID, []byte("b"))
		})
		reader, err := OpenAsIs(address)
		check(t, err)
		defer reader.Close()
		if got := readMatch(t, reader, x.ID).State; string(got) != "\x00ab" {
			t.Errorf("state %q before the conversion", got)
		}
		x.Part, x.State = Change, []byte("c")
		x.After, x.Tick = 2, 3
		_, err = convert(t, s).WriteMatch(t.Context(), x)
		if got := readMatch(t, s, x.ID).State; err != nil || string(got) != "\x00abc" {
			t.Errorf("state %q, %v", got, err)
		}
	})
}
