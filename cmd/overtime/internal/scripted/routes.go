package scripted

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/game/script"
)

const (
	maxBody = 8 << 20 // bytes of a request or a response; see js/node/routes.ts

	// Bodies are buffered. Those above smallBody share maxBuffered bytes, and get status 503 beyond that.
	smallBody   = 64 << 10
	maxBuffered = 128 << 20

	// routeTimeout leaves time to answer within the minute that the player listener allows.
	routeTimeout = 55 * time.Second
)

// routes passes HTTP requests to the handler of server.ts. The other half is js/node/routes.ts.
type routes struct {
	server *script.Server
	log    *slog.Logger

	buffered          atomic.Int64  // bytes
	refused, timedOut atomic.Uint64 // requests
}

// incoming and outgoing are the argument and the result of that call. Each character of a header stands for a byte.
type (
	incoming struct {
		Method  string      `json:"method"`
		URL     string      `json:"url"`
		Headers [][2]string `json:"headers"`
		Body    []byte      `json:"body"`
		Address string      `json:"address"`
	}
	outgoing struct {
		Status  int
		Headers [][2]string
		Body    []byte
	}
)

// handler is cluster.Config.Handler.
func (s *routes) handler(node *cluster.Node) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if err := s.serve(w, r); err != nil {
			node.Fail(w, err)
		}
	})
}

// serve writes the response, unless it returns an error.
func (s *routes) serve(w http.ResponseWriter, r *http.Request) error {
	request := &body{routes: s}
	if err := request.read(w, r); err != nil {
		request.release()
		return err
	}
	ctx, cancel := context.WithTimeout(r.Context(), routeTimeout)
	defer cancel()
	var out outgoing
	done := make(chan error, 1)
	in := incomingOf(r, request.data.Bytes())
	go func() { // ends with the handler or its process; the supervisor bounds these
		defer request.release()
		done <- s.server.Request(ctx, in, &out)
	}()
	var err error
	select {
	case err = <-done:
	case <-ctx.Done():
	}
	if errors.Is(ctx.Err(), context.DeadlineExceeded) {
		s.timedOut.Add(1)
		s.log.Error("a route of server.ts has not answered", "method", r.Method, "path", r.URL.Path,
			"within", routeTimeout)
	}
	if ctx.Err() != nil {
		return ctx.Err()
	}
	if _, thrown := errors.AsType[script.Exception](err); thrown {
		return err
	}
	if err != nil { // the supervisor has logged or counted it
		return fmt.Errorf("%w: %w", admin.ErrUnreachable, err)
	}
	response := &body{routes: s}
	defer response.release()
	if err := response.reserve(len(out.Body)); err != nil {
		return err
	}
	out.write(w, r)
	return nil
}

// A body counts towards routes.buffered as it arrives, so that a client cannot reserve what it does not send.
type body struct {
	routes  *routes
	data    bytes.Buffer
	size    int
	counted int64
}

func (b *body) read(w http.ResponseWriter, r *http.Request) error {
	if r.Method == http.MethodGet || r.Method == http.MethodHead { // a Request with these has none
		return nil
	}
	tooLarge := fmt.Errorf("%w: the limit is %d MiB", admin.ErrTooLarge, maxBody>>20)
	if r.ContentLength > maxBody {
		return tooLarge
	}
	_, err := io.Copy(b, http.MaxBytesReader(w, r.Body, maxBody))
	if _, exceeded := errors.AsType[*http.MaxBytesError](err); exceeded {
		return tooLarge
	}
	if err != nil && !errors.Is(err, admin.ErrBusy) {
		return fmt.Errorf("%w: its body is incomplete", admin.ErrInvalid)
	}
	return err
}

// Write implements io.Writer.
func (b *body) Write(p []byte) (int, error) {
	if err := b.reserve(len(p)); err != nil {
		return 0, err
	}
	return b.data.Write(p)
}

func (b *body) reserve(size int) error {
	b.size += size
	if b.size <= smallBody {
		return nil
	}
	more := int64(b.size) - b.counted
	b.counted += more
	if b.routes.buffered.Add(more) > maxBuffered {
		b.routes.refused.Add(1)
		return admin.ErrBusy
	}
	return nil
}

func (b *body) release() { b.routes.buffered.Add(-b.counted) }

// incomingOf describes a request as its client has made it. The listener has already dealt with the proxies' headers.
func incomingOf(r *http.Request, body []byte) incoming {
	scheme := "http://"
	if r.TLS != nil || r.Header.Get("X-Forwarded-Proto") == "https" {
		scheme = "https://"
	}
	in := incoming{Method: r.Method, URL: scheme + r.Host + r.URL.RequestURI(), Body: body}
	in.Address, _, _ = net.SplitHostPort(r.RemoteAddr) // it is that of a TCP connection
	in.Headers = append(in.Headers, [2]string{"Host", r.Host})
	for name, values := range r.Header {
		for _, value := range values {
			in.Headers = append(in.Headers, [2]string{name, fromBytes(value)})
		}
	}
	return in
}

func fromBytes(s string) string {
	characters := make([]rune, len(s))
	for i := range characters {
		characters[i] = rune(s[i])
	}
	return string(characters)
}

func toBytes(s string) string {
	b := make([]byte, 0, len(s))
	for _, c := range s {
		b = append(b, byte(c))
	}
	return string(b)
}

var (
	// ofConnection are the headers that net/http writes itself.
	ofConnection = strings.Fields("connection keep-alive proxy-connection trailer transfer-encoding upgrade")

	// unrouted matches the body of a 404 that has no words of its own, with which routers say that they have no route.
	unrouted = regexp.MustCompile(`(?i)^((404 )?not found)?\s*$`)
)

func (out *outgoing) write(w http.ResponseWriter, r *http.Request) {
	own := http.Header{}
	for _, h := range out.Headers {
		if !slices.Contains(ofConnection, h[0]) {
			own.Add(h[0], toBytes(h[1]))
		}
	}
	header := w.Header()
	for name, values := range own {
		if name == "Vary" { // the listener has one for CORS
			values = append(header[name], values...)
		}
		header[name] = values
	}
	if out.Status == http.StatusNotFound && unrouted.Match(out.Body) {
		http.NotFound(w, r) // so that a page gets index.html
		return
	}
	header["Content-Type"] = own["Content-Type"] // without one, net/http would guess
	if r.Method != http.MethodHead || len(out.Body) > 0 {
		header.Set("Content-Length", strconv.Itoa(len(out.Body)))
	}
	w.WriteHeader(out.Status)
	_, _ = w.Write(out.Body) // an error means that nobody listens any more, or that the status has no body
}

// status is the server's, with the counters of the routes.
func (s *routes) status() script.Status {
	status := s.server.Status()
	status.Events["requests_refused"], status.Events["requests_timed_out"] = s.refused.Load(), s.timedOut.Load()
	return status
}
