package fanout

import (
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/netcode/delta"
	"github.com/overtime-server/overtime/netcode/internal/pace"
)

// digest sums up what a member sees at a state frame, by view hashes. These cover displacements, so the frame in which
// a row comes to rest differs from the one before. A collision only delays a change until the next frame that is sent.
type digest struct {
	all, team, near, beside uint32
	own, ack                uint32 // the game's rows in channel Own, and the loop's
}

// compare notes what each member sees at this state frame, and whether that differs from the frame before.
func (f *Fanout) compare() {
	f.now.changed, f.allHash = f.all.now.Hash() != f.allHash, f.all.now.Hash()
	for _, p := range f.members {
		d := digest{all: f.allHash}
		if s := p.group.team; s != nil {
			d.team = hashOf(s.now)
		}
		if p.sight.from != nil && p.sight.view().now != nil {
			d.near = p.sight.view().now.Hash()
		}
		if o := p.beside; o != nil {
			d.beside = hashOf(o.snapshots[o.now])
		}
		if own := p.own.snapshots[p.own.now]; own != nil {
			d.own = own.HashWithout(loop.AckID)
			d.ack = own.Hash() - d.own
		}
		p.shown.ack = d.ack
		p.changed, p.shown = d != p.shown, d
	}
}

func hashOf(s *delta.Snapshot) uint32 {
	if s == nil {
		return 0
	}
	return s.Hash()
}

// Hold takes the place of Next for a frame with the same rows as the one before, if that was sent to nobody. It builds
// no snapshots, so Next must be called before the frame is sent after all. It returns false, and does nothing, for rows
// with a place: who sees those depends on more than the rows.
func (f *Fanout) Hold(tick uint32, rows *game.Rows) bool {
	if f.near != nil || rows.Placed() {
		return false
	}
	f.now.tick, f.now.number, f.now.changed, f.now.held = tick, tick/f.Every, false, true
	return true
}

// renumber makes the latest snapshots those of a tick up to which the rows were held.
func (f *Fanout) renumber(tick uint32) {
	number := tick / f.Every
	f.all.ring.Renumber(tick, number)
	for _, s := range f.teams {
		s.ring.Renumber(tick, number)
	}
	for _, p := range f.members {
		for _, o := range [...]*ownRows{&p.own, p.beside} {
			if o != nil && o.snapshots[o.now] != nil {
				o.snapshots[o.now].Renumber(tick, number)
			}
		}
	}
}

// AllChanged reports whether channel All differs from the state frame before.
func (f *Fanout) AllChanged() bool { return f.now.changed }

// Changed reports whether a member sees other rows than at the state frame before. Answers to input do not count.
func (f *Fanout) Changed(p *Member) bool { return p.changed && !f.now.held }

// Current reports whether a member has all that this state frame would tell them, and keeps up with the frames.
func (f *Fanout) Current(p *Member) bool {
	return p.hasAny && !p.resumed && p.view == nil && p.sent == p.shown && p.pace.Steady() && p.transfer.tick == 0
}

// Pause takes the place of Decide, and of all that follows it, for a member who is Current and is not sent this state
// frame.
func (f *Fanout) Pause(p *Member, l pace.Lag) {
	p.paused = true
	p.pace.Pause(l, f.now.number)
}

// Paused reports whether the member does without this state frame.
func (p *Member) Paused() bool { return p.paused }

// MaxGap returns by how many state frames two frames may be apart for the second to be a delta.
func (f *Fanout) MaxGap() uint32 { return min(uint32(f.ring)-1, maxBase) }
