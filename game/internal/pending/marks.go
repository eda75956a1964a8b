package pending

import (
	"github.com/overtime-server/overtime/game/internal/calls"
	"github.com/overtime-server/overtime/game/journal"
)

// SplitMarks takes the marks out of the game's value in a request to a service; see journal.Marks.
func SplitMarks(service string, request []byte) (plain []byte, marks journal.Marks) {
	if service != TransferService {
		return calls.SplitMarks(request, calls.ValueAt(service, request))
	}
	x, _ := ParseTransfer(request) // a malformed one has no data
	if x.Data, marks = journal.SplitMarks(x.Data); marks == (journal.Marks{}) {
		return request, marks
	}
	return x.Append(nil), marks
}

// AttachMarks undoes SplitMarks.
func AttachMarks(service string, plain []byte, marks journal.Marks) []byte {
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
		plain, marks := SplitMarks(c.Service, c.Request)
		c.stored = &storedRequest{c.Request, plain, marks}
	}
	return c.stored
}
