package loop

import (
	"fmt"
	"math"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
)

// modelMatch is a match of two players at 30 Hz on a modelCore. It makes the decisions of Match.catchUp.
type modelMatch struct {
	cost     time.Duration
	sched    schedule
	throttle throttle
	took     time.Duration // as in load
	ticks    int

	state       modelState
	batch       int           // ticks that it has yet to finish
	kept        int64         // ticks to put back afterwards
	woken, turn time.Duration // when that batch was due, and when it began
	began, left time.Duration // of the tick in progress
	slice       time.Duration // since it got the core
}

type modelState int

const (
	modelSleeps modelState = iota
	modelWoken
	modelQueued // behind the head of its tickQueue
	modelHeads
	modelTicks
)

// modelCore is a process that runs goroutines in turn, and preempts them after 10 ms as Go does. It is its own
// CPUMeter.
type modelCore struct {
	governor Governor
	start    time.Time
	matches  []*modelMatch
	running  []*modelMatch // by core; nil: it is idle
	runnable []*modelMatch // nil stands for the reader of a link

	stalled func(now time.Duration) bool             // optional
	vary    func(now time.Duration) (factor float64) // of the cost of a tick; optional
	quota   time.Duration                            // CPU time in each 100 ms; 0: unlimited
	hidden  bool                                     // the meter knows neither of stalls nor of the quota
	hogged  bool                                     // another program takes all CPU time that is left
	used    time.Duration                            // of the quota

	now, measured  time.Duration
	busy, idle     time.Duration // since measured
	message, spent time.Duration // when the link's reader became runnable, 0 if it is not; CPU time in the last run

	polls, overloaded, short int           // in the last run
	linkWait                 time.Duration // the longest one
}

const modelStep = 50 * time.Microsecond

func newModel(cores int) *modelCore {
	c := &modelCore{start: time.Now(), governor: Governor{cores: cores}, running: make([]*modelMatch, cores)}
	c.governor.SetMeter(c)
	return c
}

func (c *modelCore) Measure() (used, available float64) {
	length := float64(c.now - c.measured)
	used, available = float64(c.busy)/length, float64(c.busy+c.idle)/length
	if c.quota > 0 {
		available = min(available, c.quota.Seconds()/0.1)
	}
	if c.hidden {
		available = math.Inf(1)
	}
	c.measured, c.busy, c.idle = c.now, 0, 0
	return used, available
}

// limit sets what takes CPU time away.
func (c *modelCore) limit(stalled func(time.Duration) bool, quota time.Duration) {
	c.stalled, c.quota = stalled, quota
}

func (c *modelCore) add(count int, cost time.Duration) {
	for i := range count {
		due := time.Since(c.start) + time.Duration(i)*time.Second/30/time.Duration(count)
		m := &modelMatch{cost: cost, sched: schedule{hz: 30, base: due}}
		m.throttle.queue, m.throttle.turn.head = c.governor.join(), make(chan struct{}, 1)
		c.matches = append(c.matches, m)
	}
}

func (c *modelCore) setCost(cost time.Duration) {
	for _, m := range c.matches {
		m.cost = cost
	}
}

// run plays for some time.
func (c *modelCore) run(length time.Duration) {
	c.polls, c.overloaded, c.short, c.linkWait, c.spent = 0, 0, 0, 0, 0
	for _, m := range c.matches {
		m.ticks = 0
	}
	end := time.Since(c.start) + length
	for c.now = time.Since(c.start); c.now < end; c.now += modelStep {
		if c.now%(100*time.Millisecond) == 0 {
			c.poll()
		}
		if c.stalled != nil && c.stalled(c.now) {
			continue
		}
		if c.now%(5*modelStep) == 0 {
			c.wake()
		}
		for core := range c.running {
			if c.quota > 0 && c.used >= c.quota || !c.work(core) {
				if !c.hogged {
					c.idle += modelStep
				}
				continue
			}
			c.used, c.busy, c.spent = c.used+modelStep, c.busy+modelStep, c.spent+modelStep
		}
	}
	time.Sleep(100 * time.Millisecond)
}

