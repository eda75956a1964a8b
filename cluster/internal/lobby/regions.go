package lobby

import (
	"maps"
	"slices"
	"time"

	"github.com/overtime-server/overtime/cluster/matchmaker"
)

// fullFor is how long a queue forms no match in a region that has had no room for one.
const fullFor = maxBackoff * CycleEvery

// RegionsFor returns the regions that all tickets of a proposal accept by now, the best first. It is nil if they have
// named none, or the cluster has only one.
func (m *Matcher) RegionsFor(now time.Time, p *Proposal) []string {
	if q := m.queues[p.Queue]; q != nil && len(m.regions) > 1 {
		return q.Acceptable(now, p.ID)
	}
	return nil
}

// RejectRegions is Reject for a proposal whose regions have no room. The queue goes on in the others.
func (m *Matcher) RejectRegions(now time.Time, p *Proposal, why string) {
	q := m.queues[p.Queue]
	if q == nil || p.Region == "" || len(m.regions) < 2 {
		m.Reject(p, why)
		return
	}
	_ = q.Reject(p.ID) // a cancellation may have dissolved it
	q.problem, q.full[p.Region] = why[:min(len(why), maxProblem)], now.Add(fullFor)
	for _, region := range p.Regions {
		q.full[region] = now.Add(fullFor)
	}
}

// openRegions lets a queue form matches in the regions that are not known to be full.
func (m *Matcher) openRegions(now time.Time, q *queue) {
	maps.DeleteFunc(q.full, func(_ string, until time.Time) bool { return !now.Before(until) })
	full := func(region string) bool { return !q.full[region].IsZero() }
	q.SetRegions(slices.DeleteFunc(slices.Clone(m.regions), full))
}

// explainWithFull explains a ticket as if all regions had room. blocked says that only their lack of it is in the way.
func (m *Matcher) explainWithFull(now time.Time, q *queue, ticket string) (e matchmaker.Explanation, blocked bool) {
	q.SetRegions(m.regions)
	e, _ = q.Explain(now, ticket)
	if m.openRegions(now, q); e.Reason == "ready" && len(q.full) > 0 {
		open, _ := q.Explain(now, ticket)
		blocked = open.Reason != "ready"
	}
	return e, blocked
}
