package conformance

import (
	"bytes"
	"compress/flate"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/lxzan/gws"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/netcode/delta"
	"github.com/overtime-server/overtime/schema"
	"github.com/overtime-server/overtime/schema/wire"
)

// peer is a client's connection to a scripted server. It records what the client sends, and checks the rules that hold
// in every scenario. Its fields are guarded by the trial's mutex.
type peer struct {
	gws.BuiltinEventHandler
	s        *script
	home     *endpoint
	conn     *gws.Conn
	marked   bool // the subprotocol is overtime.v1.z
	deflated bool // permessage-deflate is on
	outbox   chan func()
	writer   schema.ServerWriter
	deflater *flate.Writer
	packed   bytes.Buffer
	sent     int // messages
	onPong   func()
	divert   func(message []byte) // if set, it gets the messages instead of the client

	greeted, welcomed, closed bool
	silent                    bool // nothing is sent, as by a frozen node
	losesLeave                bool // it falls silent at a leave
	losesPings                bool
	departed                  bool // the player was transferred, so the script is another match now
	hello                     schema.Hello
	issued                    schema.Welcome

	// What the client has sent.
	samples      []arrivedSample
	commands     []string // "number text"
	lastCommand  uint32
	ackTicks     []uint32 // distinct values
	ackMessage   uint32
	wantKeyframe bool
	left         bool

	// The stream of state frames.
	streaming bool
	tables    *delta.Tables
	rows      *game.Rows
	encoder   delta.Encoder
	previous  map[game.Channel]*delta.Snapshot
	tick      uint32                    // of the last frame
	tamper    func(frame []byte) []byte // changes the next frame of All

	withholding bool   // the stream stops before the next frame of All
	withheld    []byte // that frame
}

type arrivedSample struct {
	schema.Sample
	at uint32 // server tick
}

// outboxSize is more than any scenario sends to a client that does not read.
const outboxSize = 8192

// serve reads and writes until the connection or the trial ends.
func (p *peer) serve(conn *gws.Conn) {
	p.conn, p.outbox = conn, make(chan func(), outboxSize)
	ctx, cancel := context.WithCancel(p.s.t.ctx)
	defer cancel()
	context.AfterFunc(ctx, func() { conn.NetConn().Close() })
	go func() { // ends with ctx
		ticker := time.NewTicker(min(scriptTick, p.s.interval()) / 3)
		defer ticker.Stop()
		for {
			select {
			case write := <-p.outbox:
				write()
			case <-ticker.C:
				p.s.t.locked(p.catchUp)
			case <-ctx.Done():
				return
			}
		}
	}()
	conn.ReadLoop()
	p.s.t.locked(func() { p.closed = true })
}

func (p *peer) OnPing(conn *gws.Conn, payload []byte) {
	payload = bytes.Clone(payload)
	p.s.t.locked(func() { p.enqueue(func() { _ = conn.WritePong(payload) }) })
}

func (p *peer) OnPong(*gws.Conn, []byte) {
	var f func()
	if p.s.t.locked(func() { f, p.onPong = p.onPong, nil }); f != nil {
		f()
	}
}

func (p *peer) OnMessage(_ *gws.Conn, message *gws.Message) {
	defer message.Close()
	t := p.s.t
	t.locked(func() {
		m, err := schema.VerifyClient(message.Bytes())
		hello, isHello := schema.Hello{}, false
		if err == nil {
			hello, isHello = schema.ReadHello(&m)
		}
		switch {
		case message.Opcode != gws.OpcodeBinary:
			t.notice("the client sent a text message; all messages are binary")
		case err != nil:
			t.notice("the client sent a malformed message: %v", err)
		case isHello == p.greeted:
			t.notice("a connection must begin with a hello, and have only one")
		case isHello && hello.Version != schema.Version:
			t.notice("the hello has version %d, want %d", hello.Version, schema.Version)
		case isHello:
			p.greeted, p.welcomed, p.hello = true, hello.Redundant != "", hello // a redundant one gets no welcome
			p.home.waiting = append(p.home.waiting, p)
		case !p.welcomed:
			t.notice("the client sent a message between its hello and the welcome; a server closes with 4003")
		case !p.departed:
			p.receive(&m)
		}
	})
}

