package matchmaker

import (
	"maps"
	"math"
	"slices"
	"strings"
	"time"
)

// Values of Explanation.Reason that are no Rule and no value of BlockedBy.
const (
	reasonReady      = "ready"
	reasonPlayers    = "players"
	reasonPing       = "ping"
	reasonAttributes = "attributes"
)

// diagnose makes the search that Cycle would make for the ticket, and says what stops it if it finds nothing.
func (x *explainer) diagnose(e *Explanation) {
	least, _ := (&search{m: x.m, shape: x.self.t.group.shape}).smallest(x.self)
	e.Needed = max(0, least-int(x.self.size))
	enough := e.Players >= e.Needed
	switch {
	case e.OpenMatches > 0 || enough && matches(x.m, x.candidates):
		e.Reason = reasonReady
		return
	case x.self.known == 0:
		e.Reason, e.Hopeless = blockedByRegion, true
		return
	case x.self.mask == 0:
		e.Reason, e.Hopeless = reasonPing, float64(x.ping()) > x.highestPing()
		return
	}
	seated := x.coverRoles(e)
	switch {
	case seated < min(least, e.Players+int(x.self.size)):
		e.Reason = string(ruleRoles)
	case enough:
		e.Reason = x.blocker()
	default:
		e.Reason = x.shortage(e.Needed - e.Players)
	}
	if enough {
		e.BlockedBy = e.Reason
	}
}

// matches reports whether there is a match around the first of some tickets of one group.
func matches(m moment, tickets []facts) bool {
	s := searches(m, tickets)[0]
	_, ok := s.around(s.arrival[0])
	return ok
}

// left returns the time until a ticket expires.
func (x *explainer) left(f *facts) time.Duration { return x.m.rules.Timeout + f.t.credit - f.wait }

// highestPing returns the latency that the ticket accepts just before it expires.
func (x *explainer) highestPing() float64 {
	return x.m.rules.Latency.At(x.self.wait + x.left(x.self) - 1)
}

// ping returns the ticket's latency to the nearest region in which matches may run, in milliseconds.
func (x *explainer) ping() int {
	for _, l := range x.self.t.reach {
		if x.self.known>>l.region&1 != 0 {
			return int(l.ms)
		}
	}
	return 0
}

// coverRoles sets MissingRoles, and returns how many of the candidates' players could have a seat, parties aside.
func (x *explainer) coverRoles(e *Explanation) int {
	if x.m.roles.team == 0 {
		return math.MaxInt
	}
	var c casting
	c.begin(x.m.roles.team, len(x.self.t.group.shape))
	surplus := map[roleList]bool{}
	for _, f := range x.candidates {
		for i := range f.t.players {
			if m := &f.t.players[i]; !surplus[m.roles] && !c.add(m) {
				surplus[m.roles] = true
			}
		}
	}
	for role, name := range x.m.roles.names {
		if c.free[role] > 0 {
			e.MissingRoles = append(e.MissingRoles, name)
		}
	}
	slices.Sort(e.MissingRoles)
	return len(c.players)
}

// blocker lifts one rule after another, and returns the one without which the candidates form a match.
func (x *explainer) blocker() string {
	m, rules, tickets := x.m, *x.m.rules, slices.Clone(x.candidates)
	m.rules = &rules
	lift := func(change func(*facts)) bool {
		for i := range tickets {
			change(&tickets[i])
		}
		return matches(m, tickets)
	}
	if lift(func(f *facts) { f.skill = 0 }) {
		return blockedBySkill
	}
	rules.EvenParties = false
	if x.m.rules.EvenParties && matches(m, tickets) {
		return string(ruleEvenParties)
	}
	if len(rules.Choices) > 0 && lift(func(f *facts) { f.choices = 1 }) {
		return string(ruleChoices)
	}
	if shared := x.self.mask & m.allowed; shared != 0 && lift(func(f *facts) { f.mask = shared }) {
		return blockedByRegion
	}
	m.roles = &roleTable{}
	if x.m.roles.team != 0 && matches(m, tickets) {
		return string(ruleRoles)
	}
	return blockedBySizes
}

// shortage names the rule that excludes the most players, if the excluded ones would make up for those who are missing.
func (x *explainer) shortage(missing int) string {
	players := map[string]int{}
	for rule, n := range x.excluded {
		switch {
		case rule == ruleSkill || rule == ruleChoices:
			players[string(rule)] += n
		case rule == ruleRegion || rule == ruleLatency:
			players[blockedByRegion] += n
		case strings.HasPrefix(string(rule), string(ruleAttribute)):
			players[reasonAttributes] += n
		default: // they wait for another kind of match
			continue
		}
		missing -= n
	}
	if missing > 0 {
		return reasonPlayers
	}
	return slices.MaxFunc(slices.Sorted(maps.Keys(players)), func(a, b string) int { return players[a] - players[b] })
}
