package matchmaker

import (
	"cmp"
	"slices"
	"time"
)

// Cycle expires what is overdue and proposes matches, players for running ones first; it returns both. Call it several times
// a second; its cost grows with the tickets that wait.
func (q *Queue) Cycle(now time.Time) (made []Proposal, expired []string) {
	made = q.rescue(now)
	expired = q.sweep(now)
	m := q.moment(now)
	all := q.waiting(m, len(q.backfills) > 0)
	made = append(made, q.fillRunning(now, m, all)...)
	for _, s := range searches(m, slices.DeleteFunc(all, func(f facts) bool { return f.t.parked })) {
		s.matchAll(func(match found) {
			s.arrange(match.parties)
			made = append(made, q.propose(now, "", match))
		})
	}
	return made, expired
}

// matchAll forms a match around each ticket that is still free, the oldest first.
func (s *search) matchAll(each func(found)) {
	for _, seed := range s.arrival {
		if s.taken[seed.rank] {
			continue
		}
		match, ok := s.around(seed)
		if !ok {
			s.remove(seed) // it leaves the others to younger ones, none of whose matches could hold it
			continue
		}
		for _, p := range match.parties {
			s.remove(p.f)
		}
		each(match)
	}
}

func (s *search) remove(f *facts) {
	s.taken[f.rank] = true
	s.players -= int(f.size)
}

// sweep does what only time does: tickets expire, holds run out, final tickets are forgotten.
func (q *Queue) sweep(now time.Time) (expired []string) {
	for _, p := range q.sortedProposals() {
		if now.UnixNano() >= cmp.Or(p.until, p.at+int64(HoldFor)) {
			q.dissolve(p)
		}
	}
	for _, t := range q.order {
		switch {
		case q.overdue(now, t):
			q.finish(now, t, Expired, "no match within "+q.rules.Timeout.String())
			q.stats.Expired++
			expired = append(expired, t.id)
		case (t.state == Assigned || t.state == Expired) && now.UnixNano()-t.ended >= int64(KeepFor):
			q.drop(t)
		}
	}
	q.order = slices.DeleteFunc(q.order, func(t *ticket) bool { return t.state == 0 })
	return expired
}

// Defer leaves tickets that wait out of all matches until a time: their players are still in another one.
func (q *Queue) Defer(until time.Time, ids ...string) {
	for _, id := range ids {
		if t := q.tickets[id]; t != nil && t.state == Waiting {
			t.rests = until.UnixNano()
		}
	}
}

// waiting returns the facts of all tickets that wait and may play, oldest first, with or without the parked ones.
func (q *Queue) waiting(m moment, parked bool) []facts {
	out := make([]facts, 0, len(q.order))
	for _, t := range q.order {
		if t.state == Waiting && t.rests <= m.now && (parked || !t.parked) {
			out = append(out, m.facts(t))
		}
	}
	longerWait := func(a, b facts) int { return cmp.Compare(b.wait, a.wait) }
	if !slices.IsSortedFunc(out, longerWait) { // somebody has kept an earlier place
		slices.SortStableFunc(out, longerWait)
	}
	for i := range out {
		out[i].age = int32(i)
	}
	return out
}

// searches divides tickets by group, in the order of their oldest. Taken ones are left out.
func searches(m moment, all []facts) []*search {
	byGroup := make(map[*group]*search)
	var out []*search
	for i := range all {
		f := &all[i]
		if f.taken {
			continue
		}
		s := byGroup[f.t.group]
		if s == nil {
			s = &search{m: m, shape: f.t.group.shape}
			byGroup[f.t.group] = s
			out = append(out, s)
		}
		s.arrival = append(s.arrival, f)
		s.players += int(f.size)
	}
	for _, s := range out {
		s.index()
	}
	return out
}
