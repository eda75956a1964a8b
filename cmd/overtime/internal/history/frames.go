package history

import (
	"math"
	"slices"
	"time"

	"github.com/overtime-server/overtime/bots"
)

// toEnd is how long before the end a player may have seen their last frame.
const toEnd = 2 * time.Second

// seen checks every frame that a player saw against the frames before it, other players' frames of that tick, and the record.
func (c *chain) seen() {
	views := map[uint32]uint32{} // of each tick
	step := FrameStep(c.sights)
	for _, s := range c.sights {
		if s.Others > 0 {
			c.note(&c.Rollbacks, "%s: player %d reconnected as a different player", c.match, s.Player)
		}
		var was bots.Seen
		for i := range s.Frames {
			f := &s.Frames[i]
			if f.Tick < was.Tick || f.Epoch < was.Epoch {
				c.note(&c.Rollbacks, "%s: player %d saw tick %d of epoch %d after tick %d of epoch %d", c.match, s.Player, f.Tick, f.Epoch, was.Tick, was.Epoch)
			}
			if f.Ack < was.Ack {
				c.note(&c.Inputs, "%s: player %d had %d samples acknowledged, then only %d",
					c.match, s.Player, was.Ack, f.Ack)
			}
			was = *f
			if !s.Whole(i, step) {
				continue
			}
			if view, ok := views[f.Tick]; ok && view != f.View {
				c.note(&c.Hashes, "%s: two players saw two different states of tick %d", c.match, f.Tick)
			}
			views[f.Tick] = f.View
		}
		c.recorded(s, step)
	}
}

// Whole reports whether a frame surely has all rows as they are: one that came over a gap may have been sent to a slow player, with some of them
// as the client predicts them.
func (s *Sight) Whole(i int, step uint32) bool {
	return i > 0 && s.Frames[i].Epoch == s.Frames[i-1].Epoch && s.Frames[i].Tick-s.Frames[i-1].Tick == step
}

// FrameStep returns the ticks from one state frame to the next: the fewest between two that a player saw.
func FrameStep(sights []*Sight) uint32 {
	least := uint32(math.MaxUint32)
	for _, s := range sights {
		for i := 1; i < len(s.Frames); i++ {
			if a, b := &s.Frames[i-1], &s.Frames[i]; b.Tick > a.Tick {
				least = min(least, b.Tick-a.Tick)
			}
		}
	}
	return least
}

// recorded checks that what a player saw stands in the record of the epoch and was gone on from. It reports once for each player and epoch.
func (c *chain) recorded(s *Sight, step uint32) {
	said, saidAck := uint32(0), uint32(0)
	for i := range s.Frames {
		f := &s.Frames[i]
		t, end := c.of(f.Epoch)
		switch {
		case f.Epoch == said:
			continue
		case t == nil:
			c.note(&c.Rollbacks, "%s: player %d saw epoch %d, which no node recorded", c.match, s.Player, f.Epoch)
			said = f.Epoch
			continue
		case f.Tick < t.Base.Tick || f.Tick > end:
			c.note(&c.Rollbacks, "%s: player %d saw tick %d of epoch %d after that epoch was superseded",
				c.match, s.Player, f.Tick, f.Epoch)
			said = f.Epoch
			continue
		}
		at, ok := t.stateAt(f.Tick).standing(s.Player)
		if wrong := f.Ack > at.ack || f.Ack < at.ack && s.Whole(i, step); ok && wrong && f.Epoch != saidAck {
			c.note(&c.Inputs, "%s: player %d was told at tick %d that sample %d is acknowledged, the journal says %d",
				c.match, s.Player, f.Tick, f.Ack, at.ack)
			saidAck = f.Epoch
		}
	}
}

// of returns the tenure of an epoch that reaches furthest, and the last tick that counts: where the next owner goes on, wherever the
// record of a process that died stops.
func (c *chain) of(epoch uint32) (best *Tenure, end uint32) {
	for i, t := range c.tenures {
		if t.Epoch != epoch {
			continue
		}
		if best == nil || t.Last() > best.Last() {
			best, end = t, t.Last()
		}
		for _, next := range c.tenures[i+1:] {
			if next.Epoch > epoch {
				end = next.Base.Tick
				break
			}
		}
	}
	return best, end
}

