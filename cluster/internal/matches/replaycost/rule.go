// Package replaycost decides when a match is cheaper to protect by state differences than by a replay of its ticks,
// which runs the game logic a second time. Rule is the decision, and Meter takes the measurements for it. After the
// switch, a failover depends on the game's Save and Load, so the Meter keeps checking them on a copy of the match.
//
// Bytes that go to another zone are paid for, so their limits are fixed. On the node's own disk and within its zone,
// the limits grow with the CPU time that a match saves, and an Allowance bounds the node's sum.
//
// The decision is not match state. It depends on the machine, and changes nothing that players or recordings get.
package replaycost

import (
	"math"
	"time"
)

// What a match must meet.
const (
	// minLogic is the time that the logic of a tick must take. Below it, the replay's small size and its check of
	// determinism are worth more than the saving.
	minLogic = 40 * time.Microsecond
	// Between zones, engineCost is added to minLogic for a game in an engine. It covers what a tick takes there with
	// empty handlers, also on a slow machine: two processes wake, with cold caches. Where bytes are free, that is
	// worth saving too.
	engineCost = 500 * time.Microsecond
	// advantage is how many times the time of a difference its logic must take.
	advantage = 3
	// maxRate bounds the differences between zones, in bytes a second. A node does not know what its network costs.
	maxRate = 64_000
	// Below heavyLogic, the differences count as if all seats were taken. Otherwise a game whose state is mostly that
	// of its players would switch while the first of them waits for the others.
	heavyLogic = 500 * time.Microsecond
	// maxState bounds the state in bytes, also after it has kept growing for growthHorizon. A match that outgrows
	// it all the same returns to the replay for good.
	maxState      = 256 << 10
	growthHorizon = 5 * time.Minute
	// maxLoadTicks bounds Def.New and Load, in ticks of its logic. A standby without a core runs them when it takes
	// over. The bound is relative, because the cheaper the matches are, the more of them fail over at once.
	maxLoadTicks = 2
)

// What a match may have instead of maxRate, maxState and maxLoadTicks, if its differences stay in the zone.
const (
	// ratePerCore is the bytes a second for each core that is saved. Sending or writing them takes a few percent of it.
	ratePerCore = 32_000_000
	// maxNearRate leaves a match seconds of room in the queues to its disk and its standby, also at twice the rate.
	maxNearRate = 1_000_000
	// statePerMicrosecond is the bytes of state for each microsecond of a tick's logic.
	statePerMicrosecond = 512
	maxNearState        = 2 << 20
	// A load may take as long as a second of the logic, up to maxNearLoad. The checks then cost at most a tenth of the
	// saving. A game that builds a large level in Def.New needs this.
	maxNearLoad = 100 * time.Millisecond
)

// A light match has less than minLogic, and switches for the overhead of a replay, which its ticks do not show. In Go
// it does so only on a disk, whose restart depends on Load in any case; a standby's replay does not.
const (
	minLightLogic = 2 * time.Microsecond
	// engineOverhead is for the reads and writes of the pipes, which the matches of a batch share, and a second copy.
	engineOverhead = 35 * time.Microsecond
	// diskOverhead is for the record, a goroutine, and the memory of a second copy.
	diskOverhead = 6 * time.Microsecond
	// maxLightNew bounds Def.New, in load limits. Beyond it, the trial load would cost more than a short match saves.
	maxLightNew = 4
)

// When the rule measures.
const (
	// A window is so short that a busy machine seldom interrupts cheap logic in it, and never in all of a row.
	windowsPerSecond = 4
	watchWindows     = 8 // in a row with expensive logic, before differences are sampled
	sampleWindows    = 8 // that follow, in which every tick is sampled
	minSamples       = 4 // before their time counts

	// The pause after a refusal doubles. After a load it is also at least loadPause times as long as that took, and so
	// long that the logic takes logicPerLoad times as much.
	firstPause   = 2 * time.Second
	maxPause     = 64 * time.Second
	loadPause    = 500
	logicPerLoad = 10

	// Def.New counts as a first load, less the time that it may have waited: a restart creates all matches at once.
	newGrace = 100 * time.Millisecond
)

