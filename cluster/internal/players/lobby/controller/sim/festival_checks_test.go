package sim

import (
	"fmt"
	"slices"
	"time"
)

// The faults that a festival finds.
const (
	isPassed            = "is passed"
	waitsBesideCapacity = "waits beside capacity"
	losesSeat           = "loses a promised seat"
	starves             = "starves"  // while others are served
	isStuck             = "is stuck" // and so are all others
	breaksInvariant     = "breaks an invariant"
)

const (
	closeCall  = 5 * time.Second  // arrivals, and a return and a turn, may be in any order within it
	idleFor    = 6 * time.Second  // that somebody may wait although they fit
	settleTime = 20 * time.Second // after a restart, until capacity must be used and new promises must hold
	starvesIn  = time.Minute      // at the head, in all
)

// wish is one wait of a visitor. The mutex of the crowd guards it.
type wish struct {
	fan                    // nobody who has come clearly after fan.came may pass it
	earliest time.Time     // it may pass those who have come after this
	usedUp   *wish         // whose token it has begun with, or nil
	present  time.Time     // since when it waits without a break; zero while it does not
	atHead   time.Duration // see checkProgress
	leaders  int           // see festival
	leads    bool          // it is the first ticket of a party
	returned bool          // its position has been given back
	checked  bool          // by checkOrder
}

func (x *wish) String() string {
	return fmt.Sprintf("%s (%s %v, came %v ago, last %+v)", x.ID, x.way.path, x.way.body,
		time.Since(x.came).Round(time.Second), x.last.Position)
}

// inLine reports whether it waits for capacity now, as opposed to friends or opponents.
func (x *wish) inLine() bool {
	return !x.present.IsZero() && (x.way.path != "/v1/queue" || x.last.Reason == "capacity")
}

func (x *wish) forWorld() bool { return x.way.body["game"] == "world" }

// forMatch reports whether only a new match will do.
func (x *wish) forMatch() bool {
	return x.way.path != byQuickplay.path && x.way.path != "/v1/join" && !x.forWorld()
}

// fail needs the mutex, as do the checks. Whoever starves is passed first, so that must not end the run of that
// variant.
func (f *festival) fail(who any, fault, format string, args ...any) {
	if f.variant == staysOutside && fault != starves {
		return
	}
	f.faults = append(f.faults, fmt.Sprintf("%s %v %s: %s", f.Clock(), who, fault, fmt.Sprintf(format, args...)))
}

// waiting counts those who wait for the world, or all the others.
func (f *festival) waiting(forWorld bool) (n int) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, x := range f.wishes {
		if !x.present.IsZero() && x.forWorld() == forWorld {
			n++
		}
	}
	return n
}

// missSeat judges a player who has not got a seat that was promised at a time. A visitor does not retry in an outage.
func (f *festival) missSeat(player, match string, promised time.Time, how string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if !f.closed[match] && promised.After(f.outage.Add(closeCall)) {
		f.fail(player, losesSeat, "%s, in %s", how, match)
	}
}

// checkInvariants reports what the leaders have found, who check their line after each operation.
func (f *festival) checkInvariants() {
	if err := f.broken.Load(); err != nil {
		f.fail("the line", breaksInvariant, "%v", *err)
	}
}

// checkProgress follows who has waited longest, for the world and for all else. They must be served soon, also while
// others keep coming. Their time at the head adds up, so neither a restart nor somebody's return begins it again.
func (f *festival) checkProgress() {
	first := map[bool]*wish{}
	for _, x := range f.wishes {
		if other := first[x.forWorld()]; !x.present.IsZero() && (other == nil || x.came.Before(other.came)) {
			first[x.forWorld()] = x
		}
	}
	last := f.checked
	f.checked = time.Now()
	for _, x := range f.wishes {
		if first[x.forWorld()] != x || last.IsZero() || last.Before(f.outage) {
			continue
		}
		x.atHead += time.Since(last)
		servedLately := func(y *wish) bool { return y.forWorld() == x.forWorld() && time.Since(y.ended) < starvesIn/2 }
		switch {
		case x.atHead <= starvesIn:
		case slices.ContainsFunc(f.wishes, servedLately):
			f.fail(x, starves, "%+v", x.last)
		default:
			f.fail(x, isStuck, "%+v", x.last)
		}
	}
}

// checkOrder looks at those who were served a moment ago, so that answers which left together have arrived.
func (f *festival) checkOrder() {
	for _, x := range f.wishes {
		if x.checked || x.ended.IsZero() || time.Since(x.ended) < 3*time.Second {
			continue
		}
		x.checked = true
		for _, ahead := range f.wishes {
			if ahead.inLine() && x.ended.Sub(ahead.present) > closeCall && f.precedes(ahead, x) {
				f.fail(ahead, isPassed, "by %v", x)
			}
		}
	}
}

