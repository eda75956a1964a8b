package matchmaker

import (
	"fmt"
	"maps"
	"slices"
	"sort"
	"strings"
	"time"
)

// Explanation says why a ticket waits, true at one moment.
type Explanation struct {
	State       string         `json:"state"`
	WaitingS    float64        `json:"waiting_s"`
	Candidates  int            `json:"candidates"`        // waiting tickets that may play with it by every rule
	Players     int            `json:"candidate_players"` // in them
	Needed      int            `json:"needed_players"`    // besides its own, for the smallest match that is allowed by now
	Excluded    map[string]int `json:"excluded"`          // the other tickets of the queue, each under the first Rule that keeps it apart
	OpenMatches int            `json:"open_matches"`      // running matches that would take it
	FullMatches map[string]int `json:"excluded_matches"`  // other running matches that look for players, each under the Rule that keeps it out
	BlockedBy   string         `json:"blocked_by"`        // enough candidates and still no match: the Reason; "" otherwise
	NextS       *float64       `json:"next_widening_s"`   // until one of its own windows is wider; null if none will be
	NextNewS    *float64       `json:"next_candidate_s"`  // until widening lets another of the waiting tickets in; null if it never does
	Text        string         `json:"text"`

	// Reason is the main reason why the ticket waits, and "" if it does not:
	//
	//	ready         the next cycle can match it
	//	held          one of its players is still in another match
	//	players       too few players wait
	//	skill         too few are close enough in skill
	//	ping          its own latency is above the limit in every region
	//	region        too few share a region at an acceptable latency; if Hopeless, none of its regions can be used
	//	attributes    too few agree in QueueRules.Equal
	//	choices       too few accept the same choices
	//	roles         the players do not cover the roles
	//	party_sizes   the parties do not fill the teams
	//	even_parties  there is no similar party for each team
	Reason       string   `json:"reason,omitempty"`
	Hopeless     bool     `json:"hopeless,omitempty"`      // neither waiting nor other players can help
	MissingRoles []string `json:"missing_roles,omitempty"` // roles that it and its candidates leave open, sorted
	EstimateS    *float64 `json:"estimate_s,omitempty"`    // the remaining wait; nil if there is no basis for one
}

// Rule names what keeps a ticket apart from another, or from a running match.
type Rule string

// Rules in the order in which they are tried. An attribute is named as attribute:KEY.
const (
	ruleNone      Rule = ""
	ruleHeld      Rule = "held" // it is in a proposal or another pool, or a player of it in another match
	ruleGame      Rule = "game"
	ruleSize      Rule = "size" // another size or layout of the match
	ruleAttribute Rule = "attribute:"
	ruleRegion    Rule = "region"  // no region in common at any latency
	ruleLatency   Rule = "latency" // none in common at the latencies that both accept by now
	ruleSkill     Rule = "skill"   // further apart than the window of the one that waits longer
	ruleSeats     Rule = "seats"   // a running match has no team with so many free seats

	ruleChoices     Rule = "choices"      // no value of some choice in common; tried before the regions
	ruleRoles       Rule = "roles"        // a running match has no seats for its roles
	ruleEvenParties Rule = "even_parties" // running matches then take only single players
	ruleBarred      Rule = "barred"       // see Backfill.Barred
)

// Values of Explanation.BlockedBy.
const (
	blockedBySizes  = "party_sizes" // the parties cannot fill the teams
	blockedBySkill  = "skill"       // each is near enough to the ticket, but not to each other
	blockedByRegion = "region"      // each shares a region with the ticket, but not all of them the same
)

// Explain says why a ticket waits, by the predicates and the search of Cycle; false if there is no such ticket. It looks at every
// ticket of the queue: about as much work as a cycle.
func (q *Queue) Explain(now time.Time, id string) (Explanation, bool) {
	t := q.tickets[id]
	if t == nil {
		return Explanation{}, false
	}
	e := Explanation{State: t.state.String(), Excluded: make(map[string]int), FullMatches: make(map[string]int)}
	if !t.live() {
		e.Text = "Assigned to match " + t.match + "."
		if t.state == Expired {
			e.Text = "Expired: " + t.reason + "."
		}
		return e, true
	}
	e.WaitingS = max(time.Duration(now.UnixNano()-t.since), 0).Seconds()
	if t.state == Proposed {
		e.Text = "The match is being created."
		return e, true
	}
	if t.rests > now.UnixNano() {
		e.Reason, e.Text = string(ruleHeld), "One of the players is still in another match."
		return e, true
	}
	x := q.explainer(now, t)
	x.count(&e)
	x.diagnose(&e)
	x.next(&e)
	x.estimate(&e)
	e.Text = x.text(&e)
	return e, true
}

// explainer looks at a queue with the eyes of one ticket.
type explainer struct {
	q      *Queue
	m      moment
	all    []facts
	self   *facts
	offers []*backfill

	candidates []facts      // its own first
	excluded   map[Rule]int // players
}

func (q *Queue) explainer(now time.Time, t *ticket) *explainer {
	x := &explainer{q: q, m: q.moment(now), offers: q.offers()}
	x.all = q.waiting(x.m, t.parked)
	for i := range x.all {
		if x.all[i].t == t {
			x.self = &x.all[i]
		}
	}
	x.candidates, x.excluded = []facts{*x.self}, map[Rule]int{}
	return x
}

