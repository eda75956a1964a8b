package sim

import (
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/netcode/client"
)

// openEvidence runs a test on the replays, reports and pinned match of v0.7.0; see testdata/4e77b4b4/README.md.
func openEvidence(t *testing.T, test func(w *simtest.DiskWorld, n *simtest.Node, names map[string]string)) {
	simtest.Run(t, 2, func(sim *simtest.World) {
		w := &simtest.DiskWorld{World: sim, Single: true, Adjust: func(c *cluster.Config) {
			c.Games, c.SecretFile = pinnedGames(2), ""
			c.Store, c.Queues = "", seventhRelease.path("config/evidence.json")
			c.Webhook.Reports, c.ReplayMaxAge = true, time.Minute
		}}
		names := seventhRelease.names(w.T, "evidence:written")
		n := w.Boot(w.Backup(seventhRelease.path("evidence")))
		time.Sleep(time.Second)
		test(w, n, names)
	})
}

// fetch returns the answer of the player API to a GET.
func fetch(w *simtest.DiskWorld, n *simtest.Node, path string) (status int, body string) {
	web := &http.Client{Transport: &http.Transport{DialContext: n.Machine.Dial, DisableKeepAlives: true}}
	resp, err := web.Get("http://" + n.Machine.Addr(8080) + path)
	if err != nil {
		w.T.Fatal(err)
	}
	defer resp.Body.Close()
	content, err := io.ReadAll(resp.Body)
	if err != nil {
		w.T.Fatal(err)
	}
	return resp.StatusCode, string(content)
}

// The links that the release gave out lead to the same index and segments.
func TestSimReleasedReplays(t *testing.T) {
	openEvidence(t, func(w *simtest.DiskWorld, n *simtest.Node, names map[string]string) {
		link := "/v1/replays/" + names["evidence:reported link"]
		status, index := fetch(w, n, link)
		if status != http.StatusOK || !strings.Contains(index, `"overview"`) ||
			!strings.Contains(index, `"live":false`) {
			w.T.Errorf("the index: %d %s", status, index)
		}
		status, segment := fetch(w, n, link+names["evidence:segment"])
		if status != http.StatusOK || fmt.Sprintf("%x", segment) != names["evidence:segment bytes"] {
			w.T.Errorf("the first segment: %d %q", status, segment)
		}
		if status, body := fetch(w, n, "/v1/replays/"+names["evidence:deleted link"]); status != http.StatusNotFound {
			w.T.Errorf("the deleted replay: %d %s", status, body)
		}

		// Only the report keeps a replay beyond its age.
		for _, match := range []string{"reported", "plain"} {
			w.Operate(http.StatusOK, "POST", "/v1/matches/"+names["evidence:"+match]+"/replay", publicView)
		}
		time.Sleep(3 * time.Minute)
		w.Operate(http.StatusOK, "POST", "/v1/matches/"+names["evidence:reported"]+"/replay", publicView)
		w.Operate(http.StatusNotFound, "POST", "/v1/matches/"+names["evidence:plain"]+"/replay", publicView)
	})
}

var publicView = map[string]any{"viewpoints": []string{"public"}}

func TestSimReleasedReportsAndDiagnostics(t *testing.T) {
	openEvidence(t, func(w *simtest.DiskWorld, n *simtest.Node, names map[string]string) {
		wantFields(w, n, "/v1/reports", `"text":"too good"`, names["evidence:reported"])
		wantFields(w, n, "/v1/matches/"+names["evidence:reported"]+"/diagnostics", `"ada"`, `"bo"`, `"intervals":[{`)
	})
}

// The match keeps its level and its clients under a later version of the game, and its spectator their viewpoint.
func TestSimReleasedPinnedMatch(t *testing.T) {
	openEvidence(t, func(w *simtest.DiskWorld, n *simtest.Node, names map[string]string) {
		match := names["evidence:pinned"]
		playTally(w, n, admit(w, n, match, "ada"), "add 100")
		time.Sleep(5 * time.Second)
		wantFields(w, n, "/v1/matches/"+match, `"points":104`)
		if head := n.Host.Get(match).Header(); head.Format != journal.Previous || head.Version != 2 {
			w.T.Errorf("the match continues with %+v", head)
		}
		s, err := client.PlayConfig(w.T.Context(),
			client.Config{URL: n.PlayURL(), Dial: n.Machine.Dial, Resume: names["evidence:spectator resume token"]})
		if err != nil {
			w.T.Fatal(err)
		}
		defer s.Close()
		time.Sleep(time.Second)
		s.Update()
		if s.Welcome() == nil {
			w.T.Fatalf("the spectator is not welcomed: %v", s.Err())
		}
		if _, level := fetch(w, n, "/v1/maps/"+s.Welcome().MapHash); level != "first level" {
			w.T.Errorf("the level is %q", level)
		}
		if view := s.Viewpoint(); view.Player != 1 {
			w.T.Errorf("the spectator has the viewpoint %+v", view)
		}
	})
}
