package sim

import (
	"net/http"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
)

// The only seat of a match is promised, and its node goes at once. The seat stays that player's for the rest of 30 s.
func TestSimAPromisedSeatOutlastsItsNode(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	ways := map[string]func(*simtest.World) (match string){
		"room": func(w *simtest.World) string {
			return wantStatus(w, http.StatusCreated, "loading", "/v1/rooms", nil)
		},
		"enter": func(w *simtest.World) string {
			return wantStatus(w, http.StatusOK, "loading", "/v1/enter", map[string]string{"match_name": "table"})
		},
		"quickplay": func(w *simtest.World) string {
			return wantStatus(w, http.StatusOK, "loading", "/v1/quickplay", nil)
		},
		"join": func(w *simtest.World) string {
			spec := map[string]any{"labels": map[string]string{"open": "true"}}
			match := w.Operate(http.StatusCreated, "POST", "/v1/matches", spec)["match_id"].(string)
			time.Sleep(2 * time.Second)
			return wantStatus(w, http.StatusOK, "loading", "/v1/join", byID(match))
		},
	}
	faults := map[string]func(*simtest.World, *simtest.Node){
		"crash":           func(w *simtest.World, n *simtest.Node) { w.Kill(n) },
		"stop":            func(w *simtest.World, n *simtest.Node) { w.Stop(n, 10*time.Second) },
		"durable crash":   func(w *simtest.World, n *simtest.Node) { w.Disks.Boot(w.Disks.Crash(n)[0]) },
		"durable restart": func(w *simtest.World, n *simtest.Node) { w.Disks.Boot(w.Disks.ShutDown(0, n)[0]) },
	}
	for way, promise := range ways {
		for name, fault := range faults {
			t.Run(way+", "+name, func(t *testing.T) {
				simtest.Run(t, *simtest.FirstSeed, func(w *simtest.World) {
					growWithOneSeat(w, name != "crash" && name != "stop")
					match := promise(w)
					fault(w, ownerOf(w, match))
					time.Sleep(8 * time.Second)
					wantStatus(w, http.StatusConflict, "stranger", "/v1/join", byID(match))
					if !ownerOf(w, match).Host.Get(match).Promised("loading") {
						w.Fail("the seat is kept for somebody else")
					}
					time.Sleep(15 * time.Second)
					wantStatus(w, http.StatusConflict, "stranger", "/v1/join", byID(match))
					time.Sleep(15 * time.Second)
					wantStatus(w, http.StatusOK, "stranger", "/v1/join", byID(match))
				})
			})
		}
	}
}

func TestSimASeatThatWasGivenUpIsFreeAfterAFailover(t *testing.T) {
	for _, connects := range []bool{true, false} {
		simtest.Run(t, *simtest.FirstSeed, func(w *simtest.World) {
			growWithOneSeat(w, false)
			match := wantStatus(w, http.StatusCreated, "loading", "/v1/rooms", nil)
			owner := ownerOf(w, match)
			if connects {
				w.TakeSeat(owner, match, "loading").Client.Leave()
			} else {
				owner.Host.Get(match).Unreserve("loading") // as when the door refuses them
			}
			time.Sleep(time.Second)
			w.Kill(owner)
			time.Sleep(5 * time.Second)
			wantStatus(w, http.StatusOK, "stranger", "/v1/join", byID(match))
		})
	}
}

func TestSimNoTokenTakesAPromisedSeat(t *testing.T) {
	simtest.Run(t, *simtest.FirstSeed, func(w *simtest.World) {
		growWithOneSeat(w, false)
		spec := map[string]any{"labels": map[string]string{"open": "true"}}
		match := w.Operate(http.StatusCreated, "POST", "/v1/matches", spec)["match_id"].(string)
		time.Sleep(2 * time.Second)
		wantStatus(w, http.StatusOK, "late", "/v1/join", byID(match))
		time.Sleep(31 * time.Second)
		wantStatus(w, http.StatusOK, "loading", "/v1/join", byID(match))
		owner := ownerOf(w, match)
		wantPlaying(w, w.TakeSeat(owner, match, "late"), false)
		wantPlaying(w, w.TakeSeat(owner, match, "invited"), false)
		wantPlaying(w, w.TakeSeat(owner, match, "loading"), true)
	})
}

// growWithOneSeat starts a durable node, or three others.
func growWithOneSeat(w *simtest.World, durable bool) {
	w.Change = func(c *cluster.Config) {
		c.Games[0].Seats, c.Games[0].Hz = 1, 10
		c.Games[0].Named = func(string) ([]byte, error) { return nil, nil }
	}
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

func ownerOf(w *simtest.World, match string) *simtest.Node {
	hosts := w.Hosts(&simtest.Match{ID: match})
	if len(hosts) != 1 {
		w.T.Fatalf("the match runs on %d nodes", len(hosts))
	}
	return hosts[0]
}
