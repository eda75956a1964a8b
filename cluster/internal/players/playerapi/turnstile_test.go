package playerapi

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"testing"
	"testing/synctest"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/nodes/lockout"
)

// A client that takes pending responses is not told of an error, and none is counted.
func TestAShedRequestMayBePending(t *testing.T) {
	for _, c := range []struct {
		call, query string
		status      int
		least, most float64 // of rest_s
	}{
		{"quickplay", "line=new&pending=true", 202, 1.5, 4.5},
		{"createGuest", "pending=true", 202, 1.5, 4.5},
		{"join", "line=x&wait=10s&pending=true", 202, 5, 15},
		{"getTicket", "wait=3s&pending=true", 202, 1.5, 4.5},
		{"getTicket", "wait=3s", 503, 0, 0},
		{"listRooms", "pending=true", 503, 0, 0},
	} {
		synctest.Test(t, func(t *testing.T) {
			a := &API{limits: &limits{turnstile: newTurnstile()}, cfg: Config{Lockouts: new(lockout.Counter)}}
			for range cap(a.limits.turnstile.turns) {
				a.limits.turnstile.turns <- struct{}{}
			}
			w := httptest.NewRecorder()
			a.yielding(c.call, nil)(w, httptest.NewRequest("GET", "/?"+c.query, nil))
			var got pendingResponse
			err := json.Unmarshal(w.Body.Bytes(), &got)
			if rest := got.Line.Rest; err != nil || w.Code != c.status || rest < c.least || rest > c.most ||
				got.Line.Token != "" || a.Shed() != 1 || a.cfg.Lockouts.Counts()["server-full"] != 0 {
				t.Errorf("%s?%s: status %d, %s", c.call, c.query, w.Code, w.Body)
			}
		})
	}
}

func TestListsAreShedFirstAndReturnsNever(t *testing.T) {
	for call, want := range map[string]time.Duration{
		"listRooms": listWait, "quickplay": entryWait, "getTicket": pollWait, "join": 0, "listMatches": 0,
	} {
		synctest.Test(t, func(t *testing.T) {
			a, served := &API{limits: &limits{turnstile: newTurnstile()}}, 0
			handler := a.yielding(call, func(http.ResponseWriter, *http.Request) { served++ })
			handler(httptest.NewRecorder(), httptest.NewRequest("GET", "/", nil))
			for range cap(a.limits.turnstile.turns) { // requests that get no CPU time
				a.limits.turnstile.turns <- struct{}{}
			}
			began, w := time.Now(), httptest.NewRecorder()
			handler(w, httptest.NewRequest("GET", "/", nil))
			shed := w.Code == 503 && w.Header().Get("Retry-After") != "" && a.Shed() == 1 && served == 1
			if time.Since(began) != want || shed != (want > 0) {
				t.Errorf("%s: status %d after %v, %d served", call, w.Code, time.Since(began), served)
			}
		})
	}
}
