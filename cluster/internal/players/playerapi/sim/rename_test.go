package sim

import (
	"net/http"
	"slices"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/game/journal"
)

// growWithRenames starts a durable node, or three others.
func growWithRenames(w *simtest.World, durable bool, confirmed journal.Format) {
	w.Change = func(c *cluster.Config) { c.Games[0].Renames, c.ConfirmFormat = true, int(confirmed) }
	adjust := w.Change
	if durable {
		disks := w.UseDisks(true)
		disks.Single, disks.Adjust = true, adjust
		w.Grow(1)
	} else {
		w.Grow(3)
	}
	time.Sleep(5 * time.Second)
}

// seatTwo makes a room with a guest, and with a guest whose token is from a backend.
func seatTwo(w *simtest.World) (match string, renames bool) {
	n := w.AnyNode(w.Rand)
	status, place := w.Ask(n, "guest", "POST", "/v1/rooms", nil)
	if status != http.StatusCreated {
		w.T.Fatalf("no room: %d %v", status, place)
	}
	match = place["match_id"].(string)
	w.Enter(&simtest.Match{ID: match}, "guest", n.PlayURL(), place["token"].(string))
	time.Sleep(time.Second)
	w.TakeSeat(n, match, "signed")
	return match, place["renames"] == true
}

func renameBoth(w *simtest.World, match, name string) {
	for _, player := range []string{"signed", "guest"} {
		wantStatus(w, http.StatusOK, player, "/v1/join", map[string]string{"match_id": match, "name": name})
	}
}

func wantNames(w *simtest.World, match string, want ...string) {
	w.T.Helper()
	var got []string
	for _, p := range ownerOf(w, match).Host.Get(match).Info().Roster {
		got = append(got, p.Name)
	}
	if !slices.Equal(got, want) {
		w.Fail("the players are %q, want %q", got, want)
	}
}

func TestSimANewNameOutlastsItsNode(t *testing.T) {
	for name, fault := range map[string]func(*simtest.World, *simtest.Node){
		"crash": func(w *simtest.World, n *simtest.Node) { w.Kill(n) },
		"stop":  func(w *simtest.World, n *simtest.Node) { w.Stop(n, 10*time.Second) },
		"durable crash": func(w *simtest.World, n *simtest.Node) {
			time.Sleep(2 * time.Second) // like a command, it is synced a little later
			w.Disks.Boot(w.Disks.Crash(n)[0])
		},
		"durable restart": func(w *simtest.World, n *simtest.Node) { w.Disks.Boot(w.Disks.ShutDown(0, n)[0]) },
	} {
		t.Run(name, func(t *testing.T) {
			simtest.Run(t, *simtest.FirstSeed, func(w *simtest.World) {
				growWithRenames(w, name != "crash" && name != "stop", journal.Latest())
				match, _ := seatTwo(w)
				renameBoth(w, match, "Ada")
				fault(w, ownerOf(w, match))
				time.Sleep(8 * time.Second)
				wantNames(w, match, "Ada", "")
				renameBoth(w, match, "Bo")
				wantNames(w, match, "Bo", "")
			})
		})
	}
}
