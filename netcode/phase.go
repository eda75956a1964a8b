package netcode

import (
	"cmp"
	"slices"
	"time"
)

// phases is the number of points in a tick interval at which ticks may start.
const phases = 32

const (
	stagedPerCore = 4                // matches for each core from which on a batch gains by stages
	maxStageDelay = time.Millisecond // by which they may delay its frames on average
	maxBatchCores = 4                // more do not help a batch, since one goroutine reads each link
)

// placement is a match as the planner sees it.
type placement struct {
	phase  int           // 0 to phases-1
	cost   time.Duration // CPU time per tick
	writes time.Duration // of that, for writing to sockets
}

// phasePlan assigns the matches of one tick rate to phases. The matches of a phase form a batch: they share one wake-up
// of the process and one write to each other node, and in return they wait for each other. Pure.
type phasePlan struct {
	budget time.Duration // work with which a batch is filled
	first  int           // phase of the first batch
	work   [phases]time.Duration
	writes [phases]time.Duration // of that work
	count  [phases]int
}

// batchBudget returns the work with which a batch is filled. A match waits for half of it on average, and for nearly
// all of it if it has a standby.
func batchBudget(hz, cores int) time.Duration {
	return min(time.Second/time.Duration(16*hz), 4*time.Millisecond) * time.Duration(min(cores, maxBatchCores))
}

// staged reports whether a batch should tick in stages. Its writes then follow all its other work, where on average
// they would follow half of it.
func (p *phasePlan) staged(phase, cores int) bool {
	delay := (p.work[phase] - p.writes[phase]) / time.Duration(2*min(cores, maxBatchCores))
	return p.count[phase] >= stagedPerCore*cores && delay <= maxStageDelay
}

func (p *phasePlan) add(m placement) {
	p.work[m.phase] += m.cost
	p.writes[m.phase] += m.writes
	p.count[m.phase]++
}

func (p *phasePlan) remove(m placement) {
	p.work[m.phase] -= m.cost
	p.writes[m.phase] -= m.writes
	p.count[m.phase]--
}

func (p *phasePlan) move(m *placement, to int) {
	p.remove(*m)
	m.phase = to
	p.add(*m)
}

// phaseDistance returns the number of steps between two phases, in the shorter direction.
func phaseDistance(a, b int) int {
	d := (a - b + phases) % phases
	return min(d, phases-d)
}

// nearestWithRoom returns the batch that is nearest to a phase, other than skip, and has room for more work.
func (p *phasePlan) nearestWithRoom(phase, skip int, cost time.Duration) (best int, ok bool) {
	for i := range phases {
		if i == skip || p.count[i] == 0 || p.work[i]+cost > p.budget {
			continue
		}
		if !ok || phaseDistance(i, phase) < phaseDistance(best, phase) {
			best, ok = i, true
		}
	}
	return best, ok
}

// place returns the phase for more work: a batch with room, else the free phase that is farthest from all batches, else
// the batch with the least work.
func (p *phasePlan) place(cost time.Duration) int {
	if phase, ok := p.nearestWithRoom(p.first, -1, cost); ok {
		return phase
	}
	best, bestGap := p.first, 0
	for i := range phases {
		phase, gap := (p.first+i)%phases, phases
		for other, n := range p.count {
			if n > 0 {
				gap = min(gap, phaseDistance(phase, other))
			}
		}
		if gap > bestGap || gap == bestGap && p.work[phase] < p.work[best] {
			best, bestGap = phase, gap
		}
	}
	return best
}

// rebalance changes the phases of matches that were all added before. It splits batches with more than twice their
// budget, and merges batches that fit into one. The margin between the two keeps noise from moving matches.
func (p *phasePlan) rebalance(matches []*placement) {
	for phase := range phases {
		if p.work[phase] > 2*p.budget && p.count[phase] > 1 {
			p.split(phase, matches)
		}
	}
	for phase := range phases {
		if p.count[phase] == 0 {
			continue
		}
		to, ok := p.nearestWithRoom(phase, phase, p.work[phase])
		if !ok || p.count[to] < p.count[phase] { // the batch with fewer matches moves
			continue
		}
		for _, m := range matches {
			if m.phase == phase {
				p.move(m, to)
			}
		}
	}
}

// split moves the most expensive matches out of a batch, until it fits its budget or no other phase has less work.
func (p *phasePlan) split(phase int, matches []*placement) {
	batch := slices.DeleteFunc(slices.Clone(matches), func(m *placement) bool { return m.phase != phase })
	slices.SortStableFunc(batch, func(a, b *placement) int { return cmp.Compare(b.cost, a.cost) })
	for _, m := range batch {
		if p.work[phase] <= p.budget || p.count[phase] == 1 {
			return
		}
		if to := p.place(m.cost); p.count[to] == 0 || 3*(p.work[to]+m.cost) < 2*p.work[phase] {
			p.move(m, to)
		}
	}
}
