package scheduler

import (
	"maps"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/matches/admission"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
)

const (
	debtTime = 5 * time.Second // it covers the pause between a client's attempts to reconnect
	maxDebts = 64              // further ones add nothing, since each closes the node
)

// debts are the matches that were admission.Owed, and have just been refused. Their callers do not wait in line, so the
// next free room is kept for their repeats.
type debts map[string]debt

type debt struct {
	lacks admission.Shortage
	until time.Time
}

// settle notes the answer to a request, and returns the one that holds in view of the debts.
func (d debts) settle(now time.Time, in roomRequest, lacks admission.Shortage) admission.Shortage {
	maps.DeleteFunc(d, func(match string, x debt) bool { return match == in.Match || now.After(x.until) })
	switch p := in.priority(); {
	case lacks == admission.Size, lacks == admission.Unmeasured:
	case lacks != "" && p == admission.Owed && len(d) < maxDebts:
		d[in.Match] = debt{lacks, now.Add(debtTime)}
	case lacks == "" && p < admission.Owed:
		for _, x := range d {
			lacks = max(lacks, x.lacks)
		}
	}
	return lacks
}

// savedSeats has the running matches for which somebody waits in line because this node has no seat, and until when.
// The line cannot close a single node to newcomers, so the node saves a seat for each of these matches.
type savedSeats map[string]time.Time

func (s savedSeats) count(now time.Time) int {
	maps.DeleteFunc(s, func(_ string, until time.Time) bool { return now.After(until) })
	return len(s)
}

// settle notes the answer to a request for a seat.
func (s savedSeats) settle(now time.Time, match string, from host.Standing, lacks admission.Shortage) {
	_, known := s[match]
	switch {
	case lacks == admission.Players && from.Waits && (known || len(s) < maxDebts):
		s[match] = now.Add(debtTime)
	case from.Called:
		delete(s, match)
	}
}
