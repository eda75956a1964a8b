package playerapi_test

import (
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/netcode/client"
)

// In these duels, the longer name wins.
func TestCheatingIsRepaired(t *testing.T) {
	simtest.Loopback(t, func(t *testing.T) {
		def := visitsGame()
		def.Pause = 60
		n := start(t, cluster.Config{Data: t.TempDir(), Games: []game.Def{def},
			Players: file(t, `{"queues": {"duel": {}}}`)})
		cheater, play := n.player("Cheater"), connect(t)
		beat := func(name, how string) (victim *client.Server, seat *session) {
			victim = n.player(name)
			_, mine := queue(t.Context(), cheater, "duel", "")
			_, theirs := queue(t.Context(), victim, "duel", "")
			seat = play(mine())
			play(theirs())
			n.event(t, seat.Match, how)
			awaitProfile(t, victim, "a loss", func(p client.Profile) bool {
				return p.Ratings["duel"] > 0 && p.Ratings["duel"] < 1000
			})
			return victim, seat
		}
		annul := func(path string, status int, want string) {
			t.Helper()
			got, answer := do(t, "POST", n.admin+path+"/annul", "", "Overtime-Reason", "aimbot")
			if got != status || !strings.Contains(answer, want) {
				t.Errorf("%s: %d %s", path, got, answer)
			}
		}
		refunded := func(victim *client.Server, match string) {
			t.Helper()
			p, err := victim.Profile(t.Context())
			check(t, err)
			x, err := victim.Rating(t.Context(), match)
			if rating := p.Ratings["duel"]; err != nil || rating < 999.9 || rating > 1000.1 || x.Reason != "annulled" {
				t.Errorf("%s has %v: %+v, %v", victim.Name, rating, x, err)
			}
		}
		ada, first := beat("Ada", "finish")
		bob, second := beat("Bob", "finish")
		cy, running := beat("Cy", "round")
		player := "/v1/players/" + first.Player

		annul("/v1/matches/typo", http.StatusNotFound, "not-found")
		annul(player, http.StatusConflict, "not-banned")
		annul("/v1/matches/"+first.Match, http.StatusOK, `"change":105`)
		refunded(ada, first.Match)

		n.operate(t, "POST", player+"/ban", `{"reason":"aimbot"}`)
		refunded(cy, running.Match)
		annul(player, http.StatusOK, second.Match)
		annul(player, http.StatusOK, `"refunds":[]`)
		refunded(ada, first.Match)
		refunded(bob, second.Match)
	})
}

func TestBanThatEndsBeforeItsMatchStillProtects(t *testing.T) {
	simtest.Loopback(t, func(t *testing.T) {
		ctx, play := t.Context(), connect(t)
		n := start(t, cluster.Config{Data: t.TempDir(), Games: []game.Def{visitsGame()},
			Players: file(t, `{"queues": {"duel": {}}}`),
			Queues:  file(t, `{"queues": {"duel": {"size": 2, "teams": 2}}}`)})
		ada := n.player("Ada")
		_, mine := queue(ctx, ada, "duel", "")
		_, theirs := queue(ctx, n.player("Cheater"), "duel", "")
		seat, cheater := play(mine()), play(theirs())
		time.Sleep(time.Second)
		seat.leave()
		time.Sleep(time.Second)
		_, late := queue(ctx, n.player("Stays"), "duel", "")
		play(late())
		n.operate(t, "POST", "/v1/players/"+cheater.Player+"/ban", `{"seconds":2}`)
		time.Sleep(5 * time.Second)
		n.event(t, seat.Match, "finish")
		time.Sleep(3 * time.Second)
		if x, err := ada.Rating(ctx, seat.Match); err != nil || x.Reason != "annulled" {
			t.Errorf("%+v, %v", x, err)
		}
	})
}

// A leaver's wait ends if and only if their loss is refunded.
func TestWaitForLeaversFollowsTheRefund(t *testing.T) {
	for _, how := range []string{"ban opponent", "ban replacement", "annul player", "annul match"} {
		t.Run(how, func(t *testing.T) {
			simtest.Loopback(t, func(t *testing.T) {
				ctx, play := t.Context(), connect(t)
				n := start(t, cluster.Config{Data: t.TempDir(), Games: []game.Def{visitsGame()},
					Players: file(t, `{"queues": {"duel": {}}}`),
					Queues:  file(t, `{"queues": {"duel": {"size": 2, "teams": 2, "leaver_wait": ["10m"]}}}`)})
				ada := n.player("Ada")
				_, mine := queue(ctx, ada, "duel", "")
				_, theirs := queue(ctx, n.player("Opponent"), "duel", "")
				seat, cheater := play(mine()), play(theirs())
				time.Sleep(time.Second)
				seat.leave()
				time.Sleep(time.Second)
				if how == "ban replacement" {
					_, late := queue(ctx, n.player("Replacement"), "duel", "")
					if cheater = play(late()); cheater.Match != seat.Match {
						t.Fatal("no replacement has come")
					}
				}
				var reason atomic.Value
				go func() {
					_, _ = ada.Queue(ctx, "duel", client.QueueOptions{
						Status: func(s client.QueueStatus) { reason.Store(s.Reason) }})
				}()
				repair := func(path string) {
					if status, answer := do(t, "POST", n.admin+path, "", "Overtime-Reason", "aimbot"); status/100 != 2 {
						t.Fatalf("%s: %d %s", path, status, answer)
					}
					time.Sleep(4 * time.Second) // the client asks every 3 s
				}
				if strings.HasPrefix(how, "ban") {
					repair("/v1/players/" + cheater.Player + "/ban")
				}
				n.event(t, seat.Match, "finish")
				time.Sleep(3 * time.Second)
				if strings.HasPrefix(how, "annul") && reason.Load() != "leaver_wait" {
					t.Fatalf("before the annulment, she waits for %v", reason.Load())
				}
				switch how {
				case "annul player":
					repair("/v1/players/" + cheater.Player + "/ban")
					repair("/v1/players/" + cheater.Player + "/annul")
				case "annul match":
					repair("/v1/matches/" + seat.Match + "/annul")
				}
				x, err := ada.Rating(ctx, seat.Match)
				check(t, err)
				want := how != "ban replacement"
				if (x.Reason == "annulled") != want || (reason.Load() != "leaver_wait") != want {
					t.Errorf("rating %+v, waiting for %v", x, reason.Load())
				}
			})
		})
	}
}
