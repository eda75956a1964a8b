package loop

import (
	"encoding/binary"

	"github.com/overtime-server/overtime/game/journal"
)

// A release that raises game.Def.MinClient can lock players out of a match from a queue. Clients state their own
// version, so being refused proves nothing. Instead, the match notes that its minimum has risen, and excuses those who
// do not get past it at once.

// planMinClient journals a minimum that is not the one under which the players were admitted.
func (p *planner) planMinClient() {
	if c := p.core; c.minClient() != c.admittedClient && c.lineup.Exists() && c.has(journal.Format8) {
		p.event(journal.Event{Kind: journal.EventMinClient, Number: c.minClient()})
	}
}

// noteMinClient applies a journal.EventMinClient. With a long seat hold, players have the time to update.
func (c *Core) noteMinClient(version uint32) {
	if version > c.admittedClient && c.head.SeatHold <= ticks(CasualSeatHold, c.head.Hz) {
		c.alignAttendance(c.lineup.Entries())
		for i := range c.attendance.list {
			a := &c.attendance.list[i]
			a.Unchecked = a.Unchecked || !a.Left
		}
	}
	c.admittedClient = version
}

// noteAdmitted follows a join, or a player's first message on a later connection. Their client has passed the minimum.
func (c *Core) noteAdmitted(number uint32) {
	if a := c.attendanceOf(number); a != nil {
		a.Unchecked = false
	}
}

// lockedOut reports whether a release may have kept a player from the contest.
func (c Contest) lockedOut(a Attendance) bool {
	return a.Part != PartNone && (a.LockedOut || a.Unchecked && !a.Finished && (a.Left || c.Over))
}

func (c *Core) appendAdmittedClient(b []byte) []byte {
	if c.admittedClient == 0 {
		return b
	}
	return binary.LittleEndian.AppendUint32(b, c.admittedClient)
}

func (c *Core) loadAdmittedClient(r *reader) { c.admittedClient = r.u32() }
