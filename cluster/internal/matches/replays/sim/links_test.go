package sim

import (
	"encoding/base64"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/game/journal"
)

func TestSimLinkEnforcesViewpointsAndDelay(t *testing.T) {
	simtest.Run(t, 1, func(sim *simtest.World) {
		w, m := begin(sim, 3, nil)
		all, delayed := w.link(m, 0, "players", "public"), w.link(m, 30, "player-2", "player-3")
		if x := w.index(delayed); !x.Live || len(x.Spans)+len(x.Viewpoints) > 0 {
			w.Fail("at first the index is %+v", x)
		}
		time.Sleep(35 * time.Second)
		w.TakeSeat(w.AnyNode(w.Rand), m.ID, "late")
		w.end(m)
		x, names := w.index(delayed), w.index(all).segments()
		if hidden := len(names) - len(x.segments()); !x.Live || x.ids() != "player-2" || hidden < 13 || hidden > 15 {
			w.Fail("%d segments are hidden, and the index is %+v", hidden, x)
		}
		for _, n := range w.Alive() {
			for _, name := range names[len(x.segments())+2:] {
				w.getAt(n, http.StatusOK, all+"/player-2"+name) // which the node now has in its cache
				w.getAt(n, http.StatusNotFound, delayed+"/player-2"+name)
			}
			for _, id := range []string{"player-1", "player-3", "screen-2", "public", "overview", "player-02"} {
				_, h := w.getAt(n, http.StatusForbidden, delayed+"/"+id+names[1])
				if h.Get("Cache-Control") != "no-store" {
					w.Fail("a refusal has the headers %v", h)
				}
			}
			_, h := w.getAt(n, http.StatusOK, delayed+"/player-2"+names[1])
			if h.Get("Cache-Control") != "public, max-age=3600, immutable" || h.Get("Vary") != "" {
				w.Fail("a segment has the headers %v", h)
			}
		}
		w.get(http.StatusUnauthorized, delayed[:strings.LastIndex(delayed, ".")]+all[strings.LastIndex(all, "."):])
		path := "/v1/matches/" + m.ID + "/replay"
		w.Operate(http.StatusBadRequest, "POST", path, map[string]any{"viewpoints": []string{"player:"}})
		brief := pathOf(w.Operate(http.StatusOK, "POST", path, map[string]any{"player_id": "late", "ttl_seconds": 5}))
		if got := w.index(brief).ids(); got != "player-3" {
			w.Fail("the link of an id has %q", got)
		}
		time.Sleep(30 * time.Second)
		w.get(http.StatusUnauthorized, brief)
		if x := w.index(delayed); x.Live || len(x.segments()) != len(names) || x.ids() != "player-2 player-3" {
			w.Fail("in the end the index is %+v", x)
		}
	})
}

func TestSimLinkHidesItsMatch(t *testing.T) {
	simtest.Run(t, 1, func(sim *simtest.World) {
		w, m := begin(sim, 3, func(c *cluster.Config) { c.ConfirmFormat = int(journal.Previous) })
		w.end(m)
		link := w.link(m, 0, "players", "screens", "public")
		payload, err := base64.RawURLEncoding.DecodeString(strings.Split(link, ".")[1])
		w.must(err)
		known := map[string]string{"token": string(payload), "index": string(w.get(http.StatusOK, link))}
		x := w.index(link)
		for _, v := range x.Viewpoints {
			s := w.watch(link, v.ID)
			known[v.ID] = string(s.bytes)
			if s.welcome.Match != x.Match {
				w.Fail("%s is of match %q, and the index of %q", v.ID, s.welcome.Match, x.Match)
			}
		}
		for part, text := range known {
			if strings.Contains(text, m.ID) || len(known) != 7 {
				w.Fail("%s of %d parts has the id", part, len(known))
			}
		}
		status, _ := w.Ask(w.AnyNode(w.Rand), "u1", "POST", "/v1/replays", map[string]string{"match_id": x.Match})
		if status != http.StatusNotFound {
			w.Fail("the index's match_id gets status %d", status)
		}
	})
}

func TestSimPlayersGetOtherViewpointsOnlyIfOpen(t *testing.T) {
	for open, want := range map[bool]string{false: "player-3", true: "player-3 player-1 player-2 public"} {
		simtest.Run(t, 1, func(sim *simtest.World) {
			w, m := begin(sim, 3, func(c *cluster.Config) { c.Games[0].OpenReplays = open })
			body := map[string]string{"match_id": m.ID}
			if status, _ := w.Ask(w.AnyNode(w.Rand), "late", "POST", "/v1/replays", body); status != 403 {
				w.Fail("a stranger gets status %d", status)
			}
			w.TakeSeat(w.AnyNode(w.Rand), m.ID, "late")
			_, answer := w.Ask(w.AnyNode(w.Rand), "late", "POST", "/v1/replays", body)
			w.Boot("")
			w.ShutDown(0, w.Hosts(m)[0]) // which ends a run, but not the match
			w.play(m)
			during := w.index(pathOf(answer)).ids()
			w.end(m)
			if after := w.index(pathOf(answer)).ids(); during != "player-3" || after != want {
				w.Fail("open %t: %q during the match, and %q after it", open, during, after)
			}
		})
	}
}