// count asks for every other ticket and every running match what keeps it away.
func (x *explainer) count(e *Explanation) {
	for _, t := range x.q.order {
		if t.state == Proposed || t.state == Waiting && (t.rests > x.m.now || t.parked && !x.self.t.parked) {
			e.Excluded[string(ruleHeld)]++
		}
	}
	for i := range x.all {
		f := &x.all[i]
		if f == x.self {
			continue
		}
		if why := pair(x.self, f); why != ruleNone {
			e.Excluded[string(why)]++
			x.excluded[why] += int(f.size)
			continue
		}
		x.candidates = append(x.candidates, *f)
		e.Candidates++
		e.Players += len(f.t.players)
	}
	for _, b := range x.offers {
		if _, why := x.m.room(b, x.self); why != ruleNone {
			e.FullMatches[string(why)]++
		} else {
			e.OpenMatches++
		}
	}
}

// next finds out when waiting changes something.
func (x *explainer) next(e *Explanation) {
	r, wait := x.m.rules, x.self.wait
	left := x.left(x.self)
	note := func(at **float64, d time.Duration, ok bool) {
		if s := d.Seconds(); ok && d < left && (*at == nil || s < **at) {
			*at = &s
		}
	}
	d, ok := r.Skill.Next(wait)
	note(&e.NextS, d, ok)
	if d, ok = r.Latency.Next(wait); !x.self.t.open {
		note(&e.NextS, d, ok)
	}
	if r.MinPlayers > 0 && r.MinPlayers < x.self.t.group.shape.size() {
		note(&e.NextS, r.ShortAfter-wait, wait < r.ShortAfter)
	}
	note(&e.NextS, r.BotsAfter-wait, wait < r.BotsAfter)
	if e.Excluded[string(ruleSkill)]+e.Excluded[string(ruleLatency)] == 0 || left <= 0 {
		return
	}
	// Windows only widen: once let in, always let in.
	ms := sort.Search(int(left/time.Millisecond), func(ms int) bool { return x.letsIn(time.Duration(ms) * time.Millisecond) })
	note(&e.NextNewS, time.Duration(ms)*time.Millisecond, true)
}

// letsIn says whether, after so long, one of those that are kept away by a widening rule is a candidate.
func (x *explainer) letsIn(after time.Duration) bool {
	m := x.m
	m.now += int64(after)
	self := m.facts(x.self.t)
	for i := range x.all {
		f := &x.all[i]
		if f == x.self || f.t.group != self.t.group || pair(x.self, f) == ruleNone {
			continue
		}
		if later := m.facts(f.t); pair(&self, &later) == ruleNone {
			return true
		}
	}
	return false
}

// blocks has the text for each value of Explanation.BlockedBy.
var blocks = map[string]string{
	blockedBySizes:          "their party sizes do not fill the teams",
	blockedBySkill:          "too few are close to each other in skill",
	blockedByRegion:         "too few share a region",
	string(ruleChoices):     "too few share the same choices",
	string(ruleRoles):       "their roles do not fill the teams",
	string(ruleEvenParties): "there is no party of similar size for each team",
}

// text says it to people.
func (x *explainer) text(e *Explanation) string {
	ready := e.Reason == reasonReady
	var b strings.Builder
	others := 0
	for _, n := range e.Excluded {
		others += n
	}
	fmt.Fprintf(&b, "Waiting for %.0f s for a match of %s. ", e.WaitingS, x.self.t.group.shape.text())
	switch {
	case ready:
		b.WriteString("The next matchmaking cycle can assign it")
	case x.self.known == 0:
		var names []string
		for _, l := range x.self.t.reach {
			names = append(names, x.m.table.names[l.region])
		}
		fmt.Fprintf(&b, "Its regions (%s) have no node, or the queue does not allow them", strings.Join(names, ", "))
	case e.Reason == reasonPing && e.Hopeless:
		fmt.Fprintf(&b, "Its lowest latency is %d ms, and the queue never accepts more than %.0f ms",
			x.ping(), x.highestPing())
	case e.Reason == reasonPing:
		fmt.Fprintf(&b, "Its lowest latency is %d ms, and the queue accepts %.0f ms so far",
			x.ping(), x.m.rules.Latency.At(x.self.wait))
	case e.Reason == string(ruleRoles) && len(e.MissingRoles) > 0:
		b.WriteString("It needs players for these roles: " + listed(e.MissingRoles))
	case e.BlockedBy != "":
		fmt.Fprintf(&b, "%d players in %d tickets are compatible, but %s", e.Players, e.Candidates, blocks[e.BlockedBy])
	case e.Needed == 1:
		b.WriteString("It needs 1 more player")
	default:
		fmt.Fprintf(&b, "It needs %d more players", e.Needed)
	}
	if !ready && e.BlockedBy == "" && x.self.mask != 0 && e.Candidates+others > 0 {
		fmt.Fprintf(&b, "; %d of %d other tickets are compatible", e.Candidates, e.Candidates+others)
		if e.Players > e.Candidates {
			fmt.Fprintf(&b, ", with %d players", e.Players)
		}
	}
	for i, why := range slices.Sorted(maps.Keys(e.Excluded)) {
		b.WriteString([]string{"; excluded by ", ", "}[min(i, 1)])
		fmt.Fprintf(&b, "%s: %d", why, e.Excluded[why])
	}
	b.WriteString(".")
	if e.NextNewS != nil && !ready {
		fmt.Fprintf(&b, " The search widens to another ticket in %.1f s.", *e.NextNewS)
	}
	if e.EstimateS != nil && !ready {
		fmt.Fprintf(&b, " A match is expected in about %.0f s.", *e.EstimateS)
	}
	return b.String()
}
