package replaycost

import (
	"math"
	"time"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/loop"
)

// checkEvery is the time between two checks of a match that has switched. Each costs about three ticks of its logic.
const checkEvery = 10 * time.Second

// maxStrikes is the number of reports after which a match has outgrown differences. Within a zone, the limits follow
// its logic, which may become heavy just before one of them, as at the end of a lobby.
const maxStrikes = 2

// A Change is what a Meter asks of its caller.
type Change uint8

// The changes. After ToReplay and Failed the Meter is done.
const (
	None          Change = iota
	ToDifferences        // a replay costs too much
	ToNearby             // likewise, and it meets only the limits within the zone
	ToReplay             // the match has outgrown differences, and has just passed a check
	Failed               // a failover by differences would not continue the match as it is; see Meter.Err
)

// Reach says where the differences of a match go.
type Reach uint32

// The reaches.
const (
	Undecided Reach = iota // nowhere, for now: a match gets no higher limits, and loses none
	Disk                   // to the disk of a single node, whose restart loads the match in any case
	Near                   // to a node of this zone, or to the disk until there is a standby
	Far                    // to another zone
)

// Meter drives the Rule of one match, and checks the match once it has switched. It belongs to the match's goroutine.
type Meter struct {
	def     game.Def
	budget  *Allowance // nil: every reach counts as Far
	rule    Rule
	coming  int      // bytes by which players may enlarge the state
	sampler *sampler // nil unless the step is Sample
	check   *check   // in progress, or nil

	load time.Duration // the shortest that a check has measured; 0 before the first

	due time.Time // of the next check; zero until the match has switched
	err error

	// After the switch.
	nearState int           // the highest limit on the state so far, unless the reach is Far
	reported  time.Time     // when budget was last told the rate; zero while the match does not count there
	watched   time.Time     // while it does not, when its rate was last compared with maxRate
	fast      int           // how often in a row that was higher
	spent     int           // bytes of differences since either time
	logic     time.Duration // of the ticks since then
	ticks     int
	strikes   int  // reports in a row with a state or a rate that the logic does not justify
	refused   bool // it has had too many, or there was no room for that rate
}

// NewMeter returns the Meter for a match that is about to step a core of def. earlier is the change that an earlier
// owner has made: None, ToDifferences or ToNearby. Without a budget, the limits between zones apply everywhere.
func NewMeter(def game.Def, c *loop.Core, budget *Allowance, earlier Change) *Meter {
	head, created := c.Header(), c.Usage().New
	if def.Blank != nil { // neither a check nor a failover runs Def.New
		created = 0
	}
	m := &Meter{def: def, budget: budget, rule: newRule(head.Hz, created, c.Scripted())}
	if head.LargeSaves { // a standby with differences hashes each of them in every tick
		m.coming = head.Seats * game.MaxLargeSave
	}
	if earlier != None {
		m.beginChecks(c, earlier)
	}
	return m
}

// beginChecks spreads the first checks of matches that switch or fail over together.
func (m *Meter) beginChecks(c *loop.Core, change Change) {
	const steps = 256
	early := checkEvery / 2 * time.Duration(c.Hash()%steps) / steps
	m.due, m.watched = time.Now().Add(checkEvery-early), time.Now()
	// A later owner has not measured the logic, but knows that differences of twice the state still cost less.
	m.nearState = min(max(nearState(m.rule.logic), 2*c.Usage().State+m.coming), maxNearState)
	if change == ToNearby {
		m.reported = time.Now()
	}
}

// Spend takes the bytes of differences that have been made. After the switch, the caller must report all of them.
func (m *Meter) Spend(bytes int) { m.spent += bytes }

// Tick is called after each tick, with its record. It does not block: the game's code runs on a goroutine of its own.
func (m *Meter) Tick(c *loop.Core, rec *journal.Record, reach Reach) Change {
	if m.budget == nil {
		reach = Far
	}
	if m.due.IsZero() {
		return m.measure(c, rec, reach)
	}
	if m.reported.IsZero() {
		m.watchRate()
	}
	if reach != Far {
		m.report(c, reach)
	}
	if m.check == nil {
		if c.Stepped() && m.outgrows(c.Usage().State, reach) || !time.Now().Before(m.due) {
			m.check = newCheck(m.def, c, math.MaxInt64)
		}
		return None
	}
	v, done := m.check.tick(c, rec)
	if !done {
		return None
	}
	if v.err == nil && (m.load == 0 || v.load < m.load) {
		m.load = v.load
	}
	outgrown := m.check.stepped && m.outgrows(len(m.check.state), reach)
	m.due, m.check = m.check.began.Add(checkEvery), nil
	switch m.err = v.err; {
	case m.err != nil:
		return Failed
	case outgrown:
		return ToReplay
	}
	return None
}

