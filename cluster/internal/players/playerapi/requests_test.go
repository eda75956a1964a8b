package playerapi_test

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/cluster/internal/players/playerapi"
	"github.com/overtime-server/overtime/cluster/internal/testing/nodetest"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
)

func TestQuickplayJoins(t *testing.T) {
	simtest.Loopback(t, func(t *testing.T) {
		n := nodetest.Start(t, nil)
		a := nodetest.Do(t, "POST", n.URL()+"/v1/quickplay", "", "Host", "play.example.com:99")
		if a.Status != 200 || a.Field(t, "url") != "ws://play.example.com:99/v1/play" {
			t.Fatalf("status %d, answer %s: want the URL under the name that the request names", a.Status, a.Body)
		}
		a = nodetest.Do(t, "POST", n.URL()+"/v1/quickplay", `{"name":" Ann\n "}`)
		w := nodetest.Join(t, a.Field(t, "url"), a.Field(t, "token")).Welcomed()
		if w.Match != a.Field(t, "match_id") || w.Name != "Ann" || w.PlayerID != a.Field(t, "player_id") ||
			w.Game != "tag" {
			t.Errorf("welcome %+v does not fit the answer %s", w, a.Body)
		}
		b := nodetest.Do(t, "POST", n.URL()+"/v1/quickplay", `{"game":"arena"}`)
		if w := nodetest.Join(t, b.Field(t, "url"), b.Field(t, "token")).Welcomed(); w.Game != "arena" ||
			w.Name != "Guest" {
			t.Errorf("asked for the arena as nobody: welcome %+v", w)
		}
	})
}

// In virtual time, since a seat is kept for some seconds only.
func TestSimQuickplayFillsMatches(t *testing.T) {
	simtest.Run(t, *simtest.FirstSeed, func(w *simtest.World) {
		w.Grow(1)
		seats := w.Nodes[0].Config.Games[0].WithDefaults().Seats
		matches := map[string]int{}
		for range seats + 1 {
			matches[quickplay(w, w.Nodes[0])]++
		}
		if len(matches) != 2 {
			t.Fatalf("%d players in matches of %d seats are in %v", seats+1, seats, matches)
		}
		for id, k := range matches {
			if k != seats && k != 1 {
				t.Errorf("match %s was given %d players", id, k)
			}
		}
	})
}

func TestGuests(t *testing.T) {
	simtest.Loopback(t, func(t *testing.T) {
		n := nodetest.Start(t, nil)
		g := nodetest.Do(t, "POST", n.URL()+"/v1/guest", `{"name":"Ann"}`)
		id, bearer := g.Field(t, "player_id"), "Bearer "+g.Field(t, "token")
		for range 2 {
			a := nodetest.Do(t, "POST", n.URL()+"/v1/quickplay", "{}", "Authorization", bearer)
			if a.Field(t, "player_id") != id {
				t.Errorf("quickplay as %s gave %s", id, a.Body)
			}
		}
		a := nodetest.Do(t, "POST", n.URL()+"/v1/quickplay", "", "Authorization", bearer)
		if w := nodetest.Join(t, a.Field(t, "url"), a.Field(t, "token")).Welcomed(); w.Name != "Ann" ||
			w.PlayerID != id {
			t.Errorf("the guest came in as %s %q", w.PlayerID, w.Name)
		}
		nodetest.WantProblem(t, nodetest.Do(t, "POST", n.URL()+"/v1/quickplay", "", "Authorization", bearer+"x"),
			http.StatusUnauthorized)
		// A token for a match is not a guest's.
		nodetest.WantProblem(t, nodetest.Do(t, "POST", n.URL()+"/v1/quickplay", "", "Authorization",
			"Bearer "+a.Field(t, "token")), http.StatusUnauthorized)
	})
}

func TestGuestsOff(t *testing.T) {
	simtest.Loopback(t, func(t *testing.T) {
		n := nodetest.Start(t, func(c *cluster.Config) { c.NoGuests = true })
		nodetest.WantProblem(t, nodetest.Do(t, "POST", n.URL()+"/v1/guest", ""), http.StatusForbidden)
		nodetest.WantProblem(t, nodetest.Do(t, "POST", n.URL()+"/v1/quickplay", ""), http.StatusForbidden)
	})
}

func TestRefusedRequests(t *testing.T) {
	simtest.Loopback(t, func(t *testing.T) {
		n := nodetest.Start(t, func(c *cluster.Config) { c.Origins = []string{"https://friend.example"} })
		u := n.URL()
		for _, c := range []struct {
			method, path, body string
			status             int
			headers            []string
		}{
			{"POST", "/v1/quickplay", `{"game":"chess"}`, 400, nil},
			{"POST", "/v1/quickplay", `{"gane":"tag"}`, 400, nil},
			{"POST", "/v1/quickplay", `{"name":1}`, 400, nil},
			{"POST", "/v1/quickplay", `{} {}`, 400, nil},
			{"POST", "/v1/quickplay", `{`, 400, nil},
			{"POST", "/v1/quickplay", `{"name":"` + strings.Repeat("x", playerapi.MaxBody) + `"}`, 413, nil},
			{"POST", "/v1/guest", `name=Ann`, 415, []string{"Content-Type", "text/plain"}},
			{"GET", "/v1/quickplay", "", 405, nil},
			{"GET", "/v1/route?match=none", "", 404, nil},
			{"GET", "/v1/route", "", 404, nil},
			{"GET", "/v1/maps/none", "", 404, nil},
			{"GET", "/v1/none", "", 404, nil},
		} {
			nodetest.WantProblem(t, nodetest.Do(t, c.method, u+c.path, c.body, c.headers...), c.status)
		}
		if a := nodetest.Do(t, "POST", u+"/v1/quickplay", "", "Origin", "https://foe.example"); a.Status != 403 {
			t.Errorf("status %d for a foreign origin, want 403", a.Status)
		}
		if a := nodetest.Do(t, "POST", u+"/v1/quickplay", "", "Origin", "https://friend.example"); a.Status != 200 ||
			a.Header.Get("Access-Control-Allow-Origin") != "https://friend.example" {
			t.Errorf("status %d, headers %v for an origin on the list", a.Status, a.Header)
		}
		if a := nodetest.Do(t, "OPTIONS", u+"/v1/quickplay", "", "Origin", "https://friend.example",
			"Access-Control-Request-Method", "POST"); a.Status != 204 {
			t.Errorf("status %d for a preflight, want 204", a.Status)
		}
	})
}