func (c *modelCore) poll() {
	time.Sleep(c.now - time.Since(c.start))
	if c.used, c.polls = 0, c.polls+1; c.governor.Overloaded() {
		c.overloaded++
	}
	if c.governor.short.Load() {
		c.short++
	}
}

// wake makes the matches runnable that are due, and the link's reader.
func (c *modelCore) wake() {
	for _, m := range c.matches {
		if m.state == modelSleeps && m.sched.at(m.sched.next) <= c.now {
			m.state, c.runnable = modelWoken, append(c.runnable, m)
		}
	}
	if c.message == 0 {
		c.message, c.runnable = c.now+1, append(c.runnable, nil)
	}
}

// work uses a core for one step, and reports false if it is idle.
func (c *modelCore) work(core int) bool {
	for c.running[core] == nil || c.running[core].state != modelTicks {
		if m := c.running[core]; m != nil {
			c.running[core] = c.prepare(m)
			continue
		}
		if len(c.runnable) == 0 {
			return false
		}
		if c.running[core], c.runnable = c.runnable[0], c.runnable[1:]; c.running[core] == nil {
			c.linkWait, c.message = max(c.linkWait, c.now-c.message), 0
		} else {
			c.running[core].slice = 0
		}
	}
	m := c.running[core]
	if m.left -= modelStep; m.left <= 0 {
		c.endTick(m, c.now+modelStep)
	}
	if m.slice += modelStep; m.state == modelSleeps {
		c.running[core] = nil
	} else if m.state == modelTicks && m.slice >= 10*time.Millisecond {
		c.running[core], c.runnable = nil, append(c.runnable, m)
	}
	return true
}

// prepare takes a match one step towards its ticks. It returns nil if the match gives its core up.
func (c *modelCore) prepare(m *modelMatch) *modelMatch {
	t, now := &m.throttle, c.start.Add(c.now)
	if m.state == modelWoken {
		m.woken = c.now
	}
	switch {
	case m.state == modelWoken && t.mustQueue(now, c.now-m.sched.at(m.sched.next), 2):
		if t.queue.enter(&t.turn, now); len(t.turn.head) == 0 {
			m.state = modelQueued
			return nil
		}
		m.state = modelHeads
		return m
	case m.state == modelHeads && len(t.turn.head) > 0:
		if <-t.turn.head; t.queue.mustYield(now) {
			c.runnable = append(c.runnable, m)
			return nil
		}
		return m
	case m.state == modelHeads:
		t.queue.advance()
		for _, next := range c.matches {
			if next.state == modelQueued && len(next.throttle.turn.head) > 0 {
				next.state, c.runnable = modelHeads, slices.Insert(c.runnable, 0, next) // Go runs it next
			}
		}
	}
	slow, late := m.took > time.Second/30, c.now >= m.sched.at(m.sched.next+1)
	var dropped int64
	m.batch, dropped, m.kept = t.take(m.woken, &m.sched, c.governor.short.Load(), slow)
	t.count(&c.governor, c.start, c.now, late || slow, dropped > 0, 2)
	m.state, m.turn = modelTicks, c.now
	c.beginTick(m, c.now)
	return m
}

func (c *modelCore) beginTick(m *modelMatch, now time.Duration) {
	if m.began, m.left = now, m.cost; c.vary != nil {
		m.left = time.Duration(float64(m.cost) * c.vary(now))
	}
}

func (c *modelCore) endTick(m *modelMatch, end time.Duration) {
	m.throttle.stepped(end-m.began, end)
	m.took += (min(end-m.began, 2*time.Second/30) - m.took) / 8
	if m.ticks, m.batch = m.ticks+1, m.batch-1; m.batch > 0 && end-m.turn < behindAfter {
		c.beginTick(m, end)
		return
	}
	m.sched.next -= int64(m.batch) + m.kept
	if m.state = modelSleeps; m.sched.at(m.sched.next) <= end {
		m.state = modelWoken
	}
}