// Err says why Tick has returned Failed.
func (m *Meter) Err() error { return m.err }

func (m *Meter) outgrows(state int, reach Reach) bool {
	if reach == Far {
		return m.exceedsFar(state) || !m.reported.IsZero()
	}
	return state+m.coming > maxNearState || m.refused
}

// exceedsFar reports whether the match, with a state of some bytes, misses the limits between zones.
func (m *Meter) exceedsFar(state int) bool { return state+m.coming > maxState || m.fast >= maxStrikes }

// watchRate follows the differences of a match that does not count in the budget.
func (m *Meter) watchRate() {
	passed := time.Since(m.watched)
	if passed < reportEvery {
		return
	}
	m.fast++
	if float64(m.spent) <= maxRate*passed.Seconds() {
		m.fast = 0
	}
	m.watched, m.spent = time.Now(), 0
}

// report tells the budget the match's usage, when that is due. A match that has switched by the limits between zones
// begins to count when it exceeds them.
func (m *Meter) report(c *loop.Core, reach Reach) {
	if m.reported.IsZero() {
		if m.exceedsFar(c.Usage().State) {
			m.reported, m.spent = time.Now(), 0
		}
		return
	}
	m.logic, m.ticks = m.logic+c.Usage().Tick, m.ticks+1
	passed := time.Since(m.reported)
	if passed < reportEvery {
		return
	}
	rate := int(float64(m.spent) / passed.Seconds())
	m.nearState = max(m.nearState, nearState(m.logic/time.Duration(m.ticks)))
	m.strikes++
	if c.Usage().State+m.coming <= m.nearState && rate <= 2*nearRate(m.logic.Seconds()/passed.Seconds()) {
		m.strikes = 0
	}
	m.refused = rate > 2*maxNearRate || m.strikes >= maxStrikes
	if m.refused {
		m.budget.drop(c.Header().Match)
	} else {
		m.refused = !m.budget.renew(c.Header().Match, m.usage(rate, reach))
	}
	m.reported, m.spent = time.Now(), 0
	m.logic, m.ticks = 0, 0
}

func (m *Meter) usage(rate int, reach Reach) usage {
	if reach == Disk {
		return usage{rate: rate}
	}
	return usage{rate, m.load}
}

// measure is Tick for a match that is replayed.
func (m *Meter) measure(c *loop.Core, rec *journal.Record, reach Reach) Change {
	m.rule.reach = reach
	used := c.Usage()
	step := m.rule.Tick(used.Tick, used.State+m.coming)
	switch {
	case step == sample && m.sampler == nil && m.rule.light() && m.budget.keeps(m.def.Name, c.Header().Match):
		m.rule.postpone(reportEvery)
		return None
	case step == sample && m.sampler == nil:
		m.sampler = newSampler(c.State(), reach)
		return None
	case step == sample:
		size, took := m.sampler.take(c.State())
		if step = m.rule.Sampled(size, took, seatsTaken(c), c.Header().Seats); step == Load {
			m.check = newCheck(m.def, c, m.rule.LoadLimit())
		}
	case step == Load:
		if v, done := m.check.tick(c, rec); done {
			m.load = v.load
			step, m.check = m.rule.Loaded(v.load, v.err == nil), nil
		}
	}
	if step != sample {
		m.sampler = nil
	}
	if step != Switch {
		return None
	}
	change := ToDifferences
	if m.rule.onlyNearby(m.load) {
		if !m.rule.near() || !m.budget.admit(c.Header().Match, m.usage(m.rule.rate(), reach), m.rule.logic) {
			m.rule.refuseAfterLoad(m.load)
			return None
		}
		change = ToNearby
	}
	m.beginChecks(c, change)
	return change
}

func seatsTaken(c *loop.Core) (taken int) {
	for _, p := range c.Players() {
		if !p.Spectator {
			taken++
		}
	}
	return taken
}
