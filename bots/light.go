package bots

import (
	"bufio"
	"bytes"
	"compress/flate"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/maphash"
	"io"
	"math/rand/v2"
	"net"
	"net/http"
	"net/url"
	"sync"
	"sync/atomic"
	"time"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/netcode/client"
	"github.com/overtime-server/overtime/schema"
	"github.com/overtime-server/overtime/schema/wire"
)

// seat is how a run sees one of its players: a whole client, or a light one.
type seat interface {
	Run(ctx context.Context) error
	Stats() client.Stats
	Unanswered(age time.Duration) int
	Cut()
	Leave()
}

var (
	_ seat = (*client.Client)(nil)
	_ seat = (*light)(nil)
)

// wholeEvery is which share of the players of a run with Config.Light are whole clients, which decode and check every frame.
const wholeEvery = 40

// light is a player who costs a fraction of a client, so that a thousand fit on one core: it reads everything, acknowledges every tick, walks and
// fires at random and comes back when its connection breaks, but it looks at no row. Messages that many get are inflated once for all.
type light struct {
	// static
	b      *bot
	token  string
	locate func(ctx context.Context, attempt int) (string, error)
	glance *glances

	// owned by Run
	url, resume, standby string
	epoch, tick          uint32
	every                uint32
	message, seq         uint32
	in                   game.Input
	fidget               *fidget
	writer               schema.ClientWriter
	out                  []byte
	last                 time.Time // of the last state frame

	// shared
	leaving                         atomic.Bool
	conn                            atomic.Pointer[net.Conn]
	frames, keyframes, bytes, sent  atomic.Uint64
	connects, moves, failed, broken atomic.Uint64
}

// glances are what light players need to know of messages that many of them get, by their compressed bytes.
type glances struct {
	mu    sync.Mutex // guards the following
	seed  maphash.Seed
	known map[uint64]glance
	from  *bytes.Reader
	r     io.ReadCloser
	out   bytes.Buffer
}

// glance is what a state frame says of ticks.
type glance struct {
	clock, key  bool
	tick, steps uint32
}

func newGlances() *glances {
	return &glances{seed: maphash.MakeSeed(), known: map[uint64]glance{}, from: bytes.NewReader(nil), r: flate.NewReader(nil)}
}

// flateTail ends a compressed message (RFC 7692 7.2.2), and the stream after it.
var flateTail = []byte{0, 0, 0xff, 0xff, 1, 0, 0, 0xff, 0xff}

// frame looks at a compressed message. Those that are neither state frames nor the roster are returned whole.
func (g *glances) frame(p []byte) (x glance, whole []byte, err error) {
	g.mu.Lock()
	defer g.mu.Unlock()
	h := maphash.Bytes(g.seed, p)
	if x, ok := g.known[h]; ok {
		return x, nil, nil
	}
	g.from.Reset(p)
	g.r.(flate.Resetter).Reset(io.MultiReader(g.from, bytes.NewReader(flateTail)), nil)
	g.out.Reset()
	if _, err := g.out.ReadFrom(io.LimitReader(g.r, schema.MaxServer)); err != nil {
		return x, nil, err
	}
	m, err := schema.VerifyServer(g.out.Bytes())
	switch {
	case err != nil:
		return x, nil, err
	case schema.IsFrame(&m):
		x = glanceAt(&m)
	case m.RosterLength() == 0:
		return x, bytes.Clone(g.out.Bytes()), nil
	}
	if len(g.known) >= 1<<14 {
		clear(g.known)
	}
	g.known[h] = x
	return x, nil, nil
}

func glanceAt(m *wire.ServerMessage) glance {
	return glance{clock: m.Channel() == uint32(game.All), key: m.Keyframe(), tick: m.Tick(), steps: max(1, uint32(m.Base()))}
}

// Run plays until the player has left or ctx ends.
func (l *light) Run(ctx context.Context) error {
	stop := context.AfterFunc(ctx, l.Cut)
	defer stop()
	for attempt := 0; ; attempt++ {
		err := l.play(ctx)
		if l.leaving.Load() || ctx.Err() != nil {
			return ctx.Err()
		}
		if e := (*client.CloseError)(nil); errors.As(err, &e) && e.Code != schema.CloseMoved && e.Code != schema.CloseUnavailable {
			return err
		}
		if l.standby != "" {
			l.url, l.standby = l.standby, ""
		} else if u, err := l.locate(ctx, attempt); err == nil {
			l.url = u
		}
		if attempt > 0 && l.failed.Load() > 0 {
			select {
			case <-ctx.Done():
			case <-time.After(20*time.Millisecond + rand.N(60*time.Millisecond)):
			}
		}
	}
}

