package loop

import (
	"math"
	"slices"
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

	queued      bool          // it has a core, or waits for one
	batch       int           // ticks that it has yet to finish
	skip        int64         // ticks to leave out afterwards
	began, left time.Duration // of the tick in progress
	slice       time.Duration // since it got the core
}

// modelCore is a process that runs matches in turn, and preempts them after 10 ms as Go does.
type modelCore struct {
	governor Governor
	start    time.Time
	matches  []*modelMatch
	queue    []*modelMatch // the first ones have the cores

	stalled func(now time.Duration) bool // optional
	quota   time.Duration                // CPU time in each 100 ms; 0: unlimited
	used    time.Duration

	polls, overloaded int // in the last run
}

const modelStep = 50 * time.Microsecond

func newModel(cores int) *modelCore {
	return &modelCore{start: time.Now(), governor: Governor{cores: cores}}
}

// limit sets what takes CPU time away.
func (c *modelCore) limit(stalled func(time.Duration) bool, quota time.Duration) {
	c.stalled, c.quota = stalled, quota
	c.governor.SetQuota(quota.Seconds() / 0.1)
}

func (c *modelCore) add(count int, cost time.Duration) {
	for i := range count {
		due := time.Since(c.start) + time.Duration(i)*time.Second/30/time.Duration(count)
		c.matches = append(c.matches, &modelMatch{cost: cost, sched: schedule{hz: 30, base: due}})
	}
}

func (c *modelCore) setCost(cost time.Duration) {
	for _, m := range c.matches {
		m.cost = cost
	}
}

// run plays for some time, and returns the mean wait of a tick.
func (c *modelCore) run(length time.Duration) time.Duration {
	var waited, samples time.Duration
	c.polls, c.overloaded = 0, 0
	for _, m := range c.matches {
		m.ticks = 0
	}
	for now, end := time.Since(c.start), time.Since(c.start)+length; now < end; now += modelStep {
		if now%(100*time.Millisecond) == 0 {
			time.Sleep(now - time.Since(c.start))
			if c.used, c.polls = 0, c.polls+1; c.governor.Overloaded() {
				c.overloaded++
			}
		}
		if c.stalled != nil && c.stalled(now) || c.quota > 0 && c.used >= c.quota {
			continue
		}
		for _, m := range c.matches {
			if now%(5*modelStep) == 0 && !m.queued && m.sched.at(m.sched.next) <= now {
				m.queued, c.queue = true, append(c.queue, m)
			}
		}
		for i := min(c.governor.cores, len(c.queue)) - 1; i >= 0; i-- {
			m := c.queue[i]
			if m.batch == 0 {
				s := m.throttle.sample(now, &m.sched, 2)
				p := c.governor.stretch(c.start.Add(now), s)
				m.batch, _, m.skip = m.throttle.take(now, &m.sched, p, m.took > time.Second/30)
				m.began, m.left, waited, samples = now, m.cost, waited+s.wait, samples+1
			}
			if c.used += modelStep; m.work(now + modelStep) {
				continue
			}
			if c.queue, m.slice = slices.Delete(c.queue, i, i+1), 0; m.queued {
				c.queue = append(c.queue, m)
			}
		}
	}
	time.Sleep(100 * time.Millisecond)
	return waited / samples
}

// work uses a core until end, and reports whether the match keeps it.
func (m *modelMatch) work(end time.Duration) bool {
	m.slice += modelStep
	if m.left -= modelStep; m.left <= 0 {
		m.throttle.stepped(end-m.began, end)
		m.took += (min(end-m.began, 2*time.Second/30) - m.took) / 8
		m.began, m.left, m.ticks = end, m.cost, m.ticks+1
		if m.batch--; m.batch > 0 && m.throttle.busy >= governorWindow {
			m.batch, m.skip = 0, -int64(m.batch)
		}
		if m.batch == 0 {
			m.sched.next += m.skip
			m.queued = m.sched.at(m.sched.next) <= end
		}
	}
	return m.queued && m.slice < 10*time.Millisecond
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
		subtest(t, name, func(t *testing.T) {
			c := newModel(x.cores)
			c.limit(x.stalled, x.quota)
			c.add(x.matches, x.cost)
			if c.run(12 * time.Second); c.hz() < x.hz || c.overloaded > 0 || !c.governor.slowed.IsZero() {
				t.Errorf("%.1f Hz, overloaded in %d polls, slowed down: %v",
					c.hz(), c.overloaded, !c.governor.slowed.IsZero())
			}
		})
	}
}

