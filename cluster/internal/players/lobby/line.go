package lobby

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"time"
)

// The line has all who wait for capacity, by their time of arrival: tickets for which a match has been found, and
// players who ask for a seat, a room or a named match. It is not replicated. A new leader gets the times of tickets
// from the State, and those of players from their requests.

const (
	// ReportEvery is how often a node reports a player whose request is open.
	ReportEvery = 3 * time.Second
	// PositionLife is how long a player's proof of their time of arrival is valid at least.
	PositionLife = 30 * time.Minute

	forgetAfter = 2 * time.Minute // of absence, for a player or a parked ticket

	presentFor = 2 * ReportEvery
	regatherIn = 5 * time.Second  // for players to reach a new leader, before it serves the line
	restartIn  = 10 * time.Second // likewise after a restart, when they pause between their retries
	maxPassing = 10               // players served from behind, as into free seats, at which the pace does not apply
	maxHalt    = 10               // a shown position is corrected if the true one is this much beyond its double
	maxLine    = 500_000          // entries from which further players get no position
)

// Waiter is a node's report of a player who waits without a ticket.
type Waiter struct {
	Need
	Player string `json:"player"`
	Since  int64  `json:"since,omitempty"` // of a Spot that they have been given

	Aliases []string `json:"aliases,omitempty"` // other ids, under which they may have a position from before a sign-in

	// Quiet is how much later than usual the next report may come.
	Quiet time.Duration `json:"quiet,omitempty"`

	// Outcome is Served or Gone when a request ends so, or why the nodes have just refused a newcomer.
	Outcome Outcome `json:"outcome,omitempty"`
}

// Spot is a position in the line.
type Spot struct {
	Since    int64         `json:"since"` // time of arrival, in Unix nanoseconds
	Waited   time.Duration `json:"waited"`
	Position int           `json:"position,omitempty"` // in players, from 1; 0: not known yet
	Estimate time.Duration `json:"estimate,omitempty"` // of the further wait; 0: there is no basis for one
	Region   string        `json:"region,omitempty"`
	World    bool          `json:"world,omitempty"` // the position is among those who wait for one world

	// Rest is how long the player may pause after a poll, and still count as present.
	Rest time.Duration `json:"rest,omitempty"`
}

// Remaining returns what is left of a Spot.Estimate after some time, in whole seconds, and at least one. 0 stays 0.
func Remaining(estimate, age time.Duration) time.Duration {
	if estimate == 0 {
		return 0
	}
	return max(time.Second, (estimate - age).Round(time.Second))
}

// LineStatus is what all nodes know of the line.
type LineStatus struct {
	Closed  Closed         `json:"closed,omitempty"`
	Waiting map[string]int `json:"waiting,omitempty"` // players whom a further node would help, by preferred region
}

// waiter is an entry of the line.
type waiter struct {
	Need
	since   int64
	leadAt  int64  // replaces since in the order, or 0; see line.lead
	number  uint64 // orders those with the same time
	players int
	removed bool    // but it may still be in line.order
	refusal Outcome // the last one

	// As of the last count:
	region   string // whose line the following are about; see Need.numberedIn
	position int
	shown    int // the lowest position so far: those ahead who return, or whose match is found late, only halt it
	estimate time.Duration
	advanced int           // pace.served when the position last fell
	counted  bool          // it was present
	left     time.Duration // after which it was taken to have given up, or 0
	far      bool          // its turn cannot come during a rest

	// Of a player:
	player, node string
	seen         time.Time // their last report, plus Waiter.Quiet and Spot.Rest
	rests        bool      // that has allowed a rest
	gone         bool      // until the next one
	missed       period    // in which their turns have found no request

	// Of a ticket:
	ticket   *Ticket
	reserved *Proposal // the last one for which capacity was reserved
	reached  time.Time // when Regions was set
	searched time.Time // when it last had no match in the open regions
	failed   time.Time // when its match was last refused in spite of a reservation
}

// want is a Need in one region.
type want struct {
	kind, region string
	fills        bool
}

type line struct {
	order    []*waiter // a Pass may share it, so it is only appended to, or replaced
	unsorted bool
	wanted   map[want]bool // by any entry, since the last count
	players  map[string]*waiter
	tickets  map[string]*waiter
	used     usedPositions
	led      recent[bool]  // the rooms whose party has had its lead
	joined   recent[group] // by Need.Kind
	added    uint64
	served   int // players

	passes   uint64             // that have begun
	missedIn map[*waiter]uint64 // the number of the last pass whose turn has not found a player; see endSkippedWaits

	closures
	streak  map[string]int    // turns that were not refused, by preferred region; halved after each pass
	apart   map[string]bool   // regions that have a Pass of their own
	opens   time.Time         // nobody is served before
	awaited time.Time         // when a turn last came to somebody who rests
	stuck   map[string]period // in which a kind has had no capacity in a region
	passed  time.Time         // when a party last got a match past the head; see stallFor
	seated  map[string]int    // see SetSeated
	inRooms map[string]int    // players who wait in the room of their party, by preferred region
	alike   map[want]int      // players, by their preferred region
	ahead   map[string]int    // players who accept each region
	waiting map[string]int    // see LineStatus
	paces   map[string]*pace
	counted time.Time
}

