package cause

import (
	"encoding/binary"
	"maps"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/codec"
	"github.com/overtime-server/overtime/game/internal/rope"
	"github.com/overtime-server/overtime/game/journal"
)

// A request is a command, a method or a grant. One that its handler refuses must change nothing. If it may have, the
// tick runs again, and its record has the refusal in place of that handler.
//
// Finding out takes an image of the state before and after the handler, which a tick without refusals must not pay for.
// So the first run takes them only after refusals that nothing has preceded. If that leaves doubt, the next run takes
// them around the refusals, and if need be a third one around each request. A run that will not stand stops
// before Step. Each further run reloads the game, so a host that expects refusals has the first one take the images.

// maxUndone is how many requests a tick undoes before the remaining ones wait for the next.
const maxUndone = 8

// maxImaged is how many bytes of images a run spends on single refusals. It checks the remaining ones of a series
// together, which overlooks changes that cancel each other exactly. The state is right then too, but not each verdict.
const maxImaged = 32 << 10

// A RefusedRequest is all that remains of a request that is undone.
type RefusedRequest struct {
	Number  uint32    // among the tick's requests, from 1
	Player  uint32    // who has sent it, if it is a command
	Text    string    // of the refusal
	Rand    game.Rand // after the handler, so that its numbers are not drawn again
	Reseeds uint32    // that it has asked for

	// A record lacks these.
	Event ID
	Err   error
	Log   []LogLine
}

// scrutiny says around which requests a run takes images of the state.
type scrutiny uint8

const (
	noRequest     scrutiny = iota
	formerRefusal          // those that the first run has seen refused
	everyRequest
)

// Requests follows the requests of a tick through its runs.
type Requests struct {
	// NewLine, which the host sets after Open, returns a line that later changes of the state do not alter.
	NewLine func(message string, args []any) LogLine
	// Now, which the host may set at any time, is a clock in nanoseconds.
	Now func() int64
	// Quota, which the host may set after Open, says how many commands of some players run; see Tracker.Pace.
	Quota map[uint32]int

	// These are for the host, and cover all runs.
	Imaging   int64 // the time that images have taken, by Now
	Ended     int64 // when a run has last passed its requests, likewise
	Acquitted []ID  // refusals that have changed nothing
	Exhausted bool  // the images of Expect have used up their time
	Calls     int   // unless it is 0, the invocations after so many wait

	// Of one run.
	count    uint32
	recorded []RefusedRequest // by the record
	suspects []RefusedRequest // whose handlers may have changed something
	imaged   int              // see maxImaged
	doubted  bool             // it is too late to find out

	// Of all runs, between Open and Close.
	open      bool
	before    *rope.Rope
	worldAt   int
	scrutiny  scrutiny
	budget    int64    // see Expect; 0 if the scrutiny has another reason
	refused   []uint32 // the suspects of the first run
	harmless  []uint32 // suspects that have changed nothing
	settled   uint32   // the last request that is known to be harmless or undone
	undone    []RefusedRequest
	postponed []ID
}

// Open begins the runs of a tick, for a host that can repeat them. before is the state that they start from, in which
// the game's bytes begin at worldAt.
func (q *Requests) Open(before *rope.Rope, worldAt int) {
	*q = Requests{open: true, before: before, worldAt: worldAt, suspects: q.suspects[:0], harmless: q.harmless[:0]}
}

// CheckEach spends images in order to save runs: only a refusal that has changed something then costs another one.
func (q *Requests) CheckEach() { q.scrutiny, q.budget = everyRequest, 0 }

// Expect is CheckEach until the images have taken so many nanoseconds.
func (q *Requests) Expect(budget int64) { q.scrutiny, q.budget = everyRequest, budget }

// Image runs a function that takes one.
func (q *Requests) Image(take func()) {
	began := q.now()
	take()
	q.Imaging += q.now() - began
}

// End follows the last request of a run.
func (q *Requests) End() { q.Ended = q.now() }

func (q *Requests) now() int64 {
	if q.Now == nil {
		return 0
	}
	return q.Now()
}

// Close ends them.
func (q *Requests) Close() {
	q.open = false
	q.undone = nil
	q.Now, q.Quota = nil, nil
	q.doubted = false
}

func (q *Requests) beginRun() {
	q.count, q.imaged = 0, 0
	q.doubted = false
	q.recorded, q.suspects = nil, q.suspects[:0]
}

// Undoes reports whether the host would run this tick again.
func (q *Requests) Undoes() bool { return q.open }

// IsInitial reports whether an image is that of the game's state before the tick.
func (q *Requests) IsInitial(image *rope.Rope) bool { return q.before.HasTail(q.worldAt, image) }

// Next numbers a request. If that is undone, it returns what takes the place of its handler.
func (q *Requests) Next() (number uint32, undone *RefusedRequest) {
	q.count++
	if q.budget > 0 && q.Imaging > q.budget && !q.doubted { // so there is no suspect
		q.scrutiny, q.budget = noRequest, 0
		q.Exhausted = true
	}
	for _, list := range [...][]RefusedRequest{q.undone, q.recorded} {
		for i := range list {
			if list[i].Number == q.count {
				return q.count, &list[i]
			}
		}
	}
	return q.count, nil
}

// Watches reports whether a request needs an image of the state before it.
func (q *Requests) Watches(number uint32) bool {
	_, refused := slices.BinarySearch(q.refused, number)
	return number > q.settled && (refused || q.scrutiny == everyRequest)
}

