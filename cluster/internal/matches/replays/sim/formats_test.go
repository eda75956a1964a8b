package sim

import (
	"net/http"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
)

// The folder is what a killed node has left of a replay. Its ticks from 61 on are in the tail. Never write it again.
func TestSimFormat1Plays(t *testing.T) {
	simtest.SingleNode(t, 1, func(disks *simtest.DiskWorld) {
		w := record(disks, nil)
		w.Boot(w.Backup("testdata/format1"))
		time.Sleep(20 * time.Second)
		body := map[string]any{"player_id": "u1"}
		link := pathOf(w.Operate(http.StatusOK, "POST", "/v1/matches/mw4obxxcj6z5kelpy/replay", body))
		s := w.watch(link, w.index(link).ids())
		static := w.get(http.StatusOK, "/v1/maps/"+s.welcome.MapHash)
		if len(s.chains) < 70 || s.chains[73] != 11488303250628424788 || s.welcome.Name != "u1" ||
			len(s.messages) == 0 || string(static) != level {
			w.Fail("the replay has %+v, and the map %q", s, static)
		}
	})
}