func (p *peer) receive(m *wire.ClientMessage) {
	s, t := p.s, p.s.t
	now, fraction := s.tick()
	samples, err := schema.AppendSamples(nil, m)
	if err != nil {
		t.notice("the client sent invalid samples: %v", err)
	}
	for _, sample := range samples {
		if n := len(p.samples); n > 0 && sample.Seq <= p.samples[n-1].Seq {
			t.notice("sample %d came after sample %d on the same connection", sample.Seq, p.samples[n-1].Seq)
		}
		p.samples = append(p.samples, arrivedSample{sample, now})
		if !s.deaf {
			s.sample = max(s.sample, sample.Seq)
		}
	}
	if n := m.CommandNumber(); n != 0 {
		if next := max(p.lastCommand, p.issued.Command) + 1; n > next {
			t.notice("command %d came while %d was due; a server closes with 4007", n, next)
		}
		p.lastCommand, p.commands = n, append(p.commands, fmt.Sprintf("%d %s", n, m.CommandBytes()))
		if !s.deaf {
			s.command = max(s.command, n)
		}
	}
	if tick := m.AckTick(); tick != 0 && !slices.Contains(p.ackTicks, tick) {
		p.ackTicks = append(p.ackTicks, tick)
	}
	if p.ackMessage = max(p.ackMessage, m.AckMessage()); p.ackMessage > s.message {
		t.notice("the client acknowledged message %d, but only %d were sent", p.ackMessage, s.message)
	}
	if ping := m.Ping(); ping != 0 && !p.losesPings {
		p.write(p.writer.Pong(schema.Pong{Client: ping, Tick: now, FracMicros: uint32(fraction.Microseconds())}))
	}
	if m.Keyframe() {
		p.wantKeyframe, p.previous = true, nil
	}
	if m.Leave() {
		p.left = true
		p.silent = p.silent || p.losesLeave
		p.enqueue(func() { _ = p.conn.WriteClose(uint16(schema.CloseNormal), nil) })
	}
}

func (p *peer) enqueue(write func()) {
	if p.silent || p.closed {
		return
	}
	select {
	case p.outbox <- write:
	default:
		p.s.t.notice("the client does not read from its connection")
	}
}

// write queues a message. The caller holds the mutex.
func (p *peer) write(b []byte) {
	if p.divert != nil {
		p.divert(bytes.Clone(b))
	} else {
		p.transmit(b)
	}
}

func (p *peer) transmit(b []byte) {
	p.sent++
	switch {
	case !p.marked:
		b = bytes.Clone(b)
	case !p.s.compress || p.sent%4 == 0: // these must stay out of the client's window
		b = append([]byte{0}, b...)
	default:
		if p.deflater == nil {
			p.deflater, _ = flate.NewWriter(&p.packed, flate.BestCompression) // the level is valid
		}
		p.packed.Reset()
		_, _ = p.deflater.Write(b) // into memory
		_ = p.deflater.Flush()
		b = append([]byte{1}, bytes.TrimSuffix(p.packed.Bytes(), []byte{0, 0, 0xff, 0xff})...)
	}
	p.enqueue(func() { _ = p.conn.WriteMessage(gws.OpcodeBinary, b) }) // the reader notices a broken connection
}

// send sends the message that build returns.
func (p *peer) send(build func(w *schema.ServerWriter) []byte) {
	p.s.t.locked(func() { p.write(build(&p.writer)) })
}

func (p *peer) sendBytes(b []byte) { p.s.t.locked(func() { p.write(b) }) }

// welcome lets the client in. Edits change the welcome before it is sent.
func (p *peer) welcome(edits ...func(*schema.Welcome)) {
	p.send(func(w *schema.ServerWriter) []byte {
		p.welcomed, p.issued = true, p.s.welcomeMessage(p.home.url)
		for _, edit := range edits {
			edit(&p.issued)
		}
		return w.Welcome(&p.issued)
	})
}

