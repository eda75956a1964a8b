package cause

import (
	"encoding/binary"
	"errors"
	"math"
	"slices"

	"github.com/overtime-server/overtime/game/journal"
)

func (id ID) isReason() bool { return id.Kind == Lock && id.Number >= uint32(Panicked) }

// Encode returns the events with which a record begins. The list has what it skips and decides, and a Reason before
// each event that it declines. Formats before journal.Format8 store that list as it is, in journal.EventSkip.
func Encode(f journal.Format, list []ID) (events []journal.Event) {
	add := func(e journal.Event, ids []ID) {
		for chunk := range slices.Chunk(ids, journal.MaxData/maxSize) {
			e.Data = nil
			for _, id := range chunk {
				e.Data = id.Append(e.Data)
			}
			events = append(events, e)
		}
	}
	var skipped, reasons []ID
	declined := map[ID][]ID{}
	for i := 0; i < len(list); i++ {
		switch id := list[i]; {
		case f >= journal.Format8 && id.isReason():
			if declined[id] == nil {
				reasons = append(reasons, id)
			}
			i++
			declined[id] = append(declined[id], list[i])
		case f >= journal.Format8 && id == ID{Kind: Lock, Number: retried}:
			events = append(events, journal.Event{Kind: journal.EventRedeliver})
		default:
			skipped = append(skipped, id)
		}
	}
	add(journal.Event{Kind: journal.EventSkip}, skipped)
	for _, why := range reasons {
		add(journal.Event{Kind: journal.EventDecline, Player: why.Player, Number: why.Number}, declined[why])
	}
	return events
}

var errMalformed = errors.New("malformed list of skipped events")

// Read takes one of the events of Encode.
func (t *Tracker) Read(e *journal.Event) error {
	switch e.Kind {
	case journal.EventRedeliver:
		t.note(ID{Kind: Lock, Number: retried})
		return nil
	case journal.EventDecline:
		why := Reason(e.Number).For(e.Player)
		if !why.isReason() {
			return errMalformed
		}
		if Reason(e.Number) == Refused {
			return t.Requests.read(e.Data)
		}
		return eachID(e.Data, func(id ID) { t.Decline(id, why) })
	}
	return eachID(e.Data, func(id ID) {
		switch {
		case t.reason.Kind != 0:
			t.Decline(id, t.reason)
			t.reason = ID{}
		case id.isReason():
			t.reason = id
		default:
			t.note(id)
		}
	})
}

// note adds to what the tick skips and decides.
func (t *Tracker) note(id ID) {
	if t.skip == nil {
		t.skip = map[ID]bool{}
	}
	if t.Skipped == nil {
		t.Skipped = map[ID]Detail{}
	}
	t.skip[id] = true
}

// Withholds reports whether an event of a record keeps anything from the game. A mere decision does not, nor
// does what follows from the game's own refusals.
func Withholds(e journal.Event) (yes bool) {
	if why := Reason(e.Number); e.Kind == journal.EventSkip || e.Kind == journal.EventDecline && why < Refused {
		_ = eachID(e.Data, func(id ID) { yes = yes || id.Kind != Lock }) // Read reports the error
	}
	return yes
}

func eachID(b []byte, f func(ID)) error {
	for len(b) > 0 {
		id := ID{Kind: Kind(b[0])}
		b = b[1:]
		for _, field := range [...]*uint32{&id.Player, &id.Number} {
			v, n := binary.Uvarint(b)
			if n <= 0 || v > math.MaxUint32 || id.Kind < Leave || id.Kind > Delivery {
				return errMalformed
			}
			*field, b = uint32(v), b[n:]
		}
		f(id)
	}
	return nil
}