func TestRouteAndMap(t *testing.T) {
	simtest.Loopback(t, func(t *testing.T) {
		n := nodetest.Start(t, nil)
		id := nodetest.Do(t, "POST", n.URL()+"/v1/quickplay", `{"game":"arena"}`).Field(t, "match_id")
		r := nodetest.Do(t, "GET", n.URL()+"/v1/route?match="+id, "")
		want := `{"url":"` + strings.Replace(n.URL(), "http", "ws", 1) + `/v1/play","standby_url":"","epoch":1}`
		if r.Status != 200 || string(r.Body) != want {
			t.Errorf("route: status %d %s, want %s", r.Status, r.Body, want)
		}
		m := nodetest.Inside(n).Edge.Match(id)
		url := n.URL() + "/v1/maps/" + m.MapHash()
		a := nodetest.Do(t, "GET", url, "")
		if a.Status != 200 || string(a.Body) != string(m.Static()) ||
			a.Header.Get("Content-Type") != "application/json" {
			t.Errorf("map: status %d, %d bytes of %s, want the match's %d", a.Status, len(a.Body),
				a.Header.Get("Content-Type"), len(m.Static()))
		}
		if c := a.Header.Get("Cache-Control"); !strings.Contains(c, "immutable") {
			t.Errorf("Cache-Control %q", c)
		}
		if b := nodetest.Do(t, "GET", url, "", "If-None-Match",
			a.Header.Get("ETag")); b.Status != http.StatusNotModified ||
			len(b.Body) != 0 {
			t.Errorf("status %d for a map that the client has, want 304", b.Status)
		}
		if err := nodetest.Inside(n).Operator.DeleteMatch(id); err != nil {
			t.Fatal(err)
		}
		nodetest.WantProblem(t, nodetest.Do(t, "GET", url, ""), http.StatusNotFound)
		nodetest.WantProblem(t, nodetest.Do(t, "GET", n.URL()+"/v1/route?match="+id, ""), http.StatusNotFound)
	})
}

func TestPublicURLWins(t *testing.T) {
	simtest.Loopback(t, func(t *testing.T) {
		n := nodetest.Start(t, func(c *cluster.Config) { c.Public = "https://play.example.com" })
		a := nodetest.Do(t, "POST", n.URL()+"/v1/quickplay", "")
		if got := a.Field(t, "url"); got != "wss://play.example.com/v1/play" {
			t.Errorf("quickplay says %s", got)
		}
		if got := nodetest.Inside(n).Operator.PlayerURL("localhost"); got != "wss://play.example.com/v1/play" {
			t.Errorf("the admin API says %s", got)
		}
	})
}

func TestAskingTooOften(t *testing.T) {
	simtest.Loopback(t, func(t *testing.T) {
		n := nodetest.Start(t, nil)
		nodetest.Inside(n).Players.Limit(admin.NewLimiter(1, 2, 10))
		h := nodetest.Inside(n).Players.Handler()
		var last int
		for range 3 {
			w := httptest.NewRecorder()
			h.ServeHTTP(w, httptest.NewRequest("POST", "/v1/guest", nil)) // from 192.0.2.1, as httptest has it
			last = w.Code
		}
		if last != http.StatusTooManyRequests {
			t.Errorf("status %d for the third request of two, want 429", last)
		}
	})
}

// Players who ask any node for a quick game meet in the same match. In virtual time every node answers in time.
func TestSimQuickplayMeets(t *testing.T) {
	simtest.Run(t, *simtest.FirstSeed, func(w *simtest.World) {
		w.Grow(3)
		seats := w.Nodes[0].Config.Games[0].WithDefaults().Seats
		matches := map[string]int{}
		for i := range seats + 1 {
			matches[quickplay(w, w.Nodes[i%3])]++
		}
		if len(matches) != 2 {
			t.Errorf("%d players are in matches of %d seats: %v", seats+1, seats, matches)
		}
	})
}

// quickplay asks a node for a quick game and returns the match.
func quickplay(w *simtest.World, n *simtest.Node) string {
	w.T.Helper()
	a := httptest.NewRecorder()
	n.PlayerListener.Handler().ServeHTTP(a, httptest.NewRequest("POST", "/v1/quickplay", nil))
	var got struct {
		Match string `json:"match_id"`
	}
	if err := json.Unmarshal(a.Body.Bytes(), &got); err != nil || a.Code != http.StatusOK {
		w.T.Fatalf("quickplay: %d %s", a.Code, a.Body)
	}
	return got.Match
}
