package predict

import (
	"errors"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/binding"
	"github.com/overtime-server/overtime/game/internal/hosting"
	"github.com/overtime-server/overtime/game/internal/jsonscan"
)

// A Screen decides what one player's client draws in place of the interpolated rows. All kinds, fields, ids and input
// are the server's. Setup must succeed before the other methods are called. Arguments are not retained, except by
// Setup, and results are valid until the next call. A Screen is not safe for concurrent use.
type Screen struct {
	match      Match
	kinds      []kind
	inputDelay int    // in ticks
	button     uint16 // structs.Predicting, if the server asks for it

	world    world
	logic    logic
	forecast forecast
	tracks   []*track // ascending by key
	spare    []*track
	last     lastFrame
	movedAt  float64 // the time of the tracks' offsets
	figures  figures
	messages messages

	update Update
	events []Event // for the next update
}

// Match is what a client learns when it connects.
type Match struct {
	Setup       game.Setup // Hz, Seats, Static and the public Settings
	ID          string
	Player      uint32
	Every       int         // ticks per state frame
	Kinds       []game.Kind // the game's, then the server's own
	Description string      // game.Def.TypeInfo
}

// Time is a reading of the client's clock.
type Time struct {
	Now   float64 // in ms, monotonic
	Input float64 // the tick that input made now is for; 0 while that is unknown
	Trip  float64 // the shortest round trip in ticks; -1 if Input includes the input delay
}

// An Update is what a client has to change.
type Update struct {
	Rows        []Override // ascending by id; a row that is not mentioned stays as it was
	Events      []Event
	Buttons     uint16 // to be set in all input, for lag compensation
	Corrections int    // the states that have moved a predicted row so far
}

// An Override says how a row is drawn from now on.
type Override struct {
	ID     uint32
	Kind   uint8
	Mode   Mode
	Behind bool      // the fields that are not linear are those of the interpolated row
	Values []float64 // for Show and Move, in the steps of each field
}

// Mode is the type of an Override.
type Mode uint8

// The modes.
const (
	Release Mode = iota // draw the interpolated row, if there is one
	Hide                // draw nothing
	Show                // draw the values
	Move                // likewise; only linear fields have changed
)

// An Event is something that a client passes on to its game.
type Event struct {
	Type            EventType
	Kind            uint8
	Provisional, ID uint32
	Handle          uint32 // identifies a predicted message; never 0
	Data            []byte
}

// EventType is the type of an Event.
type EventType uint8

// The types of events.
const (
	Confirmed EventType = 1 + iota // the row of Kind that was drawn as Provisional is the server's row ID
	Sent                           // prediction has sent the message Data; see Screen.Confirm
	Withdrawn                      // the server has not sent the message Handle
	Warning                        // Data is a text for the log
)

// Setup begins a connection, with the same def each time. kept reports that the match is as before, so that overrides
// stay; otherwise they are all released. The next Change must be whole, and the samples must be added again. An error
// says why this logic cannot predict the match, and leaves the screen as it was.
func (s *Screen) Setup(def game.Def, m Match) (kept bool, err error) {
	old := &s.match
	sameSeat := s.kinds != nil && old.ID == m.ID && old.Player == m.Player
	kept = sameSeat && old.Every == m.Every && old.Description == m.Description && binding.Same(old.Kinds, m.Kinds) &&
		old.Setup.Hz == m.Setup.Hz && old.Setup.Seats == m.Setup.Seats &&
		string(old.Setup.Settings) == string(m.Setup.Settings) && string(old.Setup.Static) == string(m.Setup.Static)
	if !kept {
		next := &Screen{match: m, messages: s.messages, events: s.events}
		if err := next.open(&def); err != nil {
			return false, err
		}
		*s = *next
	}
	if !sameSeat {
		s.withdraw(1 << 32)
	}
	s.messages.resume(m.Setup.Hz)
	return kept, nil
}

func (s *Screen) open(def *game.Def) error {
	m := &s.match
	if m.Setup.Hz < 1 || m.Setup.Hz > 255 || m.Every < 1 || m.Every > 255 || uint(m.Setup.Seats) > 1<<16 {
		return errors.New("the match's tick rate or number of seats is out of range")
	}
	kinds, err := gameKinds(m.Kinds)
	if err != nil {
		return err
	}
	description := jsonscan.Value(m.Description)
	if err := s.logic.open(def, m.Setup, kinds, description); err != nil {
		return err
	}
	prediction := description.Get("prediction")
	s.kinds = describeKinds(kinds, prediction.Get("kinds"), s.logic.binding)
	s.world.startRevisions(len(kinds))
	if ms := int(min(prediction.Get("inputDelay").Number(), 1000)); ms > 0 {
		s.inputDelay = hosting.DelayTicks(ms, m.Setup.Hz)
	}
	if typed := s.logic.player.typed; typed == nil || typed.PredictsOthers() {
		s.button = uint16(prediction.Get("button").Number())
	}
	return nil
}

// InputDelay returns the game's input delay in ticks.
func (s *Screen) InputDelay() int { return s.inputDelay }

// Predicted returns the tick, with a fraction, at which the last frame has its predicted rows, and whether it has any.
func (s *Screen) Predicted() (tick float64, ok bool) { return s.last.ahead, s.last.predicted }

// ahead returns the tick that prediction draws, and whether there is anything to predict.
func (s *Screen) ahead(t Time) (tick float64, ok bool) {
	return t.Input - min(float64(s.inputDelay), t.Trip+1), t.Input > 0 && s.world.Tick > 0 && !s.world.paused
}

// ticks converts from ms.
func (s *Screen) ticks(ms float64) float64 { return ms * float64(s.match.Setup.Hz) / 1000 }

func (s *Screen) warn(text string) {
	s.events = append(s.events, Event{Type: Warning, Data: []byte(text)})
}

// finish completes the update, whose rows are set.
func (s *Screen) finish() *Update {
	u := &s.update
	u.Events, s.events, u.Buttons = s.events, u.Events[:0], s.button
	if s.last.off || s.forecast.failed {
		u.Buttons = 0
	}
	return u
}
