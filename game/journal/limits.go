package journal

import (
	"errors"
	"fmt"

	"github.com/overtime-server/overtime/game"
)

// Limits of one journal. The writer refuses what the reader would not take.
const (
	maxEvents   = 4096     // events of one record of a match with up to game.MaxSeats
	maxInputs   = 4096     // players with inputs in one record, spectators' acknowledgements included
	MaxData     = 64 << 10 // bytes of one event's data
	MaxString   = 256      // bytes of an id, a name, claims or options
	MaxSettings = 64 << 10 // bytes of a game's settings
	maxReason   = 1 << 10  // bytes of the reason in the end block
	MaxRecord   = 4 << 20  // bytes of one encoded record
	MaxState    = 64 << 20 // bytes of one checkpoint
	maxHeader   = MaxSettings + 5*MaxString + MaxDeflatedStatic
	mostEvents  = 4 * maxEvents // of a larger match
)

// Limits of Header.Static in bytes, before and after its compression.
const (
	MaxStatic         = 16 << 20
	MaxDeflatedStatic = MaxStatic + MaxStatic/256
)

// MaxDiagnostics bounds the bytes of Record.Diagnostics.
const MaxDiagnostics = 1 << 20

// Sizes of Join.Receipts. It has room for all grants that can wait for the store, and as many before those.
const (
	ReceiptSize = 8
	MaxReceipts = 2 * game.MaxWaitingGrants
)

// EventLimit returns how many events a record of a match with so many seats may have.
func EventLimit(seats int) int {
	if seats > game.MaxSeats {
		return mostEvents
	}
	return maxEvents
}

// ErrLimit is wrapped by everything that is refused because of a limit above.
var ErrLimit = errors.New("journal limit exceeded")

// errOrder is wrapped by everything that is refused because its tick does not follow the one before.
var errOrder = errors.New("journal entry out of order")

// Validate reports the first thing wrong with a header, or nil. Writer and Reader call it.
func (h *Header) Validate() error {
	switch {
	case len(h.Match) > MaxString || len(h.Game) > MaxString || len(h.Name) > MaxString ||
		len(h.Settings) > MaxSettings:
		return fmt.Errorf("%w: match id, game name or settings too long", ErrLimit)
	case h.Game == "":
		return errors.New("journal header: game name is missing")
	case h.Hz < 1 || h.Hz > game.MaxHz:
		return fmt.Errorf("journal header: hz is %d, must be 1 to %d", h.Hz, game.MaxHz)
	case h.Every < 1 || h.Every > 16:
		return fmt.Errorf("journal header: every is %d, must be 1 to 16", h.Every)
	case h.Seats < 1 || h.Seats > game.MostSeats:
		return fmt.Errorf("journal header: seats is %d, must be 1 to %d", h.Seats, game.MostSeats)
	case h.Key != Key{} && h.Format < Format8:
		return fmt.Errorf("journal header: a key needs format %d", Format8)
	case h.Pinned && h.Format < Format8:
		return fmt.Errorf("journal header: a pinned match needs format %d", Format8)
	case h.LargePayloads && h.Format < Format11:
		return fmt.Errorf("journal header: large payloads need format %d", Format11)
	case (h.SmallSaves || h.MergedSaves) && h.Format < Format12:
		return fmt.Errorf("journal header: small or merged saves need format %d", Format12)
	case len(h.Static) > MaxDeflatedStatic:
		return fmt.Errorf("%w: static data of %d bytes", ErrLimit, len(h.Static))
	}
	return nil
}

// check reports the first limit that a record breaks, or nil.
func (r *Record) check() error {
	if len(r.Events) > mostEvents || len(r.Inputs) > maxInputs || len(r.Inputs) == maxInputs && r.RevisedInput {
		return fmt.Errorf("%w: tick %d: %d events, %d inputs", ErrLimit, r.Tick, len(r.Events), len(r.Inputs))
	}
	if len(r.Diagnostics) > MaxDiagnostics {
		return fmt.Errorf("%w: tick %d: %d bytes of diagnostics", ErrLimit, r.Tick, len(r.Diagnostics))
	}
	for i := range r.Events {
		e := &r.Events[i]
		if e.Kind == 0 || len(e.Data) > MaxData || len(e.Join.ID) > MaxString || len(e.Join.Name) > MaxString || len(e.Join.Claims) > MaxString ||
			len(e.Join.Save) > game.MaxLargeSave || len(e.Join.Receipts) > MaxReceipts*ReceiptSize ||
			len(e.Marks.Names) > MaxData || len(e.Join.Watch.Player) > MaxString || len(e.Join.Options) > MaxString {
			return fmt.Errorf("%w: tick %d: event %d of kind %d, %d bytes", ErrLimit, r.Tick, i, e.Kind, len(e.Data))
		}
	}
	player := uint32(0)
	for i := range r.Inputs {
		in := &r.Inputs[i]
		if in.Player <= player || in.Player == revisedMark || len(in.Samples) > game.MaxInputsTick {
			return fmt.Errorf("%w: tick %d: player %d after %d, %d samples", ErrLimit, r.Tick, in.Player, player, len(in.Samples))
		}
		player = in.Player
	}
	return nil
}

// sequence holds the order of ticks: the rule shared by Writer, Reader and Log.
type sequence struct {
	last    uint32
	started bool // a record or a checkpoint was seen
}

// record takes a record's tick.
func (s *sequence) record(tick uint32) error {
	if tick != s.last+1 {
		return fmt.Errorf("%w: record of tick %d after tick %d", errOrder, tick, s.last)
	}
	s.last, s.started = tick, true
	return nil
}

// checkpoint takes a checkpoint's tick: any one at the beginning, afterwards that of the last record.
func (s *sequence) checkpoint(tick uint32) error {
	if s.started && tick != s.last {
		return fmt.Errorf("%w: checkpoint of tick %d after tick %d", errOrder, tick, s.last)
	}
	s.last, s.started = tick, true
	return nil
}
