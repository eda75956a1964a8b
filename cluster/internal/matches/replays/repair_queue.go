package replays

import (
	"maps"
	"slices"
	"sync"
	"time"
)

// repairs is the set of replays that may lack a second copy. It has at most one entry for each.
type repairs struct {
	wake chan struct{} // of size 1

	mu      sync.Mutex      // guards the following
	urgent  []string        // oldest first
	queued  map[string]bool // those
	backlog []string        // due when nothing is urgent
	later   map[string]bool // the next backlog
	due     time.Time       // of that
	busy    int             // 1 while a replay is being repaired
	backoff time.Duration   // added to repairAfter while no node comes or goes

	copies map[string]confirmation // by match; zero during a repair
}

// confirmation says on which other nodes a repair has found a replay, and when.
type confirmation struct {
	partners []string
	at       time.Time
}

func (q *repairs) pending() int {
	q.mu.Lock()
	defer q.mu.Unlock()
	return len(q.urgent) + len(q.backlog) + len(q.later) + q.busy
}

// doubt notes that a replay has changed.
func (q *repairs) doubt(match string) {
	q.mu.Lock()
	defer q.mu.Unlock()
	delete(q.copies, match)
}

// confirm ends a repair that next has begun, unless there is doubt since.
func (q *repairs) confirm(match string, partners []string) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if _, ok := q.copies[match]; ok {
		q.copies[match] = confirmation{partners, time.Now()}
	}
}

// unconfirmed returns the replays that are not known to have a copy on some nodes, and forgets those that are gone.
func (q *repairs) unconfirmed(all, nodes []string) (matches []string) {
	q.mu.Lock()
	defer q.mu.Unlock()
	confirmed := map[string]confirmation{}
	for _, match := range all {
		if c := q.copies[match]; time.Since(c.at) < confirmedFor && within(c.partners, nodes) {
			confirmed[match] = c
		} else {
			matches = append(matches, match)
		}
	}
	q.copies = confirmed
	return matches
}

func within(some, all []string) bool {
	return !slices.ContainsFunc(some, func(node string) bool { return !slices.Contains(all, node) })
}

// restart is checkLater without a back-off.
func (q *repairs) restart(matches []string) {
	q.mu.Lock()
	if soon := time.Now().Add(repairAfter); q.due.After(soon) {
		q.due = soon
	}
	q.backoff = 0
	q.mu.Unlock()
	q.checkLater(matches...)
}

func (s *Service) checkSoon(match string) {
	if s.cfg.Peers.Alone() {
		return
	}
	q := &s.repairs
	q.mu.Lock()
	defer q.mu.Unlock()
	if delete(q.copies, match); !q.queued[match] {
		q.urgent, q.queued[match] = append(q.urgent, match), true
		signal(q.wake)
	}
}

func (q *repairs) checkLater(matches ...string) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if len(q.later) == 0 {
		q.due = time.Now().Add(repairAfter + q.backoff)
	}
	for _, match := range matches {
		q.later[match] = true
	}
}

// checkAll does not let running matches wait: nodes often fail or stop one after another.
func (s *Service) checkAll(others []string) {
	all := s.repairs.unconfirmed(s.archive.Matches(), others)
	s.repairs.restart(all)
	for _, match := range all {
		if record, ok := s.cfg.Router.Record(match); ok && record.Live() {
			s.checkSoon(match)
		}
	}
}

// next returns the replay to repair now, or "".
func (q *repairs) next() (match string) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if len(q.backlog) == 0 && len(q.later) > 0 && !time.Now().Before(q.due) {
		q.backlog, q.backoff = slices.Sorted(maps.Keys(q.later)), min(2*q.backoff+repairAfter, recheckEvery)
		clear(q.later)
	}
	switch q.busy = 1; {
	case len(q.urgent) > 0:
		match, q.urgent = q.urgent[0], q.urgent[1:]
		delete(q.queued, match)
	case len(q.backlog) > 0:
		match, q.backlog = q.backlog[0], q.backlog[1:]
	default:
		q.busy = 0
		return ""
	}
	q.copies[match] = confirmation{}
	return match
}
