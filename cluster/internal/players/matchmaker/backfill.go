package matchmaker

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"time"
)

// Backfill is a running match that asks for players.
type Backfill struct {
	Match      string
	Game       string            // as in the proposal that made the match
	Layout     []int             // likewise: only tickets for matches of that layout are sent
	Attributes map[string]string // likewise
	Region     string            // where it runs; "" if no ticket named any
	Open       []int             // free seats by team, reserved ones not counted; as many as Layout has
	Skill      float64           // mean of the players that are in it

	Barred  []string          `json:",omitempty"` // players who are never sent: they have left it, or cannot enter
	Roles   []map[string]int  `json:",omitempty"` // Open by team and role; nil if the match has no roles
	Choices map[string]string `json:",omitempty"` // as in the proposal that made the match
}

// backfill is what a queue keeps of one.
type backfill struct {
	Backfill
	group *group
	skill int64
	bit   uint64 // of Region; 0: none
	slot  int    // number of that bit, -1
	left  []int  // during a cycle: Open less what pending proposals hold
	roles []mix  // likewise of Roles; nil if the match or the queue has none

	choices uint64
}

func (b *backfill) bars(t *ticket) bool {
	return slices.ContainsFunc(t.players, func(m member) bool {
		_, barred := slices.BinarySearch(b.Barred, m.id)
		return barred
	})
}

// needs reports whether a seat is left for one of some roles.
func (b *backfill) needs(roles roleSet) bool {
	for team, free := range b.left {
		if free > 0 && (b.roles == nil || b.roles[team].roles()&roles != 0) {
			return true
		}
	}
	return false
}

// filled notes that a ticket's players have got their seats.
func (b *backfill) filled(h held, players int) {
	if int(h.team) >= len(b.Open) {
		return
	}
	b.Open[h.team] = max(0, b.Open[h.team]-players)
	for _, role := range h.roles {
		if b.Roles != nil && b.Roles[h.team][role] > 0 {
			b.Roles[h.team][role]--
		}
	}
}

// SetBackfill asks for players, or says anew how many: Open replaces what was said before. Seats that a pending proposal holds
// are not given twice. Error: ErrBackfill.
func (q *Queue) SetBackfill(_ time.Time, b Backfill) error {
	if !q.rules.Backfill {
		return fmt.Errorf("%w: not in queue %s", ErrBackfill, q.name)
	}
	if err := b.check(); err != nil {
		return fmt.Errorf("%w: %w", ErrBackfill, err)
	}
	if len(q.backfills) >= maxBackfills && q.backfills[b.Match] == nil {
		return fmt.Errorf("%w: %d matches are already waiting for backfill", ErrBackfill, maxBackfills)
	}
	in := &backfill{Backfill: b, skill: thousandths(b.Skill), slot: -1}
	in.Layout, in.Open, in.Attributes = slices.Clone(b.Layout), slices.Clone(b.Open), maps.Clone(b.Attributes)
	in.Barred, in.Roles = slices.Sorted(slices.Values(b.Barred)), nil
	for _, seats := range b.Roles {
		in.Roles = append(in.Roles, maps.Clone(seats))
	}
	in.Choices, in.choices = maps.Clone(b.Choices), q.choices.ofMatch(b.Choices)
	if b.Region != "" {
		slot, ok := q.regions.take(b.Region)
		if !ok {
			return fmt.Errorf("%w: the queue's tickets name more than %d regions", ErrBackfill, MaxRegions)
		}
		in.slot, in.bit = slot, 1<<slot
	}
	values := make([]string, len(q.rules.Equal))
	for i, key := range q.rules.Equal {
		values[i] = b.Attributes[key]
	}
	in.group = q.group(b.Game, slices.Clone(shape(b.Layout)), values, "")
	q.forget(q.backfills[b.Match])
	q.backfills[b.Match] = in
	return nil
}

// RemoveBackfill ends that; what is proposed already stays.
func (q *Queue) RemoveBackfill(match string) {
	if b := q.backfills[match]; b != nil {
		q.forget(b)
		delete(q.backfills, match)
	}
}

func (q *Queue) forget(b *backfill) {
	if b == nil {
		return
	}
	q.abandon(b.group)
	if b.slot >= 0 {
		q.regions.free(b.slot)
	}
}

func (b Backfill) check() error {
	switch {
	case !validID(b.Match):
		return wrong("match", "%s", idFault(b.Match))
	case b.Game != "" && !validID(b.Game):
		return wrong("game", "%s", idFault(b.Game))
	case b.Region != "" && !validID(b.Region):
		return wrong("region", "%s", idFault(b.Region))
	}
	if len(b.Layout) == 0 || len(b.Open) != len(b.Layout) {
		return wrong("open", "must list the free seats of every team in layout")
	}
	if len(b.Roles) > 0 && len(b.Roles) != len(b.Layout) {
		return wrong("roles", "must list the free seats of every team in layout")
	}
	if _, err := makeShape(0, 0, b.Layout); err != nil {
		return err
	}
	for i, n := range b.Open {
		if n < 0 || n > b.Layout[i] {
			return wrong("open", "%d free seats in a team of %d", n, b.Layout[i])
		}
	}
	if !(math.Abs(b.Skill) <= maxSkill) {
		return wrong("skill", "is out of bounds")
	}
	return Player{ID: "x", Attributes: b.Attributes}.check()
}

