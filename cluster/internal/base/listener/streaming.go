package listener

import (
	"bufio"
	"context"
	"io"
	"net"
	"net/http"
	"sync"
	"time"
)

// The limits of Streaming. Only the time that is spent waiting for the client counts.
const (
	// A request's body has readBody to begin with, and earns a second with every minUploadRate bytes. It can save up to
	// longestPause.
	minUploadRate = 1 << 10
	longestPause  = 30 * time.Second

	writePart = 32 << 10 // bytes of a response, for which its client has answerTime
)

// Streaming limits the bodies of next by their progress, in place of the listener's limits for their total time. A
// handler that sets a deadline with http.ResponseController takes that direction over.
func Streaming(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		s := &stream{ResponseWriter: w, ctx: r.Context(), conn: http.NewResponseController(w), allowance: readBody}
		if r.ContentLength != 0 {
			r.Body, s.pacesReads = pacedBody{r.Body, s}, true
		}
		s.pacesWrites = true
		defer s.release()
		defer s.beforeWrite() // net/http sends what is buffered afterwards
		next.ServeHTTP(s, r)
	})
}

// A stream moves the deadlines of a request's connection. It has the optional methods that a handler may assert.
// Setting a deadline fails only where there is no connection.
type stream struct {
	http.ResponseWriter
	ctx  context.Context
	conn *http.ResponseController

	mu          sync.Mutex // guards the following, since one goroutine may read while another writes
	pacesReads  bool       // not after the body, when a deadline would cancel the request
	pacesWrites bool
	allowance   time.Duration // for the next read
}

type pacedBody struct {
	io.ReadCloser
	stream *stream
}

func (b pacedBody) Read(p []byte) (int, error) {
	began := b.stream.beforeRead()
	n, err := b.ReadCloser.Read(p)
	b.stream.afterRead(n, time.Since(began), err)
	return n, err
}

func (b pacedBody) Close() error {
	b.stream.beforeRead() // net/http reads the rest
	err := b.ReadCloser.Close()
	b.stream.afterRead(0, 0, io.EOF)
	return err
}

func (s *stream) beforeRead() time.Time {
	s.mu.Lock()
	defer s.mu.Unlock()
	now := time.Now()
	if s.pacesReads {
		_ = s.conn.SetReadDeadline(now.Add(s.allowance))
	}
	return now
}

func (s *stream) afterRead(n int, waited time.Duration, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.pacesReads = s.pacesReads && err == nil
	s.allowance = min(s.allowance-waited+time.Duration(n)*time.Second/minUploadRate, longestPause)
}

func (s *stream) beforeWrite() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.pacesWrites {
		_ = s.conn.SetWriteDeadline(time.Now().Add(answerTime))
	}
}

// release leaves the connection's deadlines alone from now on.
func (s *stream) release() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.pacesReads, s.pacesWrites = false, false
}

func (s *stream) Write(p []byte) (written int, err error) {
	for {
		s.beforeWrite()
		n, err := s.ResponseWriter.Write(p[written:min(written+writePart, len(p))])
		written += n
		if err != nil || written == len(p) {
			return written, err
		}
	}
}

// ReadFrom implements io.ReaderFrom.
func (s *stream) ReadFrom(r io.Reader) (int64, error) { return io.Copy(struct{ io.Writer }{s}, r) }

// Flush implements http.Flusher.
func (s *stream) Flush() { _ = s.FlushError() }

// FlushError is for http.ResponseController.
func (s *stream) FlushError() error {
	s.beforeWrite()
	return s.conn.Flush()
}

// SetReadDeadline is for http.ResponseController.
func (s *stream) SetReadDeadline(t time.Time) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.pacesReads = false
	return s.conn.SetReadDeadline(t)
}

// SetWriteDeadline is for http.ResponseController.
func (s *stream) SetWriteDeadline(t time.Time) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.pacesWrites = false
	return s.conn.SetWriteDeadline(t)
}

// Hijack implements http.Hijacker.
func (s *stream) Hijack() (net.Conn, *bufio.ReadWriter, error) {
	s.release()
	return s.conn.Hijack()
}

// CloseNotify implements http.CloseNotifier, which the streams of Gin require.
func (s *stream) CloseNotify() <-chan bool {
	gone := make(chan bool, 1)
	context.AfterFunc(s.ctx, func() { gone <- true })
	return gone
}

// Unwrap is for http.ResponseController.
func (s *stream) Unwrap() http.ResponseWriter { return s.ResponseWriter }
