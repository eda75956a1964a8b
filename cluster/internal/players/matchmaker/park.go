package matchmaker

import (
	"slices"
	"time"
)

// This file is for an owner whose servers can be full. It parks the tickets of a match that has no room, and asks for
// their matches one by one.

// ProposeAround chooses among up to maxPeers tickets that have come within peerSpan, even if fewer would do.
const (
	peerSpan = 2 * time.Second
	maxPeers = 128
)

// Park sets whether a ticket is parked. Cycle offers such a ticket to running matches, never expires it, and forms a
// new match with it only to keep another from expiring. That is not part of a queue's saved state.
func (q *Queue) Park(id string, parked bool) {
	if t := q.tickets[id]; t != nil {
		t.parked = parked
	}
}

// Reach returns the regions that a ticket accepts by now, the nearest first. It is nil if the ticket has named none.
func (q *Queue) Reach(now time.Time, id string) (names []string) {
	if t := q.tickets[id]; t != nil {
		mask := q.moment(now).facts(t).mask
		for _, l := range t.reach {
			if mask&(1<<l.region) != 0 {
				names = append(names, q.regions.names[l.region])
			}
		}
	}
	return names
}

// ProposeAround proposes a new match for a waiting ticket, with the oldest others that suit it, parked or not. It
// reports false if there is none, or if the ticket is deferred.
func (q *Queue) ProposeAround(now time.Time, id string) (Proposal, bool) {
	m, seed := q.moment(now), q.tickets[id]
	if seed == nil || seed.state != Waiting || seed.rests > m.now {
		return Proposal{}, false
	}
	among, rest := []facts{m.facts(seed)}, q.order
	full, players := seed.group.shape.size(), len(seed.players)
	for want := full; ; want = 2 * players {
		for ; len(rest) > 0; rest = rest[1:] {
			t := rest[0]
			if players >= want && (t.since-seed.since > int64(peerSpan) || len(among) >= maxPeers) {
				break
			}
			if t == seed || t.state != Waiting || t.rests > m.now || t.group != seed.group {
				continue
			}
			f := m.facts(t)
			f.age = int32(len(among))
			if pair(&among[0], &f) == ruleNone {
				among, players = append(among, f), players+len(t.players)
			}
		}
		s := searches(m, slices.Clone(among))[0]
		if match, ok := s.around(s.arrival[0]); ok && (match.players() == full || len(rest) == 0) {
			s.arrange(match.parties)
			return q.propose(now, "", match), true
		}
		if len(rest) == 0 {
			return Proposal{}, false
		}
	}
}

func (q *Queue) overdue(now time.Time, t *ticket) bool {
	return t.state == Waiting && !t.parked && now.UnixNano()-t.since >= int64(q.rules.Timeout+t.credit)
}

// rescue proposes matches for overdue tickets whose only opponents are parked.
func (q *Queue) rescue(now time.Time) (made []Proposal) {
	if !slices.ContainsFunc(q.order, func(t *ticket) bool { return t.parked }) {
		return nil
	}
	for _, t := range q.order {
		if !q.overdue(now, t) {
			continue
		}
		if p, ok := q.ProposeAround(now, t.id); ok {
			made = append(made, p)
		}
	}
	return made
}