// precedes reports whether one wish must be met before another.
func (f *festival) precedes(a, b *wish) bool {
	switch party := b.way.body["party"] != nil; {
	case b.leads, party && b.leaders != f.leaders: // a new leader grants the lead again
		return false
	case a.leads:
		return b.forMatch()
	case b.earliest.Sub(a.came) < closeCall:
		return false
	case a.way.path == "/v1/join" && b.forMatch(): // on another node, that takes none of its seats
		return f.nodes == 1
	case b.forMatch():
		return !a.forWorld()
	}
	return a.way.path == b.way.path && a.forWorld() == b.forWorld()
}

// capacity is what a node has left, at least. All that is promised or kept counts as used.
type capacity struct {
	match       bool // a new one fits
	seat        bool
	lounge      bool // it runs there, and has a free seat
	world, full bool // it runs there; and has no free seat
	open        int  // matches of quickplay with a free seat
}

func (f *festival) survey() (nodes []capacity) {
	all := 0
	for _, n := range f.Alive() {
		all += n.Host.Count()
	}
	for _, n := range f.Alive() {
		r, seats := capacity{seat: true}, 0
		for _, m := range n.Host.All() {
			i := m.Info()
			pending, _ := m.Reservations(i)
			taken := i.Taken + len(pending)
			seats += len(i.Present) - i.Taken + taken
			if time.Since(m.Began) < 32*time.Second {
				seats += i.Seats - taken
			}
			switch free := taken < i.Seats && !i.Locked; {
			case m.Config().World:
				r.world, r.full = true, !free
			case free && m.ID() == f.lounge:
				r.lounge = true
			case free && m.Open() && len(i.Playing) > 0:
				r.open++
			}
		}
		switch r.match = n.Host.Count() < allMatches/f.nodes; f.limit {
		case byPlayers:
			r.match, r.seat = seats+matchSeats <= f.maxPlayers(), seats < f.maxPlayers()
		case byCPU: // estimates and standbys take some of it
			r.match = all < allMatches-2
		}
		nodes = append(nodes, r)
	}
	return nodes
}

// fits reports whether there is capacity for a wish. Behind the head, that is only a free seat which the head cannot
// use: all else is being saved for it. head is nil if there is nobody ahead.
func (f *festival) fits(x, head *wish, nodes []capacity) bool {
	awake := slices.ContainsFunc(nodes, func(r capacity) bool { return r.world })
	return slices.ContainsFunc(nodes, func(r capacity) bool {
		seat := r.seat && (head == nil || f.limit != byPlayers)
		switch {
		case x.way.path == "/v1/join":
			return seat && r.lounge
		case x.forWorld() && awake:
			return seat && r.world && !r.full
		case x.way.path == byQuickplay.path && seat && r.open > 0: // after a while, one is left to run empty
			return head == nil || r.open > 1 || time.Since(head.came) < 25*time.Second
		}
		return head == nil && r.match
	})
}

// checkCapacity follows since when each wish fits, in idle.
func (f *festival) checkCapacity(nodes []capacity, idle map[*wish]time.Time) {
	line := slices.DeleteFunc(slices.Clone(f.wishes), func(x *wish) bool { return !x.inLine() })
	slices.SortStableFunc(line, func(a, b *wish) int {
		if a.leads != b.leads {
			return map[bool]int{true: -1, false: 1}[a.leads]
		}
		return a.came.Compare(b.came)
	})
	worldFull := slices.ContainsFunc(nodes, func(r capacity) bool { return r.full })
	var head *wish
	fitting := map[*wish]bool{}
	for _, x := range line {
		fitting[x] = time.Since(f.outage) > settleTime && f.fits(x, head, nodes)
		if head == nil && !(x.forWorld() && worldFull) { // no capacity would help them
			head = x
		}
	}
	for _, x := range f.wishes {
		switch {
		case !fitting[x]:
			delete(idle, x)
		case idle[x].IsZero():
			idle[x] = time.Now()
		case time.Since(idle[x]) > idleFor:
			f.fail(x, waitsBesideCapacity, "%+v; the line is %v", nodes, line)
		}
	}
}

// checkCoverage fails a run in which some way in has not been through the line.
func (f *festival) checkCoverage() {
	waited, longest := map[string]int{}, time.Duration(0)
	for _, x := range f.wishes {
		longest = max(longest, x.atHead)
		joined := x.way.path == "/v1/join" && x.token != "" // at the head of the line, and so briefly
		if x.match != "" && (joined || x.ended.Sub(x.came) > closeCall) {
			waited[fmt.Sprint(x.way.path, map[bool]string{true: " world"}[x.forWorld()])]++
		}
	}
	f.T.Logf("%d wishes; served after a wait: %v; longest at the head: %v", len(f.wishes), waited, longest)
	ways := []string{byRoom.path, byQuickplay.path, "/v1/enter", "/v1/enter world", "/v1/queue", backendPath}
	if f.limit == byPlayers { // no other limit keeps anybody from a small match
		ways = append(ways, "/v1/join")
	}
	for _, path := range ways {
		if waited[path] == 0 {
			f.fail(path, "is not tested", "nobody has waited for it")
		}
	}
}
