package playerapi_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/netcode/client"
)

// kick returns once the player is gone. The admin API may learn of a seat later than its player.
func (n node) kick(t *testing.T, match, player string) {
	t.Helper()
	seated := func() bool { return strings.Contains(n.operate(t, "GET", "/v1/players/"+player, ""), match) }
	eventually(t, "the player has a seat", seated)
	n.operate(t, "POST", "/v1/matches/"+match+"/kick", `{"player":"`+player+`"}`)
	eventually(t, "the player is gone", func() bool { return !seated() })
}

func TestStayingAwayLoses(t *testing.T) {
	for _, abandoned := range []bool{false, true} {
		t.Run(fmt.Sprint("abandoned=", abandoned), func(t *testing.T) {
			simtest.Loopback(t, func(t *testing.T) {
				results := make(chan cluster.Result, 1)
				n := start(t, cluster.Config{
					Data: t.TempDir(), Players: file(t, `{"queues": {"duel": {}}}`),
					OnResult: func(r cluster.Result, w *cluster.Writes) {
						w.Default()
						select {
						case results <- r:
						default:
						}
					},
				})
				ada, bob := n.player("Ada"), n.player("Bob")
				_, adaPlace := queue(t.Context(), ada, "duel", "")
				_, bobPlace := queue(t.Context(), bob, "duel", "")
				playing := connect(t)(adaPlace())
				_, err := bobPlace()
				check(t, err)
				if abandoned {
					n.kick(t, playing.Match, playing.Player)
					n.operate(t, "DELETE", "/v1/matches/"+playing.Match, "")
				} else {
					n.event(t, playing.Match, "finish")
				}
				awaitProfile(t, ada, "Ada has won nothing", func(p client.Profile) bool {
					return len(p.Ratings) == 0 && p.Scores["visits"] > 0
				})
				awaitProfile(t, bob, "Bob loses, and has no record", func(p client.Profile) bool {
					return p.Ratings["duel"] > 0 && p.Ratings["duel"] < 1000 && len(p.Scores) == 1
				})
				if x, err := ada.Rating(t.Context(), playing.Match); err != nil || x.Reason != "no_show" {
					t.Errorf("Ada's rating: %+v, %v", x, err)
				}
				if x, err := bob.Rating(t.Context(), playing.Match); err != nil || x.Before != 1000 || x.After != 895 {
					t.Errorf("Bob's rating: %+v, %v", x, err)
				}
				if r := <-results; r.Abandoned != abandoned || len(r.Players) != 2 {
					t.Errorf("result %+v", r)
				}
			})
		})
	}
}

func TestResultsOutlastTheirPlayer(t *testing.T) {
	for _, c := range []struct {
		name         string
		lower, final bool
	}{{"earned points", false, false}, {"a final time", true, true}, {"an unfinished run", true, false}} {
		t.Run(c.name, func(t *testing.T) {
			simtest.Loopback(t, func(t *testing.T) {
				n := start(t, cluster.Config{
					Data: t.TempDir(), Players: file(t, `{"queues": {"duel": {}}}`),
					Boards: map[string]cluster.Board{"visits": {LowerIsBetter: c.lower}},
				})
				abandon := func(match string, players ...string) {
					if c.final {
						n.event(t, match, "final")
					}
					for _, id := range players {
						n.kick(t, match, id)
					}
					n.operate(t, "DELETE", "/v1/matches/"+match, "")
				}
				solo, ada, bob, play := n.player("Solo"), n.player("Ada"), n.player("Bobby"), connect(t)
				alone := play(solo.Quickplay(t.Context(), ""))
				abandon(alone.Match, alone.Player)
				_, adaPlace := queue(t.Context(), ada, "duel", "")
				_, bobPlace := queue(t.Context(), bob, "duel", "")
				first, second := play(adaPlace()), play(bobPlace())
				abandon(first.Match, first.Player, second.Player)
				record := c.final || !c.lower
				awaitProfile(t, ada, "Ada, who left first, wins only with a final time", func(p client.Profile) bool {
					return p.Ratings["duel"] > 0 && (p.Ratings["duel"] > 1000) == c.final &&
						(p.Scores["visits"] > 0) == record
				})
				awaitProfile(t, solo, "the only player's record", func(p client.Profile) bool {
					return (p.Scores["visits"] > 0) == record
				})
			})
		})
	}
}
