package history

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/overtime-server/overtime/bots"
)

// History is what nodes recorded and players saw of some matches. Pure data: where it comes from does not matter.
type History struct {
	Matches []string // that were made
	Tenures []Tenure
	Sights  []Sight
	Hz      uint32
	Over    time.Duration // until when players were to see frames
}

// Tenure is what one node recorded of one match while it owned it.
type Tenure struct {
	node, Match string
	Epoch       uint32
	Base        TickState   // that it went on from; of tick 0 for a match that began here
	Ticks       []TickState // those after it, without a gap
	Whole       bool        // it says how it ended: nothing at its end is missing
	differs     int         // ticks that lead to another state when they are replayed
}

// TickState is the state of a match after a tick.
type TickState struct {
	Tick, round uint32
	hash        uint64
	players     []playerState
	applied     []applied // by this tick
	late        []uint32  // players of whom this tick discarded samples as late
}

// playerState is what the state says of a player.
type playerState struct {
	player, ack uint32 // ack: their last sample that was answered
	answers     uint32 // samples that were answered by name: applied, merged, late, refused
	points      int32
}

// applied is one sample of a player that a tick consumed.
type applied struct{ player, seq, seen, ack uint32 }

// Sight is what one player saw.
type Sight struct {
	Match  string
	Player uint32
	Others int // welcomes as somebody else or to something else
	Frames []bots.Seen
}

// verdict is what is wrong with a history: all zero if nothing is.
type verdict struct {
	Lost      int // matches that did not go on
	Owners    int // epochs of a match with two owners
	Rollbacks int // times that something seen was taken back
	Hashes    int // equal ticks with different states
	Inputs    int // answered samples that are not exactly once and in order in the final journal
	absent    int // players who did not see their match to the end
	Notes     []string
}

// Last is the last tick of a tenure.
func (t *Tenure) Last() uint32 { return t.Base.Tick + uint32(len(t.Ticks)) }

// stateAt returns the state after a tick; nil if it is not recorded.
func (t *Tenure) stateAt(tick uint32) *TickState {
	switch {
	case tick == t.Base.Tick && tick > 0:
		return &t.Base
	case tick <= t.Base.Tick || tick > t.Last():
		return nil
	}
	return &t.Ticks[tick-t.Base.Tick-1]
}

func (m *TickState) standing(player uint32) (playerState, bool) {
	if m != nil {
		for _, s := range m.players {
			if s.player == player {
				return s, true
			}
		}
	}
	return playerState{}, false
}

// note keeps the first things that are wrong, in words.
func (v *verdict) note(n *int, format string, args ...any) {
	*n++
	if len(v.Notes) < 20 {
		v.Notes = append(v.Notes, fmt.Sprintf(format, args...))
	}
}

// Check compares what was recorded with what was seen.
func (h *History) Check() verdict {
	var v verdict
	for _, match := range h.Matches {
		c := chain{History: h, verdict: &v, match: match}
		for i := range h.Tenures {
			if h.Tenures[i].Match == match {
				c.tenures = append(c.tenures, &h.Tenures[i])
			}
		}
		for i := range h.Sights {
			if h.Sights[i].Match == match {
				c.sights = append(c.sights, &h.Sights[i])
			}
		}
		slices.SortStableFunc(c.tenures, func(a, b *Tenure) int { return cmp.Compare(a.Epoch, b.Epoch) })
		c.check()
	}
	return v
}

// chain is the history of one match: its tenures, ascending by epoch.
type chain struct {
	*History
	*verdict
	match   string
	tenures []*Tenure
	sights  []*Sight
}

func (c *chain) check() {
	for _, t := range c.tenures {
		if t.differs > 0 {
			c.note(&c.Hashes, "%s, epoch %d: the replay of %s differs %d times", c.match, t.Epoch, t.node, t.differs)
		}
	}
	c.owned()
	c.joints()
	c.seen()
	c.went()
	c.answered()
}