// A Step is what a Rule needs next.
type Step uint8

// The steps, in their order. Each but the last can lead back to Watch.
const (
	watch  Step = iota // only Rule.Tick
	sample             // Rule.Sampled, with the difference of this tick
	Load               // Rule.Loaded, once; ticks may pass meanwhile
	Switch             // nothing: the match is to be protected by differences from now on
)

// Rule is the decision for one match. A busy machine only ever makes things take longer, so it goes by the shortest
// times: the cheapest window of logic, and the cheapest difference. Pure; not safe for concurrent use.
type Rule struct {
	hz, window int           // ticks
	scripted   bool          // see loop.Core.Scripted
	created    time.Duration // what Def.New has taken
	reach      Reach         // may change between ticks
	step       Step
	wait       int           // ticks until it may sample again
	pause      time.Duration // after the next refusal

	// The current window.
	ticks    int
	sum      time.Duration
	smallest int // bytes of the state

	// The row of windows with expensive logic.
	windows int
	logic   time.Duration // of a tick, in the cheapest after the first, with the overhead
	growth  growth

	// The differences of this attempt.
	samples, bytes int
	diff           time.Duration // of the cheapest
}

// newRule returns the Rule for a match with a tick rate, whose Def.New has taken some time. scripted is
// loop.Core.Scripted.
func newRule(hz int, created time.Duration, scripted bool) Rule {
	r := Rule{hz: hz, window: (hz + windowsPerSecond - 1) / windowsPerSecond, pause: firstPause}
	r.scripted, r.created = scripted, created
	r.wait = r.ticksIn(loadPause * max(0, created-newGrace))
	return r
}

// near reports whether the differences would stay in the zone.
func (r *Rule) near() bool { return r.reach == Disk || r.reach == Near }

// expensive returns the logic of a tick from which on a match may switch between zones.
func (r *Rule) expensive() time.Duration {
	if r.scripted {
		return minLogic + engineCost
	}
	return minLogic
}

// overhead returns what counts for a tick beyond its logic. With 0, no light match switches.
func (r *Rule) overhead() time.Duration {
	switch {
	case r.scripted && r.near():
		return engineOverhead
	case r.reach == Disk:
		return diskOverhead
	}
	return 0
}

// light reports whether the match would switch only for the overhead.
func (r *Rule) light() bool { return r.logic < minLogic+r.overhead() }

// worthSaving reports whether a match with so much logic in a tick may switch.
func (r *Rule) worthSaving(logic time.Duration) bool {
	switch {
	case !r.near():
		return logic >= r.expensive()
	case logic >= minLogic:
		return true
	}
	return r.overhead() > 0 && logic >= minLightLogic && r.created <= maxLightNew*r.nearLoad(logic+r.overhead())
}

func (r *Rule) ticksIn(d time.Duration) int {
	return int(min(d.Seconds()*float64(r.hz), math.MaxInt32))
}

// nearState returns the limit on the state of a match whose differences stay in the zone, by the logic of a tick.
func nearState(logic time.Duration) int {
	return int(min(max(maxState, statePerMicrosecond*logic.Microseconds()), maxNearState))
}

// nearRate returns the limit on its differences, by the cores that they save.
func nearRate(savedCores float64) int {
	return int(min(max(maxRate, ratePerCore*savedCores), maxNearRate))
}

// nearLoad returns the limit on its load, by the logic of a tick.
func (r *Rule) nearLoad(logic time.Duration) time.Duration {
	return min(time.Duration(r.hz)*logic, maxNearLoad)
}

func (r *Rule) stateLimit() int {
	if r.near() {
		return nearState(r.logic)
	}
	return maxState
}

func (r *Rule) rateLimit() int {
	if !r.near() {
		return maxRate
	}
	return nearRate((r.logic - min(r.diff, r.logic/advantage)).Seconds() * float64(r.hz))
}

