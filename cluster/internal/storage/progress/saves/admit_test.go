package saves

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/storage/progress/database"
	"github.com/overtime-server/overtime/cluster/internal/storage/store"
	"github.com/overtime-server/overtime/netcode"
)

func open(t *testing.T, address string, h slog.Handler) *Service {
	db, err := database.Open(database.Config{Address: address, Log: slog.New(h)},
		func(context.Context, *store.Store) error { return nil })
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = db.Store.Close() })
	s, err := Open(db, Config{Log: slog.New(h)})
	if err != nil {
		t.Fatal(err)
	}
	s.host = host.New(host.Config{})
	return s
}

func TestEntryThatTimesOutShows(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		log := &strings.Builder{}
		s := open(t, filepath.Join(t.TempDir(), "store.db"), slog.NewTextHandler(log, nil))
		ctx, cancel := context.WithTimeout(t.Context(), 2*time.Second)
		defer cancel()
		hang := func(ctx context.Context) error { <-ctx.Done(); return ctx.Err() }
		err := s.enter(ctx, func(ctx context.Context) error { return s.db.Read(ctx, hang) })
		const cause = "an entry had no answer after 2s"
		if !errors.Is(err, netcode.ErrBusy) || s.Counters().RefusedEntries != 1 ||
			!strings.Contains(log.String(), cause) || !strings.Contains(fmt.Sprint(s.db.Incidents()), cause) {
			t.Errorf("%v, counters %+v, problems %v, log %s", err, s.Counters(), s.db.Incidents(), log)
		}
	})
}