// share returns how much of so many cores the last run has used.
func (c *modelCore) share(cores float64) float64 {
	return c.spent.Seconds() / float64(c.polls) * 10 / cores
}

// hz returns the mean tick rate in the last run.
func (c *modelCore) hz() float64 {
	ticks := 0
	for _, m := range c.matches {
		ticks += m.ticks
	}
	return float64(ticks) / float64(len(c.matches)) / float64(c.polls) * 10
}

// every stalls a process for some milliseconds of each period.
func every(period, stall time.Duration) func(time.Duration) bool {
	return func(now time.Duration) bool { return now%(period*time.Millisecond) < stall*time.Millisecond }
}

// randomly stalls a process half of the time, for up to 120 ms at once.
func randomly() func(time.Duration) bool {
	var random game.Rand
	var until time.Duration
	stalled := false
	return func(now time.Duration) bool {
		if now >= until {
			stalled, until = !stalled, now+time.Duration(random.Uint64()%120)*time.Millisecond
		}
		return stalled
	}
}

// subtest runs a case in virtual time, so that its failure does not end the other cases.
func subtest(t *testing.T, name string, f func(*testing.T)) {
	t.Run(name, func(t *testing.T) { bubble(t, f) })
}

// A process that gets the CPU it needs is not slowed down, however unevenly it gets it.
func TestGovernorIgnoresStalls(t *testing.T) {
	const ms = time.Millisecond
	for name, x := range map[string]struct {
		cores, matches int
		cost, quota    time.Duration
		stalled        func(time.Duration) bool
		hz             float64 // below 30 where the backlog is longer than maxCatchUp ticks
	}{
		"90 in 200":          {1, 4, 2 * ms, 0, every(200, 90), 29.5},
		"50 in 100":          {2, 2, ms / 2, 0, every(100, 50), 29.5},
		"90 in 100":          {1, 4, ms / 2, 0, every(100, 90), 29.5},
		"5 in 10":            {1, 10, ms, 0, every(10, 5), 29.5},
		"little room":        {1, 15, ms, 0, every(200, 90), 29.5},
		"busy, 150 in 1000":  {1, 25, ms, 0, every(1000, 150), 28},
		"300 in 500":         {2, 10, ms, 0, every(500, 300), 16},
		"2 s in 3":           {1, 20, ms, 0, every(3000, 2000), 9},
		"long ticks":         {2, 2, 12 * ms, 0, every(200, 90), 29.5},
		"random":             {2, 16, ms, 0, randomly(), 29},
		"quota with room":    {2, 10, ms, 40 * ms, nil, 29.5},
		"quota and stalls":   {2, 8, ms, 50 * ms, every(230, 70), 29.5},
		"quota, one match":   {2, 1, 12 * ms, 50 * ms, nil, 29.5},
		"quota, two":         {2, 2, 4 * ms, 30 * ms, nil, 29.5},
		"quota, one, stalls": {2, 1, 8 * ms, 50 * ms, every(200, 90), 29.5},
		"one slow match":     {2, 1, 65 * ms, 0, every(200, 20), 13},
		"one large match":    {1, 1, 28 * ms, 0, every(3000, 150), 29},
		"two large matches":  {2, 2, 30 * ms, 0, every(3000, 150), 29},
		"quota, large match": {2, 1, 28 * ms, 100 * ms, every(3000, 150), 29},
		"two share a core":   {1, 2, 14 * ms, 0, every(3000, 150), 29},
		"four share a core":  {1, 4, 7 * ms, 0, every(3000, 150), 29},
		"four share two":     {2, 4, 14 * ms, 0, every(3000, 150), 29},
		"eight share a core": {1, 8, 3400 * time.Microsecond, 0, every(3000, 150), 29},
		"drops, one core":    {1, 4, 5 * ms, 0, every(1010, 250), 26},
		"drops, two cores":   {2, 8, 5 * ms, 0, every(770, 230), 26},
		"drops, many":        {2, 16, 2 * ms, 0, every(1000, 250), 26},
		"many nearly fill":   {1, 28, ms, 0, every(3000, 150), 29},
	} {
		for _, hogged := range []bool{false, true} {
			subtest(t, fmt.Sprint(name, ", busy neighbour: ", hogged), func(t *testing.T) {
				c := newModel(x.cores)
				c.limit(x.stalled, x.quota)
				c.add(x.matches, x.cost)
				c.hogged = hogged && x.cost < time.Second/30 // else it is slow, and no core is idle
				if c.run(12 * time.Second); c.hz() < x.hz || c.overloaded > 0 {
					t.Errorf("%.1f Hz, overloaded in %d polls", c.hz(), c.overloaded)
				}
			})
		}
	}
}

