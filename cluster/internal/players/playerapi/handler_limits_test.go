package playerapi_test

import (
	"encoding/json"
	"errors"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/testing/nodetest"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/netcode/token"
)

// startWithHandler runs a node whose own handler places every caller in one match, and counts its calls.
func startWithHandler(t *testing.T, change func(*cluster.Config)) (n *cluster.Node, match string, calls *atomic.Int32) {
	t.Helper()
	calls = new(atomic.Int32)
	n = nodetest.Start(t, func(c *cluster.Config) {
		c.Handler = func(n *cluster.Node) http.Handler {
			match, _ = n.Create(t.Context(), cluster.Match{Labels: map[string]string{"open": "true"}})
			return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				calls.Add(1)
				place, err := n.Place(r, match, cluster.Player{})
				if err != nil {
					http.Error(w, "there is no such room", http.StatusNotFound)
					return
				}
				_ = json.NewEncoder(w).Encode(place)
			})
		}
		if change != nil {
			change(c)
		}
	})
	return n, match, calls
}

func TestGuestsAreRenewedOnUse(t *testing.T) {
	simtest.Loopback(t, func(t *testing.T) {
		n, match, _ := startWithHandler(t, nil)
		bearer := func(life time.Duration) string {
			signed, err := nodetest.Inside(n).Keys.SignGuest(token.Guest{ID: "g-ann", Name: "Ann",
				Expiry: time.Now().Add(life)})
			if err != nil {
				t.Fatal(err)
			}
			return "bearer " + signed
		}
		for _, c := range []struct{ path, body, field string }{
			{"/v1/guest", "", "token"},
			{"/v1/quickplay", "", "guest_token"},
			{"/v1/join", `{"match_id":"` + match + `"}`, "guest_token"},
			{"/rooms", "", "guest_token"},
		} {
			a := nodetest.Insist(t, "POST", n.URL()+c.path, c.body, "Authorization", bearer(time.Hour))
			g, err := nodetest.Inside(n).Keys.VerifyGuest(a.Field(t, c.field), time.Now().Add(300*24*time.Hour))
			if err != nil || g.ID != "g-ann" || g.Name != "Ann" || a.Field(t, "player_id") != g.ID {
				t.Errorf("%s: renewed as %+v, %v", c.path, g, err)
			}
			for _, bad := range []string{bearer(-time.Hour), bearer(time.Hour) + "x"} {
				nodetest.WantProblem(t, nodetest.Do(t, "POST", n.URL()+c.path, c.body, "Authorization", bad),
					http.StatusUnauthorized)
			}
		}
		r := httptest.NewRequest("POST", "/", nil)
		r.Header.Set("Authorization", bearer(-time.Hour))
		if _, err := n.Place(r, match, cluster.Player{}); !errors.Is(err, cluster.ErrGuestToken) {
			t.Errorf("Place for an expired guest: %v", err)
		}
		if p, err := n.Place(r, match, cluster.Player{ID: "account-7"}); err != nil || p.Player != "account-7" ||
			p.Guest != "" {
			t.Errorf("Place with the handler's own id: %+v, %v", p, err)
		}
	})
}

func TestHandlerHasCORS(t *testing.T) {
	simtest.Loopback(t, func(t *testing.T) {
		const friend, foe = "https://friend.example", "https://foe.example"
		n, _, calls := startWithHandler(t, func(c *cluster.Config) { c.Origins = []string{friend} })
		for _, c := range []struct {
			method, origin string
			headers        []string
			status         int
			readable       bool
		}{
			{"OPTIONS", friend, []string{"Access-Control-Request-Method", "POST"}, 204, true},
			{"POST", friend, nil, 200, true},
			{"GET", friend, nil, 200, true},
			{"POST", foe, nil, 403, true},
			{"GET", foe, nil, 200, false},
			{"POST", foe, []string{"Sec-Fetch-Mode", "navigate"}, 200, false},
		} {
			before := calls.Load()
			a := nodetest.Do(t, c.method, n.URL()+"/rooms", "", append(c.headers, "Origin", c.origin)...)
			readable, called := a.Header.Get("Access-Control-Allow-Origin") == c.origin, calls.Load() > before
			if a.Status != c.status || readable != c.readable || called != (c.status == 200) {
				t.Errorf("%+v: status %d, handler called %v, %v", c, a.Status, called, a.Header)
			}
		}
	})
}

// The test's requests come from loopback, like those of nginx, which passes a client's Forwarded header on.
func TestHandlerHasRateLimit(t *testing.T) {
	simtest.Loopback(t, func(t *testing.T) {
		n, _, _ := startWithHandler(t, func(c *cluster.Config) { c.PlayerRate, c.AddressRate = 1, 1 })
		client := []string{"X-Forwarded-For", "203.0.113.9", "Forwarded", "for=127.0.0.1"}
		nodetest.Eventually(t, "a request is refused", func() bool {
			return nodetest.Do(t, "POST", n.URL()+"/rooms", "", client...).Status == http.StatusTooManyRequests
		})
		if a := nodetest.Do(t, "GET", n.URL()+"/rooms", "", client...); a.Status != http.StatusOK {
			t.Errorf("GET: status %d", a.Status)
		}
	})
}