// play is one connection.
func (l *light) play(ctx context.Context) error {
	conn, r, err := upgrade(ctx, l.url)
	if err != nil {
		l.failed.Add(1)
		return err
	}
	defer conn.Close()
	l.conn.Store(&conn)
	if ctx.Err() != nil || l.leaving.Load() {
		return ctx.Err()
	}
	hello := schema.Hello{
		ClientVersion: schema.AnyClientVersion, LargePayloads: true,
		Version: schema.Version, Token: l.token, Epoch: l.epoch, RosterChanges: true, ExtendedKinds: true,
	}
	if l.resume != "" {
		hello.Token, hello.Resume, hello.Message = "", l.resume, l.message
	}
	if err := l.write(conn, 2, l.writer.Hello(&hello)); err != nil {
		return err
	}
	for {
		first, payload, err := readFrame(r)
		if err != nil {
			l.broken.Add(1)
			return err
		}
		l.bytes.Add(uint64(len(payload) + 4))
		switch first & 15 {
		case 8:
			e := &client.CloseError{Code: 1005}
			if len(payload) >= 2 {
				e.Code, e.Reason = schema.CloseCode(binary.BigEndian.Uint16(payload)), string(payload[2:])
			}
			return e
		case 9:
			if err := l.write(conn, 10, payload); err != nil {
				return err
			}
		case 2:
			if err := l.receive(conn, first&0x40 != 0, payload); err != nil {
				return err
			}
		}
	}
}

// receive takes one message.
func (l *light) receive(conn net.Conn, deflated bool, p []byte) (err error) {
	var x glance
	if deflated {
		if x, p, err = l.glance.frame(p); err != nil {
			return err
		}
	}
	if p != nil {
		m, err := schema.VerifyServer(p)
		if err != nil {
			return err
		}
		if !schema.IsFrame(&m) {
			l.other(&m)
			if m.MessagesLength() > 0 { // no frame follows the last result, and the server waits for this to close
				return l.write(conn, 2, l.writer.Samples(nil, l.tick, l.message))
			}
			return nil
		}
		x = glanceAt(&m)
	}
	if !x.clock {
		return nil
	}
	if l.tick += x.steps * l.every; x.key {
		l.tick = x.tick
		l.keyframes.Add(1)
	}
	l.frames.Add(1)
	now := time.Now()
	if !l.last.IsZero() {
		l.b.run.gaps.add(now.Sub(l.last))
	}
	l.last = now
	l.b.clock.frame(l.tick, now)
	l.b.sight.glance(l.b.number, l.epoch, l.tick)
	l.b.present(l.moves.Load())
	if l.b.run.settleBy.Load() != 0 { // it was heard of after the end, and nobody asks it for its inputs
		l.b.settled.Store(true)
	}
	return l.act(conn)
}

// other takes what is no state frame.
func (l *light) other(m *wire.ServerMessage) {
	if w, ok := schema.ReadWelcome(m); ok {
		l.resume, l.standby, l.epoch, l.every = w.Resume, w.Standby, w.Epoch, uint32(w.Every)
		l.seq = w.Sample // what was sent since is lost, or will be answered yet: the numbers are used again, so that each has an answer
		l.connects.Add(1)
		l.b.welcomed(&w)
	}
	if r, ok := schema.ReadResume(m); ok {
		l.resume = r
	}
	if u, ok := schema.ReadStandby(m); ok {
		l.standby = u
	}
	if to, ok := schema.ReadMove(m); ok {
		l.moves.Add(1)
		l.standby = to.URL
	}
	for i := range m.MessagesLength() {
		var x wire.Message
		m.Messages(&x, i)
		l.b.Message(nil, x.Kind(), nil)
		l.message = x.Number()
	}
}

// act sends the controls of one tick: it walks, turns now and then, and fires a little.
func (l *light) act(conn net.Conn) error {
	l.in = l.fidget.Think(nil, 0)
	l.seq++
	s := [1]schema.Sample{{Seq: l.seq, Tick: l.tick + 2, Shown: l.tick, Axes: l.in.Axes, Buttons: l.in.Buttons}}
	l.sent.Add(1)
	return l.write(conn, 2, l.writer.Samples(s[:], l.tick, l.message))
}

