package bots_test

import (
	"bytes"
	"errors"
	"io"
	"log/slog"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	_ "modernc.org/sqlite"

	"github.com/overtime-server/overtime/bots"
	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/tag"
)

// duel is a match that finishes a second after two players have come.
type duel struct {
	game.Match
	ticks int
}

func (m *duel) Step(t *game.Tick) {
	m.Match.Step(t)
	if len(t.Players) == 2 {
		m.ticks++
	}
	if m.ticks == 30 {
		t.AddPoints("step", t.Players[0].ID, 1)
		t.Finish(nil)
	}
}

func (*duel) Scores(s []game.Score) []game.Score {
	return append(s, game.Score{Player: 1, Points: 7}, game.Score{Player: 2, Points: 5})
}

// duels returns a game of duels, which fails to create a match if refuse is set.
func duels(refuse *atomic.Bool) game.Def {
	def := tag.Game()
	def.New = func(s game.Setup) (game.Match, error) {
		if refuse.Load() {
			return nil, errors.New("no more duels")
		}
		m, err := tag.Game().New(s)
		return &duel{Match: m}, err
	}
	return def
}

func TestFinishedMatchesAreReplaced(t *testing.T) {
	t.Parallel()
	for _, mode := range []string{"plain", "light", "matchmake"} {
		t.Run(mode, func(t *testing.T) {
			t.Parallel()
			g, winners := duels(new(atomic.Bool)), make(chan string, 1000)
			n, err := cluster.Start(cluster.Config{
				Games: []game.Def{g}, Listen: "127.0.0.1:0", Admin: "127.0.0.1:0", Data: t.TempDir(),
				Log: slog.New(slog.NewTextHandler(t.Output(), nil)),
				OnResult: func(r cluster.Result, w *cluster.Writes) {
					w.Default()
					w.Rate("all")
					for _, p := range r.Players {
						w.Add("hook", p.ID, 1)
						winners <- p.ID
					}
					w.Add("hook", "ada", 1)
				},
			})
			if err != nil {
				t.Fatal(err)
			}
			t.Cleanup((&stopper{Node: n}).stop)
			cfg := bots.Config{
				Target: n.URL(), Admin: n.AdminURL(), Game: g.Name, Games: map[string]game.Def{g.Name: g},
				Matches: 2, Players: 2, Duration: patience, Light: mode == "light", Matchmake: mode == "matchmake",
			}
			until(&cfg, func(float64, int) bool { return len(winners) >= 10 })
			rep, err := bots.Run(t.Context(), cfg)
			if err != nil {
				t.Fatal(err)
			}
			rep.Vacant = 0 // it depends on the machine's speed
			if !rep.OK() || rep.Finished < 3 || rep.Matches != 2 || rep.Players != 4 {
				t.Fatalf("%+v", rep)
			}

			if err := n.AddPoints(t.Context(), "later", <-winners, 1, "key"); err != nil {
				t.Fatal(err)
			}
			for _, board := range []string{g.Name, "rating:all", "step", "hook", "later"} {
				got := get(t, n.AdminURL()+"/v1/boards/"+board)
				if strings.Contains(got, "bot-") || strings.Contains(got, "ada") != (board == "hook") {
					t.Errorf("leaderboard %s: %s", board, got)
				}
			}
		})
	}
}

func get(t *testing.T, url string) string {
	t.Helper()
	resp, err := http.Get(url)
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(resp.Body)
	if err != nil || resp.StatusCode != http.StatusOK {
		t.Fatalf("GET %s: %s, %v", url, body, err)
	}
	return string(body)
}

func TestRunFailsIfItsLoadDrops(t *testing.T) {
	if testing.Short() {
		t.Skip("the bots ask again for 10 s: make test-long")
	}
	t.Parallel()
	var refuse, warned atomic.Bool
	cfg := rampTarget(t, duels(&refuse), 0)
	cfg.Duration = patience
	cfg.Log = slog.New(slog.NewTextHandler(writer(func(line []byte) {
		warned.CompareAndSwap(false, bytes.Contains(line, []byte("was not replaced")))
	}), nil))
	var held float64
	until(&cfg, func(seconds float64, _ int) bool {
		refuse.Store(true)
		if !warned.Load() {
			held = seconds + 1
		}
		return seconds > 1.3*held
	})
	rep, err := bots.Run(t.Context(), cfg)
	if err != nil || rep.OK() || rep.JoinsFailed != 2 || rep.Vacant < 0.2 || !warned.Load() {
		t.Errorf("%+v, %v", rep, err)
	}
}

func TestRampStepOutlastsItsMatches(t *testing.T) {
	if testing.Short() {
		t.Skip("load test: make test-long")
	}
	t.Parallel()
	cfg := rampTarget(t, duels(new(atomic.Bool)), 0)
	cfg.Duration = 2 * time.Second
	got, _, ok := runRamp(t.Context(), t, bots.Ramp{Max: 2}, cfg)
	if !ok || got.Result.Cause != "maximum" || got.Result.Players != 2 {
		t.Errorf("%+v", got)
	}
}