// Whatever limits the CPU, an overload shows without a break, leaves no CPU idle, and ends with the load.
func TestGovernorShowsOverload(t *testing.T) {
	const ms = time.Millisecond
	for name, x := range map[string]struct {
		cores, matches int
		cost, quota    time.Duration
		stalled        func(time.Duration) bool
		gets           float64 // cores
	}{
		"slight":                  {1, 37, ms, 0, nil, 1},
		"twelvefold":              {1, 80, 5 * ms, 0, nil, 1},
		"quota":                   {2, 30, ms, 50 * ms, nil, 0.5},
		"quota, slight":           {2, 20, ms, 50 * ms, nil, 0.5},
		"small quota":             {2, 8, ms, 10 * ms, nil, 0.1},
		"quota, few matches":      {2, 3, 10 * ms, 30 * ms, nil, 0.3},
		"quota, two matches":      {2, 2, 10 * ms, 30 * ms, nil, 0.3},
		"quota, two, slight":      {2, 2, 10 * ms, 50 * ms, nil, 0.5},
		"quota, one match":        {2, 1, 20 * ms, 30 * ms, nil, 0.3},
		"quota, one slow match":   {2, 1, 65 * ms, 50 * ms, nil, 0.5},
		"quota of one core":       {2, 1, 65 * ms, 100 * ms, nil, 1},
		"stalls":                  {1, 30, ms, 0, every(200, 90), 0.55},
		"random stalls":           {2, 60, ms, 0, randomly(), 1},
		"one match, slight":       {1, 1, 35 * ms, 0, nil, 1},
		"one match, twofold":      {1, 1, 65 * ms, 0, nil, 1},
		"one match per core":      {4, 4, 40 * ms, 0, nil, 4},
		"three share two cores":   {2, 3, 23 * ms, 0, nil, 2},
		"twelve share eight":      {8, 12, 24 * ms, 0, nil, 8},
		"two matches, stalls":     {2, 2, 26 * ms, 0, every(200, 90), 1.1},
		"two matches, 1.5 cores":  {2, 2, 29 * ms, 150 * ms, nil, 1.5},
		"two matches, slight":     {2, 2, 35 * ms, 0, nil, 2},
		"ticks of 20 ms":          {2, 6, 20 * ms, 0, nil, 2},
		"ticks of 65 ms":          {2, 6, 65 * ms, 0, nil, 2},
		"ticks of 65 ms, 1 core":  {1, 6, 65 * ms, 0, nil, 1},
		"ticks of 65 ms, starved": {2, 6, 65 * ms, 0, every(20, 17), 0.3},
		"ticks of 65 ms, stalls":  {2, 6, 65 * ms, 0, every(20, 10), 1},
	} {
		subtest(t, name, func(t *testing.T) {
			c := newModel(x.cores)
			c.limit(x.stalled, x.quota)
			c.add(x.matches, x.cost)
			c.run(5 * time.Second)
			c.run(15 * time.Second)
			used := c.hz() * float64(x.matches) * x.cost.Seconds() / x.gets
			t.Logf("%.1f Hz, %.2f of the CPU, the link waits %v", c.hz(), used, c.linkWait)
			if c.overloaded < c.polls || used < 0.9 || x.stalled == nil && used < 0.98 {
				t.Errorf("overloaded in %d of %d polls, %.2f of the CPU is used", c.overloaded, c.polls, used)
			}
			c.setCost(time.Duration(x.gets / 4 * float64(time.Second) / 30 / float64(x.matches)))
			c.run(8 * time.Second)
			if c.run(3 * time.Second); c.hz() < 28 || c.overloaded > 0 || c.short > 0 {
				t.Errorf("afterwards: %.1f Hz, overloaded in %d polls", c.hz(), c.overloaded)
			}
		})
	}
}

