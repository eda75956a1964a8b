package lobby

import (
	"encoding/json"
	"maps"
	"slices"
	"strconv"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/players/matchmaker"
)

// CycleEvery is the time between two calls of Matcher.Due.
const CycleEvery = 250 * time.Millisecond

const (
	cycleSize  = 2500 // with each so many tickets a queue skips one more cycle, since a cycle takes longer
	maxSkip    = 7
	maxBackoff = 20 // cycles that a queue skips after its matches could not be created
	maxProblem = 256

	busyFor = 3 * time.Second  // until a ticket whose player is in another match is tried again
	idleFor = 15 * time.Minute // an empty queue is kept after its last match, for its estimates
)

// Matcher forms matches from the waiting tickets of a State, and keeps the line of those who wait for capacity.
// It is not safe for concurrent use.
type Matcher struct {
	origin  string // makes the ids of proposals unique
	made    int    // queues so far
	rules   matchmaker.Rules
	regions []string
	queues  map[string]*queue
	tickets map[string]*Ticket // those in the queues
	expired []Expiry           // not returned by Expired yet

	attendance map[string]*attendance // of the tickets with Polled set
	turnout    turnout

	standings  map[string]Standing // of the tickets that have one
	unreviewed []*Ticket

	checks   map[string]*readyCheck // by proposal
	settled  time.Time              // the last call of Settle
	accepted map[string]time.Time   // when each ticket last passed a ready check

	searched time.Time // up to which the budget of Reason is spent

	line        line
	began       time.Time            // see Inherit
	reserved    map[string]*Proposal // that have Capacity
	timeoutFrom map[string]time.Time // of tickets that have, or may have, waited for capacity
}

type queue struct {
	*matchmaker.Queue
	skip    int // cycles
	backoff int
	problem string           // why the last match could not be created
	fills   map[string]*fill // by match
	matched time.Time        // when its last match was assigned
	idle    bool             // it was empty at its last cycle
	broken  bool             // problem is a failure of the game
	parked  int              // tickets
}

// NewMatcher returns a Matcher without tickets. origin must be unique to it.
func NewMatcher(origin string) *Matcher {
	return &Matcher{
		origin: origin, queues: map[string]*queue{}, tickets: map[string]*Ticket{},
		attendance: map[string]*attendance{}, standings: map[string]Standing{}, checks: map[string]*readyCheck{},
		accepted: map[string]time.Time{}, line: newLine(), reserved: map[string]*Proposal{},
		timeoutFrom: map[string]time.Time{},
	}
}

func (m *Matcher) queue(name string) *queue {
	q := m.queues[name]
	if q == nil {
		m.made++
		q = &queue{Queue: matchmaker.New(name, m.rules.For(name), m.origin+"-"+strconv.Itoa(m.made))}
		q.fills = map[string]*fill{}
		q.SetRegions(m.regions)
		m.queues[name] = q
	}
	return q
}

// Observe follows a change of the State: a ticket has been added, or has finished.
func (m *Matcher) Observe(t *Ticket) {
	if t.State == matchmaker.Waiting {
		var r matchmaker.Request
		_ = json.Unmarshal(t.Request, &r) // Add refuses an empty one
		r.ID = t.ID
		m.tickets[t.ID], m.unreviewed = t, append(m.unreviewed, t)
		if err := m.queue(t.Queue).Add(time.Unix(0, t.Since), r); err != nil {
			m.expire(m.queues[t.Queue], t.ID, err.Error())
		} else if m.queues[t.Queue].Rules().ReadyCheck > 0 && !t.CanAccept() {
			m.Expire(t.ID, CannotAcceptReason)
		} else if t.Polled {
			m.attendance[t.ID] = &attendance{}
			m.queues[t.Queue].Defer(never, t.ID)
		}
		if m.tickets[t.ID] != nil && time.Unix(0, t.Since).Before(m.began) {
			timeout := m.queues[t.Queue].Rules().Timeout
			m.timeoutFrom[t.ID] = m.began.Add(inheritFor - timeout)
			if !m.line.opens.IsZero() || m.began.Sub(time.Unix(0, t.Since)) > timeout {
				m.timeoutFrom[t.ID] = m.began.Add(inheritFor)
			}
			m.setAge(t)
		}
		return
	}
	if m.tickets[t.ID] == nil {
		return
	}
	q := m.queues[t.Queue]
	if held, _ := q.Get(t.ID); held.State == matchmaker.Proposed && held.Proposal == t.Proposal {
		_, _ = q.Confirm(time.Unix(0, t.Ended), t.Proposal, t.Match) // it is held
		q.backoff, q.problem, q.matched = 0, "", time.Unix(0, t.Ended)
		m.unpark(t.ID, true)
	}
	if x := q.fills[t.Match]; x != nil {
		x.take(t)
	}
	if t.State != Cancelled {
		m.usePosition(t.ID)
	}
	m.forget(q, t.ID)
}

