package replaycost

import (
	"math/rand/v2"
	"testing"
	"time"
)

const (
	µs = time.Microsecond
	ms = time.Millisecond
)

// match is what a match costs. Times are of one tick.
type match struct {
	hz                int
	logic, diff, load time.Duration
	rate              int // bytes of differences a second
	size, growth      int // bytes of the state, and more in each second
	free              int // seats of ten
	lossy, scripted   bool
	reach             Reach

	logicAt func(tick int) time.Duration // replaces logic
	extraAt func(tick int) int           // is added to size
}

// outcome is what a Rule has done with a match.
type outcome struct {
	switched time.Duration // when; 0: never
	spent    time.Duration // on samples and loads
	loads    int
}

// play drives a Rule as a Meter does. slowed returns how long some work takes on the machine.
func (m match) play(length time.Duration, slowed func(time.Duration) time.Duration) (o outcome) {
	r := newRule(m.hz, m.load, m.scripted)
	r.reach = m.reach
	for tick := 1; tick <= int(length.Seconds())*m.hz; tick++ {
		logic := m.logic
		if m.logicAt != nil {
			logic = m.logicAt(tick)
		}
		size := m.size + m.growth*tick/m.hz
		if m.extraAt != nil {
			size += m.extraAt(tick)
		}
		switch r.Tick(slowed(logic), size) {
		case sample:
			o.spent += m.diff
			r.Sampled(m.rate/m.hz, slowed(m.diff), 10-m.free, 10)
		case Load:
			o.spent, o.loads = o.spent+m.load, o.loads+1
			r.Loaded(slowed(m.load), !m.lossy)
		case Switch:
			o.switched = time.Duration(tick) * time.Second / time.Duration(m.hz)
			return o
		}
	}
	return o
}

func quiet(d time.Duration) time.Duration { return d }

// busy is a machine that takes the core away for up to 20 ms, on average after each 4 ms of work.
func busy(seed uint64) func(time.Duration) time.Duration {
	rng := rand.New(rand.NewPCG(seed, 0))
	return func(d time.Duration) time.Duration {
		if rng.Int64N(int64(4*ms)) < int64(d) {
			d += time.Duration(rng.Int64N(int64(20 * ms)))
		}
		return d
	}
}

var heavy = match{hz: 30, logic: 1400 * µs, diff: 15 * µs, load: 50 * µs, rate: 26_000, size: 4000}

func (m match) with(change func(*match)) match {
	change(&m)
	return m
}

func TestExpensiveLogicSwitchesWithinSeconds(t *testing.T) {
	for name, m := range map[string]match{
		"heavy":      heavy,
		"physics":    {hz: 30, logic: 200 * µs, diff: 10 * µs, load: 40 * µs, rate: 16_000, size: 2000},
		"fast core":  {hz: 30, logic: 55 * µs, diff: 13 * µs, load: 95 * µs, rate: 17_000, size: 2000},
		"in engine":  heavy.with(func(m *match) { m.scripted = true }),
		"one player": heavy.with(func(m *match) { m.free = 9 }),
		"slow New":   heavy.with(func(m *match) { m.logic, m.load = 12*ms, 20*ms }),
		"5 Hz":       heavy.with(func(m *match) { m.hz = 5 }),
		"128 Hz":     heavy.with(func(m *match) { m.hz = 128 }),
		"every fifth tick": heavy.with(func(m *match) {
			m.logicAt = func(tick int) time.Duration { return time.Duration(1-min(1, tick%5)) * 5 * ms }
		}),
	} {
		if at := m.play(time.Minute, quiet).switched; at < 4*time.Second || at > 7*time.Second {
			t.Errorf("%s: switched after %v", name, at)
		}
		for seed := range uint64(20) {
			if m.play(time.Minute, busy(seed)).switched == 0 {
				t.Errorf("%s, seed %d: no switch on a busy machine", name, seed)
			}
		}
	}
}