// A burst of work, such as many joins at once, slows matches down for little longer than it lasts.
func TestGovernorRecoversFromBurst(t *testing.T) {
	const ms = time.Millisecond
	for name, x := range map[string]struct {
		cores, matches int
		cost           time.Duration
	}{
		"one match":    {1, 1, 28 * ms},
		"two cores":    {2, 2, 28 * ms},
		"four matches": {1, 4, 6 * ms},
		"many matches": {1, 25, ms},
	} {
		for _, burst := range []time.Duration{400 * ms, 800 * ms, 2 * time.Second} {
			subtest(t, name+"/"+burst.String(), func(t *testing.T) {
				c := newModel(x.cores)
				c.add(x.matches, x.cost)
				c.run(2 * time.Second)
				c.setCost(3 * x.cost)
				c.run(burst)
				c.setCost(x.cost)
				c.run(time.Second)
				if c.run(time.Second); c.hz() < 29 {
					t.Errorf("%.1f Hz from 1 s to 2 s after the burst", c.hz())
				}
				if burst < time.Second && c.overloaded > 0 {
					t.Errorf("overloaded in %d polls", c.overloaded)
				}
			})
		}
	}
}

// A limit that the meter does not know of, as on a system that tells no idle time, shows in the queues.
func TestGovernorShowsHiddenLimits(t *testing.T) {
	for name, limit := range map[string]func(*modelCore){
		"quota":      func(c *modelCore) { c.limit(nil, 50*time.Millisecond) },
		"neighbours": func(c *modelCore) { c.limit(every(9, 6), 0) },
		"no meter":   func(c *modelCore) { c.limit(every(9, 6), 0); c.governor.SetMeter(nil) },
	} {
		subtest(t, name, func(t *testing.T) {
			c := newModel(2)
			limit(c)
			c.hidden = true
			c.add(30, time.Millisecond)
			c.run(5 * time.Second)
			if c.run(10 * time.Second); c.overloaded < c.polls {
				t.Errorf("overloaded in %d of %d polls", c.overloaded, c.polls)
			}
		})
	}
}

// Without a meter, one match that is behind uses up a quota of one core, but not a larger one.
func TestGovernorCountsQuotaWithoutMeter(t *testing.T) {
	for quota, want := range map[float64]bool{0: false, 1: true, 2: false} {
		bubble(t, func(t *testing.T) {
			g := &Governor{cores: 4}
			g.SetQuota(quota)
			startSleepers(t, g, 1, 50*time.Millisecond)
			if time.Sleep(4 * time.Second); g.Overloaded() != want {
				t.Errorf("with a quota of %v cores, overloaded: %v", quota, !want)
			}
		})
	}
}

// A quota that is lowered and raised again is followed.
func TestGovernorFollowsQuota(t *testing.T) {
	bubble(t, func(t *testing.T) {
		c := newModel(2)
		c.add(1, 20*time.Millisecond)
		for _, quota := range []time.Duration{100, 30, 150, 40} {
			c.quota = quota * time.Millisecond
			c.run(5 * time.Second)
			if c.run(3 * time.Second); c.overloaded != c.polls && quota < 60 || c.overloaded > 0 && quota > 60 {
				t.Errorf("%d ms of 100: overloaded in %d of %d polls", quota, c.overloaded, c.polls)
			}
		}
	})
}

