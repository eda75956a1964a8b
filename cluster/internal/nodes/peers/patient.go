package peers

import (
	"bytes"
	"context"
	"sync"
	"time"
)

const (
	// patientTime bounds the work of a Patient method.
	patientTime = time.Minute
	// maxAbandoned bounds the calls of a Patient method whose callers have given up. Further ones end with their calls.
	maxAbandoned = 1024
)

// attempt is one run of a Patient method.
type attempt struct {
	cancel context.CancelFunc
	done   chan struct{} // closed when the following are set
	answer []byte
	err    error
}

// Patient lets a method take longer than a call may. If the caller gives up, the work goes on, and the next call with
// the same body waits for its outcome instead of starting again. An outcome waits for that call for twice CallTime.
func (p *Peers) Patient(h Handler) Handler {
	var mu sync.Mutex // guards abandoned
	abandoned := map[string]*attempt{}
	start := func(from, key string, body []byte) *attempt {
		ctx, cancel := p.Within(patientTime)
		x := &attempt{cancel: cancel, done: make(chan struct{})}
		go func() { // ends with ctx
			defer cancel()
			x.answer, x.err = h.serve(ctx, from, body)
			close(x.done)
			select {
			case <-ctx.Done():
			case <-time.After(2 * CallTime):
			}
			mu.Lock()
			defer mu.Unlock()
			if abandoned[key] == x {
				delete(abandoned, key)
			}
		}()
		return x
	}
	return Handler{h.name, func(ctx context.Context, from string, body []byte) ([]byte, error) {
		key := string(body)
		mu.Lock()
		x := abandoned[key]
		delete(abandoned, key)
		mu.Unlock()
		if x == nil {
			x = start(from, key, bytes.Clone(body))
		}
		select {
		case <-x.done:
			x.cancel()
			return x.answer, x.err
		case <-ctx.Done():
		}
		mu.Lock()
		defer mu.Unlock()
		select {
		case <-x.done: // its goroutine may have tidied up already
			x.cancel()
			return x.answer, x.err
		default:
		}
		if abandoned[key] == nil && len(abandoned) < maxAbandoned {
			abandoned[key] = x
		} else {
			x.cancel()
		}
		return nil, asCallError(Unavailable("the request is still in progress"))
	}}
}
