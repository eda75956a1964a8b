package contest

import (
	"encoding/binary"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/codec"
)

// The node that runs a match decides who gets a reservation, and honors it. The state only keeps the list, so that
// whoever continues the match knows it.

// maxReservations is more than any node makes, which is one for each seat. Beyond it, the oldest gives way.
const maxReservations = 2 * game.MostSeats

// Reservation is a seat that is promised to a player who has yet to connect.
type Reservation struct {
	Player string
	Until  uint32 // the first tick in which it no longer holds

	// Of a seat from a queue.
	Team         uint32 // from 0
	Role, Ticket string
}

// Reserve replaces a player's reservation. One that has expired only ends the earlier one.
func (s *State) Reserve(t *Tick, r Reservation) {
	s.unreserve(r.Player)
	if r.Until > t.N {
		s.reservations = append(s.reservations[max(0, len(s.reservations)+1-maxReservations):], r)
	}
}

func (s *State) unreserve(id string) {
	s.reservations = slices.DeleteFunc(s.reservations, func(r Reservation) bool { return r.Player == id })
}

// ExpireReservations drops those that do not hold in a tick, and the options that are too old.
func (s *State) ExpireReservations(tick uint32) {
	s.reservations = slices.DeleteFunc(s.reservations, func(r Reservation) bool { return r.Until <= tick })
	s.options = slices.DeleteFunc(s.options, func(o options) bool { return o.Until <= tick })
}

// Reservations returns a new list of them, the oldest first, or nil.
func (s *State) Reservations() []Reservation { return append([]Reservation(nil), s.reservations...) }

// AppendReservations writes a list as a saved state and a journal.EventReserve have it.
func AppendReservations(b []byte, list []Reservation) []byte {
	le := binary.LittleEndian
	for _, r := range list {
		b = le.AppendUint32(le.AppendUint32(codec.AppendText(b, r.Player), r.Until), r.Team)
		b = codec.AppendText(codec.AppendText(b, r.Role), r.Ticket)
	}
	return b
}

// ReadReservations reads what AppendReservations has written, up to the reader's end.
func ReadReservations(r *codec.Reader) (list []Reservation) {
	for r.Len() > 0 && !r.Failed() {
		list = append(list,
			Reservation{Player: r.Text(), Until: r.Uint32(), Team: r.Uint32(), Role: r.Text(), Ticket: r.Text()})
	}
	return list
}
