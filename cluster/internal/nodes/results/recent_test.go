package results

import (
	"fmt"
	"log/slog"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
)

// Ten times as many matches as are kept, that somebody made and nobody entered, push no real one out, before and after a restart. They can still be asked for.
func TestUnusedMatchesPushNoneOut(t *testing.T) {
	dir := t.TempDir()
	open := func() *Store {
		s, err := Open(Config{Dir: dir, Log: slog.New(slog.DiscardHandler)})
		if err != nil {
			t.Fatal(err)
		}
		return s
	}
	s := open()
	for i := range 10 * keepRecent {
		m := match(fmt.Sprintf("unused%05d", i))
		m.Unused = true
		s.recent.put(m)
		if i%100 == 0 {
			m := match(fmt.Sprintf("real%05d", i))
			m.Ended = time.UnixMilli(int64(i + 1))
			s.Ended(End{Result: m})
		}
	}
	m := match("unused")
	m.Unused, m.Ended = true, time.UnixMilli(1)
	s.Ended(End{Result: m})
	for range 2 {
		if p := s.Page(vocab.ResultQuery{Limit: 1000}); len(p.Results) != 100 {
			t.Errorf("%d results, want 100", len(p.Results))
		}
		if _, ok := s.Get("unused"); !ok {
			t.Error("the last one that nobody entered is not known")
		}
		if n := len(s.All()); n > 2*keepRecent {
			t.Errorf("%d are kept", n)
		}
		if err := s.Close(); err != nil {
			t.Fatal(err)
		}
		s = open()
	}
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
}