// However the cost of a tick changes, matches lose only the ticks for which there is no CPU time, links are served, and
// the node is overloaded only if the load lasts.
func TestGovernorWithChangingCost(t *testing.T) {
	const second = time.Second
	var random game.Rand
	noise := func(time.Duration) float64 { return float64(1+random.Uint64()%199) / 100 }
	square := func(period time.Duration, low, high float64) func(time.Duration) float64 {
		return func(now time.Duration) float64 { return low + (high-low)*float64(2*(now%period)/period) }
	}
	wave := func(now time.Duration) float64 { return 1 + 0.9*math.Sin(now.Seconds()) }
	for name, x := range map[string]struct {
		load       float64 // share of the cores at a factor of 1
		vary       func(time.Duration) float64
		hz         float64 // with the ticks that fit, if none is ever made up for
		overloaded [2]int  // least and most of 240 polls
	}{
		"noise with room": {0.8, noise, 29.9, [2]int{0, 0}},
		"noise":           {2, noise, 14.7, [2]int{215, 240}},
		"fast square":     {1, square(second/2, 0.2, 1.5), 24.9, [2]int{0, 0}},
		"square":          {1, square(2*second, 0.25, 2), 22.4, [2]int{0, 0}},
		"slow square":     {1, square(12*second, 0.25, 2), 22.4, [2]int{80, 130}},
		"always too much": {1, square(2*second, 1.5, 6), 12.2, [2]int{210, 240}},
		"wave":            {1, wave, 24.5, [2]int{60, 180}},
	} {
		for _, cores := range []int{1, 4} {
			subtest(t, fmt.Sprint(name, ", cores: ", cores), func(t *testing.T) {
				c := newModel(cores)
				c.add(20*cores, time.Duration(x.load*float64(second)/30/20))
				c.vary = x.vary
				c.run(24 * second)
				if c.hz() < x.hz || c.linkWait > 100*time.Millisecond ||
					c.overloaded < x.overloaded[0] || c.overloaded > x.overloaded[1] {
					t.Errorf("%.1f Hz, the link waits %v, overloaded in %d polls", c.hz(), c.linkWait, c.overloaded)
				}
			})
		}
	}
}

// At twice and four times its capacity a core stays busy, its links wait little, and it recovers when the load drops.
func TestGovernorUnderOverload(t *testing.T) {
	for _, count := range []int{66, 132} {
		bubble(t, func(t *testing.T) {
			c := newModel(1)
			c.add(count, time.Millisecond)
			if c.run(13 * time.Second); c.linkWait > 20*time.Millisecond || c.share(1) < 0.99 || !c.governor.Overloaded() {
				t.Errorf("%d matches: the link waits %v, the core is %.2f busy, overloaded: %v",
					count, c.linkWait, c.share(1), c.governor.Overloaded())
			}
			c.setCost(20 * time.Millisecond / time.Duration(count))
			c.run(4 * time.Second)
			if c.run(time.Second); c.matches[0].ticks < 29 || c.governor.Overloaded() {
				t.Errorf("%d matches, afterwards: %d Hz, overloaded: %v",
					count, c.matches[0].ticks, c.governor.Overloaded())
			}
		})
	}
}

// Expensive matches give way to cheap ones, and the node still takes new matches.
func TestGovernorSlowsExpensiveMatchesFirst(t *testing.T) {
	bubble(t, func(t *testing.T) {
		c := newModel(1)
		c.add(100, 50*time.Microsecond)
		c.add(10, 6*time.Millisecond)
		c.run(3 * time.Second)
		c.run(10 * time.Second)
		cheap, expensive := c.matches[0].ticks/10, c.matches[100].ticks/10
		if cheap < 29 || expensive > 15 || c.governor.Overloaded() {
			t.Errorf("cheap matches run at %d Hz and expensive ones at %d Hz, overloaded: %v",
				cheap, expensive, c.governor.Overloaded())
		}
	})
}

