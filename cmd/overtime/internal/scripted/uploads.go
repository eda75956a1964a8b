package scripted

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"github.com/overtime-server/overtime/cluster/admin"
)

const (
	maxBody = 8 << 20 // bytes of a request

	// A route may keep what it reads. So while the open requests have sent maxUploaded bytes, further ones are refused
	// unless they declare at most smallBody. Bytes count as they arrive, so that nobody reserves what they do not send.
	smallBody   = 64 << 10
	maxUploaded = 128 << 20

	// Those that are already open then get beyond smallBody only with a reservation for their rest, and otherwise wait.
	// Without reservations, all could be waiting for each other. None is refused, since its route may have had effects.
	maxReserved = 128 << 20
)

var errTooLarge = fmt.Errorf("%w: the limit is %d MiB", admin.ErrTooLarge, maxBody>>20)

// uploads limits the bodies of the requests to server.ts. Any goroutine may use it.
type uploads struct {
	bytes   atomic.Int64  // that open requests have sent
	refused atomic.Uint64 // requests

	mu       sync.Mutex    // guards the following
	reserved int64         // bytes
	freed    chan struct{} // closed when there may be room again; nil while nobody waits
}

// hasBody is false for GET and HEAD, since a Request with these has none.
func hasBody(r *http.Request) bool {
	return r.ContentLength != 0 && r.Method != http.MethodGet && r.Method != http.MethodHead
}

// admit returns the error with which a request is refused before its route runs.
func (u *uploads) admit(r *http.Request) error {
	switch {
	case !hasBody(r):
	case r.ContentLength > maxBody:
		return errTooLarge
	case (r.ContentLength < 0 || r.ContentLength > smallBody) && u.bytes.Load() >= maxUploaded:
		u.refused.Add(1)
		return admin.ErrBusy
	}
	return nil
}

// room lets an open request read on, and returns what it has reserved for that. Or it returns what to wait for.
func (u *uploads) room(rest int64) (reserved int64, wait <-chan struct{}) {
	u.mu.Lock()
	defer u.mu.Unlock()
	switch {
	case u.bytes.Load() < maxUploaded:
		return 0, nil
	case u.reserved+rest <= maxReserved:
		u.reserved += rest
		return rest, nil
	case u.freed == nil:
		u.freed = make(chan struct{})
	}
	return 0, u.freed
}

// release takes back the bytes that a request has sent and reserved.
func (u *uploads) release(sent, reserved int64) {
	u.mu.Lock()
	defer u.mu.Unlock()
	left := u.bytes.Add(-sent)
	u.reserved -= reserved
	if u.freed != nil && (reserved > 0 || left < maxUploaded) {
		close(u.freed)
		u.freed = nil
	}
}

// open replaces the body of a request. The caller must call abort before its handler returns.
func (u *uploads) open(w http.ResponseWriter, r *http.Request, limit *patience) *upload {
	b := &upload{all: u, conn: http.NewResponseController(w), limit: limit, most: maxBody}
	b.ctx, b.cancel = context.WithCancel(r.Context())
	if !hasBody(r) {
		b.ended.Store(true)
		r.ContentLength, r.TransferEncoding = 0, nil
		return b
	}
	if r.ContentLength > 0 {
		b.most = r.ContentLength
	}
	_ = b.conn.EnableFullDuplex() // fails only where there is no connection
	b.source = http.MaxBytesReader(w, r.Body, maxBody)
	r.Body = io.NopCloser(b)
	return b
}

// An upload is the body of a request. The proxy reads it on a goroutine of its own, which may outlast the response.
type upload struct {
	all    *uploads
	conn   *http.ResponseController
	limit  *patience
	source io.Reader
	most   int64       // bytes that it can have
	ended  atomic.Bool // source has returned an error or io.EOF, or there is none

	ctx    context.Context // ends a wait for room
	cancel context.CancelFunc

	mu       sync.Mutex // held during a read; guards the following
	size     int64
	reserved int64
	err      error // of all further reads
}

func (b *upload) Read(p []byte) (n int, err error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.err != nil {
		return 0, b.err
	}
	b.limit.pause() // the listener limits the wait for the client
	defer b.limit.restart()
	b.err = b.awaitRoom()
	if b.err != nil {
		return 0, b.err
	}
	n, b.err = b.source.Read(p)
	b.size += int64(n)
	b.all.bytes.Add(int64(n))
	b.ended.Store(b.err != nil)
	return n, b.err
}

// awaitRoom fails only if the request ends. The caller holds mu.
func (b *upload) awaitRoom() error {
	for b.size >= smallBody && b.reserved == 0 {
		reserved, wait := b.all.room(b.most - b.size)
		if wait == nil {
			b.reserved = reserved
			return nil
		}
		select {
		case <-wait:
		case <-b.ctx.Done():
			return b.ctx.Err()
		}
	}
	return nil
}

// failure returns why the body could not be read, if so.
func (b *upload) failure() error {
	b.mu.Lock()
	defer b.mu.Unlock()
	if _, exceeded := errors.AsType[*http.MaxBytesError](b.err); exceeded {
		return errTooLarge
	}
	if b.err != nil && b.err != io.EOF {
		return fmt.Errorf("%w: its body is incomplete, or has arrived too slowly", admin.ErrInvalid)
	}
	return nil
}

// finish sends the response, and discards what the route has not read. A browser reads nothing before it has sent all,
// and would report a closed connection in place of the response.
func (b *upload) finish() {
	if b.ended.Load() {
		return
	}
	_ = b.conn.Flush() // an error means that nobody listens any more
	b.detach()
	_, _ = io.Copy(io.Discard, b.source) // after an error, net/http closes the connection
	b.ended.Store(true)
}

// abort interrupts a read, and releases the upload.
func (b *upload) abort() {
	if !b.ended.Load() {
		_ = b.conn.SetReadDeadline(time.Now()) // fails only where there is no connection
	}
	b.detach()
}

// detach waits for the proxy's read, and makes its further ones fail.
func (b *upload) detach() {
	b.cancel()
	b.mu.Lock()
	defer b.mu.Unlock()
	b.all.release(b.size, b.reserved)
	b.size, b.reserved = 0, 0
	b.err = http.ErrBodyReadAfterClose
}

// patience is a timer for a route, which does not run while the node waits for the client. Any goroutine may use it.
type patience struct {
	limit time.Duration

	mu    sync.Mutex
	timer *time.Timer
	ended bool
}

func newPatience(limit time.Duration, expired func()) *patience {
	return &patience{limit: limit, timer: time.AfterFunc(limit, expired)}
}

func (p *patience) pause() { p.timer.Stop() }

func (p *patience) restart() {
	p.mu.Lock()
	defer p.mu.Unlock()
	if !p.ended {
		p.timer.Reset(p.limit)
	}
}

func (p *patience) end() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.ended = true
	p.timer.Stop()
}
