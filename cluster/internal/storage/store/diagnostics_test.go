package store

import (
	"bytes"
	"math"
	"reflect"
	"testing"

	"github.com/overtime-server/overtime/cluster/internal/storage/store/storetest"
	"github.com/overtime-server/overtime/game/loop"
)

// logUntil returns the log of a match of a minute.
func logUntil(ended int64, ids ...string) *loop.Diagnostics {
	l := &loop.Diagnostics{Game: "g", From: ended - 60_000, To: ended, Ended: true}
	l.Continue("node", ended, 1200)
	for _, id := range ids {
		p := &loop.DiagnosedPlayer{ID: id, Name: "'; --", Joined: l.From}
		p.Measure(ended, 40, 1, 2)
		l.Players = append(l.Players, p)
	}
	return l
}

func TestDiagnostics(t *testing.T) {
	both(t, func(t *testing.T, s *Store) {
		ctx, at := t.Context(), now()
		logs := map[string]*loop.Diagnostics{"early": logUntil(at-3_600_000, "a", "b"), "late": logUntil(at, "a2", "b"),
			"expired": logUntil(at-loop.DiagnosticsRetention-1, "a")}
		check(t, s.AddDiagnostics(ctx, map[string]*loop.Diagnostics{"late": logUntil(at-1, "stale")}))
		check(t, s.AddDiagnostics(ctx, logs))
		check(t, s.AddDiagnostics(ctx, map[string]*loop.Diagnostics{"late": logUntil(at-2, "stale")}))
		found := func(from, to int64, ids ...string) int {
			list, err := s.Diagnosed(ctx, ids, from, to, 10)
			check(t, err)
			return len(list)
		}
		got, err := s.Diagnostics(ctx, "late")
		check(t, err)
		if !reflect.DeepEqual(got, logs["late"]) {
			t.Fatalf("schema %d: %+v", s.Schema(), got)
		}
		if found(0, at, "a", "a2", "x") != 2 || found(at-1000, at, "b") != 1 || found(0, at-120_000, "b") != 1 {
			t.Error("the matches are not found by player and time")
		}

		x, err := s.DeleteAndNote(ctx, []string{"b"}, false)
		check(t, err)
		check(t, s.AddDiagnostics(ctx, map[string]*loop.Diagnostics{"spooled": logUntil(at, "b", "c")}))
		if n := found(0, math.MaxInt64, "b"); n != 0 {
			t.Errorf("a deleted player is in %d matches", n)
		}
		check(t, s.AddDiagnostics(ctx, map[string]*loop.Diagnostics{"returned": logUntil(now()+61_000, "b")}))
		check(t, s.FinishDeletion(ctx, x.ID))
		_, err = s.PruneDiagnostics(ctx)
		check(t, err)
		var matches, players int
		check(t, s.view(ctx, func(c *conn) {
			c.row(`SELECT COUNT(*) FROM overtime_diagnostics`, nil, &matches)
			c.row(`SELECT COUNT(*) FROM overtime_diagnosed`, nil, &players)
		}))
		if matches != 4 || players != 4 || found(0, math.MaxInt64, "b") != 1 {
			t.Errorf("%d matches and %d players are left", matches, players)
		}
	})
}

func TestDiagnosticsKeepTheNumbersOfDeletedPlayers(t *testing.T) {
	storetest.Both(t, func(t *testing.T, address string) {
		s, ctx := open(t, address), t.Context()
		add := func(match string) {
			log := logUntil(now(), "ada", "bob", "cyd")
			log.KeepsNumbers = true
			for i, p := range log.Players {
				p.Sit(uint32(i + 1))
			}
			check(t, s.AddDiagnostics(ctx, map[string]*loop.Diagnostics{match: log}))
		}
		add("before")
		check(t, s.Delete(ctx, "bob"))
		add("between")
		check(t, s.Delete(ctx, "cyd"))
		for _, match := range []string{"before", "between"} {
			log, err := s.Diagnostics(ctx, match)
			check(t, err)
			if len(log.Players) != 1 || len(log.Erased) != 2 || log.Numbered(2).ID != "" || log.Numbered(3).ID != "" {
				t.Errorf("%s: %+v", match, log)
			}
		}
	})
}

func TestDiagnosticsAreExported(t *testing.T) {
	storetest.Both(t, func(t *testing.T, address string) {
		from, to, want := open(t, t.TempDir()+"/from.db"), open(t, address), logUntil(now(), "a")
		check(t, from.AddDiagnostics(t.Context(), map[string]*loop.Diagnostics{"m": want}))
		_, err := Copy(t.Context(), from, to)
		check(t, err)
		got, err := open(t, address).Diagnostics(t.Context(), "m")
		if err != nil || got == nil || !bytes.Equal(got.Encode(), want.Encode()) {
			t.Errorf("got %+v, %v", got, err)
		}
	})
}
