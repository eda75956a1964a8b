package fanout

import (
	"time"

	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/netcode/delta"
	"github.com/overtime-server/overtime/netcode/internal/pace"
)

// partialView is the view of one member whose line has no room for every row: every frame has the rows that matter most, as many as
// pass in a moment, and leaves the others as the client predicts them (delta.Reduced). Such a member shares no window.
//
// The view is made from the snapshots of the member's channels, so it holds no row that they may not see. It is of no state that the match
// had, and has a view hash of its own: nobody else's, and none that a resume finds in the ring. Its frames are over two state frames or more,
// as is the one that leads back to all rows: who was sent a frame over one, or a keyframe, has what everybody has.
type partialView struct {
	all, team share          // of the shared channels
	near      share          // of what is near them; without a view while the client has no such rows
	nearness  []uint8        // of the rows near them
	own       *delta.Reduced // nil: they only watch
	said      uint32         // tick of the last frame about their own rows
	line      *pace.Budget   // of their line
	over      float64        // bytes of a frame beside the rows, smoothed
	full      uint32         // tick of the last frame with all of the hash
	whole     bool           // this is the frame that leads back
	need      Need           // of this frame
	spent     int            // bytes of this frame, for what is not shared
	budget    int            // bytes of rows, before compression, that this frame has left
	wire      int            // bytes that it has become
	tick      uint32         // of those
	sentAt    [32]int64      // by state frame, modulo
	predicted []uint32       // rows that are in every frame; see keepPredicted
	seeAt     uint32         // tick at which those are found again
}

// share is a view's part of one channel.
type share struct {
	view  *delta.Reduced // nil: the channel is not theirs
	coded coded          // their message of this tick
	tick  uint32         // that the message is of; 0: there is none
}

const (
	ownEvery     = 250 * time.Millisecond // between frames about their own rows that say nothing but where linear fields are
	partialBound = 1                      // seconds after which a row that is not right goes before all others
	partialOver  = 14                     // bytes of a compressed frame beside the rows, to begin with
	partialRatio = 1.1                    // bytes of rows after compression, by those before
)

// mayStartPartial reports whether a slow member can be sent some rows only from now on: it is known what they have, how old it is when they
// get it, and that not too many others are served so.
func (f *Fanout) mayStartPartial(p *Member) bool {
	switch {
	case f.partial >= f.MaxPartial || !p.pace.MayBePartial():
		return false
	case !p.hasAny || p.resumed || !f.all.has(p.has) || p.what == pace.Send && f.now.number-p.has < pace.PartialGap:
		return false
	}
	return p.group.team == nil || p.group.team.has(p.has)
}

// startPartial gives a member a view of their own.
func (f *Fanout) startPartial(p *Member) {
	bound := partialBound * f.Hz / f.Every
	v := &partialView{over: partialOver}
	v.all.view = delta.NewReduced(f.all.ring.At(p.has), bound)
	if s := p.group.team; s != nil {
		v.team.view = delta.NewReduced(s.ring.At(p.has), bound)
	}
	if s := p.sight.has; s != nil {
		v.near.view = delta.NewReduced(s.Snapshot, bound)
	}
	f.Blind(p)
	if s := p.own.snapshots[p.own.sent]; s != nil {
		v.own = delta.NewReduced(s, bound)
	}
	p.view = v
	v.line = p.pace.StartPartial()
	f.enter(p, p.pace.Step())
	f.partial++
	f.Stats.Partial.Add(1)
}

// stopPartial ends that.
func (f *Fanout) stopPartial(p *Member) {
	if p.view == nil {
		return
	}
	p.view = nil
	p.pace.StopPartial()
	f.partial--
	f.Stats.Partial.Add(-1)
}

