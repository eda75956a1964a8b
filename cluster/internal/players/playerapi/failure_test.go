package playerapi

import (
	"errors"
	"fmt"
	"log/slog"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
)

func TestPlayersReadNoHintsForOperators(t *testing.T) {
	for _, c := range []struct {
		err          error
		kind, logged string
	}{
		{fmt.Errorf("%w: short of CPU; try again later, or add a node", vocab.ErrFull), "full", ""},
		{fmt.Errorf("%w: %w", vocab.ErrFull, peers.ErrNeverFits), "full", "--max-players"},
		{peers.Unavailable("node n1 is not responding"), "unreachable", ""},
		{vocab.ErrDraining, "draining", ""},
		{vocab.ErrClosed, "match-closed", ""},
		{errNoStore, "no-store", "--store"},
		{errors.New("node n1 has a fault"), "internal", "has a fault"},
	} {
		var log strings.Builder
		w := httptest.NewRecorder()
		(&API{log: slog.New(slog.NewTextHandler(&log, nil))}).fail(w, c.err)
		body := w.Body.String()
		if !strings.Contains(body, "problem:"+c.kind+`"`) || !strings.Contains(log.String(), c.logged) {
			t.Errorf("%v: the response is %s, and the log has %q", c.err, body, &log)
		}
		for _, word := range []string{"--", "node", "backend", "log"} {
			if strings.Contains(body, word) {
				t.Errorf("%v: a player reads %s", c.err, body)
			}
		}
	}
}

func TestAHintIsLoggedOnceAMinute(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var log strings.Builder
		a := &API{log: slog.New(slog.NewTextHandler(&log, nil))}
		for range 90 {
			a.fail(httptest.NewRecorder(), errNoStore)
			time.Sleep(time.Second)
		}
		if got := strings.Count(log.String(), "--store"); got != 2 {
			t.Errorf("%d hints in 90 s", got)
		}
	})
}
