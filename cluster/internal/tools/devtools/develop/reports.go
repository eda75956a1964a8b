package develop

import "sync"

// Outdated is the kind of a report that withdraws an earlier one of the kind "rules". It has the same text.
const Outdated = "outdated"

// reports tells the author what happens in the matches of a game, in order and without delaying a tick. Any goroutine
// may use it.
type reports struct {
	say func(kind, text string)

	mu    sync.Mutex      // guards the following
	told  map[string]bool // rehearsals load the same state again and again
	pause string          // the last report of a paused match, unless it is outdated
	said  chan struct{}   // closed when the last report has been made; nil before the first
}

func newReports(say func(kind, text string)) *reports {
	return &reports{say: say, told: map[string]bool{}}
}

// once makes a report, unless it has been made before.
func (r *reports) once(kind, text string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !r.told[kind+text] {
		r.told[kind+text] = true
		r.send(kind, text)
	}
}

// paused reports why a match stands still.
func (r *reports) paused(text string) {
	r.once("rules", text)
	r.mu.Lock()
	defer r.mu.Unlock()
	r.pause = text
}

// began withdraws the report of a pause, since the author has gone on to a new match or round.
func (r *reports) began() {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.pause != "" {
		delete(r.told, "rules"+r.pause) // the new one may fail in the same way
		r.send(Outdated, r.pause)
		r.pause = ""
	}
}

// send must be called with the mutex held.
func (r *reports) send(kind, text string) {
	before, said := r.said, make(chan struct{})
	r.said = said
	go func() {
		defer close(said)
		if before != nil {
			<-before
		}
		r.say(kind, text)
	}()
}
