package store

import (
	"bytes"
	"testing"

	"github.com/overtime-server/overtime/cluster/internal/store/storetest"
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
		column := func() (state []byte) { // what v0.4.0 reads
			check(t, s.view(ctx, func(c *conn) { c.row(`SELECT state FROM overtime_matches`, nil, &state) }))
			return state
		}
		write(Base, 0, 5, "a", true, "a")
		write(Change, 5, 9, "b", true, "ab")
		write(Change, 9, 10, "c", true, "abc")
		write(Change, 9, 10, "repeated", false, "abc")
		write(Change, 11, 12, "after a lost one", false, "abc")
		if !bytes.HasPrefix(column(), []byte("OVTMTCH\xff")) {
			t.Errorf("v0.4.0 would continue from %q", column())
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
