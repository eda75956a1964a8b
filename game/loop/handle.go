package loop

import (
	"slices"
	"time"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/behavior"
	"github.com/overtime-server/overtime/game/journal"
)

// Attach asks to let a link in; the sink's Joined or Refused answers at the next tick. Later calls with the link must
// come after Joined. An id or name of more than journal.MaxString bytes is ErrSize.
func (m *Match) Attach(l Link, a Attach) error {
	if !m.fits(&a.Who) {
		return ErrSize
	}
	if m.gate != nil && m.gate.held.Load() >= maxHeld {
		m.cfg.Stats.HeldFull.Add(1)
		return ErrBusy
	}
	return m.put(item{kind: itemAttach, link: l, attach: &a})
}

// fits reports whether the journal and the state can take a player.
func (m *Match) fits(who *journal.Join) bool {
	save, _ := journal.SplitSave(who.Save)
	return len(who.ID) <= journal.MaxString && len(who.Name) <= journal.MaxString &&
		len(who.Save) <= game.MaxLargeSave && len(save) <= m.core.head.SaveLimitFor(len(save)) &&
		len(who.Receipts) <= journal.MaxReceipts*journal.ReceiptSize
}

// Answer says that the link's player has received the welcome: the resume token that opened the link is spent.
func (m *Match) Answer(l Link) error { return m.put(item{kind: itemAnswer, link: l}) }

// Sample hands in one sample of the link's player.
func (m *Match) Sample(l Link, s Sample) error {
	return m.put(item{kind: itemSample, link: l, sample: s})
}

// Repeat has the sample with a sequence number applied in every tick after its own, as if the player sent it again each
// time. That ends with their next sample, with the link, or with a call for sample 0.
func (m *Match) Repeat(l Link, seq uint32) error {
	return m.put(item{kind: itemRepeat, link: l, number: seq})
}

// Ack says which reliable message the link's player processed last.
func (m *Match) Ack(l Link, message uint32) error {
	return m.put(item{kind: itemAck, link: l, number: message})
}

// Command hands in a command; the bytes are copied. More than any version of the game could allow in the match's format
// are ErrSize. A command that is too long only for this version is answered, and has no effect.
func (m *Match) Command(l Link, number uint32, data []byte) error {
	if len(data) > game.MaxLargePayload || isLarge(data) && !m.core.has(behavior.LargePayloads) {
		return ErrSize
	}
	return m.put(item{kind: itemCommand, link: l, number: number, data: slices.Clone(data)})
}

// Detach says that a link is gone. The seat is kept. Always accepted while the match runs, also for a link that was never let in.
func (m *Match) Detach(l Link) { _ = m.put(item{kind: itemDetach, link: l}) }

// HangUp is Detach for a link that the client has closed in an orderly way. Diagnostics do not take that for lag.
func (m *Match) HangUp(l Link) { _ = m.put(item{kind: itemDetach, link: l, number: 1}) }

// Leave gives up the seat of a link's player; the sink's Gone answers.
func (m *Match) Leave(l Link) error { return m.put(item{kind: itemLeave, link: l}) }

// Admin hands the rules an event from an operator or the game's backend; the bytes are copied. More than
// journal.MaxData are ErrSize.
func (m *Match) Admin(data []byte) error {
	return m.put(item{kind: itemAdmin, data: slices.Clone(data)})
}

// Announce tells everybody in the match a text of an operator, as a reliable message of kind messageAdmin from the next tick; also while it is
// paused. It is journaled. Errors: ErrSize for more than game.MaxMessage bytes, ErrOver, ErrBusy. Any goroutine.
func (m *Match) Announce(text string) error {
	if len(text) > game.MaxMessage {
		return ErrSize
	}
	return m.put(item{kind: itemSay, data: []byte(text)})
}

// Kick removes a player by their id. More than journal.MaxData bytes are ErrSize.
func (m *Match) Kick(id, why string) error {
	return m.put(item{kind: itemKick, id: id, data: []byte(why)})
}

// Pardon lets a kicked player join again from the next tick. It does nothing unless the match's format allows
// journal.EventPardon. Errors are ErrSize, ErrOver and ErrBusy. Any goroutine.
func (m *Match) Pardon(id string) error {
	return m.put(item{kind: itemPardon, data: []byte(id)})
}

// Remove is Kick, except that the player may join again. Any goroutine.
func (m *Match) Remove(id, why string) error {
	return m.put(item{kind: itemRemove, id: id, data: []byte(why)})
}

// Stop ends the match at the next tick; wait on Done for the end. With OverShutdown that comes within 2 s even if the last tick is never
// released, or the match is frozen. It does nothing after Retire, because the match may continue from its state.
func (m *Match) Stop(why Outcome) {
	if m.retired.Load() != nil {
		return
	}
	_ = m.put(item{kind: itemStop, number: uint32(why), data: []byte(why.String())})
	if why == OverShutdown {
		m.hurry()
	}
}

// Interrupt is Stop with OverShutdown on a node that keeps running: the match waits for the answers of its services as
// a finished one does. It does not block. Any goroutine.
func (m *Match) Interrupt() {
	if m.retired.Load() == nil {
		_ = m.put(item{kind: itemInterrupt}) // it fails only if the match is over
	}
}

// Done is closed when the match has ended, the sink was told and its recording is complete. With a Replica an end waits for its release, or for
// Retire, or Stop with OverShutdown, for as long as it takes.
func (m *Match) Done() <-chan struct{} { return m.done }

func (m *Match) put(it item) error {
	if len(it.data) > journal.MaxData {
		return ErrSize
	}
	err := m.inbox.put(it)
	if err == ErrBusy {
		m.cfg.Stats.InboxFull.Add(1)
	}
	return err
}

// ID returns the match's id.
func (m *Match) ID() string { return m.cfg.ID }

// Config returns the configuration with its defaults filled in.
func (m *Match) Config() Config { return m.cfg }

// Static returns the world's unchanging part, or nil. It never changes.
func (m *Match) Static() []byte { return m.core.static }

// Tick returns the last tick.
func (m *Match) Tick() uint32 { return m.tick.Load() }

// Clock returns the last tick and the time since that tick was intended to begin.
func (m *Match) Clock() (tick uint32, since time.Duration) {
	tick = m.tick.Load()
	return tick, time.Since(m.began) - time.Duration(m.tickAt.Load())
}

// Lateness returns how long ago a tick began; it is negative for a tick to come.
func (m *Match) Lateness(tick uint32) time.Duration {
	last, since := m.Clock()
	return since - time.Duration(int64(int32(tick-last))*int64(time.Second)/int64(m.cfg.Hz))
}
