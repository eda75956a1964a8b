package pending

import (
	"encoding/binary"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/behavior"
	"github.com/overtime-server/overtime/game/internal/codec"
	"github.com/overtime-server/overtime/game/internal/contest"
	"github.com/overtime-server/overtime/game/journal"
)

// A Slot is a place in the saved state of a match. Slots are loaded in their order.
type Slot uint8

// The slots.
const (
	SlotStore    Slot = iota // rounds and saves
	SlotOutbox               // events, calls and offers
	SlotReceipts             // of the saves; part of a section, which the match leaves out if nobody has any
	SlotTimeline             // a section, which has no bytes if it is empty
	Slots                    // their number
)

// ListSaves adds the saves to the table of a layout, in the order in which Append writes them.
func (s *State) ListSaves(l codec.Layout) {
	for i, caches := 0, s.caches(); i < len(caches); i++ {
		l.ListSave(&caches[i], s.saves[i].Data)
	}
}

// caches returns one for each save.
func (s *State) caches() []codec.SaveCache {
	n := len(s.saves)
	list := slices.Delete(s.saveCaches, min(n, len(s.saveCaches)), len(s.saveCaches))
	s.saveCaches = slices.Grow(list, n-len(list))[:n]
	return s.saveCaches
}

// Append writes what the state has in a slot.
func (s *State) Append(b []byte, slot Slot, l codec.Layout) []byte {
	switch slot {
	case SlotStore:
		return s.appendSaves(contest.AppendRounds(b, s.rounds), l)
	case SlotOutbox:
		return s.appendCalls(s.appendEvents(b, l), l.Format)
	case SlotReceipts:
		for i := range s.saves {
			b = codec.AppendText(b, s.saves[i].Receipts)
		}
	case SlotTimeline:
		if s.timeline != 0 {
			b = binary.LittleEndian.AppendUint32(b, s.timeline)
		}
	}
	return b
}

// Load replaces what the state has in a slot. It fails the reader if that is malformed. For an empty section, it takes
// an empty reader, whose failure means nothing.
func (s *State) Load(r *codec.Reader, slot Slot, l codec.Layout) {
	switch slot {
	case SlotStore:
		s.rounds = contest.ReadRounds(r)
		s.loadSaves(r, l)
		r.Require(len(s.rounds) <= MaxRounds && len(s.saves) <= maxSaves)
	case SlotOutbox:
		s.loadEvents(r)
		s.loadCalls(r, l.Format)
	case SlotReceipts:
		for i := range s.saves {
			s.saves[i].Receipts = r.Text()
		}
	case SlotTimeline:
		s.timeline = r.Uint32()
		for i := range s.events {
			s.events[i].Timeline = s.Timeline()
		}
	}
}

func (s *State) appendSaves(b []byte, l codec.Layout) []byte {
	le := binary.LittleEndian
	b = le.AppendUint32(b, uint32(len(s.saves)))
	caches := s.caches()
	for i, x := range s.saves {
		b = le.AppendUint32(le.AppendUint64(codec.AppendText(b, x.ID), x.Lease), x.Tick)
		b = l.AppendSave(b, &caches[i], x.Data)
	}
	return b
}

func (s *State) loadSaves(r *codec.Reader, l codec.Layout) {
	s.saves = nil
	for n := r.Count(20); n > 0; n-- {
		s.saves = append(s.saves, Save{ID: r.Text(), Lease: r.Uint64(), Tick: r.Uint32(), Data: l.LoadSave(r)})
	}
}

// withArrivals is set in the saved number of events if the arrivals follow it.
const withArrivals = 1 << 31

// appendEvents writes all of SlotOutbox up to the calls.
func (s *State) appendEvents(b []byte, l codec.Layout) []byte {
	le := binary.LittleEndian
	b = le.AppendUint32(le.AppendUint64(b, s.owner), s.lastCall)
	if s.arrivals.serial == 0 {
		b = le.AppendUint32(b, uint32(len(s.events)))
	} else {
		b = s.arrivals.append(le.AppendUint32(b, uint32(len(s.events))|withArrivals), l.Format)
	}
	for _, e := range s.events {
		b = append(le.AppendUint32(b, e.Tick), byte(e.Index))
		b = codec.AppendBytes(codec.AppendText(b, e.Name), e.Data)
	}
	return b
}

func (s *State) loadEvents(r *codec.Reader) {
	s.owner, s.lastCall = r.Uint64(), r.Uint32()
	s.events, s.arrivals = nil, arrivals{}
	n := r.Uint32()
	if n&withArrivals != 0 {
		s.arrivals = readArrivals(r)
	}
	for n &^= withArrivals; n > 0 && !r.Failed(); n-- {
		e := Emitted{Tick: r.Uint32(), Index: int(r.Byte()), Name: r.Text(), Data: slices.Clone(r.Bytes())}
		if last := len(s.events) - 1; last >= 0 && s.events[last].Tick == e.Tick {
			e.Index = s.events[last].Index + 1 // only its low byte is stored
		}
		s.events = append(s.events, e)
	}
	r.Require(len(s.events) <= maxEvents)
}

