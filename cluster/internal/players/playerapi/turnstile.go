package playerapi

import (
	"context"
	"net/http"
	"runtime"
	"sync/atomic"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/nodes/lockout"
)

// maxTurnstileQueue bounds the requests that wait for their turn. Further ones are shed. Those that may wait
// for less time than polls get that share of it.
const maxTurnstileQueue = 4096

// shedAfter says how long the calls that a crowd makes may wait for CPU time: lists go first, then new entries, then
// polls. Other calls never wait, since they bring a player back to a match or give room up.
var shedAfter = map[string]time.Duration{
	"listRooms": listWait, "listResults": listWait, "getBoard": listWait, "getRating": listWait, "getProfile": listWait,
	"report": listWait,

	"createGuest": entryWait, "signIn": entryWait, "quickplay": entryWait, "enter": entryWait, "createRoom": entryWait,
	"watch": entryWait, "queue": entryWait,

	"getTicket": pollWait,
}

const (
	listWait  = 500 * time.Millisecond
	entryWait = time.Second
	pollWait  = 2 * time.Second
)

// turnstile gives requests the CPU time that is left over. Go's scheduler has no priorities, so a thousand requests
// would all run before the next tick or heartbeat. Here they start one for each core at a time, and each only after all
// other runnable goroutines have had their turn. On an idle node that takes a microsecond.
type turnstile struct {
	turns   chan struct{}
	waiting atomic.Int64
	shed    atomic.Uint64
}

func newTurnstile() *turnstile { return &turnstile{turns: make(chan struct{}, runtime.GOMAXPROCS(0))} }

// pass reports false if a request has not had its turn within a time.
func (t *turnstile) pass(ctx context.Context, limit time.Duration) bool {
	defer t.waiting.Add(-1)
	if t.waiting.Add(1) <= int64(maxTurnstileQueue*limit/pollWait) {
		select {
		case t.turns <- struct{}{}:
			runtime.Gosched()
			<-t.turns
			return true
		case <-ctx.Done():
			return false
		case <-time.After(limit):
		}
	}
	t.shed.Add(1)
	return false
}

// Shed counts the requests that were refused for lack of CPU time.
func (a *API) Shed() uint64 { return a.limits.turnstile.shed.Load() }

type shedError struct{}

func (shedError) Error() string { return "the server is too busy: try again in a moment" }
func (shedError) Unwrap() error { return vocab.ErrFull }

// yielding puts a call behind the turnstile if shedAfter has it, or if its player is in line.
func (a *API) yielding(id string, next http.HandlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		limit := shedAfter[id]
		if mayPend[id] && r.URL.Query().Has("wait") {
			limit = pollWait
		}
		switch {
		case limit == 0 || a.limits.turnstile.pass(r.Context(), limit):
			next(w, r)
		case !pend(w, r, id, shedError{}):
			if limit == entryWait {
				a.cfg.Lockouts.Add(lockout.ServerFull)
			}
			a.fail(w, shedError{})
		}
	}
}
