package fanout

import (
	"slices"
	"time"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/netcode/internal/cohort"
	"github.com/overtime-server/overtime/netcode/internal/pace"
)

// Member is what a Fanout keeps about somebody whom it serves. The zero value is one who has not joined.
type Member struct {
	player     uint32
	spectator  bool
	lens       loop.Lens // zero: they have their own view
	ownTeam    uint32
	teamNumber uint32       // whose rows they are sent
	team       game.Channel // All: none
	class      cohort.Class

	group    *group
	view     *partialView   // nil: they are sent every row
	window   *cohort.Window // of their own; nil: they may share their group's
	load     int            // private bytes; see heavyLoad
	own      ownRows
	beside   *ownRows // of channel loop.Beside; nil: it has had no rows
	sight    sight
	pace     pace.Pace
	transfer transfer
	shown    digest // of the last state frame
	sent     digest // of the last one that they were sent

	has        uint32 // number of the state frame that the client has, if hasAny
	hasAny     bool
	resumed    bool          // nothing was sent since they came back
	inside     bool          // the client's inflater has seen the group's window
	stableFrom uint32        // tick from which they may be inside again
	entering   bool          // inside, but the inflater has seen the window's messages only since enteredAt
	enteredAt  uint64        // a position of the window
	what       pace.Decision // what becomes of this state frame
	wantsKey   bool          // the client has asked for a keyframe
	changed    bool          // shown differs from that of the state frame before
	paused     bool          // see Fanout.Pause; then what and wantsKey are of an earlier frame
}

// Decision returns what becomes of this state frame.
func (p *Member) Decision() pace.Decision { return p.what }

// Slow reports whether the member's link has no room for what they are sent.
func (p *Member) Slow() bool { return p.pace.Slow() }

// Crowded reports whether the member's link has no room for their redundant connections.
func (p *Member) Crowded() bool { return p.pace.Crowded() }

// Ping reports whether a ping is to leave before this state frame.
func (p *Member) Ping() bool { return p.pace.Ping() }

// Probe reports whether the next decision needs to know what is in the kernel's queue.
func (p *Member) Probe() bool { return p.pace.Probe() }

// Partial reports whether the member has a view of their own.
func (p *Member) Partial() bool { return p.view != nil }

// Late returns for how many state frames a row of All has been wrong that such a member was not sent.
func (p *Member) Late() uint32 { return p.view.all.view.Late() }

// Took notes for such a member that a state frame leaves now, and returns how long the one took that was acknowledged last. Both times are of one
// clock, in ns.
func (p *Member) Took(frame uint32, now int64, acked uint32, ackedAt int64) time.Duration {
	took := p.view.took(acked, ackedAt)
	p.view.sentAt[frame%uint32(len(p.view.sentAt))] = now
	return took
}

// due reports whether the member is sent this state frame, and not as a keyframe that the client has asked for.
func (p *Member) due() bool { return p.what == pace.Send && !p.wantsKey && !p.paused }

// mayEnter reports whether the member can share a window, and has been stable for long enough. At the lower rates nobody is.
func (f *Fanout) mayEnter(p *Member) bool {
	return p.class == cohort.Cohort && p.window == nil && (p.group.step > 0 || f.now.tick >= p.stableFrom)
}

// reaches reports whether a delta from what a member has can be made.
func (f *Fanout) reaches(p *Member) bool {
	if p.view != nil {
		return f.now.number-p.has <= maxBase
	}
	return f.all.has(p.has)
}

// isBase reports whether a member's next delta starts from a state frame of the rings.
func (f *Fanout) isBase(frame uint32) bool {
	return slices.ContainsFunc(f.members, func(p *Member) bool { return p.hasAny && p.view == nil && p.has == frame })
}

// teamOf is the channel that a team's players share; All for those without one, unless the game has rows for them.
func (f *Fanout) teamOf(team uint32) game.Channel {
	if team == 0 && !f.teamZero {
		return game.All
	}
	return game.Team(team)
}
