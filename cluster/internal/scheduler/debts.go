package scheduler

import (
	"maps"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/admission"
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
