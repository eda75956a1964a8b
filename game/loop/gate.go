package loop

import (
	"math"
	"sync"
	"time"

	"github.com/overtime-server/overtime/game/journal"
)

// Replica is where a match's journal goes so that another node can go on with it. Its methods are called by the match's
// goroutine and must not block; what they are given is valid during the call.
type Replica interface {
	// Record is called once for every tick, in order, after the tick was applied and hashed and before anything of it leaves.
	Record(rec *journal.Record)
	// Checkpoint is called with the whole state after a tick every 2 s, and at the end of the tick after [Match.Snapshot]. It
	// comes after Record of that tick.
	Checkpoint(tick uint32, state []byte)
}

// Solo is the tick to release when there is no standby to wait for.
const Solo uint32 = math.MaxUint32

// Release lets the output of all ticks up to tick leave, and wakes the match at once; [Solo] lets everything leave from now on.
// The last call counts, also where its tick is lower. It does nothing without a Replica. Any goroutine.
//
// With a Replica nothing leaves before it is released: Joined, Refused, Gone, Over, state frames, messages and Info wait in
// order. A state frame leaves when its tick is released, even if the match has gone on since; of those that may leave
// at once, and of more that wait, the sink gets the older ones as Shed.
func (m *Match) Release(tick uint32) {
	if m.gate != nil {
		m.gate.release(tick)
		m.signal()
	}
}

// Limit holds back the output of the ticks after one, even if they are released; [Solo] ends that. The last call
// counts. It does nothing without a Replica. Any goroutine.
func (m *Match) Limit(tick uint32) {
	if g := m.gate; g != nil {
		g.mu.Lock()
		g.limit = tick
		g.mu.Unlock()
		m.signal()
	}
}

// released returns the last tick whose output may leave. Called by the match's goroutine.
func (m *Match) released() uint32 {
	switch {
	case m.gate != nil:
		return m.gate.allow(m.gate.recorded)
	case m.hung:
		return m.tick.Load()
	}
	return m.core.tick
}

// Hold lets nothing leave after the last released tick, until the next Release: with [Solo], after the tick that was stepped last. It
// returns that tick: what players may see, and a successor must have. 0 without a Replica. Any goroutine.
func (m *Match) Hold() (released uint32) {
	if m.gate == nil {
		return 0
	}
	return m.gate.hold()
}

// maxHeld bounds the answers to links that wait for a release. When so many wait, Attach returns ErrBusy; what becomes of links
// that were let in is always kept, at most one Gone for each.
const maxHeld = 1024

// gate holds back what a match puts out until it is released.
type gate struct {
	*outlet
	stats *Stats
	waits *durations // for Stats.Gate

	mu       sync.Mutex // guards the following
	released uint32     // ticks up to here may leave
	limit    uint32     // see Match.Limit
	stepped  uint32     // as recorded, for other goroutines

	// owned by the match's goroutine
	recorded  uint32       // last tick that the replica was given
	frame     *Frame       // of the match as it is; nil: none waits
	since     time.Time    // since when
	overtaken []*overtaken // frames from before that wait too, oldest first
	depth     int          // how many of those may wait
	flushed   uint32       // the released tick at the last flush
	spare     []*overtaken // for reuse
	left      uint64       // frames that have left
	roster    bool         // one that was to bring a roster did not leave: the next one brings it
}

func (g *gate) release(tick uint32) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.released = tick
}

func (g *gate) hold() uint32 {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.released = min(g.released, g.stepped)
	return g.released
}

// record notes that a tick is about to be given to the replica.
func (g *gate) record(tick uint32) {
	g.recorded = tick
	g.mu.Lock()
	defer g.mu.Unlock()
	g.stepped = tick
}

// allow returns up to which tick output may leave, at most newest.
func (g *gate) allow(newest uint32) uint32 {
	g.mu.Lock()
	defer g.mu.Unlock()
	return min(g.released, g.limit, newest)
}

// open reports whether everything up to the newest tick may leave.
func (g *gate) open() bool { return g.allow(g.recorded) == g.recorded }

// flush hands the sink what may leave. A frame of the match as it is leaves only with the newest tick, whose messages it reads; what comes after it
// waits for it. Of several only the newest leaves, the others are to be remembered.
func (g *gate) flush(tick uint32) {
	live := g.frame != nil && tick == g.recorded
	for len(g.overtaken) > 0 && g.overtaken[0].frame.Tick <= tick {
		if next := len(g.overtaken) > 1 && g.overtaken[1].frame.Tick <= tick; next || live {
			g.shedOldest()
			continue
		}
		p := g.popOldest()
		g.send(&p.frame, p.since)
	}
	switch f := g.frame; {
	case live:
		f.Roster = f.Roster || g.roster
		g.frame, g.roster = nil, false
		g.send(f, g.since)
	case len(g.overtaken) > 0:
		tick = min(tick, g.overtaken[0].frame.Tick)
	case f != nil:
		tick = min(tick, f.Tick)
	}
	g.until(tick)
}

// send hands the sink a frame after the answers of its tick.
func (g *gate) send(f *Frame, since time.Time) {
	g.until(f.Tick)
	g.left++
	g.waits.add(time.Since(since))
	g.sink.Frame(f)
}

// drop ends a gate whose output will never be released: links that wait for an answer are sent where the match goes on, and the
// sink's Over is left to tell the others.
func (g *gate) drop() {
	g.frame, g.overtaken = nil, nil
	for i := range g.queue {
		if o := &g.queue[i]; o.kind == outJoined || o.kind == outRefused {
			g.sink.Refused(o.link, RefusedMoved)
		}
	}
	g.queue = nil
	g.held.Store(0)
}