// The node stays open without a break while a few heavy matches are slowed down, again and again, for the others.
func TestGovernorDoesNotFlapBesideHeavyMatches(t *testing.T) {
	bubble(t, func(t *testing.T) {
		c := newModel(2)
		c.add(20, 50*time.Microsecond)
		c.add(2, 65*time.Millisecond)
		c.run(5 * time.Second)
		if c.run(20 * time.Second); c.overloaded > 0 {
			t.Errorf("overloaded in %d of %d polls", c.overloaded, c.polls)
		}
	})
}

// A match that is too slow for one core does not close a node that has CPU left beside it.
func TestGovernorIgnoresSlowMatch(t *testing.T) {
	bubble(t, func(t *testing.T) {
		c := newModel(2)
		c.add(3, 6*time.Millisecond)
		c.add(1, 65*time.Millisecond)
		if c.run(10 * time.Second); c.matches[0].ticks < 295 || c.overloaded > 0 {
			t.Errorf("%d ticks of a light match, overloaded in %d polls", c.matches[0].ticks, c.overloaded)
		}
	})
}

func TestGovernorIgnoresPauses(t *testing.T) {
	bubble(t, func(t *testing.T) {
		c := newModel(1)
		c.add(20, time.Millisecond)
		for range 5 {
			c.run(time.Second)
			time.Sleep(time.Second)
			if c.run(time.Second); c.matches[0].ticks < 29 {
				t.Fatalf("%d ticks in the second after a pause", c.matches[0].ticks)
			}
		}
	})
}

// A node whose matches have all ended takes new ones again.
func TestGovernorRecoversWithoutMatches(t *testing.T) {
	bubble(t, func(t *testing.T) {
		c := newModel(1)
		c.add(100, time.Millisecond)
		if c.run(5 * time.Second); !c.governor.Overloaded() {
			t.Fatal("not overloaded")
		}
		if time.Sleep(2 * overloadFor); c.governor.Overloaded() {
			t.Error("still overloaded")
		}
	})
}

// fixedMeter is a CPUMeter of one core, of which so much is used.
type fixedMeter float64

func (m fixedMeter) Measure() (used, available float64) { return float64(m), 1 }

// startSleepers starts matches whose ticks block for some time.
func startSleepers(t *testing.T, g *Governor, count int, took time.Duration) (all []*Match) {
	for range count {
		m, _ := startTest(t, func(cfg *Config) {
			cfg.Game = counterDef(func(*counter, *game.Tick) { time.Sleep(took) })
			cfg.Governor, cfg.Game.Unattended = g, true
		})
		all = append(all, m)
	}
	return all
}

// Ticks that are late, but leave the cores idle, wait neither for each other nor for the governor.
func TestGovernorSlowsNothingWhileIdle(t *testing.T) {
	bubble(t, func(t *testing.T) {
		g := &Governor{cores: 1, meter: fixedMeter(0.1)}
		slow, quick := startSleepers(t, g, 20, 50*time.Millisecond), startSleepers(t, g, 20, 20*time.Millisecond)
		time.Sleep(10 * time.Second)
		for i := range slow {
			if slow[i].Tick() < 199 || quick[i].Tick() < 299 || g.Overloaded() || g.short.Load() {
				t.Fatalf("%d slow and %d quick ticks, overloaded: %v", slow[i].Tick(), quick[i].Tick(), g.Overloaded())
			}
		}
	})
}

// Matches count only while they tick.
func TestGovernorForgetsMatches(t *testing.T) {
	bubble(t, func(t *testing.T) {
		g := &Governor{cores: 1, meter: fixedMeter(1)}
		all := startSleepers(t, g, 2, 50*time.Millisecond)
		if time.Sleep(4 * time.Second); !g.Overloaded() {
			t.Fatal("not overloaded")
		}
		stop(all[0])
		all[1].Freeze(0, func(uint32) {})
		if time.Sleep(2 * overloadFor); g.Overloaded() || g.short.Load() || g.load != (headcount{}) {
			t.Errorf("overloaded: %v, with %+v", g.Overloaded(), g.load)
		}
		all[1].Retire(OverMoved, "")
	})
}