func TestSimOnlyWantedMatchesAreRecorded(t *testing.T) {
	simtest.Run(t, 1, func(sim *simtest.World) {
		w, m := begin(sim, 3, func(c *cluster.Config) { c.Games[0].Replays = false })
		w.Operate(http.StatusNotFound, "POST", "/v1/matches/"+m.ID+"/replay", map[string]any{"player_id": "u1"})
		if len(w.holders()) > 0 {
			w.Fail("a match is recorded by default")
		}
		made := w.Operate(http.StatusCreated, "POST", "/v1/matches", map[string]any{"replay": true})
		m = &simtest.Match{ID: made["match_id"].(string)}
		link := w.link(m, 0, "public")
		w.play(m)
		w.Kill(w.Hosts(m)[0])
		time.Sleep(10 * time.Second)
		if x := w.index(link); len(x.Spans) != 2 {
			w.Fail("after a failover the index is %+v", x)
		}
	})
}

func TestSimReportHoldsAReplayUntilItIsDeleted(t *testing.T) {
	simtest.Run(t, 1, func(sim *simtest.World) {
		w, m := begin(sim, 3, func(c *cluster.Config) { c.ReplayMaxAge = time.Minute })
		other := w.Create(w.AnyNode(w.Rand), 1)
		w.TakeSeat(w.AnyNode(w.Rand), m.ID, "suspect")
		w.play(other)
		w.end(m)
		w.end(other)
		expiring := w.link(other, 0, "public")
		body := map[string]any{"match_id": m.ID, "player_number": 3, "reason": "aim"}
		w.Ask(w.AnyNode(w.Rand), "u1", "POST", "/v1/reports", body)
		time.Sleep(3 * time.Minute)
		w.get(http.StatusNotFound, expiring)
		report := w.Operate(http.StatusOK, "GET", "/v1/reports", nil)["reports"].([]any)[0].(map[string]any)
		review := fmt.Sprint("/v1/reports/", report["report_id"], "/review")
		link := pathOf(w.Operate(http.StatusOK, "POST", review, nil))
		if ids := w.index(link).ids(); !strings.HasPrefix(ids, "screen-3 player-1") {
			w.Fail("the review has %q", ids)
		}
		screen, sent := w.watch(link, "screen-1"), w.watch(link, "player-1")
		if len(screen.chains) != len(sent.chains) || len(screen.messages) != len(sent.messages) {
			w.Fail("a screen has %d of %d states, and the messages %q",
				len(screen.chains), len(sent.chains), screen.messages)
		}

		away := w.ShutDown(0, w.holders()[0])
		time.Sleep(5 * time.Second)
		w.Operate(http.StatusNoContent, "DELETE", "/v1/matches/"+m.ID+"/replay", nil)
		w.BootCluster(away...)
		w.get(http.StatusNotFound, link)
		if time.Sleep(2 * time.Minute); len(w.holders()) > 0 {
			w.Fail("%s still has the replay", w.holders()[0].Name)
		}
	})
}

func TestSimDeletionReachesNodesThatAreAllDown(t *testing.T) {
	simtest.Run(t, 1, func(sim *simtest.World) {
		w, m := begin(sim, 5, nil)
		w.end(m)
		link, data := w.link(m, 0, "public"), w.Crash(w.holders()...)
		time.Sleep(time.Minute)
		w.Operate(http.StatusNotFound, "DELETE", "/v1/matches/"+m.ID+"/replay", nil)
		w.BootCluster(data...)
		w.get(http.StatusNotFound, link)
		if time.Sleep(2 * time.Minute); len(w.holders()) > 0 {
			w.Fail("%s still has the replay", w.holders()[0].Name)
		}
	})
}

func TestSimALostMatchOpensNothing(t *testing.T) {
	simtest.Run(t, 1, func(sim *simtest.World) {
		w, m := begin(sim, 3, func(c *cluster.Config) { c.Games[0].OpenReplays = true })
		w.TakeSeat(w.AnyNode(w.Rand), m.ID, "late")
		_, answer := w.Ask(w.AnyNode(w.Rand), "late", "POST", "/v1/replays", map[string]string{"match_id": m.ID})
		w.BootCluster(w.Crash(w.Alive()...)...)
		time.Sleep(2 * time.Minute)
		outcome := w.Operate(http.StatusOK, "GET", "/v1/matches/"+m.ID, nil)["outcome"]
		if x := w.index(pathOf(answer)); outcome != "lost" || x.ids() != "player-3" || x.Live {
			w.Fail("the outcome is %v, and the index %+v", outcome, x)
		}
	})
}