func newLine() line {
	return line{
		players: map[string]*waiter{}, tickets: map[string]*waiter{}, alike: map[want]int{},
		stuck: map[string]period{}, ahead: map[string]int{}, waiting: map[string]int{}, paces: map[string]*pace{},
		wanted: map[want]bool{}, closures: newClosures(), streak: map[string]int{}, apart: map[string]bool{},
		inRooms: map[string]int{}, missedIn: map[*waiter]uint64{},
	}
}

// add puts an entry into the line. One that is older than the last count has no position before the next.
func (l *line) add(now time.Time, w *waiter) {
	l.added++
	l.note(w.Need)
	w.number = l.added
	l.unsorted = l.unsorted || len(l.order) > 0 && compareWaiters(w, l.order[len(l.order)-1]) < 0
	l.order = append(l.order, w)
	if now.UnixNano()-w.since < int64(sameTime) && !now.Before(l.opens) {
		l.tally(now, w)
	}
}

func (l *line) note(n Need) {
	for _, region := range n.Regions {
		l.wanted[want{n.Kind, region, n.Fills}] = true
	}
}

func (w *waiter) waited(now time.Time) time.Duration { return max(0, now.Sub(time.Unix(0, w.since))) }

// rank gives an entry the next position.
func (l *line) rank(w *waiter) {
	region := w.numberedIn()[0]
	position := l.ahead[region] + 1
	if w.position == 0 || w.region != region || position > 2*w.shown+maxHalt {
		w.region = region
		w.position, w.shown = math.MaxInt, position
	}
	if position < w.position {
		w.advanced = l.pace(w.region).served
	}
	w.position, w.shown, w.estimate = position, min(w.shown, position), 0
}

func (l *line) pace(region string) *pace {
	if l.paces[region] == nil {
		l.paces[region] = new(pace)
	}
	return l.paces[region]
}

// tally counts an entry that is present, and gives it the next position and an estimate.
func (l *line) tally(now time.Time, w *waiter) {
	l.rank(w)
	if w.anyNode() {
		l.waiting[w.region] += w.players
	}
	if w.ticket != nil && w.ticket.PartyRoom != "" {
		l.inRooms[w.region] += w.players
	}
	own := want{w.Kind, w.region, w.Fills}
	w.far = w.position > restFrom && l.alike[own] >= restBehind && l.pace(w.region).beyondReach()
	l.alike[own] += w.players
	for _, region := range w.numberedIn() {
		p := l.pace(region)
		if w.left > 0 {
			p.patience.leaves(-w.players, w.left)
		}
		estimate := p.count(w.players, w.waited(now))
		if region == w.region && p.served-w.advanced < maxPassing {
			w.estimate = estimate
		}
		l.ahead[region] += w.players
	}
	w.counted, w.left = true, 0
}

// depart notes for the estimates that an entry waits no longer.
func (l *line) depart(w *waiter, served bool) {
	if served {
		l.served += w.players
	}
	for _, region := range w.numberedIn() {
		switch p := l.paces[region]; {
		case p == nil:
		case served:
			p.served += w.players
		case w.counted:
			w.left = w.waited(l.counted)
			p.patience.leaves(w.players, w.left)
		}
	}
	w.counted = false
}

// serve uses up a player's position.
func (l *line) serve(now time.Time, w *waiter) {
	if !w.removed {
		l.depart(w, true)
		l.useLead(w)
		l.remove(now, w)
	}
}

func (l *line) remove(now time.Time, w *waiter) {
	l.used.use(now, w.player, w.since)
	l.forget(w)
}

func (l *line) forget(w *waiter) {
	w.removed = true
	delete(l.players, w.player)
	delete(l.missedIn, w)
}

// backdate moves an entry up to a time of arrival, if that is earlier.
func (l *line) backdate(w *waiter, since int64) {
	if since < w.since {
		w.since = since
		w.far = false
		l.unsorted = true
	}
}

func (l *line) sort() {
	removed := func(w *waiter) bool { return w.removed }
	if l.unsorted || slices.ContainsFunc(l.order, removed) {
		l.order = slices.DeleteFunc(slices.Clone(l.order), removed)
	}
	if !l.unsorted {
		return
	}
	l.unsorted = false
	slices.SortFunc(l.order, compareWaiters)
}

// due returns the time by which an entry is ordered.
func (w *waiter) due() int64 { return cmp.Or(w.leadAt, w.since) }

func compareWaiters(a, b *waiter) int {
	return cmp.Or(cmp.Compare(a.due(), b.due()), cmp.Compare(a.since, b.since), cmp.Compare(a.number, b.number))
}