// Matches that wait for their standbys are behind. They stop waiting when that leaves the CPU idle.
func TestGovernorCountsWaitingForStandbys(t *testing.T) {
	bubble(t, func(t *testing.T) {
		g := limitedGovernor()
		m, _ := startTest(t, func(cfg *Config) {
			cfg.Governor, cfg.Replica, cfg.Game.Unattended = g, silentReplica{}, true
		})
		if time.Sleep(4 * time.Second); !g.Overloaded() {
			t.Error("not overloaded")
		}
		g.SetMeter(fixedMeter(0.5))
		time.Sleep(time.Second)
		before := m.Tick()
		if time.Sleep(time.Second); m.Tick()-before < 29 || g.short.Load() {
			t.Errorf("a slow standby holds the match at %d Hz", m.Tick()-before)
		}
	})
}

// limitedGovernor returns a governor that is short of CPU, because of a match of one player that stays behind.
func limitedGovernor() *Governor {
	g := &Governor{meter: fixedMeter(1), load: headcount{1, 1, 1}}
	g.short.Store(true)
	return g
}

// On the real scheduler, a goroutine gets the core after a few of the ticks that queue, and those start by their rank.
func TestTickQueueYields(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	const count = 60
	var q tickQueue
	var all sync.WaitGroup
	var started, misplaced atomic.Int32
	begin := time.Now()
	q.enter(&turn{head: make(chan struct{}, 1)}, begin)
	for i := range int32(count) {
		all.Go(func() {
			q.wait(&turn{rank: begin.Add(-time.Duration(i)), head: make(chan struct{}, 1)}, nil)
			if started.Add(1) != count-i {
				misplaced.Add(1) // by a preemption
			}
			for start := time.Now(); time.Since(start) < time.Millisecond; {
				continue
			}
		})
	}
	for queued := 0; queued < count; runtime.Gosched() {
		q.mu.Lock()
		queued = len(q.waiting)
		q.mu.Unlock()
	}
	q.advance()
	most := int32(0)
	for seen := int32(0); seen < count; runtime.Gosched() {
		now := started.Load()
		most, seen = max(most, now-seen), now
	}
	if all.Wait(); most > count/3 || misplaced.Load() > count/2 || q.busy.Load() {
		t.Errorf("%d ticks in a row, %d out of order, busy: %v", most, misplaced.Load(), q.busy.Load())
	}
}

// A match that waits for its turn still answers, and can be retired.
func TestQueuedMatchAnswers(t *testing.T) {
	bubble(t, func(t *testing.T) {
		g := &Governor{cores: 1}
		m := startSleepers(t, g, 1, 0)[0]
		wait(2)
		q := g.join()
		q.enter(&turn{head: make(chan struct{}, 1)}, time.Now())
		before := m.Tick()
		wait(5)
		ok(t, m.Look(func(uint32, game.Match) {}))
		m.Retire(OverMoved, "")
		if <-m.Done(); m.Tick() != before || len(q.waiting) > 0 {
			t.Errorf("%d ticks out of turn, %d wait", m.Tick()-before, len(q.waiting))
		}
	})
}

// silentReplica is a standby that never acknowledges.
type silentReplica struct{}

func (silentReplica) Record(*journal.Record)    {}
func (silentReplica) Checkpoint(uint32, []byte) {}

// While CPU is short, a match does not run ahead of its standby, but it never stops altogether.
func TestLimitedMatchWaitsForStandby(t *testing.T) {
	bubble(t, func(t *testing.T) {
		m, _ := startTest(t, func(cfg *Config) {
			cfg.Governor, cfg.Replica, cfg.Game.Unattended = limitedGovernor(), silentReplica{}, true
		})
		time.Sleep(2 * time.Second)
		before := m.Tick()
		if before < 4 || before > 7 {
			t.Errorf("%d ticks in 2 s without an acknowledgement", before)
		}
		m.Release(Solo)
		if time.Sleep(time.Second); m.Tick()-before < 29 {
			t.Errorf("%d ticks in the second after a release", m.Tick()-before)
		}
	})
}
