package logic

import (
	"unsafe"

	"github.com/overtime-server/overtime/game/script/internal/copying"
)

// An engine keeps nothing of a collection. Most ticks read what the last ones have read, so those runs are sent with
// the state, until that has wasted as much as a question costs. That changes only how many questions are asked.
const (
	questionCost = 16 << 10 // in bytes
	leastRunCost = 800      // likewise
	maxRecent    = 4096     // further runs are asked for each time
)

// recent has the runs of collections that the last sessions of some kind have read.
type recent []recentRun

type recentRun struct {
	copying.Run
	wasted int // bytes since it was last read
}

// writeState appends a state, and then the recent runs of its collections.
func (x *exchange) writeState(state unsafe.Pointer) {
	w := &x.request
	x.State.Write(w, state)
	all := *x.recent
	w.Bool(len(all) > 0)
	if len(all) == 0 {
		return
	}
	kept := all[:0]
	w.Sized(func() {
		for i := range all {
			run, start := &all[i], len(w.Bytes)
			if run.wasted < questionCost && w.Run(&run.Run) {
				run.wasted += max(len(w.Bytes)-start, leastRunCost)
				kept = append(kept, *run)
			}
		}
	})
	clear(all[len(kept):])
	*x.recent = kept
}

// answerRun answers itemAskRun.
func (r *response) answerRun() {
	run := r.reader.Run()
	r.request.Run(&run)
	if len(*r.recent) < maxRecent {
		*r.recent = append(*r.recent, recentRun{Run: run})
	}
}
