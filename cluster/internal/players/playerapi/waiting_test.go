package playerapi_test

import (
	"encoding/json"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/netcode/token"
)

// A waiting player gets 202 if they ask for it, and else 503. Their token changes rarely, and lasts half an hour.
func TestWaitingIsNoError(t *testing.T) {
	simtest.Loopback(t, func(t *testing.T) {
		n := start(t, cluster.Config{MaxMatches: 1})
		n.operate(t, "POST", "/v1/matches", `{}`)
		var got struct {
			Line struct {
				Token    string
				Guest    string `json:"guest_token"`
				Position int
			}
		}
		ask := func(query string, want int) {
			t.Helper()
			var bearer []string
			if got.Line.Guest != "" {
				bearer = []string{"Authorization", "Bearer " + got.Line.Guest}
			}
			status, text := do(t, "POST", n.url+"/v1/quickplay?"+query, "", bearer...)
			check(t, json.Unmarshal([]byte(text), &got))
			if left := time.Until(token.Expiry(got.Line.Token)); status != want || got.Line.Position != 1 ||
				left < 30*time.Minute || left > 41*time.Minute {
				t.Fatalf("%s: status %d, valid for %v: %s", query, status, left, text)
			}
		}
		ask("line=new&pending=true", http.StatusAccepted)
		first := got.Line.Token
		ask("line="+first+"&wait=1s", http.StatusServiceUnavailable)
		ask("line="+first+"&wait=1s&pending=true", http.StatusAccepted)
		if got.Line.Token != first {
			t.Error("the token has changed within seconds")
		}
		if metrics := n.operate(t, "GET", "/metrics", ""); !strings.Contains(metrics,
			`overtime_entries_refused_total{reason="server-full"} 0`) {
			t.Error("waiting counts as a refusal")
		}
	})
}