// until is the last tick of tenure i that counts: where the next owner goes on.
func (c *chain) until(i int) uint32 {
	end := c.tenures[i].Last()
	for _, t := range c.tenures[i+1:] {
		if t.Epoch > c.tenures[i].Epoch {
			end = min(end, t.Base.Tick)
		}
	}
	return end
}

// owned looks for epochs that two nodes took for theirs.
func (c *chain) owned() {
	for i, t := range c.tenures {
		for _, o := range c.tenures[i+1:] {
			if o.Epoch != t.Epoch {
				break
			}
			if c.shown(t) && c.shown(o) {
				c.note(&c.Owners, "%s, epoch %d: players saw ticks of %s and of %s", c.match, t.Epoch, t.node, o.node)
			} else if tick := differ(t, o); tick > 0 {
				c.note(&c.Owners, "%s, epoch %d: %s and %s differ at tick %d", c.match, t.Epoch, t.node, o.node, tick)
			}
		}
	}
}

// shown reports whether a player saw a tick of a tenure.
func (c *chain) shown(t *Tenure) bool {
	for _, s := range c.sights {
		for i := range s.Frames {
			if f := &s.Frames[i]; f.Epoch == t.Epoch && f.Tick > t.Base.Tick && f.Tick <= t.Last() {
				return true
			}
		}
	}
	return false
}

// differ returns the first tick at which two tenures have different states, 0 if there is none.
func differ(a, b *Tenure) uint32 {
	for tick := max(a.Base.Tick, b.Base.Tick); tick <= min(a.Last(), b.Last()); tick++ {
		if x, y := a.stateAt(tick), b.stateAt(tick); x != nil && y != nil && x.hash != y.hash {
			return tick
		}
	}
	return 0
}

// joints checks that every owner goes on from what the one before it showed and recorded.
func (c *chain) joints() {
	for i, t := range c.tenures {
		if i == 0 {
			if t.Base.Tick != 0 {
				c.note(&c.Rollbacks, "%s: its start is not recorded", c.match)
			}
			continue
		}
		p := c.tenures[i-1]
		if p.Epoch == t.Epoch {
			continue // see owned
		}
		base := t.Base.Tick
		switch {
		case base < p.Base.Tick:
			c.note(&c.Rollbacks, "%s, epoch %d: %s continues from tick %d, but the previous owner began at %d",
				c.match, t.Epoch, t.node, base, p.Base.Tick)
		case base > p.Last() && (p.Whole || base > c.reached(p)+c.Hz):
			c.note(&c.Rollbacks, "%s, epoch %d: %s continues from tick %d, but the previous owner reached %d",
				c.match, t.Epoch, t.node, base, c.reached(p))
		}
		if was := p.stateAt(base); was != nil && was.hash != t.Base.hash {
			c.note(&c.Hashes, "%s, epoch %d: %s continues from a different state of tick %d than the previous owner's",
				c.match, t.Epoch, t.node, base)
			c.note(&c.Rollbacks, "%s, epoch %d: the earlier history was rolled back", c.match, t.Epoch)
		}
		c.kept(p, t)
	}
}

// reached is the last tick of a tenure that is recorded or was seen: the disk may have been slower than a node that died.
func (c *chain) reached(t *Tenure) uint32 {
	last := t.Last()
	for _, s := range c.sights {
		for i := range s.Frames {
			if f := &s.Frames[i]; f.Epoch == t.Epoch {
				last = max(last, f.Tick)
			}
		}
	}
	return last
}

// kept checks that nobody loses points to a change of owner.
func (c *chain) kept(p, t *Tenure) {
	was := p.stateAt(min(t.Base.Tick, p.Last()))
	if was == nil || was.round != t.Base.round {
		return
	}
	for _, s := range was.players {
		if now, ok := t.Base.standing(s.player); ok && now.points < s.points {
			c.note(&c.Rollbacks, "%s, epoch %d: player %d falls from %d to %d points", c.match, t.Epoch, s.player, s.points, now.points)
		}
	}
}
