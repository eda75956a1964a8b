package playerapi_test

import (
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/testing/nodetest"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
)

// Guesses of matches that nobody knows are limited, questions for a match that is known are not.
func TestGuessesAreLimited(t *testing.T) {
	simtest.Loopback(t, func(t *testing.T) {
		n := nodetest.Start(t, nil)
		created, err := nodetest.Inside(n).Operator.CreateMatch(t.Context(), vocab.MatchSpec{Game: "tag"}, "")
		if err != nil {
			t.Fatal(err)
		}
		nodetest.Inside(n).Players.Limit(admin.NewLimiter(1, 2, 10))
		for match, want := range map[string]int{"guess": 8, created.ID: 0} {
			refused := 0
			for range 10 {
				w := httptest.NewRecorder()
				// from 192.0.2.1, as httptest has it
				nodetest.Inside(n).Players.Handler().ServeHTTP(w, httptest.NewRequest("GET",
					"/v1/route?match="+match,
					nil))
				if w.Code == http.StatusTooManyRequests {
					refused++
				}
			}
			if refused != want {
				t.Errorf("%d of 10 questions for match %s refused, want %d", refused, match, want)
			}
		}
	})
}

// Who comes right after a match has ended gets a seat in another one.
func TestQuickplayAfterTheEnd(t *testing.T) {
	simtest.Loopback(t, func(t *testing.T) {
		n := nodetest.Start(t, nil)
		last := ""
		for range 3 {
			got := nodetest.Do(t, "POST", n.URL()+"/v1/quickplay", "")
			id := got.Field(t, "match_id")
			if got.Status != http.StatusOK || id == last {
				t.Fatalf("status %d, match %s after %s: %s", got.Status, id, last, got.Body)
			}
			if end := nodetest.Do(t, "POST", n.AdminURL()+"/v1/matches/"+id+"/end",
				`{"result":1}`); end.Status != http.StatusOK {
				t.Fatalf("end: status %d, %s", end.Status, end.Body)
			}
			last = id
		}
	})
}