// rate returns the bytes a second of the differences. It grows until all have been sampled.
func (r *Rule) rate() int { return r.bytes * r.hz / (sampleWindows * r.window) }

// Tick takes the time that a replay of the last tick would take, and the bytes of the state after it.
func (r *Rule) Tick(logic time.Duration, size int) Step {
	if r.step >= Load {
		return r.step
	}
	if r.ticks == 0 || size < r.smallest {
		r.smallest = size
	}
	r.sum += logic
	if r.ticks++; r.ticks == r.window {
		r.endWindow(size)
	}
	if size > r.stateLimit() {
		r.step = watch
	}
	return r.step
}

func (r *Rule) endWindow(size int) {
	logic := r.sum / time.Duration(r.window)
	r.ticks, r.sum = 0, 0
	r.wait = max(0, r.wait-r.window)
	if !r.worthSaving(logic) {
		r.step, r.windows = watch, 0
		return
	}
	logic += r.overhead()
	if r.windows++; r.windows == 1 {
		r.growth = growth{}
	}
	if r.windows <= 2 { // the logic may have begun in the middle of the first window, which then looks too cheap
		r.logic = logic
	}
	r.logic = min(r.logic, logic)
	room := float64(r.stateLimit()-size) * float64(r.window) / float64(r.ticksIn(growthHorizon))
	switch {
	case !r.growth.add(r.smallest, room):
		r.step = watch
	case r.step == watch && r.wait == 0:
		r.step, r.diff = sample, math.MaxInt64
		r.samples, r.bytes = 0, 0
	}
}

// Sampled takes the size of a tick's difference, the time that it takes to make and to apply it, and how many of the
// match's seats are taken.
func (r *Rule) Sampled(bytes int, took time.Duration, taken, seats int) Step {
	if r.logic < heavyLogic {
		bytes = max(bytes, bytes*seats/max(1, taken))
	}
	r.samples++
	r.bytes += bytes
	r.diff = min(r.diff, took)
	switch {
	case r.rate() > r.rateLimit(), r.samples >= minSamples && advantage*r.diff > r.logic:
		r.refuse(0)
	case r.samples == sampleWindows*r.window:
		r.step = Load
	}
	return r.step
}

// LoadLimit returns the longest time with which Loaded leads to Switch.
func (r *Rule) LoadLimit() time.Duration {
	if !r.near() {
		return r.quickLoad()
	}
	return max(r.quickLoad(), r.nearLoad(r.logic))
}

// quickLoad returns the longest load that needs no Allowance.
func (r *Rule) quickLoad() time.Duration { return maxLoadTicks * r.logic }

// onlyNearby reports whether the sampled match, with the time of its load, misses a limit between zones.
func (r *Rule) onlyNearby(load time.Duration) bool {
	return r.rate() > maxRate || load > r.quickLoad() || r.logic < r.expensive()+r.overhead()
}

// Loaded takes the time that Def.New and Load took for the match's state, and whether the copy passed its check. If
// not, the match keeps the replay for good, because a failover by differences would depend on them.
func (r *Rule) Loaded(took time.Duration, exact bool) Step {
	switch {
	case !exact:
		r.refuse(math.MaxInt64)
	case took > r.LoadLimit():
		r.refuseAfterLoad(took)
	default:
		r.step = Switch
	}
	return r.step
}

// refuseAfterLoad ends an attempt whose load has taken some time.
func (r *Rule) refuseAfterLoad(took time.Duration) {
	r.refuse(loadPause * took)
	r.wait = max(r.wait, int(min(logicPerLoad*(took/r.logic), math.MaxInt32)))
}

// postpone ends an attempt for some time, without making later pauses longer.
func (r *Rule) postpone(d time.Duration) { r.step, r.wait = watch, r.ticksIn(d) }

// refuse ends an attempt. The next one judges by new windows, since the logic may have become more expensive.
func (r *Rule) refuse(atLeast time.Duration) {
	r.step, r.windows = watch, 0
	r.wait = r.ticksIn(max(r.pause, atLeast))
	r.pause = min(2*r.pause, maxPause)
}
