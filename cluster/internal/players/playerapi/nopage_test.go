package playerapi_test

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/testing/nodetest"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/arena"
	"github.com/overtime-server/overtime/game/tag"
)

func TestOnlyAServerOfTheArenaHasItsPage(t *testing.T) {
	for _, c := range []struct {
		games  []game.Def
		title  string
		script int
	}{
		{[]game.Def{tag.Game()}, "Game server", http.StatusNotFound},
		{[]game.Def{tag.Game(), arena.Game()}, "Overtime Arena", http.StatusOK},
	} {
		simtest.Loopback(t, func(t *testing.T) {
			h := nodetest.Inside(nodetest.Start(t, func(cfg *cluster.Config) { cfg.Games = c.games })).Players.Handler()
			for path, want := range map[string]int{"/": 200, "/overtime.js": 200, "/app.js": c.script} {
				w := httptest.NewRecorder()
				h.ServeHTTP(w, httptest.NewRequest("GET", path, nil))
				if w.Code != want || path == "/" && !strings.Contains(w.Body.String(), "<title>"+c.title) {
					t.Errorf("%s: %s has status %d and %.300q", c.title, path, w.Code, w.Body)
				}
			}
		})
	}
}
