package logic

import (
	"unsafe"

	"github.com/overtime-server/overtime/game/script/internal/copying"
)

// An engine keeps nothing of a collection, and a question costs as much as sending some twenty leaves. Most ticks read
// what the last one has read, so those runs are sent with the state. That changes only how many questions are asked.
const (
	leafSessions = 4    // for how many sessions a single leaf is sent in vain; a longer run is sent in vain once
	maxRecent    = 4096 // further runs are asked for each time
)

// recent has the runs of collections that the last sessions of some kind have read.
type recent []recentRun

type recentRun struct {
	copying.Run
	unused int // sessions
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
		for _, run := range all {
			if run.unused < max(1, leafSessions/run.Leaves) && w.Run(run.Run) {
				kept = append(kept, recentRun{run.Run, run.unused + 1})
			}
		}
	})
	clear(all[len(kept):])
	*x.recent = kept
}

// answerRun answers itemAskRun.
func (r *response) answerRun() {
	run := r.reader.Run()
	r.request.Run(run)
	if len(*r.recent) < maxRecent {
		*r.recent = append(*r.recent, recentRun{Run: run})
	}
}