func TestOtherMatchesKeepTheReplayAndPayLittle(t *testing.T) {
	const length = time.Hour
	for name, c := range map[string]struct {
		match
		share float64 // of a core that the decision may take
	}{
		"light":                   {match{hz: 30, logic: 30 * µs, diff: 2 * µs, load: 10 * µs, rate: 26_000}, 0},
		"light in an engine":      {match{hz: 30, logic: 300 * µs, diff: 2 * µs, rate: 500, scripted: true}, 0},
		"shooter":                 {match{hz: 60, logic: 500 * µs, diff: 100 * µs, rate: 660_000, size: 6e4}, 0.0001},
		"shooter with one player": {match{hz: 60, logic: 150 * µs, diff: 14 * µs, rate: 40_000, free: 9}, 0.0001},
		"just over":               {heavy.with(func(m *match) { m.rate = 70_000 }), 0.0001},
		"slow differences":        {heavy.with(func(m *match) { m.diff, m.size = 900*µs, 200_000 }), 0.0005},
		"large state":             {heavy.with(func(m *match) { m.size = 1 << 20 }), 0},
		"growing state":           {heavy.with(func(m *match) { m.growth = 2000 }), 0},
		"slow load":               {heavy.with(func(m *match) { m.load = 5 * ms }), 0.0005},
		"very slow load":          {heavy.with(func(m *match) { m.load = 2 * time.Second }), 0.002},
		"lossy load":              {heavy.with(func(m *match) { m.lossy = true }), 0.00001},
		"a slow tick each second": {heavy.with(func(m *match) {
			m.logicAt = func(tick int) time.Duration { return 10*µs + time.Duration(1-min(1, tick%30))*200*ms }
		}), 0},
	} {
		t.Run(name, func(t *testing.T) {
			if o := c.play(length, quiet); o.switched != 0 || o.spent.Seconds() > c.share*length.Seconds() {
				t.Errorf("%+v", o)
			}
		})
	}
}

func TestLimitsFollowTheSavingOnlyNearby(t *testing.T) {
	for name, c := range map[string]struct {
		match
		switches bool
	}{
		"survival game": {match{hz: 30, logic: ms, diff: 100 * µs, rate: 200_000, size: 1e5, scripted: true}, true},
		"large state":   {heavy.with(func(m *match) { m.size, m.diff = 600_000, 300*µs }), true},
		"larger state":  {heavy.with(func(m *match) { m.size, m.diff = 800_000, 300*µs }), false},
		"huge state":    {heavy.with(func(m *match) { m.size, m.logic = 3<<20, 20*ms }), false},
		"huge rate":     {heavy.with(func(m *match) { m.rate, m.logic = 2*maxNearRate, 20*ms }), false},
		"small saving":  {match{hz: 30, logic: 100 * µs, diff: 10 * µs, rate: 100_000}, false},
		"no saving":     {heavy.with(func(m *match) { m.rate, m.diff = 70_000, 600*µs }), false},
		"slow load":     {heavy.with(func(m *match) { m.load = 20 * ms }), true},
		"slower load":   {heavy.with(func(m *match) { m.load = 50 * ms }), false},
		"in an engine":  {match{hz: 30, logic: 400 * µs, diff: 20 * µs, rate: 70_000, scripted: true}, true},
		"light script":  {match{hz: 30, logic: 100 * µs, diff: 5 * µs, rate: 3000, scripted: true}, true},
		"idle script":   {match{hz: 30, logic: µs, diff: µs, rate: 300, scripted: true}, false},
	} {
		if o := c.play(10*time.Minute, quiet); o.switched != 0 {
			t.Errorf("%s: switched between zones", name)
		}
		c.reach = Near
		at := c.play(10*time.Minute, quiet).switched
		if (at != 0) != c.switches || c.switches && (at < 4*time.Second || at > 7*time.Second) {
			t.Errorf("%s: switched after %v", name, at)
		}
	}
}

