package saves

import (
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/pending"
	"github.com/overtime-server/overtime/game/journal"
)

// A grant reaches the game as an invocation. When the game accepts it, its id joins the receipts of the player's seat.
// Those go wherever the save goes, so a save has the effect of a grant if and only if it has its receipt.

// receiptOf returns the id of an invocation's grant, as journal.Join.Receipts has it.
func receiptOf(in *game.Invocation) string { return string(in.Argument[4 : 4+journal.ReceiptSize]) }

func (p *holder) hasReceipt(receipt string) bool {
	for rest := p.receipts; len(rest) >= len(receipt); rest = rest[len(receipt):] {
		if rest[:len(receipt)] == receipt {
			return true
		}
	}
	return false
}

// A Verdict says whether the game gets an invocation, and if not, why.
type Verdict uint8

// The verdicts.
const (
	Hand        Verdict = iota // the game gets it
	NoSeat                     // no seat holds the save
	Received                   // the save has the effect of the grant already
	Repeated                   // the game gets the same grant in this tick
	UnknownKind                // the game accepts no such grant
)

// AnswerGrant finds the invocations with grants that the game must not get. handed are those that the game gets in this
// tick.
func (s *State) AnswerGrant(t *Tick, in *game.Invocation, handed []game.Invocation) Verdict {
	g, number, ok := in.Grant()
	if !ok {
		return Hand
	}
	repeats := func(other game.Invocation) bool {
		_, _, ok := other.Grant()
		return ok && receiptOf(&other) == receiptOf(in)
	}
	switch p := s.find(number); {
	case p == nil || p.hold == yielded:
		return NoSeat
	case p.hasReceipt(receiptOf(in)): // the store may have lost that
		t.queueSave(p)
		return Received
	case slices.ContainsFunc(handed, repeats):
		return Repeated
	case !slices.ContainsFunc(t.Def.Grants, func(k game.GrantKind) bool { return k.Name == g.Kind }):
		return UnknownKind
	}
	return Hand
}

// KeepReceipt follows an invocation that the game has got, in a Step that has not stalled.
func (s *State) KeepReceipt(t *Tick, in *game.Invocation) pending.Effects {
	_, number, ok := in.Grant()
	if !ok || in.Err != nil || in.Reply == nil {
		return 0
	}
	p := s.find(number)
	all := p.receipts + receiptOf(in)
	p.receipts = all[max(0, len(all)-journal.MaxReceipts*journal.ReceiptSize):]
	t.queueSave(p)
	if t.Head.World {
		return 0
	}
	return pending.Sync // its save waits for that, as any save of a world does
}

// HasReceipts reports whether any save has the receipt of a grant.
func (s *State) HasReceipts() bool {
	for p := range s.all {
		if p.receipts != "" {
			return true
		}
	}
	return false
}