// say sends the next reliable message.
func (p *peer) say(text string) {
	p.send(func(w *schema.ServerWriter) []byte {
		p.s.message++
		return w.Messages([]schema.Message{{Number: p.s.message, Data: []byte(text)}})
	})
}

// sync waits until the client has processed everything that was sent, and reports whether the connection is still open.
func (p *peer) sync(d *driver) (open bool) {
	var mark string
	p.s.t.locked(func() { mark = fmt.Sprint("mark ", p.s.message) })
	p.say(mark)
	p.s.t.await("a reliable message was not delivered", func() bool {
		open = !p.closed
		return p.closed || slices.Contains(d.messages(mark), mark)
	})
	return open
}

// close ends the connection as a server does: with a bye and a close frame.
func (p *peer) close(code schema.CloseCode, reason string) {
	p.closeWith(schema.Bye{Code: uint16(code), Reason: reason})
}

func (p *peer) closeWith(bye schema.Bye) {
	p.s.t.locked(func() {
		p.streaming = false
		p.write(p.writer.Bye(bye))
		frame := append([]byte{byte(bye.Code >> 8), byte(bye.Code)}, bye.Reason...)
		frame = append([]byte{0x88, byte(len(frame))}, frame...)
		// The library would also close the socket, and a reset can discard what the client has not read.
		finish := func() {
			_, _ = p.conn.NetConn().Write(frame)
			_ = p.conn.SetReadDeadline(time.Now().Add(2 * time.Second))
		}
		if bye.Match == "" {
			p.enqueue(finish)
		} else { // some libraries would discard a bye that arrives with the close frame
			p.onPong = finish
			p.enqueue(func() { _ = p.conn.WritePing(nil) })
		}
		p.silent = true
	})
}

// cut breaks the connection without a close frame.
func (p *peer) cut() { p.conn.NetConn().Close() }

// stream starts to send a state frame every tick, beginning with keyframes.
func (p *peer) stream() { p.s.t.locked(p.startStream) }

// startStream is stream for a caller that holds the mutex.
func (p *peer) startStream() {
	var err error
	p.tables, err = delta.NewTables(p.s.kinds)
	p.s.t.must(err)
	now, _ := p.s.tick()
	p.streaming, p.rows, p.tick = true, game.NewRows(p.s.kinds), now
}

// catchUp sends the frames that are due.
func (p *peer) catchUp() {
	for now, _ := p.s.tick(); p.streaming && p.tick < now; {
		p.tick++
		p.frame()
	}
}

func (p *peer) frame() {
	s, own := p.s, game.Own(scriptPlayer)
	builtin := uint8(len(s.kinds) - 2)
	p.rows.Reset()
	s.populate(p.rows, p.tick)
	// Round 1 is running. The clock is cut off unless the kind has its fields.
	match := []int32{1, 1, 1, 0, int32(s.clock.Tick), int32(s.clock.Time >> 32), int32(s.clock.Time)}
	copy(p.rows.Put(game.All, 9999, builtin), match)
	p.rows.Add(own, loop.AckID, builtin+1, int32(s.sample), int32(s.sample), 0, 0, 0, int32(s.command))
	p.rows.Sort()
	next := map[game.Channel]*delta.Snapshot{}
	for _, channel := range []game.Channel{own, game.All} {
		next[channel] = delta.NewSnapshot(p.tables, channel)
		next[channel].Build(p.tick, p.tick, p.previous[channel], p.rows.Channel(channel), p.rows)
		options := delta.Options{FullHash: p.tick%scriptHz == 0, Epoch: p.issued.Epoch}
		b := p.encoder.Encode(p.previous[channel], next[channel], options)
		if channel == game.All && p.tamper != nil {
			b, p.tamper = p.tamper(bytes.Clone(b)), nil
		}
		if channel == game.All && p.withholding {
			p.withheld, p.streaming = bytes.Clone(b), false
		} else {
			p.write(b)
		}
	}
	p.previous = next
}
