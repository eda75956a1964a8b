package cause

import (
	"math"

	"github.com/overtime-server/overtime/game/internal/behavior"
)

// The decisions of a record's owner are IDs of the kind Lock with a Number; see Encode. The Numbers are stored.
const (
	amended = 1 // see Tracker.Amended
	retried = 2 // see Tracker.Retries
)

// A Reason is why an event is declined. Unlike a skipped event, a declined one reaches package structs, which keeps it
// or tells its player instead of running its handler.
type Reason uint32

// The values are stored, and their texts become part of match states.
const (
	Panicked Reason = iota + 3
	SaveTooLarge
	SaveInvalid
	SaveYielded

	// These concern no handler of package structs.

	Refused   // the event lists no IDs, but each RefusedRequest
	Postponed // the match keeps the command for its next tick
)

// Error returns the reason in words for a player.
func (r Reason) Error() string {
	switch r {
	case SaveTooLarge:
		return "the saved progress would be too large"
	case SaveInvalid:
		return "the saved progress would have an invalid number"
	case SaveYielded:
		return "the saved progress is in use in another match"
	}
	return "the game logic panicked"
}

// For returns the reason as Encode takes it. player is the one to tell about their save, or 0.
func (r Reason) For(player uint32) ID { return ID{Kind: Lock, Player: player, Number: uint32(r)} }

// Decline keeps the handler of an event from running in this tick. why is a result of Reason.For.
func (t *Tracker) Decline(id, why ID) {
	if t.declined == nil {
		t.declined = map[ID]ID{}
	}
	if t.Skipped == nil {
		t.Skipped = map[ID]Detail{}
	}
	t.declined[id] = why
}

// Declined returns why an event is declined, or 0.
func (t *Tracker) Declined(id ID) Reason {
	if t == nil {
		return 0
	}
	return Reason(t.declined[id].Number)
}

// DeclinedFor returns the player to tell that an event is declined for their save, or 0.
func (t *Tracker) DeclinedFor(id ID) uint32 { return t.declined[id].Player }

// DeclinesAny reports whether the tick declines anything.
func (t *Tracker) DeclinesAny() bool { return t != nil && len(t.declined) > 0 }

// Amended reports whether the tick has an amendment, and so another result than under v0.5.0. It is false only when a
// record of an earlier release is replayed, or the match's format cannot record the decision, which is one for all
// amendments. Ask only where the results differ.
func (t *Tracker) Amended(behavior.Amendment) bool {
	return t == nil || behavior.Amendments.In(t.Format) || t.decide(amended, true)
}

// decide returns a decision as the record has it, or makes it if the record is new.
func (t *Tracker) decide(number uint32, yes bool) bool {
	id := ID{Kind: Lock, Number: number}
	if yes && t.New && !t.skip[id] {
		t.Decided = append(t.Decided, id)
		t.note(id)
	}
	return t.skip[id]
}

// retries schedules further attempts at the events that wait. It is no match state, so the first attempt is made when a
// node begins to run the match, perhaps with corrected code.
type retries struct {
	tick      uint32 // that is running
	due, next uint32 // before and after it
}

// begin forgets what an earlier run of the same tick has scheduled.
func (r *retries) begin(tick uint32) {
	if tick != r.tick {
		r.tick, r.due = tick, r.next
	}
	r.next = r.due
}

// Retries reports whether the events that wait, if there are any, are tried again in this tick. After the first
// attempt, that takes a connected player, so that the match can fall asleep.
func (t *Tracker) Retries(waiting, attended bool) bool {
	if t == nil {
		return false
	}
	r := &t.retries
	due := t.New && r.due <= r.tick && (attended || r.due == 0)
	if due && r.next == r.due {
		r.next = math.MaxUint32
	}
	return t.decide(retried, due && waiting)
}

// RetryIn schedules another attempt within some ticks.
func (t *Tracker) RetryIn(ticks uint32) {
	if r := &t.retries; t.New && (r.next <= r.tick || r.next > r.tick+ticks) {
		r.next = r.tick + ticks
	}
}
