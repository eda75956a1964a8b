package loop

import (
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/behavior"
	"github.com/overtime-server/overtime/game/internal/codec"
	"github.com/overtime-server/overtime/game/internal/pending"
	"github.com/overtime-server/overtime/game/journal"
)

// A grant reaches the game as an invocation. When the game accepts it, its id joins the receipts of the player's seat.
// Those go wherever the save goes, so a save has the effect of a grant if and only if it has its receipt.

// errNoSeat is the error of the Reply to a grant for a lease that no player has.
var errNoSeat = errors.New("no player has a seat with that lease")

// Grant offers the game a grant with an id for the player who has a lease. The channel gets one Reply, as for Invoke.
// Its error is nil if the player's save has the effect of the grant, now or already; that save is then pending. The
// same grant may be offered any number of times. Errors are ErrSize, ErrOver and ErrBusy. Any goroutine.
func (m *Match) Grant(lease, id uint64, g game.Grant) (<-chan Reply, error) {
	if data, _ := journal.SplitSave(string(g.Data)); len(data) > game.MaxGrantData {
		return nil, ErrSize
	}
	reply := make(chan Reply, 1)
	data := append(binary.LittleEndian.AppendUint64(nil, id), g.Call().Request...)
	seat := &Attach{Who: journal.Join{Lease: lease}}
	return reply, m.put(item{kind: itemGrant, attach: seat, data: data, reply: reply})
}

func (p *planner) grant(it *item) {
	lease := it.attach.Who.Lease
	i := slices.IndexFunc(p.seats, func(s *seatOf) bool { return s.who.Lease == lease && !s.yielded })
	if i < 0 || lease == 0 {
		it.reply <- Reply{Err: errNoSeat}
		return
	}
	data := binary.LittleEndian.AppendUint32([]byte(game.GrantService), p.seats[i].number)
	p.invoke(&item{number: uint32(len(game.GrantService)), data: append(data, it.data...), reply: it.reply})
}

// receiptOf returns the id of an invocation's grant, as journal.Join.Receipts has it.
func receiptOf(in *game.Invocation) string { return string(in.Argument[4 : 4+journal.ReceiptSize]) }

func (p *player) hasReceipt(receipt string) bool {
	for rest := p.who.Receipts; len(rest) >= len(receipt); rest = rest[len(receipt):] {
		if rest[:len(receipt)] == receipt {
			return true
		}
	}
	return false
}

// answerGrant answers an invocation with a grant that the game must not get, and reports whether it did. handed are
// those that the game gets in this tick.
func (c *Core) answerGrant(in *game.Invocation, handed []game.Invocation) bool {
	g, number, ok := in.Grant()
	if !ok {
		return false
	}
	repeats := func(other game.Invocation) bool {
		_, _, ok := other.Grant()
		return ok && receiptOf(&other) == receiptOf(in)
	}
	switch p := c.find(number); {
	case p == nil || p.hold == yielded:
		in.Err = errNoSeat
	case p.hasReceipt(receiptOf(in)): // the store may have lost that
		in.Reply = []byte{}
		c.queueSave(p)
	case slices.ContainsFunc(handed, repeats):
		in.Err = ErrBusy
	case !slices.ContainsFunc(c.def.Grants, func(k game.GrantKind) bool { return k.Name == g.Kind }):
		in.Err = fmt.Errorf("%w: it accepts no grant %s", ErrNotInvoked, g.Kind)
	default:
		return false
	}
	return true
}

// keepReceipt follows an invocation that the game has got.
func (c *Core) keepReceipt(in *game.Invocation) {
	_, number, ok := in.Grant()
	if !ok || in.Err != nil || in.Reply == nil || c.stalled() {
		return
	}
	p := c.find(number)
	all := p.who.Receipts + receiptOf(in)
	p.who.Receipts = all[max(0, len(all)-journal.MaxReceipts*journal.ReceiptSize):]
	c.queueSave(p)
	if !c.head.World { // its save waits for that, as any save of a world does
		c.cur.effects |= pending.Sync
	}
}

func (c *Core) hasReceipts() bool {
	has := func(p *player) bool { return p.who.Receipts != "" }
	return c.has(behavior.GrantReceipts) &&
		(slices.ContainsFunc(c.players, has) || slices.ContainsFunc(c.parting, has) || c.pending.HasReceipts())
}

// appendReceipts writes those of all saves of the match, unless none has any.
func (c *Core) appendReceipts(b []byte) []byte {
	if !c.hasReceipts() {
		return b
	}
	for _, list := range [...][]*player{c.players, c.parting} {
		for _, p := range list {
			b = codec.AppendText(b, p.who.Receipts)
		}
	}
	return c.pending.Append(b, pending.SlotReceipts, c.layout())
}

func (c *Core) loadReceipts(r *codec.Reader) {
	for _, list := range [...][]*player{c.players, c.parting} {
		for _, p := range list {
			p.who.Receipts = r.Text()
		}
	}
	c.pending.Load(r, pending.SlotReceipts, c.layout())
}