// went checks that the match went on to the end, for everybody.
func (c *chain) went() {
	here, there := 0, 0
	for _, s := range c.sights {
		there++
		if n := len(s.Frames); n > 0 && s.Frames[n-1].Last() >= c.Over-toEnd {
			here++
		}
	}
	switch {
	case len(c.tenures) == 0:
		c.note(&c.Lost, "%s: no node recorded it", c.match)
	case there == 0 && !c.entered(): // the node that was to tell of it died: it was made again, and nobody knows of this one
	case here == 0:
		c.note(&c.Lost, "%s: no player saw it continue to the end", c.match)
	case here < there:
		c.absent += there - here - 1
		c.note(&c.absent, "%s: %d of its %d players did not see it to the end", c.match, there-here, there)
	}
}

// entered says whether anybody was ever in the match.
func (c *chain) entered() bool {
	return slices.ContainsFunc(c.tenures, func(t *Tenure) bool {
		return len(t.Base.players) > 0 || slices.ContainsFunc(t.Ticks, func(k TickState) bool { return len(k.players) > 0 })
	})
}

// answered checks that the journal that counts holds every answered sample once and in order.
func (c *chain) answered() {
	type progress struct {
		seq     uint32
		seen    uint32 // of the last sample
		repeats uint32 // by which seq may be ahead of the client's numbers
		late    bool   // samples were discarded as late since the last one was applied
		last    playerState
	}
	players := map[uint32]*progress{}
	of := func(n uint32) *progress {
		if players[n] == nil {
			players[n] = &progress{}
		}
		return players[n]
	}
	for i, t := range c.tenures {
		end := c.until(i)
		for k := range t.Ticks {
			m := &t.Ticks[k]
			if m.Tick > end {
				break
			}
			for _, a := range m.applied {
				p := of(a.player)
				// A sample that is not new is a duplicate, unless a quiet match has repeated it: that advances Seen.
				// What is repeated may be a late sample, which was acknowledged and never applied.
				fresh := a.seq > p.seq && a.ack > p.last.ack
				repeated := !fresh && a.seq >= p.seq && (a.seen == p.seen+1 || p.late && a.seen > p.seen)
				if !fresh && !repeated {
					c.note(&c.Inputs, "%s, tick %d: sample %d of player %d after %d", c.match, m.Tick, a.seq, a.player, p.seq)
				}
				if repeated && a.seq > p.seq {
					p.repeats++
				}
				p.seq, p.seen, p.late = max(p.seq, a.seq), a.seen, false
			}
			for _, player := range m.late {
				of(player).late = true
			}
			for _, s := range m.players {
				p := of(s.player)
				if s.ack < p.last.ack || s.answers < p.last.answers {
					c.note(&c.Inputs, "%s, tick %d: player %d has %d samples acknowledged, down from %d",
						c.match, m.Tick, s.player, s.ack, p.last.ack)
				}
				p.last = s
			}
		}
	}
	for n, p := range players {
		if p.last.answers < p.last.ack {
			c.Inputs += int(p.last.ack-p.last.answers) - 1
			c.note(&c.Inputs, "%s: %d samples of player %d are answered, of %d the answer has a name", c.match, p.last.ack, n, p.last.answers)
		}
		if p.seq > p.last.ack+p.repeats && p.last.ack > 0 {
			c.note(&c.Inputs, "%s: sample %d of player %d was applied but not acknowledged", c.match, p.seq, n)
		}
	}
}

// GapOf is how long a player was without a match: from the last frame of the owner at the time of the fault to the first of a later one. ok is
// false if there is none.
func GapOf(frames []bots.Seen, fault time.Duration) (gap time.Duration, ok bool) {
	i, _ := slices.BinarySearchFunc(frames, fault, func(f bots.Seen, at time.Duration) int {
		if f.At <= at {
			return -1
		}
		return 1
	})
	if i == 0 {
		return 0, false
	}
	for epoch := frames[i-1].Epoch; i < len(frames); i++ {
		if frames[i].Epoch > epoch {
			return frames[i].At - min(frames[i-1].Last(), max(fault, frames[i-1].At)), true
		}
	}
	return 0, false
}