// Hopes reports whether the run leaves all checks for later, in case that only refusals follow.
func (q *Requests) Hopes() bool { return q.scrutiny == noRequest }

// ChecksAtOnce reports whether the run takes an image for a single refusal, and counts that.
func (q *Requests) ChecksAtOnce() bool {
	q.imaged += len(q.before.Bytes) - q.worldAt
	return q.scrutiny == everyRequest || q.imaged <= maxImaged
}

// Suspect notes a refusal. It reports false if an earlier run has found it harmless.
func (q *Requests) Suspect(r RefusedRequest) bool {
	if _, harmless := slices.BinarySearch(q.harmless, r.Number); harmless {
		return false
	}
	q.suspects = append(q.suspects, r)
	return true
}

// Acquit notes that the suspects have changed nothing.
func (q *Requests) Acquit() {
	for _, r := range q.suspects {
		q.harmless, q.settled = append(q.harmless, r.Number), r.Number
		q.Acquitted = append(q.Acquitted, r.Event)
	}
	q.suspects = q.suspects[:0]
}

// Doubt notes that the suspects cannot be acquitted in this run.
func (q *Requests) Doubt() { q.doubted = true }

// Doubted reports whether the run will be repeated, so that the rest of it is of no use.
func (q *Requests) Doubted() bool { return q.doubted }

// Reconsider follows a run, even one that has panicked, and reports whether the tick has to run again. The record must
// then begin with Requests.Events. seated tells who is still there at the end of the tick. late says that the tick has
// no time to undo further commands.
func (t *Tracker) Reconsider(seated func(player uint32) bool, late bool) bool {
	q := &t.Requests
	switch {
	case len(q.suspects) == 0:
		return false
	case len(q.suspects) == 1 || q.scrutiny == everyRequest: // nothing doubtful has preceded the first
		first := q.suspects[0]
		q.undone, q.settled = append(q.undone, first), first.Number
		if late && first.Event.Kind == Command || len(q.undone) >= maxUndone {
			q.postpone(t.handed[Events], first.Event, seated)
		}
	case q.scrutiny == noRequest:
		q.scrutiny = formerRefusal
		for _, r := range q.suspects {
			q.refused = append(q.refused, r.Number)
		}
	default:
		q.scrutiny = everyRequest
	}
	return true
}

// postpone has the commands after a command wait, or the invocations after an invocation. The commands of a player who
// leaves cannot. They run up to the first that is undone, and the rest is dropped.
func (q *Requests) postpone(events []ID, last ID, seated func(uint32) bool) {
	if last.Kind == Method {
		q.Calls = int(last.Number) + 1
	}
	at := slices.Index(events, last)
	if at < 0 {
		return
	}
	for _, id := range events[at+1:] {
		if id.Kind == Command && (seated(id.Player) || hasPlayer(q.undone, id.Player)) {
			q.postponed = append(q.postponed, id)
		}
	}
}

// Pace postpones the commands beyond Requests.Quota among the events of a Step. Only the first call after Open does, so
// that all runs number their requests alike. The record must then begin with Requests.Events.
func (t *Tracker) Pace(events []game.Event, seated func(player uint32) bool) {
	q := &t.Requests
	if len(q.Quota) == 0 {
		return
	}
	left := maps.Clone(q.Quota)
	q.Quota = nil
	for i := range events {
		id := OfEvent(&events[i], i)
		n, paced := left[id.Player]
		switch {
		case id.Kind != Command || !paced || !seated(id.Player):
		case n > 0:
			left[id.Player]--
		default:
			q.postponed = append(q.postponed, id)
			t.Decline(id, Postponed.For(0))
		}
	}
}

// Undone returns the requests that the runs so far have found to undo.
func (q *Requests) Undone() []RefusedRequest { return q.undone }

// Refuses reports whether the record undoes a command of a player.
func (q *Requests) Refuses(player uint32) bool { return hasPlayer(q.recorded, player) }

func hasPlayer(list []RefusedRequest, player uint32) bool {
	return slices.ContainsFunc(list, func(r RefusedRequest) bool { return r.Player == player })
}

// Events returns what a record says of the requests that are undone, and of the commands that wait.
func (q *Requests) Events(f journal.Format) (events []journal.Event) {
	for _, r := range q.undone {
		data := r.append(nil)
		if last := len(events) - 1; last >= 0 && len(events[last].Data)+len(data) <= journal.MaxData {
			events[last].Data = append(events[last].Data, data...)
		} else {
			events = append(events, journal.Event{Kind: journal.EventDecline, Number: uint32(Refused), Data: data})
		}
	}
	var list []ID
	for _, id := range q.postponed {
		list = append(list, Postponed.For(0), id)
	}
	return append(events, Encode(f, list)...)
}

func (r *RefusedRequest) append(b []byte) []byte {
	le := binary.LittleEndian
	for _, v := range [...]uint32{r.Number, r.Player, r.Reseeds} {
		b = le.AppendUint32(b, v)
	}
	b = le.AppendUint64(le.AppendUint64(b, r.Rand.Hi), r.Rand.Lo)
	return codec.AppendText(b, r.Text)
}

func (q *Requests) read(data []byte) error {
	for in := codec.NewReader(data); in.Len() > 0; {
		r := RefusedRequest{Number: in.Uint32(), Player: in.Uint32(), Reseeds: in.Uint32()}
		r.Rand = game.Rand{Hi: in.Uint64(), Lo: in.Uint64()}
		r.Text = in.Text()
		if in.Failed() {
			return errMalformed
		}
		q.recorded = append(q.recorded, r)
	}
	return nil
}
