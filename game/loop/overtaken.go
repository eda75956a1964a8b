package loop

import (
	"slices"
	"time"

	"github.com/overtime-server/overtime/game"
)

// maxOvertaken is how many frames wait for their release while the match goes on. A standby acknowledges a tick once it has stepped it: where that takes
// nearly a tick, the next one has begun by then. See also adaptDepth.
const maxOvertaken = 2

// maxFrameWait bounds how long further frames wait while releases come even later. It covers the delays that a node
// accepts from its disk and from a standby.
const maxFrameWait = 500 * time.Millisecond

// adaptDepth lets more frames wait once a release has come after its frame gave way. With a steady delay, no frame
// would ever leave otherwise. Their memory is freed when the replica has caught up.
func (m *Match) adaptDepth(released uint32) {
	g := m.gate
	advanced := released > g.flushed
	g.flushed = released
	switch {
	case released == g.recorded:
		g.depth = maxOvertaken
		if len(g.spare) > maxOvertaken {
			g.spare = slices.Delete(g.spare, maxOvertaken, len(g.spare))
		}
	case advanced && len(g.overtaken) >= g.depth && released < g.overtaken[0].frame.Tick:
		lag := min(g.recorded-released, ticks(maxFrameWait, m.cfg.Hz))
		g.depth = max(g.depth, int(lag)/m.cfg.Every+1)
	}
}

// overtaken is a frame that waits, and what it shows of a match that has gone on since. Owned by the match's goroutine.
type overtaken struct {
	frame    Frame
	since    time.Time
	rows     *game.Rows
	players  []game.Player
	messages []uint32 // number of the last one of each
}

// message returns the number of the last message of a player that the frame has.
func (p *overtaken) message(player uint32) uint32 {
	i := slices.IndexFunc(p.players, func(x game.Player) bool { return x.Number == player })
	if i < 0 {
		return 0
	}
	return p.messages[i]
}

// setAside keeps the frame that waits as it is, so that the match can go on. The oldest gives way.
func (m *Match) setAside() {
	g := m.gate
	if g.frame == nil {
		return
	}
	if len(g.overtaken) >= g.depth {
		g.shedOldest()
	}
	var p *overtaken
	if n := len(g.spare); n > 0 {
		p, g.spare = g.spare[n-1], g.spare[:n-1]
	} else {
		p = &overtaken{rows: game.NewRows(nil)}
		p.rows.AcceptBlocks()
	}
	p.frame, p.since = *g.frame, g.since
	m.rows.Copy(p.rows)
	p.frame.Rows, p.frame.Roster, p.frame.overtaken = p.rows, m.plan.roster || g.roster, p
	g.roster = false
	p.players, p.messages = p.players[:0], p.messages[:0]
	for _, x := range m.core.players {
		p.players, p.messages = append(p.players, x.seat()), append(p.messages, x.out.next)
	}
	g.overtaken, g.frame = append(g.overtaken, p), nil
	m.plan.roster = false
}

// popOldest takes the oldest one out. It is valid until the next setAside.
func (g *gate) popOldest() *overtaken {
	p := g.overtaken[0]
	g.overtaken, g.spare = slices.Delete(g.overtaken, 0, 1), append(g.spare, p)
	return p
}

// shedOldest gives the oldest one to the sink as one to remember only.
func (g *gate) shedOldest() {
	p := g.popOldest()
	if p.frame.Roster && len(g.overtaken) > 0 {
		g.overtaken[0].frame.Roster = true
	} else if p.frame.Roster {
		g.roster = true
	}
	if p.frame.State {
		p.frame.Shed = true
		g.stats.Held.Add(1)
		g.sink.Frame(&p.frame)
	}
}

// linger lets what was stepped leave where a match has no time between its ticks. It waits a moment for the standby, and where that is behind by as
// many frames as can wait, for as long as a tick takes: the match then is as fast as the slower of the two.
func (m *Match) linger() {
	g := m.gate
	if g == nil || g.frame == nil && len(g.overtaken) == 0 {
		return
	}
	patience := m.interval() / 16
	if len(g.overtaken) >= maxOvertaken {
		patience = m.load.took
	}
	timer := time.NewTimer(patience)
	defer timer.Stop()
	for left := g.left; left == g.left; {
		select {
		case <-m.wake:
			m.flush()
			m.look()
		case <-timer.C:
			return
		}
	}
}