// offers returns the running matches that ask, by match id, each with the seats that are not held.
func (q *Queue) offers() []*backfill {
	for _, b := range q.backfills {
		b.left, b.roles = append(b.left[:0], b.Open...), nil
		if q.roles.team != 0 {
			for _, seats := range b.Roles {
				b.roles = append(b.roles, q.roles.mix(seats))
			}
		}
	}
	for _, p := range q.proposals {
		b := q.backfills[p.match]
		if b == nil {
			continue
		}
		for _, h := range p.seats {
			if int(h.team) < len(b.left) {
				b.left[h.team] -= len(q.tickets[h.ticket].players)
			}
			if int(h.team) < len(b.roles) {
				for _, role := range h.roles {
					q.roles.take(&b.roles[h.team], role)
				}
			}
		}
	}
	out := make([]*backfill, 0, len(q.backfills))
	for _, b := range q.backfills {
		if slices.Max(b.left) > 0 {
			out = append(out, b)
		}
	}
	slices.SortFunc(out, compareOffers)
	return out
}

func compareOffers(a, b *backfill) int {
	return cmp.Or(cmp.Compare(a.skill, b.skill), cmp.Compare(a.Match, b.Match))
}

// vacancies are the offers of one group during a cycle, sorted by skill. They are listed by role, so that the many
// players of a popular role do not each walk past all matches that lack another.
type vacancies struct {
	all     []*backfill
	byRoles map[roleSet][]*backfill
}

func (v *vacancies) of(roles roleSet) []*backfill {
	list, ok := v.byRoles[roles]
	if !ok {
		list = slices.DeleteFunc(slices.Clone(v.all), func(b *backfill) bool { return !b.needs(roles) })
		v.byRoles[roles] = list
	}
	return list
}

// seat gives a ticket seats in a match that has room for it.
func (v *vacancies) seat(b *backfill, f *facts, team int) party {
	p := party{f: f, team: team}
	f.taken = true
	b.left[team] -= int(f.size)
	if b.roles != nil {
		var c casting
		c.begin(b.roles[team], 1)
		c.addParty(f.t)
		c.prefer()
		p.mix = f.t.cast()
		b.roles[team] -= p.mix
	}
	for roles, list := range v.byRoles {
		if i, ok := slices.BinarySearchFunc(list, b, compareOffers); ok && !b.needs(roles) {
			v.byRoles[roles] = slices.Delete(list, i, i+1)
		}
	}
	return p
}

// fillRunning sends tickets to running matches, the oldest first, each to the best one.
func (q *Queue) fillRunning(now time.Time, m moment, all []facts) []Proposal {
	offers := make(map[*group]*vacancies)
	for _, b := range q.offers() {
		if offers[b.group] == nil {
			offers[b.group] = &vacancies{byRoles: map[roleSet][]*backfill{}}
		}
		offers[b.group].all = append(offers[b.group].all, b)
	}
	if len(offers) == 0 {
		return nil
	}
	sent := make(map[*backfill][]party)
	var order []*backfill
	for i := range all {
		f := &all[i]
		v := offers[f.t.group]
		if v == nil || m.rules.EvenParties && f.size > 1 {
			continue
		}
		b, team := m.best(v.of(f.t.roles), f)
		if b == nil {
			continue
		}
		if sent[b] == nil {
			order = append(order, b)
		}
		sent[b] = append(sent[b], v.seat(b, f, team))
	}
	var out []Proposal
	for _, b := range order {
		out = append(out, q.propose(now, b.Match, found{region: b.Region, choices: b.Choices, parties: sent[b]}))
	}
	return out
}

// best is nearest, within the first of a ticket's regions that has a match for it.
func (m moment) best(offers []*backfill, f *facts) (*backfill, int) {
	if f.t.open || f.mask&(f.mask-1) == 0 {
		return m.nearest(offers, f)
	}
	within := *f
	for _, l := range f.t.reach {
		if within.mask = f.mask & (1 << l.region); within.mask != 0 {
			if b, team := m.nearest(offers, &within); b != nil {
				return b, team
			}
		}
	}
	return nil, 0
}

// nearest returns the match of the group's offers, which are sorted by skill, that takes a ticket and is nearest in skill.
func (m moment) nearest(offers []*backfill, f *facts) (*backfill, int) {
	right, _ := slices.BinarySearchFunc(offers, f.skill, func(b *backfill, skill int64) int { return cmp.Compare(b.skill, skill) })
	left := right - 1
	for left >= 0 || right < len(offers) {
		var b *backfill
		if right == len(offers) || left >= 0 && f.skill-offers[left].skill <= offers[right].skill-f.skill {
			b = offers[left]
			left--
		} else {
			b = offers[right]
			right++
		}
		if abs(f.skill-b.skill) > f.window {
			break // the others are further away
		}
		if team, why := m.room(b, f); why == ruleNone {
			return b, team
		}
	}
	return nil, 0
}
