package loop

import (
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/calls"
	"github.com/overtime-server/overtime/game/journal"
)

// The game and the node exchange marked values with a match, whatever its format; see journal.Marks. So a call keeps
// its request, and with it its idempotency key, when the format is raised. From journal.Format8 on, this file takes the
// marks out of each value that goes into a record or a state, and puts them back when it is read.

// splitEvent moves the marks of an event's value into its field.
func splitEvent(e *journal.Event) {
	switch e.Kind {
	case game.EventJoin:
		e.Join.Save, e.Marks = journal.SplitMarks(e.Join.Save)
	case journal.EventOffer:
		e.Data, e.Marks = splitRequest(TransferService, e.Data)
	case journal.EventAnswer, journal.EventInvoke:
		e.Data, e.Marks = calls.SplitMarks(e.Data, valueAt(e))
	}
}

// attachEvent undoes splitEvent.
func attachEvent(e journal.Event) *journal.Event {
	switch e.Kind {
	case game.EventJoin:
		e.Join.Save = string(e.Marks.Attach([]byte(e.Join.Save)))
	case journal.EventOffer:
		e.Data = attachRequest(TransferService, e.Data, e.Marks)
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

func splitRequest(service string, request []byte) (plain []byte, marks journal.Marks) {
	if service != TransferService {
		return calls.SplitMarks(request, calls.ValueAt(service, request))
	}
	x, _ := ParseTransfer(request) // a malformed one has no data
	if x.Data, marks = journal.SplitMarks(x.Data); marks == (journal.Marks{}) {
		return request, marks
	}
	return x.Append(nil), marks
}

func attachRequest(service string, plain []byte, marks journal.Marks) []byte {
	if service != TransferService {
		return calls.AttachMarks(plain, calls.ValueAt(service, plain), marks)
	}
	x, err := ParseTransfer(plain)
	if err != nil {
		return plain
	}
	x.Data = marks.Attach(x.Data)
	return x.Append(nil)
}

// storedRequest is a request as the state has it. It is kept, since the state is saved in every tick.
type storedRequest struct {
	of, plain []byte
	marks     journal.Marks
}

// storedRequest relies on requests being replaced, and never changed in place.
func (c *Call) storedRequest() *storedRequest {
	if s := c.stored; s == nil || len(s.of) != len(c.Request) || len(s.of) > 0 && &s.of[0] != &c.Request[0] {
		plain, marks := splitRequest(c.Service, c.Request)
		c.stored = &storedRequest{c.Request, plain, marks}
	}
	return c.stored
}

// storedSave is the same for a save.
type storedSave struct {
	of, plain string
	marks     journal.Marks
}

// storedSave returns a save as the state has it. last is the previous result for the same place, which it updates.
func (c *Core) storedSave(last *storedSave, save string) *storedSave {
	switch {
	case !c.has(journal.Format8):
		*last = storedSave{plain: save}
	case last.of != save || save == "": // strings that share their memory compare in constant time
		last.plain, last.marks = journal.SplitMarks(save)
		fallthrough
	default:
		last.of = save
	}
	return last
}

func (c *Core) seatedSave(p *player) *storedSave { return c.storedSave(&p.stored, p.who.Save) }

// pendingSaves returns Pending.Saves as the state has them.
func (c *Core) pendingSaves() []storedSave {
	g := &c.progress
	n := len(g.Saves)
	list := slices.Delete(g.storedSaves, min(n, len(g.storedSaves)), len(g.storedSaves))
	g.storedSaves = slices.Grow(list, n-len(list))[:n]
	for i := range g.Saves {
		c.storedSave(&g.storedSaves[i], g.Saves[i].Data)
	}
	return g.storedSaves
}

// appendMarks follows a save in the state.
func (c *Core) appendMarks(b []byte, s *storedSave) []byte {
	if !c.has(journal.Format8) {
		return b
	}
	return s.marks.Append(b)
}

// loadMarks reads what appendMarks has written, and returns the marked save.
func (c *Core) loadMarks(r *reader, save string) string {
	if !c.has(journal.Format8) {
		return save
	}
	if marks := r.marks(); marks != (journal.Marks{}) {
		return string(marks.Attach([]byte(save)))
	}
	return save
}

func (r *reader) marks() journal.Marks {
	marks, rest, ok := journal.CutMarks(r.b)
	r.b, r.bad = rest, r.bad || !ok
	return marks
}
