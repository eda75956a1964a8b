package conformance

import (
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"time"
)

// front is a scripted player API. It creates guests by itself, and holds every other request until the scenario
// answers it.
type front struct {
	t    *trial
	url  string
	stop func() // closes its connections, and refuses new ones

	waiting []*request // guarded by the trial's mutex
}

// request is one that a front holds.
type request struct {
	route  string // the method and the path
	query  url.Values
	bearer string
	at     time.Time
	gone   <-chan struct{} // the client has hung up
	reply  chan http.HandlerFunc
}

const guestToken = "guest-token"

func (t *trial) front() *front {
	ln, err := net.Listen("tcp", anyPort)
	t.must(err)
	f := &front{t: t, url: "http://" + ln.Addr().String()}
	server := &http.Server{Handler: f, ReadHeaderTimeout: setUpTimeout}
	f.stop = func() { server.Close() }
	t.cleanup(f.stop)
	t.background.Go(func() { _ = server.Serve(ln) }) // until Close
	return f
}

func (f *front) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	_, _ = io.Copy(io.Discard, r.Body) // only then does the context notice a client that hangs up
	if r.URL.Path == "/v1/guest" {
		respond(w, http.StatusOK, "application/json", `{"player_id":"ann","token":"`+guestToken+`"}`)
		return
	}
	held := &request{
		route: r.Method + " " + r.URL.Path, query: r.URL.Query(), bearer: r.Header.Get("Authorization"),
		at: time.Now(), gone: r.Context().Done(), reply: make(chan http.HandlerFunc, 1),
	}
	f.t.locked(func() { f.waiting = append(f.waiting, held) })
	select {
	case reply := <-held.reply:
		reply(w, r)
	case <-held.gone:
	case <-f.t.ctx.Done():
	}
}

// accept waits for the next request that the client has not given up, which must be the guest's, and for a route.
func (f *front) accept(route, when string) (r *request) {
	f.t.await(fmt.Sprintf("the client did not send %s %s", route, when), func() bool {
		for ; r == nil && len(f.waiting) > 0; f.waiting = f.waiting[1:] {
			select {
			case <-f.waiting[0].gone:
			default:
				r = f.waiting[0]
			}
		}
		return r != nil
	})
	if r.route != route || r.bearer != "Bearer "+guestToken {
		f.t.fail("the client sent %s as %q %s, want %s as its guest", r.route, r.bearer, when, route)
	}
	return r
}

// answer responds as a node does: with a problem document if the status is that of an error.
func (r *request) answer(status int, body string) {
	contentType := "application/json"
	if status >= http.StatusBadRequest {
		contentType = "application/problem+json"
	}
	r.reply <- func(w http.ResponseWriter, _ *http.Request) { respond(w, status, contentType, body) }
}

// errorPage responds as a proxy does.
func (r *request) errorPage(status int) {
	r.reply <- func(w http.ResponseWriter, _ *http.Request) { respond(w, status, "text/html", "<h1>Error</h1>") }
}

// cut closes the connection without a response.
func (r *request) cut() {
	r.reply <- func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) }
}

func respond(w http.ResponseWriter, status int, contentType, body string) {
	w.Header().Set("Content-Type", contentType)
	if status == http.StatusServiceUnavailable {
		w.Header().Set("Retry-After", "1")
	}
	w.WriteHeader(status)
	_, _ = io.WriteString(w, body) // the scenario notices a client that has not got it
}
