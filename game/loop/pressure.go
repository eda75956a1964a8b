package loop

import (
	"slices"
	"time"
)

const (
	longestStep = 50 * time.Millisecond // a longer time between two samples is a stall, and counts as this
	maxPeriods  = 256                   // that a tickQueue remembers; the older half is forgotten
)

// pressure holds the signs of overload.
type pressure struct {
	queue  tickQueue
	use    coreUse
	budget cpuBudget
}

// tickQueue finds a standing queue: a period in which at every instant some tick was late. A process with CPU to spare
// works off the backlog of a stall, and then for a moment no tick is late. One that needs more CPU than it gets never
// reaches that moment. Ticks do not run in the order in which they were due, so a tick that is on time proves nothing.
type tickQueue struct {
	last    time.Time     // of the last sample
	running time.Duration // a clock that leaves stalls out
	periods []latePeriod  // disjoint, oldest first
}

// latePeriod is a period in which some tick was late at every instant.
type latePeriod struct {
	end   time.Time
	began time.Duration // tickQueue.running at its first sample
}

// add notes a tick that starts now, and returns for how much running time the queue has not been empty.
func (q *tickQueue) add(now time.Time, late time.Duration) time.Duration {
	if now.After(q.last) {
		q.running, q.last = q.running+min(now.Sub(q.last), longestStep), now
	}
	if late <= calmWait {
		return 0
	}
	from, p := now.Add(calmWait-late), latePeriod{q.last, q.running}
	for n := len(q.periods); n > 0 && !q.periods[n-1].end.Before(from); n-- {
		p.began, q.periods = q.periods[n-1].began, q.periods[:n-1]
	}
	if len(q.periods) == maxPeriods {
		q.periods = slices.Delete(q.periods, 0, maxPeriods/2)
	}
	q.periods = append(q.periods, p)
	return q.running - p.began
}

const (
	longestBusy    = 250 * time.Millisecond // a longer tick counts as this, unless the tick before it was long too
	saturatedAfter = 300 * time.Millisecond // of excess per core
)

// coreUse finds an overload by few, long ticks. Those do not queue, because they preempt each other and only take
// longer. It shows as at least one match per core that runs tick after tick without a break, and still falls behind.
type coreUse struct {
	cores  int
	last   time.Time     // up to which excess is known
	ends   []time.Time   // of the ticks that such matches are expected to run; at most 4 per core
	excess time.Duration // a leaky bucket: their time beyond all but half a core
	before time.Duration // excess at the end of the last window
}

// add notes that such a match has been busy since its last sample, and expects it to go on for as long.
func (u *coreUse) add(now time.Time, busy time.Duration) {
	if u.advance(now); len(u.ends) < 4*u.cores {
		u.ends = append(u.ends, now.Add(busy))
	}
}

func (u *coreUse) advance(now time.Time) {
	if !now.After(u.last) {
		return
	}
	cores, passed := time.Duration(u.cores), min(now.Sub(u.last), time.Minute)
	for _, end := range u.ends {
		u.excess += min(end.Sub(u.last), passed)
	}
	u.excess, u.last = min(max(0, u.excess-passed*(2*cores-1)/2), 2*saturatedAfter*cores), now
	u.ends = slices.DeleteFunc(u.ends, func(end time.Time) bool { return !end.After(now) })
}

// endWindow reports whether the cores were saturated in the window that ends now. They were not if the bucket is
// draining, however full it still is: the slowdown has worked, and more of it would leave the cores idle.
func (u *coreUse) endWindow(now time.Time) (saturated bool) {
	u.advance(now)
	saturated = u.excess > saturatedAfter*time.Duration(u.cores) && u.excess >= u.before
	u.before = u.excess
	return saturated
}

const (
	budgetPeriod = time.Second
	fullShare    = 0.95 // of the CPU time that the process may use
	droppedShare = 0.02 // of the players' ticks
)

// cpuBudget compares the CPU time that the matches need with what the process may use. The other signs say when
// slowing down helps. This one only reports a node that is full, where ticks neither queue nor run back to back because
// matches drop their backlog or a quota pauses them. The need is an estimate, so dropped ticks have to confirm it.
type cpuBudget struct {
	start        time.Time // of the current period
	need         time.Duration
	ran, dropped int64 // ticks times players
	exceeded     int   // periods in a row
}

func (b *cpuBudget) add(s tickSample) {
	b.need += s.need
	b.ran += s.ran * int64(s.players)
	b.dropped += s.dropped * int64(s.players)
}

// advance ends the current period if its time is up. It then returns how many in a row were over budget, and else 0.
func (b *cpuBudget) advance(now time.Time, cores float64) int {
	length := now.Sub(b.start)
	if length < budgetPeriod {
		return 0
	}
	next := cpuBudget{start: now}
	if b.need.Seconds() > fullShare*cores*length.Seconds() &&
		float64(b.dropped) > droppedShare*float64(b.ran+b.dropped) {
		next.exceeded = b.exceeded + 1
	}
	*b = next
	return b.exceeded
}
