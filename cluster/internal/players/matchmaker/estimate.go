package matchmaker

import (
	"slices"
	"sort"
	"time"
)

const (
	maxWaits = 512 // that a queue remembers; a new one replaces the oldest
	waitsFor = 15 * time.Minute

	// maxForecast bounds the tickets with which an estimate plays the coming cycles. Longer queues have recent waits.
	maxForecast = 32
)

// waitHistory is a ring of the waits of assigned tickets.
type waitHistory struct {
	waits []pastWait
	next  int
}

type pastWait struct {
	kind  waitKind
	ended int64 // Unix nanoseconds
	took  time.Duration
}

// waitKind is equal for tickets that can expect similar waits.
type waitKind struct {
	group string
	roles roleSet
	party bool
}

func (t *ticket) waitKind() waitKind { return waitKind{t.group.key, t.roles, len(t.players) > 1} }

func (h *waitHistory) add(t *ticket, matched int64) {
	if len(h.waits) < maxWaits {
		h.waits = append(h.waits, pastWait{})
	}
	h.waits[h.next] = pastWait{t.waitKind(), matched, time.Duration(matched - t.since)}
	h.next = (h.next + 1) % maxWaits
}

// remaining returns the median of how much longer similar tickets waited, of those that waited as long as this one has.
func (h *waitHistory) remaining(now int64, f *facts) (time.Duration, bool) {
	var rest []time.Duration
	kind := f.t.waitKind()
	for _, w := range h.waits {
		if w.took > f.wait && now-w.ended < int64(waitsFor) && w.kind == kind {
			rest = append(rest, w.took-f.wait)
		}
	}
	if len(rest) == 0 {
		return 0, false
	}
	slices.Sort(rest)
	return rest[len(rest)/2], true
}

// estimate takes the earlier of what recent waits suggest, and of when the ticket is matched if nobody comes or goes.
func (x *explainer) estimate(e *Explanation) {
	if e.Reason == reasonReady {
		e.EstimateS = new(0.0)
		return
	}
	r, wait := x.m.rules, x.self.wait
	left := x.left(x.self)
	if e.Hopeless || left <= 0 {
		return
	}
	best := left
	if d, ok := x.q.waits.remaining(x.m.now, x.self); ok {
		best = min(best, d)
	}
	longest := slices.MaxFunc(x.candidates, func(a, b facts) int { return int(b.age - a.age) }).wait
	if r.BotsAfter > 0 {
		best = min(best, r.BotsAfter-wait)
	}
	if r.MinPlayers > 0 && e.Players+int(x.self.size) >= r.MinPlayers && e.Reason == reasonPlayers &&
		len(x.candidates) > maxForecast {
		best = min(best, r.ShortAfter-longest)
	}
	best = x.forecast(best)
	ping := float64(x.ping())
	best = max(best, firstSecond(left, func(d time.Duration) bool { return r.Latency.At(wait+d) >= ping }))
	if best < left {
		e.EstimateS = new(max(best, time.Second).Round(time.Second).Seconds())
	}
}

// forecast returns when a cycle over the present tickets would first match this one, or else limit.
func (x *explainer) forecast(limit time.Duration) time.Duration {
	var group []facts
	for _, f := range x.all {
		if f.t.group == x.self.t.group {
			group = append(group, f)
		}
		if len(group) > maxForecast {
			return limit
		}
	}
	horizon := min(limit, x.left(&group[0]))
	at := firstSecond(horizon, func(after time.Duration) (matched bool) {
		m := x.m
		m.now += int64(after)
		for i := range group {
			group[i] = m.facts(group[i].t)
			group[i].age = int32(i)
		}
		searches(m, group)[0].matchAll(func(match found) {
			matched = matched || slices.ContainsFunc(match.parties, func(p party) bool { return p.f.t == x.self.t })
		})
		return matched
	})
	if at < horizon {
		return at
	}
	return limit
}

// firstSecond returns the first whole second below limit from which on a condition holds, or else limit.
func firstSecond(limit time.Duration, holds func(time.Duration) bool) time.Duration {
	last := (limit - 1) / time.Second
	if limit <= 0 || !holds(last*time.Second) {
		return limit
	}
	first := sort.Search(int(last), func(s int) bool { return holds(time.Duration(s) * time.Second) })
	return time.Duration(first) * time.Second
}
