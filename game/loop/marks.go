package loop

import (
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/calls"
	"github.com/overtime-server/overtime/game/internal/pending"
	"github.com/overtime-server/overtime/game/journal"
)

// The game and the node exchange marked values with a match, whatever its format; see journal.Marks. So a call keeps
// its request, and with it its idempotency key, when the format is raised. With behavior.MarksInFields, this file takes
// the marks out of each value that goes into a record, and puts them back when it is read.

// splitEvent moves the marks of an event's value into its field.
func splitEvent(e *journal.Event) {
	switch e.Kind {
	case game.EventJoin, game.EventSave:
		e.Join.Save, e.Marks = journal.SplitMarks(e.Join.Save)
	case journal.EventOffer:
		e.Data, e.Marks = pending.SplitMarks(TransferService, e.Data)
	case journal.EventAnswer, journal.EventInvoke:
		e.Data, e.Marks = calls.SplitMarks(e.Data, valueAt(e))
	}
}

// attachEvent undoes splitEvent.
func attachEvent(e journal.Event) *journal.Event {
	switch e.Kind {
	case game.EventJoin, game.EventSave:
		e.Join.Save = string(e.Marks.Attach([]byte(e.Join.Save)))
	case journal.EventOffer:
		e.Data = pending.AttachMarks(TransferService, e.Data, e.Marks)
	case journal.EventAnswer, journal.EventInvoke:
		e.Data = calls.AttachMarks(e.Data, valueAt(&e), e.Marks)
	}
	return &e
}

// valueAt returns the index of the value in the data of an answer or an invocation, which may be malformed.
func valueAt(e *journal.Event) int {
	if e.Kind == journal.EventAnswer {
		return min(1, len(e.Data))
	}
	at := min(e.Number, uint32(len(e.Data)))
	in := game.Invocation{Method: string(e.Data[:at]), Argument: e.Data[at:]}
	if g, _, ok := in.Grant(); ok {
		return len(e.Data) - len(g.Data)
	}
	return int(at)
}
