package playerapi_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/simtest"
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
