package loop

import (
	"encoding/binary"
	"fmt"
	"slices"
	"time"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/pending"
	"github.com/overtime-server/overtime/game/journal"
)

// Call is a game.Tick.Call that waits for its answer. Its bytes must not be changed.
type Call = pending.Call

// Resolve gives a match the outcome of a call of Info.Pending; the bytes are copied. The game gets the text of err, and
// can tell whether it wraps game.ErrCallRefused or game.ErrCallUnknown. An answer to a call that is no longer pending
// is ignored. The refusal of a grant needs its code; see journal.RefusalOf.
// Errors are ErrOver and ErrBusy. Any goroutine.
func (m *Match) Resolve(number uint32, reply []byte, err error) error {
	data := pending.EncodeAnswer(reply, err)
	return m.put(item{kind: itemCallAnswer, number: number, data: data, code: journal.RefusalOf(err)})
}

// Call implements game.Host.
func (h host) Call(call game.Call) error {
	c := h.c
	effects, err := c.pending.Call(c.facts(), &c.def, call)
	if err != nil {
		c.remark("call refused", "service %s: %v", call.Service, err)
		return fmt.Errorf("%w: %w", game.ErrCallRefused, err)
	}
	c.cur.effects |= effects
	return nil
}

// These implement cause.Calls.

func (h host) SharesSaves() bool                  { return !h.c.head.World }
func (h host) CallCount() int                     { return h.c.pending.CallCount() }
func (h host) RequestBytes() int                  { return h.c.pending.RequestBytes() }
func (h host) ReplaceRequest(old, request []byte) { h.c.pending.ReplaceRequest(h.c.tick, old, request) }
func (h host) MarkPaid(index int)                 { h.c.pending.MarkPaid(index) }
func (h host) MarkRefund(handled bool)            { h.c.pending.MarkRefund(handled) }
func (h host) MarkRepeat(attempt string)          { h.c.pending.MarkRepeat(attempt) }

func (h host) Departs(player uint32) bool {
	return h.c.find(player) == nil || slices.Contains(h.c.pending.Moving(), player)
}

func (h host) QueueGrant(call game.Call) {
	h.c.cur.effects |= h.c.pending.QueueGrant(h.c.facts(), call)
}

func (h host) SetSender(index int, request []byte, payers []string) {
	h.c.pending.SetSender(h.c.facts(), index, request, payers)
}

// Senderless returns the kinds of the grants with Refund that the last tick, or a migration since, has sent with Send
// outside a command.
func (c *Core) Senderless() []string { return c.causes.Senderless }

// advanceCalls follows the events of a tick. Calls time out, and transfers go on to their next stages.
func (c *Core) advanceCalls() {
	c.cur.effects |= c.pending.Expire(c.tick)
	if !c.changedOutbox() {
		return
	}
	accepted, effects := c.pending.AdvanceTransfers(c.facts(), c.CanSleep())
	c.cur.effects |= effects
	for i := range accepted {
		c.depart(&accepted[i])
	}
}

// awaitsAnswer reports whether an empty match should go on for a transfer, a leave or, for a minute, a call.
func (m *Match) awaitsAnswer() bool {
	if m.core.pending.AwaitsTransfers() || len(m.core.saves.Leaving(nil)) > 0 {
		return true
	}
	if m.core.pending.CallCount() == 0 || m.lingered >= ticks(time.Minute, m.cfg.Hz) {
		return false
	}
	m.lingered++
	return true
}

// announceOwner makes the next record start a term of this node, in which calls get keys that no other term has. Ticks,
// call numbers and epochs can all repeat after a restore.
func (m *Match) announceOwner() {
	reopens := m.core.pending.NeedsOwner(m.core.facts())
	if m.core.head.Outbox && (len(m.cfg.Game.Services) > 0 || m.cfg.World || reopens) { // any world can send grants
		data := binary.LittleEndian.AppendUint64(nil, m.cfg.Owner)
		_ = m.put(item{kind: itemOwner, data: data}) // the inbox is empty
	}
}
