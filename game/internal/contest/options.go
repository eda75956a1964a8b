package contest

import (
	"encoding/binary"
	"slices"

	"github.com/overtime-server/overtime/game/internal/codec"
)

// A player's options come with their reservation, but outlast it: their token does, and a spectator has no reservation.

const (
	// optionsLife is a little more than the seconds for which a token of the player API is valid.
	optionsLife = 11 * 60
	// spareOptions is for how many spectators and former players a match keeps options, besides one for each seat.
	spareOptions = 128
)

// options are what somebody has sent with their last request to play, or to watch.
type options struct {
	Player    string
	Spectator bool
	Until     uint32 // the first tick in which they are no longer kept
	JSON      string
}

// KeepOptions replaces a player's options. Empty ones only end the earlier ones. If too many are kept, the oldest
// without a reservation give way.
func (s *State) KeepOptions(t *Tick, player string, spectator bool, json string) {
	s.dropOptions(player)
	if json == "" {
		return
	}
	if len(s.options) >= t.Head.Seats+spareOptions {
		reserved := map[string]bool{}
		for _, r := range s.reservations {
			reserved[r.Player] = true
		}
		i := max(0, slices.IndexFunc(s.options, func(o options) bool { return !reserved[o.Player] }))
		s.options = slices.Delete(s.options, i, i+1)
	}
	s.options = append(s.options, options{player, spectator, t.N + uint32(optionsLife*t.Head.Hz), json})
}

func (s *State) dropOptions(player string) {
	s.options = slices.DeleteFunc(s.options, func(o options) bool { return o.Player == player })
}

// Options returns those with which a player has asked to play, or to watch, or "".
func (s *State) Options(player string, spectator bool) string {
	for _, o := range s.options {
		if o.Player == player && o.Spectator == spectator {
			return o.JSON
		}
	}
	return ""
}

func appendOptions(b []byte, list []options) []byte {
	for _, o := range list {
		b = append(codec.AppendText(codec.AppendText(b, o.Player), o.JSON), codec.Flags(o.Spectator))
		b = binary.LittleEndian.AppendUint32(b, o.Until)
	}
	return b
}

func readOptions(r *codec.Reader) (list []options) {
	for r.Len() > 0 && !r.Failed() {
		o := options{Player: r.Text(), JSON: r.Text()}
		r.Flags(&o.Spectator)
		o.Until = r.Uint32()
		list = append(list, o)
	}
	return list
}
