package client

import (
	"math"
	"reflect"
	"slices"
	"time"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/schema"
)

const (
	keptStates  = 32                     // at 30 a second about a second, more than the longest delay
	arrivalTime = 2 * time.Second        // for which arrivals are remembered
	staleTime   = 250 * time.Millisecond // without drawing, after which input answers no picture
	leastDelay  = 1.8                    // of the screen behind the newest state, in state frames
	mostDelay   = 8
	mostSeconds = 0.2  // instead, at a high rate of frames
	faster      = 0.03 // by which the screen's clock runs off its speed, at most
	slower      = 0.04
	slewFrom    = 5 // state frames by which it may be off before it runs off its speed by slew
	slew        = 0.25

	leastExtrapolation = 3 // state frames
)

// picture keeps the last states of a match and gives the one in between: linear fields, and others that the game names, move smoothly, the rest
// step. Which moment is on screen follows a clock a little behind the newest state, so that there is always one ahead to move towards. Pure; times
// are durations since the client began.
type picture struct {
	hz, every float64
	kinds     []schema.Kind
	smooth    map[string]map[string]bool // fields that are not linear, by kind
	states    []state
	arrivals  []arrival
	at        float64    // tick on screen
	drawn     game.Input // Seen and Frac of the rows that were returned last
	drawnAt   time.Duration
	delay     time.Duration // of the screen behind the newest state
	moved     time.Duration
	running   bool
	match     string
	frozen    bool // no more states will come: the newest one is on screen, exactly
}

type arrival struct {
	at   time.Duration
	late float64 // seconds behind the earliest possible, plus a constant
}

// start begins a connection. The rows stay on screen unless the match or its field tables are different.
func (p *picture) start(w *schema.Welcome) {
	if w.Match != p.match || !reflect.DeepEqual(w.Kinds, p.kinds) {
		p.states = nil
	}
	p.match, p.hz, p.every, p.kinds = w.Match, float64(w.Hz), float64(max(1, w.Every)), w.Kinds
	p.arrivals, p.running = nil, false
}

// push takes in a new state.
func (p *picture) push(s state, now time.Duration) {
	if n := len(p.states); n > 0 && p.states[n-1].tick >= s.tick {
		p.states, p.arrivals, p.running = nil, nil, false // the match went back
	}
	if len(p.states) == keptStates {
		p.states = slices.Delete(p.states, 0, 1)
	}
	p.states = append(p.states, s)
	p.arrivals = append(p.arrivals, arrival{now, now.Seconds() - float64(s.tick)/p.hz})
	for p.arrivals[0].at < now-arrivalTime {
		p.arrivals = p.arrivals[1:]
	}
}

// holdUntil repeats the newest state at the frame before a tick, so that a change after a quiet time takes one frame.
func (p *picture) holdUntil(tick uint32) {
	if n := len(p.states); n > 0 && p.states[n-1].tick+uint32(p.every) < tick {
		held := state{tick - uint32(p.every), p.states[n-1].kinds}
		p.states = append(slices.Delete(p.states, 0, n/keptStates), held)
	}
}

// pass moves the screen's clock on.
func (p *picture) pass(now time.Duration) {
	if len(p.arrivals) == 0 {
		return
	}
	late := make([]float64, len(p.arrivals))
	for i, a := range p.arrivals {
		late[i] = a.late
	}
	slices.Sort(late)
	frame := p.every / p.hz // seconds
	most := max(mostDelay, mostSeconds/frame)
	delay := min(most, max(leastDelay, 1+(late[len(late)*98/100]-late[0]+0.008)/frame))
	target := (now.Seconds() - late[0] - delay*frame) * p.hz
	step := (now - p.moved).Seconds() * p.hz
	off := (target - p.at - step) / p.every
	// After lost ticks the screen goes back to here. Further ahead it would be past the server, and shots would miss.
	visible := float64(p.states[len(p.states)-1].tick) + leastExtrapolation*p.every
	switch {
	case !p.running || off > most:
		p.at, p.running = target, true
	case off < -most && p.at > visible: // the server has lost ticks
		p.at = max(target, visible)
	case math.Abs(off) > slewFrom:
		p.at += step * (1 + math.Copysign(slew, off))
	default:
		p.at += step * (1 + max(-slower, min(faster, off*0.05)))
	}
	p.moved = now
	p.delay = time.Duration(max(0, now.Seconds()-late[0]-p.at/p.hz) * float64(time.Second))
}

