package sim

import (
	"context"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
)

// Of three visitors, g1 is deleted, g2 is deleted and plays again, and g3 stays.
func TestSimRestoreRepeatsDeletions(t *testing.T) {
	simtest.Seeds(t, 1, func(sim *simtest.World) {
		w := openFarms(sim, false)
		deleted := make(chan string, 10)
		w.more = func(c *cluster.Config) {
			c.OnDelete = func(_ context.Context, _ *cluster.Node, ids []string) error {
				deleted <- strings.Join(ids, " ")
				return nil
			}
		}
		wantDeleted := func(when string, want ...string) {
			w.T.Helper()
			time.Sleep(20 * time.Second)
			var got []string
			for len(deleted) > 0 {
				got = append(got, <-deleted)
			}
			if !slices.Equal(got, want) {
				w.Fail("after %s, OnDelete has had %q, want %q", when, got, want)
			}
		}
		w.start()
		for _, id := range []string{"g1", "g2", "g3"} {
			p, _ := w.Stay(id, "farm", "north")
			p.Cancel()
			<-p.Done
			time.Sleep(10 * time.Second) // until the seat is free
		}
		w.UntilAllSleep()
		export := w.Operate(http.StatusOK, "GET", "/v1/worlds/"+w.farm("north")+"/export", nil)
		w.Operate(http.StatusNoContent, "DELETE", "/v1/players/g1", nil)
		w.Operate(http.StatusNoContent, "DELETE", "/v1/players/g2", nil)
		wantDeleted("the deletions", "g1", "g2")
		w.Stay("g2", "farm", "south")

		w.Operate(http.StatusOK, "POST", "/v1/worlds/import?replace=true", export)
		wantDeleted("a restore", "g1")
		w.Operate(http.StatusOK, "POST", "/v1/worlds/import?name=copy", export)
		wantDeleted("an import", "g1")
	})
}