// ownMessage makes the message about the member's own rows, nil if there is none. What happens to them is said at once, and that fewer of their
// samples were answered than the client predicts: it forgets those. That more were is not worth a message every time.
func (v *partialView) ownMessage(f *Fanout, now *delta.Snapshot) []byte {
	next := v.own.Next(now, delta.Whole)
	since := time.Duration(f.now.tick-v.said) * time.Second / time.Duration(f.Hz)
	if since < ownEvery && !v.own.Happened() && !v.whole && v.need == NeedNothing {
		if next = v.own.Next(now, delta.Nothing); v.own.Ahead(now, loop.AckID) {
			next = v.own.Next(now, delta.Whole)
		}
	}
	if delta.Predicted(v.own.Has(), next) {
		return nil
	}
	v.said = f.now.tick
	return f.enc.Encode(v.own.Has(), next, f.now.opt)
}

// took returns how long a frame took that was acknowledged at a moment. One that left longer ago than is kept gives less.
func (v *partialView) took(frame uint32, seen int64) time.Duration {
	return time.Duration(max(0, seen-v.sentAt[frame%uint32(len(v.sentAt))]))
}

// begin opens a frame.
func (v *partialView) begin(tick uint32) {
	if v.tick == tick {
		return
	}
	v.tick, v.wire = tick, 0
	v.budget = int((v.line.Room() - float64(v.spent) - v.over) / partialRatio)
}

// encode makes the message of one channel from its state now. The team's, which comes first, may take half of what there is room for, and what is near most of the rest.
func (v *partialView) encode(f *Fanout, q *share, now *delta.Snapshot) {
	tick := f.now.tick
	v.begin(tick)
	budget := v.budget
	switch q {
	case &v.team:
		budget /= 2
	case &v.near:
		budget -= budget / 8
	}
	if budget = max(0, budget); v.whole || v.need == NeedAll {
		budget = delta.Whole
	}
	q.view.Atomic(f.Atomic || v.need == NeedEvents)
	q.view.Keep(v.predicted)
	next := q.view.Next(now, budget)
	v.budget -= q.view.Cost()
	opt := f.now.opt
	opt.FullHash = v.full == tick || tick-v.full >= f.Hz
	c := &q.coded
	*c = coded{base: q.view.Has().Frame(), plain: c.plain[:0], deflated: c.deflated[:0]}
	c.predicted = !opt.FullHash && delta.Predicted(q.view.Has(), next)
	msg := f.enc.Encode(q.view.Has(), next, opt)
	c.plain = AppendFrame(c.plain, false, msg)
	c.head = len(c.plain) - len(msg)
	q.tick = tick
	if opt.FullHash {
		v.full = tick
	}
}

// sentPartial notes that a member has been sent a frame, or keyframes, of their view's channels.
func (f *Fanout) sentPartial(p *Member, key bool) {
	v := p.view
	cost, left := 0, 0
	each := func(q *share, s *stream) {
		if key {
			q.view.Restart(s.now)
			return
		}
		q.view.Sent()
		cost, left = cost+q.view.Cost(), left+q.view.Left()
	}
	each(&v.all, f.all)
	if v.team.view != nil {
		each(&v.team, p.group.team)
	}
	switch next := p.sight.next; {
	case next != nil: // a keyframe
		v.near.view = delta.NewReduced(next.now.Snapshot, partialBound*f.Hz/f.Every)
	case key:
		v.near.view = nil
	case v.near.view != nil:
		v.near.view.Sent()
		cost, left = cost+v.near.view.Cost(), left+v.near.view.Left()
	}
	p.sight.next = nil
	if v.own != nil {
		if key {
			v.own.Restart(p.own.snapshots[p.own.now])
		} else {
			v.own.Sent()
		}
	}
	if v.whole {
		if v.near.view != nil {
			p.sight.has = p.sight.view().now.hold()
		}
		f.stopPartial(p)
		return
	}
	if !key {
		v.over = max(0, v.over+(float64(v.wire)-partialRatio*float64(cost)-v.over)/8)
	}
	v.line.Sent(v.spent+v.wire, left)
	count(f.Stats.RowsLeft, left)
}