func (l *line) spot(now time.Time, w *waiter) *Spot {
	s := &Spot{Since: w.since, Waited: w.waited(now), Position: w.shown, Region: w.Regions[0], World: w.World}
	s.Estimate, s.Rest = Remaining(w.estimate, now.Sub(l.counted)), l.restOf(now, w)
	return s
}

// AfterRestart returns the status of a line of which a node in some region knows only that it existed.
func AfterRestart(region string) LineStatus {
	return LineStatus{Closed: Closed{lane(seatLane, ""): true, lane(seatLane, region): true}}
}

// Inherit begins a term with what this node has last heard of the line, or with AfterRestart. Call it before Observe.
func (m *Matcher) Inherit(now time.Time, last LineStatus, restarted bool) {
	m.began = now
	if len(last.Closed) > 0 {
		m.line.opens = now.Add(regatherIn)
		if restarted {
			m.line.opens = now.Add(restartIn)
		}
		m.line.merge("", last.Closed)
		maps.Copy(m.line.waiting, last.Waiting)
	}
}

// Wait takes a node's report, and returns the player's one position. It is nil if they have stopped waiting, the
// position that they name has been used, or the line is full.
func (m *Matcher) Wait(now time.Time, node string, in Waiter) *Spot {
	l := &m.line
	w := l.players[in.Player]
	var used usedPosition
	if w == nil || w.since != in.Since {
		used = l.used.of(in.Player)
	}
	switch {
	case in.Since != 0 && used.voids(in.Since):
		return nil
	case in.Outcome == Served && w != nil && w.since <= in.Since:
		l.serve(now, w)
		return nil
	case in.Outcome == Served && w == nil && in.Since != 0: // they have come back to free capacity
		l.used.use(now, in.Player, in.Since)
		return nil
	case in.Outcome == Gone && w != nil && w.node == node:
		w.gone = true
		return nil
	case in.Outcome == Served, in.Outcome == Gone, len(in.Regions) == 0, w == nil && len(l.order) >= maxLine:
		return nil
	case w == nil:
		w = &waiter{Need: in.Need, player: in.Player, players: 1, since: used.arrival(now, in.Since)}
		for _, id := range in.Aliases {
			if old := l.players[id]; old != nil {
				w.since, w.region, w.position, w.shown = min(w.since, old.since), old.region, old.position, old.shown
				l.remove(now, old)
			}
		}
		l.players[in.Player] = w
		l.lead(w)
		l.add(now, w)
	case !w.counted && now.Sub(w.seen) >= presentFor: // what has held before their absence is out of date
		w.missed = period{}
		w.refusal = ""
		w.far = false
	}
	changed := w.Kind != in.Kind || w.Joins != in.Joins
	w.Need = in.Need
	if changed {
		l.lead(w)
		l.unsorted = true
	}
	w.node = node
	w.gone = false
	l.note(w.Need)
	if in.Since != 0 {
		l.backdate(w, in.Since)
	}
	if in.Outcome.Refused() {
		w.refusal = in.Outcome
		l.merge(w.Regions[0], lanesOf(w.Need, w.refusal))
	}
	s := l.spot(now, w)
	w.seen, w.rests = now.Add(in.Quiet+s.Rest), s.Rest > 0
	return s
}

// present reports whether an entry would use capacity now.
func (m *Matcher) present(now time.Time, w *waiter) bool {
	if w.ticket != nil {
		return !w.removed && !m.Absent(w.ticket.ID) && !m.hasCapacity(w)
	}
	return !w.removed && !w.gone && now.Sub(w.seen) < presentFor
}

// Recount renews positions and estimates, and forgets those who have gone. Call it once a second.
func (m *Matcher) Recount(now time.Time) {
	l := &m.line
	if now.Before(l.opens) {
		return
	}
	l.sort()
	clear(l.ahead)
	clear(l.alike)
	clear(l.inRooms)
	clear(l.waiting)
	clear(l.wanted)
	for _, p := range l.paces {
		p.sample(now)
	}
	for _, w := range l.order {
		m.widen(now, w)
		m.withdrawProof(w)
		present := m.present(now, w)
		if present || w.ticket != nil { // a player's next report notes their need again
			l.note(w.Need)
		}
		if present {
			l.tally(now, w)
			continue
		}
		if !m.hasCapacity(w) { // else it departs when it is assigned, or waits on
			l.depart(w, false)
		}
		w.estimate = 0
		if w.ticket == nil && now.Sub(w.seen) > forgetAfter {
			l.forget(w)
		}
	}
	maps.DeleteFunc(l.paces, func(region string, _ *pace) bool { return l.ahead[region] == 0 })
	l.counted = now
	l.used.expire(now)
	maps.DeleteFunc(l.stuck, func(_ string, r period) bool { return now.Sub(r.last) > time.Minute })
}

// LineStatus returns a copy of the line's status.
func (m *Matcher) LineStatus() LineStatus {
	return LineStatus{maps.Clone(m.line.closed), maps.Clone(m.line.waiting)}
}

// Access returns where a newcomer may look for capacity.
func (m *Matcher) Access(n Need) Access { return m.line.closed.Access(n) }