// expire takes a ticket out of its queue, for the caller of Expired to commit. The default reason is the queue's.
func (m *Matcher) expire(q *queue, id, reason string) {
	if t, ok := q.Get(id); ok && reason == "" {
		reason = t.Reason
	}
	m.expired = append(m.expired, Expiry{Ticket: id, Seq: m.tickets[id].Seq, Reason: reason})
	m.usePosition(id)
	m.forget(q, id)
}

func (m *Matcher) forget(q *queue, id string) {
	m.unpark(id, false)
	q.Forget(id)
	delete(m.timeoutFrom, id)
	delete(m.standings, id)
	delete(m.accepted, id)
	delete(m.tickets, id)
	delete(m.attendance, id)
}

// Expired returns the tickets that have timed out or no longer suit their queue, each once.
func (m *Matcher) Expired() (list []Expiry) {
	list, m.expired = m.expired, nil
	return list
}

// SetRules replaces the queue configuration.
func (m *Matcher) SetRules(now time.Time, rules matchmaker.Rules) {
	m.rules = rules
	for name, q := range m.queues {
		for _, id := range q.SetRules(now, rules.For(name)) {
			m.expire(q, id, "")
		}
	}
	m.unreviewed = slices.Collect(maps.Values(m.tickets))
	for _, t := range m.unreviewed {
		if rules.For(t.Queue).ReadyCheck > 0 && !t.CanAccept() {
			m.Expire(t.ID, CannotAcceptReason)
		}
	}
}

// SetRegions says where nodes are; none means anywhere.
func (m *Matcher) SetRegions(regions []string) {
	if !slices.Equal(regions, m.regions) {
		m.regions = regions
		for _, q := range m.queues {
			q.SetRegions(regions)
		}
	}
}

// FitRegions returns a ticket's players with the regions that its queue keeps for them. A queue tells only so many
// regions apart, and those without a node must not crowd out the others: they are dropped if none is free, and with
// lenient set whenever some node has a region. A player who is left with none then accepts any; without lenient, that
// is matchmaker.ErrInvalid.
func (m *Matcher) FitRegions(queue string, players []matchmaker.Player, lenient bool) ([]matchmaker.Player, error) {
	q := m.queue(queue)
	known := slices.Concat(m.regions, q.Rules().Regions)
	all := map[string]int{}
	for _, name := range known {
		all[name] = 0
	}
	for _, p := range players {
		maps.Copy(all, p.Latency)
	}
	err := q.CheckRegions([]matchmaker.Player{{Latency: all}})
	if err == nil && (!lenient || len(known) == 0) {
		return players, nil
	}
	players = slices.Clone(players)
	for i, p := range players {
		kept := maps.Clone(p.Latency)
		maps.DeleteFunc(kept, func(name string, _ int) bool { return !slices.Contains(known, name) })
		if len(kept) == 0 && len(p.Latency) > 0 && !lenient {
			return nil, err
		}
		players[i].Latency = kept
	}
	return players, q.CheckRegions(players)
}

// Due returns the queues whose turn it is for a Cycle, and forgets empty ones.
func (m *Matcher) Due(now time.Time) (names []string) {
	for name, q := range m.queues {
		for match, x := range q.fills {
			if now.Sub(x.at) > fillFor {
				q.stopFilling(match)
			}
		}
		switch empty := q.Len() == 0 && len(q.fills) == 0; {
		case empty && (now.Sub(q.matched) > idleFor || len(m.queues) > maxQueues):
			delete(m.queues, name)
		case empty && q.idle:
		case empty:
			q.Cycle(now) // frees the tickets that it had
			q.idle, q.skip, q.backoff, q.problem = true, 0, 0, ""
		case q.skip > 0:
			q.skip--
		default:
			names, q.idle = append(names, name), false
		}
	}
	slices.Sort(names)
	return names
}

// Proposal is a match to create, or players for one that runs. Its tickets are held until Assign is committed, or until
// it is rejected.
type Proposal struct {
	matchmaker.Proposal
	Rules  matchmaker.QueueRules
	Assign Assign // without Match and URL, until the caller has them
	Held   []*Ticket

	Capacity Capacity // see Matcher.Reserved

	sources map[string]string // by ticket, for those that have one; see Matcher.Attend
	asked   map[string]bool   // players who have to accept it
}

// Cycle runs the matchmaker on one queue.
func (m *Matcher) Cycle(now time.Time, name string) (list []Proposal) {
	q := m.queues[name]
	if q == nil {
		return nil
	}
	q.skip = min(q.Len()/cycleSize, maxSkip)
	made, expired := q.Cycle(now)
	for _, id := range expired {
		m.expire(q, id, "")
	}
	for _, p := range made {
		parts := []matchmaker.Proposal{p}
		if p.Match != "" && len(p.Tickets) > 1 { // so that one who declines or is refused holds nobody else up
			parts = q.Split(p.ID)
		}
		for _, part := range parts {
			list = append(list, m.proposal(q, part))
		}
	}
	return list
}