// extrapolation returns the state frames for which linear fields go on when nothing new has come: those of 100 ms.
func (p *picture) extrapolation() float64 {
	return max(leastExtrapolation, math.Floor(p.hz/p.every/10))
}

// seen returns what an input reports: the moment that was drawn last.
func (p *picture) seen() (tick uint32, frac uint8) {
	if p.drawn.Seen != 0 && p.moved-p.drawnAt < staleTime {
		return p.drawn.Seen, p.drawn.Frac
	}
	return p.moment()
}

// moment returns the tick of the state to draw, and how far towards the next in 1/256.
func (p *picture) moment() (tick uint32, frac uint8) {
	a, b, t := p.around()
	if a == nil {
		return 0, 0
	}
	if b != nil {
		t *= float64(b.tick-a.tick) / p.every // the server may have left frames out
	}
	frames, part := math.Modf(t)
	return a.tick + uint32(frames*p.every), uint8(part * 256)
}

// around returns the states around the moment on screen and the way between them. Past the newest there is no second: then it is the state frames
// since.
func (p *picture) around() (a, b *state, t float64) {
	n := len(p.states)
	if n == 0 {
		return nil, nil, 0
	}
	i := n - 1
	if p.frozen {
		return &p.states[i], nil, 0
	}
	for i > 0 && float64(p.states[i].tick) > p.at {
		i--
	}
	a = &p.states[i]
	since := max(0, p.at-float64(a.tick))
	if i == n-1 {
		return a, nil, min(p.extrapolation(), since/p.every)
	}
	b = &p.states[i+1]
	return a, b, since / float64(b.tick-a.tick)
}

// rows appends the rows of a kind at the moment on screen.
func (p *picture) rows(out []Row, kind string) []Row {
	k := slices.IndexFunc(p.kinds, func(x schema.Kind) bool { return x.Name == kind })
	a, b, t := p.around()
	if k < 0 || a == nil {
		return out
	}
	p.drawn.Seen, p.drawn.Frac = p.moment()
	p.drawnAt = p.moved
	from := a
	if b == nil && len(p.states) > 1 && !p.frozen { // what went on in the last step goes on
		from, b, t = &p.states[len(p.states)-2], a, 1+t*p.every/float64(a.tick-p.states[len(p.states)-2].tick)
	}
	out = slices.Grow(out, a.kinds[k].len())
	if b == nil {
		from, b = a, a
	}
	frames, smooth := float64(b.tick-from.tick)/p.every, p.smooth[kind]
	earlier, later := cursor{from.kinds[k]}, cursor{b.kinds[k]}
	for _, chunk := range a.kinds[k] {
		if from == b || earlier.shares(chunk) && later.shares(chunk) {
			out = append(out, chunk...)
			continue
		}
		for i, r := range chunk {
			if x, y := earlier.find(chunk, i), later.find(chunk, i); x != nil && y != nil && (x != r.of || y != r.of) {
				r.of = r.of.between(x, y, t, frames, smooth)
			}
			out = append(out, r)
		}
	}
	return out
}

// between returns the row with its smooth fields on the way from x to y.
func (r *rowValues) between(x, y *rowValues, t, frames float64, smooth map[string]bool) *rowValues {
	blend := *r
	blend.drawn = make([]float64, len(r.values))
	for i := range r.kind.Fields {
		if f := &r.kind.Fields[i]; f.Linear || t <= 1 && smooth[f.Name] {
			blend.drawn[i] = between(f, x.values[i], y.values[i], t, frames)
		} else {
			blend.drawn[i] = value(f, r.values[i])
		}
	}
	return &blend
}

// value is a field's value as the rules know it.
func value(f *schema.Field, v int32) float64 {
	if f.Bits == 32 && !f.Signed {
		return float64(uint32(v))
	}
	return float64(v)
}

// between moves from one value to another, the short way round where the field wraps; a teleport happens at its end.
func between(f *schema.Field, from, to int32, t, frames float64) float64 {
	d := to - from
	if f.Wraps {
		d = d << (32 - f.Bits) >> (32 - f.Bits)
	}
	if f.Jump != 0 && math.Abs(float64(d)) > float64(f.Jump)*max(1, frames) {
		if t < 1 {
			return value(f, from)
		}
		return value(f, to)
	}
	return value(f, from) + float64(d)*t
}
