package playerapi_test

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/storage/store/storetest"
	"github.com/overtime-server/overtime/cluster/server"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/netcode/client"
)

// command runs a command of the game's program, which must succeed.
func command(t *testing.T, args ...string) string {
	t.Helper()
	var out strings.Builder
	program := &server.Program{Name: "visits", Config: cluster.Config{Games: []game.Def{visitsGame()}}}
	if code := program.Run(server.Process{Stdout: &out, Stderr: &out}, args); code != 0 {
		t.Fatalf("%s: exit code %d: %s", args[0], code, &out)
	}
	return out.String()
}

// finishedRounds returns how many rounds of a match are over.
func finishedRounds(t *testing.T, n node, match string) int64 {
	var m struct{ Round int64 }
	check(t, json.Unmarshal([]byte(n.operate(t, "GET", "/v1/matches/"+match, "")), &m))
	return m.Round - 1
}

// repeat posts to one URL after the other, and counts the successes.
func repeat(ctx context.Context, done *atomic.Int64, body string, url func(int64) string) {
	for ctx.Err() == nil {
		if r, err := http.Post(url(done.Load()), "application/json", strings.NewReader(body)); err == nil {
			if _ = r.Body.Close(); r.StatusCode < 300 {
				done.Add(1)
			}
		}
	}
}

func countRounds(r cluster.Result, w *cluster.Writes) {
	for _, p := range r.Players {
		w.Add("rounds", p.ID, 1)
	}
}

func TestBackupUnderWriteLoad(t *testing.T) {
	t.Parallel()
	for name, address := range map[string]func(testing.TB) string{
		"sqlite": func(testing.TB) string { return "" }, "postgres": storetest.Postgres,
	} {
		t.Run(name, func(t *testing.T) {
			config := func() cluster.Config {
				return cluster.Config{Data: t.TempDir(), Store: address(t), Durable: true, AdminRate: 2000,
					OnResult: countRounds}
			}
			cfg := config()
			n := start(t, cfg)
			ada := n.player("Ada")
			playing := connect(t)(ada.Quickplay(t.Context(), ""))
			match := playing.Match

			var bans, events atomic.Int64
			var load sync.WaitGroup
			ctx, stop := context.WithCancel(t.Context())
			defer load.Wait()
			defer stop()
			load.Go(func() {
				repeat(ctx, &bans, "{}", func(i int64) string {
					return fmt.Sprint(n.admin, "/v1/players/p", i,
						"/ban")
				})
			})
			load.Go(func() {
				repeat(ctx, &events, `"round"`, func(int64) string {
					return n.admin + "/v1/matches/" + match + "/admin"
				})
			})
			type backup struct {
				file         string
				bans, rounds int64 // before it began
			}
			backups := []backup{{}}
			for range 3 {
				last, b := backups[len(backups)-1], backup{file: filepath.Join(t.TempDir(), "game.zip")}
				eventually(t, "more is written", func() bool {
					b.bans, b.rounds = bans.Load(), finishedRounds(t, n, match)
					return b.bans > last.bans+5 && b.rounds > last.rounds+2
				})
				command(t, "backup", b.file, "--data", cfg.Data, "--store", cfg.Store)
				backups = append(backups, b)
			}
			stop()
			load.Wait()
			n.stop()

			for _, b := range backups[1:] {
				if out := command(t, "verify", b.file); !strings.Contains(out, "all 1 stored matches") {
					t.Errorf("verify: %s", out)
				}
				cfg := config()
				command(t, "restore", b.file, "--data", cfg.Data, "--store", cfg.Store)
				restored := start(t, cfg)
				for i := range b.bans {
					restored.awaitText(t, fmt.Sprint("/v1/players/p", i), `"ban"`)
				}
				rounds := finishedRounds(t, restored, match)
				if rounds < b.rounds {
					t.Errorf("the match is back at %d of %d rounds", rounds, b.rounds)
				}
				playing.disconnect() // or it would find the new node too, and take the seat back
				<-playing.ended
				ada.URL = restored.url
				if playing = connect(t)(ada.Quickplay(t.Context(), "")); playing.Match != match {
					t.Errorf("Ada is in %s instead of %s", playing.Match, match)
				}
				// The store is a little younger than the match. When the match has caught up, each round counts once.
				eventually(t, "every round counts once", func() bool {
					p, err := ada.Profile(t.Context())
					if rounds = finishedRounds(t, restored, match); err == nil && p.Scores["rounds"] > rounds {
						restored.event(t, match, "round")
					}
					visits, _ := strconv.ParseInt(string(p.Saves["visits"]), 10, 64) // one for each round
					return err == nil && p.Scores["rounds"] == rounds && visits >= b.rounds
				})
				restored.stop()
			}
		})
	}
}

func TestBackupHasTheSpool(t *testing.T) {
	t.Parallel()
	cfg := cluster.Config{Store: storetest.Postgres(t), Data: t.TempDir()}
	n := start(t, cfg)
	ada := n.player("Ada")
	onScores(t, cfg.Store, `RAISE disk_full`)
	n.event(t, connect(t)(ada.Quickplay(t.Context(), "")).Match, "finish")
	n.awaitText(t, "/v1/results", "visits")
	file, data := filepath.Join(t.TempDir(), "game.zip"), filepath.Join(t.TempDir(), "new")
	command(t, "backup", file, "--data", cfg.Data, "--store", cfg.Store)
	command(t, "restore", file, "--data", data) // into SQLite
	ada.URL = start(t, cluster.Config{Data: data}).url
	awaitProfile(t, ada, "the spool is delivered", func(p client.Profile) bool {
		return p.Scores["visits"] == 3 && string(p.Saves["visits"]) == "1"
	})
}
