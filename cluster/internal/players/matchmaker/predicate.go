package matchmaker

import (
	"math"
	"slices"
	"time"
)

// facts are what the rules ask of a waiting ticket at one moment.
type facts struct {
	t      *ticket
	rank   int32 // by skill among the tickets of its group that wait; set by the index
	taken  bool  // sent to a running match in this cycle
	wait   time.Duration
	skill  int64
	window int64  // how far another may be away in skill
	known  uint64 // regions that it can use at any latency and where matches may be
	mask   uint64 // those at the latency that it accepts by now

	// The search reads these often, so they are kept beside the rest.
	choices uint64
	age     int32 // place among the tickets that wait, the oldest first
	size    int32 // players
	slot    int32 // the picker's slot that it fills, from 1
}

// moment is what all tickets are judged by at one time.
type moment struct {
	now     int64
	rules   *QueueRules
	allowed uint64
	table   *regionTable
	roles   *roleTable
	choices *choiceTable
}

func (q *Queue) moment(now time.Time) moment {
	return moment{now.UnixNano(), &q.rules, q.allowed(), &q.regions, &q.roles, &q.choices}
}

// facts of a ticket at this moment.
func (m moment) facts(t *ticket) facts {
	wait := max(time.Duration(m.now-t.since), 0)
	f := facts{t: t, wait: wait, skill: t.skill, window: windowAt(m.rules.Skill, wait)}
	f.choices, f.size = t.choices, int32(len(t.players))
	if t.open {
		f.known, f.mask = ^uint64(0), ^uint64(0)
		return f
	}
	bound := m.rules.Latency.At(wait)
	for _, l := range t.reach {
		bit := uint64(1) << l.region & m.allowed
		f.known |= bit
		if float64(l.ms) <= bound {
			f.mask |= bit
		}
	}
	return f
}

// windowAt is a skill window in thousandths.
func windowAt(w Window, wait time.Duration) int64 {
	v := w.At(wait)
	if v >= 4*maxSkill {
		return math.MaxInt64
	}
	return thousandths(v)
}

// pair says which rule keeps two waiting tickets apart, ruleNone if they may play together.
func pair(a, b *facts) Rule {
	switch {
	case a.t.group != b.t.group:
		return a.t.group.differs(b.t.group)
	case a.choices&b.choices == 0:
		return ruleChoices
	case a.mask&b.mask == 0:
		return apart(a.known & b.known)
	case abs(a.skill-b.skill) > max(a.window, b.window):
		return ruleSkill
	}
	return ruleNone
}

// apart names the reason why no region suits now, from the regions that would at any latency.
func apart(known uint64) Rule {
	if known == 0 {
		return ruleRegion
	}
	return ruleLatency
}

// differs says in which rule two groups of the same rules do.
func (g *group) differs(h *group) Rule {
	switch {
	case g.game != h.game:
		return ruleGame
	case g.shape.key() != h.shape.key():
		return ruleSize
	case g.pool != h.pool:
		return ruleHeld
	}
	for i := range g.values {
		if g.values[i] != h.values[i] {
			return ruleAttribute + Rule(g.equal[i])
		}
	}
	return ruleNone
}

// room says which rule keeps a ticket out of a running match, and the team it would get: of those with seats for
// it, the one that lacks the largest share of its players.
func (m moment) room(b *backfill, f *facts) (team int, why Rule) {
	switch {
	case b.group != f.t.group:
		return 0, f.t.group.differs(b.group)
	case b.choices&f.choices == 0:
		return 0, ruleChoices
	case b.bit != 0 && f.mask&b.bit == 0:
		return 0, apart(f.known & b.bit)
	case abs(f.skill-b.skill) > f.window:
		return 0, ruleSkill
	case m.rules.EvenParties && f.size > 1:
		return 0, ruleEvenParties
	}
	team, why = -1, ruleSeats
	for i, free := range b.left {
		switch {
		case free < int(f.size):
		case b.roles != nil && !slices.ContainsFunc(f.t.mixes, b.roles[i].holds):
			why = ruleRoles
		case team < 0 || free*b.Layout[team] > b.left[team]*b.Layout[i]:
			team = i
		}
	}
	switch {
	case team < 0:
		return 0, why
	case b.bars(f.t):
		return 0, ruleBarred
	}
	return team, ruleNone
}

func abs(v int64) int64 {
	if v < 0 {
		return -v
	}
	return v
}