func (m *Matcher) proposal(q *queue, p matchmaker.Proposal) Proposal {
	a := Assign{Proposal: p.ID, Layout: p.Layout, Roles: map[string]string{}, Choices: p.Choices}
	var held []*Ticket
	sources := map[string]string{}
	for i, s := range p.Seats {
		if s.Role != "" {
			a.Roles[s.Player] = s.Role
		}
		if i > 0 && s.Ticket == p.Seats[i-1].Ticket {
			continue
		}
		standing := m.standings[s.Ticket]
		x := Seated{Ticket: s.Ticket, Seq: m.tickets[s.Ticket].Seq, Credit: standing.Credit - standing.Delay}
		if len(p.Layout) > 1 {
			x.Team = s.Team + 1
		}
		a.Tickets, held = append(a.Tickets, x), append(held, m.tickets[s.Ticket])
		if at := m.attendance[s.Ticket]; at != nil && at.source != "" {
			sources[s.Ticket] = at.source
		}
	}
	return Proposal{Proposal: p, Rules: q.Rules(), Assign: a, Held: held, sources: sources,
		asked: m.asked(p.Proposed, q, held)}
}

// Holds reports whether a proposal still holds its tickets.
func (m *Matcher) Holds(p *Proposal) bool {
	t, _ := m.Get(p.Tickets[0])
	return t.Proposal == p.ID
}

// Defer dissolves a proposal because players of some tickets are in another match. Those tickets rest for a while.
func (m *Matcher) Defer(now time.Time, p *Proposal, busy []string) {
	if q := m.queues[p.Queue]; q != nil && q.Reject(p.ID) == nil {
		q.Defer(now.Add(busyFor), busy...)
	}
}

// Reject dissolves a proposal whose match has failed for another reason than a lack of capacity; broken says that the
// game is to blame. It reports whether the queue had no problem before.
func (m *Matcher) Reject(now time.Time, p *Proposal, why string, broken bool) (first bool) {
	q := m.queues[p.Queue]
	if q == nil || q.Reject(p.ID) != nil {
		return false
	}
	for _, t := range p.Held {
		m.searchAgain(now, t)
	}
	first, q.backoff = q.problem == "", min(max(2*q.backoff, 1), maxBackoff)
	q.skip, q.problem, q.broken = q.backoff-1, why[:min(len(why), maxProblem)], broken
	return first
}

// Get returns the matchmaker's view of a waiting ticket: whether it is held, and which match it waits for.
func (m *Matcher) Get(id string) (matchmaker.Ticket, bool) {
	if t := m.tickets[id]; t != nil {
		return m.queues[t.Queue].Get(id)
	}
	return matchmaker.Ticket{}, false
}

// Summary is what there is in a queue now.
type Summary struct {
	Queue     string
	Game      string // that its rules name; "": the tickets do
	Waiting   int    // tickets
	Players   int    // in them
	Proposed  int    // tickets whose match is being created
	Backfills int    // running matches that look for players
	Longest   time.Duration
	Problem   string // why the last match could not be created
	Accepting int    // tickets in a ready check
	Delayed   int    // those of Waiting that serve a wait for leavers
}

// Summaries returns up to limit queues whose names follow after, sorted, and whether there are more.
func (m *Matcher) Summaries(now time.Time, after string, limit int) (list []Summary, more bool) {
	accepting, delayed := map[string]int{}, map[string]int{}
	for _, c := range m.checks {
		if m.Holds(c.proposal) {
			accepting[c.proposal.Queue] += len(c.proposal.Tickets)
		}
	}
	for id := range m.standings {
		if m.Delayed(now, id) > 0 {
			delayed[m.tickets[id].Queue]++
		}
	}
	for _, name := range slices.Sorted(maps.Keys(m.queues)) {
		q := m.queues[name]
		if name <= after || q.Len() == 0 && len(q.fills) == 0 {
			continue
		}
		if len(list) == limit {
			return list, true
		}
		s := q.Stats()
		x := Summary{
			Queue: name, Game: q.Rules().Game, Waiting: s.Waiting, Players: s.Players, Backfills: s.Backfills,
			Proposed: s.Proposed - accepting[name], Accepting: accepting[name], Delayed: delayed[name],
			Problem: q.problem,
		}
		if x.Problem == "" && q.parked > 0 {
			x.Problem = FullText("")
		}
		if s.Waiting > 0 {
			x.Longest = max(0, now.Sub(s.Oldest))
		}
		list = append(list, x)
	}
	return list, false
}

// Live returns a page of a queue's tickets, oldest first, as matchmaker.Queue.Live does.
func (m *Matcher) Live(name string, after uint64, limit int) (list []*Ticket, next uint64) {
	q := m.queues[name]
	if q == nil {
		return nil, 0
	}
	ids, next := q.Live(after, limit)
	for _, id := range ids {
		list = append(list, m.tickets[id])
	}
	return list, next
}
