package playerapi_test

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/netcode/client"
)

func TestAssignedPlayerFindsTheMatchAgain(t *testing.T) {
	for _, expired := range []bool{false, true} {
		t.Run(fmt.Sprint("reservation expired=", expired), func(t *testing.T) {
			simtest.Loopback(t, func(t *testing.T) {
				n, ctx := start(t, cluster.Config{
					Data: t.TempDir(), Players: file(t, `{"queues": {"q": {}}}`),
					Queues: file(t, `{"queues": {"q": {"size": 2, "teams": 2, "backfill": false}}}`),
				}), t.Context()
				ada := n.player("Ada")
				_, lost := queue(ctx, ada, "q", "")
				bob := connect(t)(n.player("Bob").Queue(ctx, "q", client.QueueOptions{}))
				_, err := lost()
				if check(t, err); expired {
					time.Sleep(16 * time.Second)
				}
				_, err = n.player("Eve").Join(ctx, bob.Match)
				wantProblem(t, err, "match-closed", "private")
				if list, err := ada.Matches(ctx); err != nil || len(list) != 1 || list[0].Match != bob.Match {
					t.Fatalf("Ada's matches: %+v, %v", list, err)
				}
				connect(t)(ada.Join(ctx, bob.Match))
				eventually(t, "each team has a player", func() bool {
					match := n.operate(t, "GET", "/v1/matches/"+bob.Match, "")
					return strings.Contains(match, `"team":1`) && strings.Contains(match, `"team":2`)
				})
			})
		})
	}
}

func TestDeletionCancelsTheTicket(t *testing.T) {
	simtest.Loopback(t, func(t *testing.T) {
		n := start(t, cluster.Config{Data: t.TempDir(), Players: file(t, `{"queues": {"q": {}}}`)})
		ctx, cancel := context.WithTimeout(t.Context(), patience)
		defer cancel()
		for _, byOperator := range []bool{false, true} {
			ada := n.player("Ada")
			me, err := ada.Quickplay(ctx, "")
			check(t, err)
			other := *ada
			texts, place := queue(ctx, ada, "q", "")
			if awaitText(t, texts, "waiting for 1 more player"); byOperator {
				n.operate(t, "DELETE", "/v1/players/"+me.Player, "")
			} else {
				check(t, other.DeleteProfile(ctx))
			}
			_, err = place()
			wantProblem(t, err, "no-such-ticket", "cancelled")
		}
	})
}