// write sends one frame, masked with zeros.
func (l *light) write(conn net.Conn, opcode byte, p []byte) error {
	l.out = append(l.out[:0], 0x80|opcode)
	if len(p) < 126 {
		l.out = append(l.out, 0x80|byte(len(p)))
	} else {
		l.out = append(l.out, 0x80|126, byte(len(p)>>8), byte(len(p)))
	}
	l.out = append(append(l.out, 0, 0, 0, 0), p...)
	_, err := conn.Write(l.out)
	return err
}

// Cut breaks the connection.
func (l *light) Cut() {
	if c := l.conn.Load(); c != nil {
		(*c).Close()
	}
}

// Leave gives up the seat.
func (l *light) Leave() {
	l.leaving.Store(true)
	if c := l.conn.Load(); c != nil {
		var w schema.ClientWriter
		leaver := light{}
		_ = leaver.write(*c, 2, w.Leave()) // the connection ends in any case
		time.AfterFunc(time.Second, l.Cut)
	}
}

// Unanswered implements seat: nobody asks.
func (l *light) Unanswered(time.Duration) int { return 0 }

// Stats returns what it has counted.
func (l *light) Stats() client.Stats {
	n := l.connects.Load()
	return client.Stats{Frames: l.frames.Load(), Keyframes: l.keyframes.Load(), BytesIn: l.bytes.Load(), Connects: n, Reconnects: n - min(n, 1),
		Moves: l.moves.Load(), FailedAttempts: l.failed.Load(), Closes: map[schema.CloseCode]uint64{1006: l.broken.Load()}}
}

// upgrade opens a WebSocket whose server compresses each message by itself.
func upgrade(ctx context.Context, address string) (net.Conn, *bufio.Reader, error) {
	u, err := url.Parse(address)
	if err != nil || u.Scheme != "ws" {
		return nil, nil, fmt.Errorf("--light requires a ws:// address without TLS, not %q", address)
	}
	conn, err := (&net.Dialer{Timeout: 5 * time.Second}).DialContext(ctx, "tcp", u.Host)
	if err != nil {
		return nil, nil, err
	}
	_ = conn.SetDeadline(time.Now().Add(10 * time.Second))
	_, err = fmt.Fprintf(conn, "GET %s HTTP/1.1\r\nHost: %s\r\nUpgrade: websocket\r\nConnection: Upgrade\r\nSec-WebSocket-Version: 13\r\nSec-WebSocket-Key: bGlnaHQgcGxheWVycyAhIQ==\r\n"+
		"Sec-WebSocket-Protocol: %s\r\nSec-WebSocket-Extensions: permessage-deflate; server_no_context_takeover; client_no_context_takeover\r\n\r\n",
		u.RequestURI(), u.Host, schema.Subprotocol)
	r := bufio.NewReaderSize(conn, 8<<10)
	if err == nil {
		var resp *http.Response
		if resp, err = http.ReadResponse(r, nil); err == nil && resp.StatusCode != http.StatusSwitchingProtocols {
			err = fmt.Errorf("websocket: %s", resp.Status)
		}
	}
	if err != nil {
		conn.Close()
		return nil, nil, err
	}
	return conn, r, conn.SetDeadline(time.Time{})
}

// readFrame returns the first byte and the payload of a WebSocket frame of a server of ours, which sends messages whole.
func readFrame(r *bufio.Reader) (first byte, payload []byte, err error) {
	var head [10]byte
	if _, err = io.ReadFull(r, head[:2]); err != nil {
		return 0, nil, err
	}
	n := uint64(head[1])
	switch n {
	case 126:
		_, err = io.ReadFull(r, head[2:4])
		n = uint64(binary.BigEndian.Uint16(head[2:]))
	case 127:
		_, err = io.ReadFull(r, head[2:10])
		n = binary.BigEndian.Uint64(head[2:])
	}
	if err != nil || n > schema.MaxServer {
		return 0, nil, errors.Join(err, errors.New("incomplete or oversized WebSocket frame"))
	}
	if int(n) <= r.Size() { // most of them: no copy
		if payload, err = r.Peek(int(n)); err == nil {
			_, err = r.Discard(int(n))
		}
		return head[0], payload, err
	}
	payload = make([]byte, n)
	_, err = io.ReadFull(r, payload)
	return head[0], payload, err
}
