//go:build !wasip1

package structs

import (
	"encoding/json"
	"errors"
	"slices"

	"github.com/overtime-server/overtime/game"
)

// After a rollback, the answers and transfers that the later version was waiting for still arrive, and may carry gold.
// Each one that has no handler is set aside as a timer that is due, so it runs when that version returns.

// unhandledType is the Type of such a timer. Its Event is an unhandled.
const unhandledType = "$unhandled"

// unhandled has the event of one trigger, and its error in a form that JSON keeps.
type unhandled struct {
	Trigger  trigger
	Name     string
	Answer   game.Answer   `json:",omitzero"`
	Transfer game.Transfer `json:",omitzero"`
	Arrival  game.Arrival  `json:",omitzero"`
	Err      *storedError  `json:",omitempty"`
}

type storedError struct {
	Text             string
	Refused, Unknown bool
}

func (e *storedError) Error() string { return e.Text }

func (e *storedError) Is(target error) bool {
	return target == game.ErrCallRefused && e.Refused || target == game.ErrCallUnknown && e.Unknown
}

// setAside keeps a game.Answer, game.TransferResult or game.Arrival, and reports false if no later version will come.
func (m *match) setAside(r trigger, name string, event any) bool {
	if !m.KeepsLaterFields() || len(m.release.Timers) >= maxTimers {
		return false
	}
	u, err := unhandled{Trigger: r, Name: name}, error(nil)
	switch e := event.(type) {
	case game.Answer:
		err, e.Err, e.Note = e.Err, nil, nil // a player who waits is told now
		u.Answer = e
	case game.TransferResult:
		u.Transfer, err = e.Transfer, e.Err
	case game.Arrival:
		u.Arrival = e
	}
	if err != nil {
		u.Err = &storedError{err.Error(), errors.Is(err, game.ErrCallRefused), errors.Is(err, game.ErrCallUnknown)}
	}
	data, _ := json.Marshal(u) // plain data
	m.deferred.LastTimer++
	m.release.Timers = append(m.release.Timers, timer{m.tick.N, m.deferred.LastTimer, unhandledType, string(data)})
	return true
}

// onlyUnhandled removes the game's own timers. Those end with their round, but answers and transfers do not.
func onlyUnhandled(timers []timer) []timer {
	return append([]timer(nil), slices.DeleteFunc(timers, func(x timer) bool { return x.Type != unhandledType })...)
}

// resumed returns the call of the handler for an event that was set aside, or nil if there is no such handler.
func (m *match) resumed(x timer) func() {
	var u unhandled
	if decodeStored([]byte(x.Event), &u) != nil || m.handler(u.Trigger, u.Name) == nil {
		return nil
	}
	var err error
	if u.Err != nil {
		err = u.Err
	}
	u.Answer.Err = err
	left := func(player uint32) bool { return !m.seated(player) }
	return func() {
		if slices.ContainsFunc(u.Arrival.Players, left) || err != nil && slices.ContainsFunc(u.Transfer.Players, left) {
			m.tick.Log("transfer ended after one of its players had left", "name", u.Name, "lost", x.Event)
		}
		switch u.Trigger {
		case onService, onGrantOutcome:
			m.answer(&u.Answer)
		case onArrival:
			u.Arrival.Players = slices.DeleteFunc(u.Arrival.Players, left)
			m.handleTransfer(onArrival, u.Name, u.Arrival.Data, u.Arrival)
		case onOutcome:
			m.handleTransfer(onOutcome, u.Name, u.Transfer.Data, game.TransferResult{Transfer: u.Transfer, Err: err})
		}
	}
}