// The sizes are those of a survival game, whose players and history add 35 kB, and whose messages come and go.
func TestOnlyLastingGrowthKeepsTheReplay(t *testing.T) {
	for _, joined := range []int{12, 60, 300} { // the tick by which all have
		for seed := range uint64(20) {
			rng := rand.New(rand.NewPCG(seed, 0))
			m := match{hz: 30, logic: 1100 * µs, diff: 140 * µs, rate: 400_000, size: 88_000, reach: Near}
			m.extraAt = func(tick int) int { return 35_000*min(tick, joined)/joined + rng.IntN(3)*2000 + rng.IntN(300) }
			settled := time.Duration(joined) * time.Second / 30
			if at := m.play(time.Minute, quiet).switched; at == 0 || at > settled+6*time.Second {
				t.Errorf("joined by tick %d, seed %d: switched after %v", joined, seed, at)
			}
			m.growth = 5000
			if at := m.play(time.Hour, quiet).switched; at != 0 {
				t.Errorf("joined by tick %d, seed %d: a growing state switched after %v", joined, seed, at)
			}
		}
	}
}

func TestLightMatchesSwitchForTheOverhead(t *testing.T) {
	duel := match{hz: 30, logic: 4 * µs, diff: µs, load: 20 * µs, rate: 2000, size: 300}
	for name, c := range map[string]struct {
		match
		disk, standby bool // it switches with those
	}{
		"in Go":            {duel, true, false},
		"in an engine":     {duel.with(func(m *match) { m.scripted = true }), true, true},
		"slow differences": {duel.with(func(m *match) { m.diff = 4 * µs }), false, false},
		"slow load":        {duel.with(func(m *match) { m.load = ms }), false, false},
		"large level":      {duel.with(func(m *match) { m.load = 50 * ms }), false, false},
		"large, in engine": {duel.with(func(m *match) { m.load, m.scripted = 4*ms, true }), false, false},
	} {
		for reach, want := range map[Reach]bool{Disk: c.disk, Near: c.standby, Far: false} {
			c.reach = reach
			o := c.play(time.Hour, quiet)
			wasteful := o.spent > 3600*30*(c.logic+engineOverhead)/8 || c.load > 10*ms && o.loads > 0
			if (o.switched != 0) != want || wasteful {
				t.Errorf("%s, reach %d: %+v", name, reach, o)
			}
		}
	}
}

func TestGrowthInStepsKeepsTheReplay(t *testing.T) {
	for _, period := range []int{30, 60, 90, 110} { // ticks
		for phase := range period {
			m := heavy
			m.extraAt = func(tick int) int { return (tick + phase) / period * period * 4000 / m.hz }
			if at := m.play(10*time.Minute, quiet).switched; at != 0 {
				t.Errorf("period %d, phase %d: switched after %v", period, phase, at)
			}
		}
	}
}

// Otherwise it would keep its differences when its standby moves to another zone.
func TestALightScriptSwitchesOnlyForItsZone(t *testing.T) {
	for logic, want := range map[time.Duration]bool{100 * µs: true, ms: false} {
		r := newRule(30, 0, true)
		r.reach = Near
		for range 150 {
			if r.Tick(logic, 1000) == sample {
				r.Sampled(100, 5*µs, 2, 2)
			}
		}
		if r.step != Load || r.onlyNearby(50*µs) != want {
			t.Errorf("with %v of logic, the step is %d, and onlyNearby is %t", logic, r.step, r.onlyNearby(50*µs))
		}
	}
}

func TestABusyMachineDoesNotSwitchLightMatches(t *testing.T) {
	light := match{hz: 30, logic: minLogic * 3 / 4, diff: 2 * µs, load: 10 * µs, rate: 5000, size: 1000}
	for seed := range uint64(40) {
		light.reach = []Reach{Far, Near}[seed%2]
		if o := light.play(time.Hour, busy(seed)); o != (outcome{}) {
			t.Errorf("seed %d: %+v", seed, o)
		}
	}
}

func TestAMatchSwitchesAfterItsLobby(t *testing.T) {
	m := heavy
	m.logicAt = func(tick int) time.Duration { return time.Duration(min(1, tick/(600*m.hz))) * m.logic }
	if at := m.play(time.Hour, quiet).switched - 10*time.Minute; at < 4*time.Second || at > 5*time.Second {
		t.Errorf("switched %v after the lobby", at)
	}
}
