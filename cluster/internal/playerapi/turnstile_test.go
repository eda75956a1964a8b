package playerapi

import (
	"net/http"
	"net/http/httptest"
	"testing"
	"testing/synctest"
	"time"
)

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
