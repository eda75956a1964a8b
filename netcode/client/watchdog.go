package client

import (
	"context"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	"github.com/overtime-server/overtime/schema"
)

const (
	frameMost  = 2 * time.Second        // without a state frame, though something answers: it does not own the match any more
	frameTrips = 6                      // round trips added to that, because TCP takes several to repeat a lost packet
	stall      = 200 * time.Millisecond // by which a timer is late when this program, and not the network, stood still

	transferPing = 2 * time.Second // between pings during a transfer, which show the server that the client is there
)

// watchdog replaces a dead connection long before TCP gives it up. Between its rounds it costs nothing but a timer.
type watchdog struct {
	// shared
	off      atomic.Bool // the connection has ended, or was given up
	handling atomic.Bool // the reader has a message, so a slow handler keeps it from reading the next

	restUntil     atomic.Int64 // silence before this time does not count: the match is quiet
	transferUntil atomic.Int64 // nor before this one: a large message is on its way
	transferFrom  atomic.Int64 // since when

	every  time.Duration   // between two state frames; static once the timer is set
	silent time.Duration   // without a state frame, where there is no standby; static
	ctx    context.Context // ends with the connection; static
	cancel context.CancelFunc
	timer  *time.Timer // set once, by the goroutine that serves the connection

	mu          sync.Mutex // guards the following, and resetting the timer
	silence     silence
	addrs       []string           // to dial when this connection is silent; the first is its own
	cancelDials context.CancelFunc // nil: nothing is being dialled
	framed      time.Duration      // when the last state frame came
	due         time.Duration      // when the timer was to run
	pinged      time.Duration      // when the last ping of a transfer left
}

// guard puts the watchdog on duty. Called by the goroutine that serves the connection.
func (l *link) guard(standby bool) {
	d, s := &l.dog, &l.dog.silence
	now := l.c.now()
	d.mu.Lock()
	defer d.mu.Unlock()
	if standby != s.standby {
		d.framed = now
	}
	s.standby, d.addrs = standby, []string{l.addr}
	if standby {
		d.addrs = append(d.addrs, l.c.stoodBy)
	}
	if d.timer == nil {
		d.ctx, d.cancel = context.WithCancel(context.Background())
		d.every = time.Second * time.Duration(max(1, l.c.welcome.Every)) / time.Duration(l.c.welcome.Hz)
		d.silent, d.framed, d.due = l.c.cfg.Silence, now, now+probeAfter
		s.random = rand.New(rand.NewPCG(l.c.cfg.Seed, uint64(now))).Float64
		s.interval, s.trip = d.every, time.Duration(l.c.count.rttNanos.Load())
		s.frameAt, s.refilledAt = now, l.c.dialsRefilledAt
		d.timer = time.AfterFunc(probeAfter, l.round)
	}
}

// unguard ends the watchdog with its connection.
func (l *link) unguard() {
	d := &l.dog
	d.mu.Lock()
	defer d.mu.Unlock()
	d.off.Store(true)
	if d.timer != nil {
		d.timer.Stop()
		d.cancel()
		l.c.dialsRefilledAt = d.silence.refilledAt
	}
}

// heard notes that anything has come.
func (d *watchdog) heard(now time.Duration) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.silence.heard(now)
	d.stopDials()
}

// frame notes that a state frame has come, and reports whether the clock needs a ping.
func (d *watchdog) frame(now time.Duration) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.framed = now
	excused := d.excusedUntil()
	needsPing := d.silence.frame(now, excused)
	// Moving the timer costs less than a round, which needs a goroutine and would find nothing.
	if next := d.silence.nextLook(now, excused); d.timer != nil && !d.silence.probing && now+next > d.due {
		d.due = now + next
		d.timer.Reset(next)
	}
	return needsPing
}

func (d *watchdog) setTrip(trip time.Duration) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.silence.trip = trip
}

// stopDials is called with mu held.
func (d *watchdog) stopDials() {
	if d.cancelDials != nil {
		d.cancelDials()
		d.cancelDials = nil
	}
}

// round looks at the connection, and comes again when there may be something to see.
func (l *link) round() {
	d := &l.dog
	if d.off.Load() {
		return
	}
	d.mu.Lock()
	now := l.c.now()
	todo, next := d.look(now)
	d.due = now + next
	d.timer.Reset(next)
	switch todo {
	case dialSame:
		l.dialBeside(d.addrs[:1])
	case dialAll:
		l.dialBeside(d.addrs)
	}
	d.mu.Unlock()
	switch todo {
	case sendProbe:
		_ = l.ws.WritePing(nil) // fails only where the connection is gone, which its reader reports
	case dropConnection:
		l.giveUp()
	}
}

// wake has the next round come soon, after a rest has ended early.
func (d *watchdog) wake(now time.Duration) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.timer != nil && d.due > now+probeAfter {
		d.due = now + probeAfter
		d.timer.Reset(probeAfter)
	}
}

// excusedUntil returns the time before which silence does not count.
func (d *watchdog) excusedUntil() time.Duration {
	return time.Duration(max(d.restUntil.Load(), d.transferUntil.Load()))
}

// beginTransfer allows a slow link the time for bytes that the server has announced. Called with turn held.
func (l *link) beginTransfer(bytes uint32) {
	allowed := min(time.Duration(bytes)*time.Second/schema.SlowestRate, schema.LongestTransfer*time.Second)
	now := l.c.now()
	until := now + allowed
	l.dog.transferFrom.Store(int64(now))
	l.dog.transferUntil.Store(int64(until))
	l.c.transferUntil.Store(int64(until))
	l.dog.wake(now)
	if !l.c.isLeaving() {
		l.sock.SetDeadline(time.Now().Add(l.c.cfg.Silence + allowed))
	}
}

// endTransfer is called when a state frame has arrived, which ends what was announced before it.
func (l *link) endTransfer() {
	if l.dog.transferUntil.Load() != 0 {
		l.dog.transferUntil.Store(0)
		l.c.transferUntil.Store(0)
	}
}

// giveUp ends a connection that is silent, or brings no state frames. Any goroutine.
func (l *link) giveUp() {
	if !l.dog.off.Swap(true) {
		l.c.count.silences.Add(1)
		l.raw.Close()
	}
}

// frameLimit returns for how long there may be no state frame.
func (d *watchdog) frameLimit() time.Duration {
	if d.silence.standby {
		return max(frameMost, 4*d.every) + frameTrips*d.silence.trip
	}
	return max(d.silent, 4*d.every)
}

// look decides, and returns the time until the next look. Times are durations since the client began.
func (d *watchdog) look(now time.Duration) (todo remedy, next time.Duration) {
	excused := d.excusedUntil()
	switch {
	case now-d.due > stall: // what came meanwhile was not read either
		return keepWaiting, probeAfter
	case time.Duration(d.transferUntil.Load()) > now: // the server's pings wait behind the transfer
		if now-max(time.Duration(d.transferFrom.Load()), d.pinged) >= transferPing {
			d.pinged, todo = now, sendProbe
		}
		return todo, probeAfter
	case now-max(d.framed, excused) >= d.frameLimit():
		return dropConnection, probeAfter
	case d.handling.Load():
		return keepWaiting, maxStep / 2
	}
	todo = d.silence.look(now, excused)
	return todo, max(time.Millisecond, d.silence.nextLook(now, excused))
}