// Whatever limits the CPU, an overload shows without a break, leaves most of that CPU in use, and ends with the load.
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
			wait := c.run(15 * time.Second)
			used := c.hz() * float64(x.matches) * x.cost.Seconds() / x.gets
			t.Logf("%.1f Hz, %.2f of the CPU, ticks wait %v", c.hz(), used, wait)
			if c.overloaded < c.polls || used < 0.6 || x.stalled == nil && used < 0.8 {
				t.Errorf("overloaded in %d of %d polls, %.2f of the CPU is used", c.overloaded, c.polls, used)
			}
			c.setCost(time.Duration(x.gets / 4 * float64(time.Second) / 30 / float64(x.matches)))
			c.run(8 * time.Second)
			if c.run(3 * time.Second); c.hz() < 28 || c.overloaded > 0 || c.governor.allowance > 0 {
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
				if burst < overloadAfter && c.overloaded > 0 {
					t.Errorf("overloaded in %d polls", c.overloaded)
				}
			})
		}
	}
}

// If the wait is as long at the greatest slowdown as it was before, the slowdown is undone.
func TestGovernorUndoesFutileSlowdown(t *testing.T) {
	bubble(t, func(t *testing.T) {
		var g Governor
		var p pace
		greatest := 0.0
		for range 600 {
			time.Sleep(10 * time.Millisecond)
			const wait = 40 * time.Millisecond
			p = g.stretch(time.Now(), tickSample{wait: wait, late: wait, demand: 0.01, players: 2})
			greatest = max(greatest, p.intervals)
		}
		if greatest < 4 || p.intervals != 1 || !g.Overloaded() {
			t.Errorf("intervals: at most %.1f, now %.1f; overloaded: %v", greatest, p.intervals, g.Overloaded())
		}
	})
}

// At twice and four times its capacity a core stays busy, its ticks wait little, and it recovers when the load drops.
func TestGovernorUnderOverload(t *testing.T) {
	for _, count := range []int{66, 132} {
		bubble(t, func(t *testing.T) {
			c := newModel(1)
			c.add(count, time.Millisecond)
			c.run(3 * time.Second)
			wait := c.run(10 * time.Second)
			busy := 0.0
			for _, m := range c.matches {
				busy += float64(m.ticks) * m.cost.Seconds() / 10
			}
			if wait > 20*time.Millisecond || busy < 2.0/3 || !c.governor.Overloaded() {
				t.Errorf("%d matches: ticks wait %v, the core is %.2f busy, overloaded: %v",
					count, wait, busy, c.governor.Overloaded())
			}
			c.matches = c.matches[:20]
			c.run(6 * time.Second)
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

// Matches that wait for their standbys leave the cores calm, but the overload is not over. It ends with the slowdown.
func TestGovernorCountsWaitingForStandbys(t *testing.T) {
	bubble(t, func(t *testing.T) {
		var g Governor
		play := func(length time.Duration, s tickSample) (p pace) {
			for range length / (10 * time.Millisecond) {
				time.Sleep(10 * time.Millisecond)
				s.demand, s.players = 0.01, 2
				p = g.stretch(time.Now(), s)
			}
			return p
		}
		play(500*time.Millisecond, tickSample{wait: 40 * time.Millisecond, late: 40 * time.Millisecond})
		if play(1500*time.Millisecond, tickSample{awaited: true}); !g.Overloaded() {
			t.Error("not overloaded")
		}
		if p := play(4*time.Second, tickSample{awaited: true}); p.limited {
			t.Error("slow standbys keep the governor active")
		}
	})
}

// limitedGovernor returns a governor that keeps an allowance for an hour.
func limitedGovernor(allowance float64) *Governor {
	return &Governor{start: time.Now().Add(time.Hour), allowance: allowance}
}

func TestMatchFollowsGovernor(t *testing.T) {
	for _, c := range []struct {
		demand float64 // times the allowance
		hz     float64
	}{{0.5, 30}, {2.5, 12}, {100, 30.0 / maxStretch}} {
		bubble(t, func(t *testing.T) {
			m, _ := startTest(t, func(cfg *Config) {
				cfg.Game = counterDef(func(*counter, *game.Tick) { time.Sleep(time.Millisecond) })
				cfg.Governor, cfg.Game.Unattended = limitedGovernor(0.03/c.demand), true
			})
			time.Sleep(time.Second)
			before := m.Tick()
			time.Sleep(100 * time.Second)
			if hz := float64(m.Tick()-before) / 100; math.Abs(hz/c.hz-1) > 0.05 {
				t.Errorf("at %v times its allowance the match runs at %v Hz, want %v", c.demand, hz, c.hz)
			}
		})
	}
}

// silentReplica is a standby that never acknowledges.
type silentReplica struct{}

func (silentReplica) Record(*journal.Record)    {}
func (silentReplica) Checkpoint(uint32, []byte) {}

// While CPU is short, a match does not run ahead of its standby, but it never stops altogether.
func TestLimitedMatchWaitsForStandby(t *testing.T) {
	bubble(t, func(t *testing.T) {
		m, _ := startTest(t, func(cfg *Config) {
			cfg.Governor, cfg.Replica, cfg.Game.Unattended = limitedGovernor(1), silentReplica{}, true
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