func (s *State) appendCalls(b []byte, f journal.Format) []byte {
	le := binary.LittleEndian
	b = le.AppendUint32(b, uint32(len(s.calls)))
	var payers []string
	for i := range s.calls {
		c := &s.calls[i]
		b = le.AppendUint32(le.AppendUint32(le.AppendUint32(b, c.Number), c.Tick), c.Timeout)
		b = append(le.AppendUint64(b, c.Owner), codec.Flags(c.ReadOnly, c.Refund, c.Handled), byte(c.status))
		b = c.appendData(codec.AppendText(b, c.Service), f)
		if behavior.GrantPayments.In(f) {
			b = c.appendPayment(b, &payers)
		}
	}
	return b
}

func (s *State) loadCalls(r *codec.Reader, f journal.Format) {
	s.calls = nil
	var payers []string
	for n := r.Count(38); n > 0; n-- {
		c := Call{Number: r.Uint32(), Tick: r.Uint32(), Call: game.Call{Timeout: r.Uint32()}, Owner: r.Uint64()}
		r.Flags(&c.ReadOnly, &c.Refund, &c.Handled)
		c.status, c.Service = callStatus(r.Byte()), r.Text()
		c.loadData(r, f)
		if behavior.GrantPayments.In(f) {
			c.loadPayment(r, &payers)
		}
		r.Require(c.status <= callPanicked && c.Number <= s.lastCall)
		s.calls = append(s.calls, c)
	}
}

func (c *Call) appendData(b []byte, f journal.Format) []byte {
	if !behavior.MarksInFields.In(f) {
		return codec.AppendBytes(codec.AppendBytes(codec.AppendBytes(b, c.Request), c.Note), c.reply)
	}
	request := c.storedRequest()
	reply, marks := journal.SplitMarks(c.reply)
	b = codec.AppendBytes(codec.AppendBytes(codec.AppendBytes(b, request.plain), c.Note), reply)
	return append(marks.Append(request.marks.Append(b)), byte(c.code))
}

func (c *Call) loadData(r *codec.Reader, f journal.Format) {
	c.Request = slices.Clone(r.Bytes())
	c.Note = slices.Clone(r.Bytes())
	c.reply = slices.Clone(r.Bytes())
	if behavior.MarksInFields.In(f) {
		c.Request = AttachMarks(c.Service, c.Request, r.Marks())
		c.reply = r.Marks().Attach(c.reply)
		c.code = journal.Refusal(r.Byte())
	}
}

// How a saved call has its Payers. The grants of a tick share theirs, which may be all players.
const (
	noPayers    = iota
	samePayers  // as the last call that has any
	ownPayers   // they follow
	alreadyPaid // it has none, and is Paid
	paidRepeat  // likewise, and its Repeats follows
)

// appendPayment keeps the last Payers that it has written in payers.
func (c *Call) appendPayment(b []byte, payers *[]string) []byte {
	switch {
	case c.Repeats != "":
		return codec.AppendText(append(b, paidRepeat), c.Repeats)
	case c.Paid:
		return append(b, alreadyPaid)
	case len(c.Payers) == 0:
		return append(b, noPayers)
	case slices.Equal(c.Payers, *payers):
		return append(b, samePayers)
	}
	*payers = c.Payers
	b = binary.LittleEndian.AppendUint32(append(b, ownPayers), uint32(len(c.Payers)))
	for _, id := range c.Payers {
		b = codec.AppendText(b, id)
	}
	return b
}

func (c *Call) loadPayment(r *codec.Reader, payers *[]string) {
	switch r.Byte() {
	case noPayers:
	case alreadyPaid:
		c.Paid = true
	case paidRepeat:
		c.Paid, c.Repeats = true, r.Text()
	case samePayers:
		c.Payers = *payers
	case ownPayers:
		for n := r.Count(4); n > 0; n-- {
			c.Payers = append(c.Payers, r.Text())
		}
		*payers = c.Payers
	default:
		r.Require(false)
	}
}

func (a *arrivals) append(b []byte, f journal.Format) []byte {
	le := binary.LittleEndian
	b = le.AppendUint32(le.AppendUint32(le.AppendUint32(b, a.serial), a.stale), a.forgotten)
	b = le.AppendUint32(b, uint32(len(a.receipts)))
	for _, r := range a.receipts {
		b = le.AppendUint32(codec.AppendText(codec.AppendText(b, r.key), r.refusal), r.serial)
		b = append(b, codec.Flags(r.lasting, r.settled))
	}
	b = le.AppendUint32(b, uint32(len(a.inbound)))
	for _, in := range a.inbound {
		in.Renames = in.Renames && behavior.Renames.In(f)
		b = le.AppendUint32(codec.AppendText(codec.AppendText(in.append(b), in.from.Match), in.from.Game), in.tick)
	}
	return b
}

func readArrivals(r *codec.Reader) arrivals {
	a := arrivals{serial: r.Uint32(), stale: r.Uint32(), forgotten: r.Uint32()}
	for n := r.Count(13); n > 0; n-- {
		x := receipt{key: r.Text(), refusal: r.Text(), serial: r.Uint32()}
		r.Flags(&x.lasting, &x.settled)
		a.receipts = append(a.receipts, x)
	}
	for n := r.Count(12); n > 0; n-- {
		a.inbound = append(a.inbound,
			inbound{Traveler: readTraveler(r), from: game.Origin{Match: r.Text(), Game: r.Text()}, tick: r.Uint32()})
	}
	return a
}
