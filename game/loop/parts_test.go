package loop

import (
	"encoding/binary"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/codec"
	"github.com/overtime-server/overtime/game/internal/contest"
	"github.com/overtime-server/overtime/game/internal/pending"
	"github.com/overtime-server/overtime/game/journal"
)

// These bring the parts of a core into a state that would take many ticks.

func setTimeline(c *Core, n uint32) {
	c.pending.Restore(nil, &journal.Header{Format: c.head.Format, Epoch: n}, c.tick)
}

// carryScore has team 1 begin the round with two points.
func carryScore(c *Core) {
	r := codec.NewReader([]byte{1, 0, 0, 0, 0, 0, 0, 0, 1, 0, 0, 0, 2, 0, 0, 0})
	c.contest.Load(&r, contest.SlotCarried, c.layout())
}

func carriesScores(c *Core) bool {
	return len(c.contest.Append(nil, contest.SlotCarried, c.layout())) > 0
}

// sendGold adds a grant from "a" to "b".
func sendGold(c *Core) { host{c}.QueueGrant(game.Grant{Kind: "gold", From: "a", To: "b"}.Call()) }

func answerCall(t *testing.T, c *Core, number uint32, err error) {
	t.Helper()
	ok(t, c.outboxEvent(&journal.Event{Kind: journal.EventAnswer, Number: number, Data: pending.EncodeAnswer(nil, err),
		Refusal: journal.RefusalOf(err)}))
}

// lastCall returns the number that the core has given last.
func lastCall(c *Core) uint32 {
	return binary.LittleEndian.Uint32(c.pending.Append(nil, pending.SlotOutbox, c.layout())[8:])
}

func TestContestHasTheSamePhases(t *testing.T) {
	for phase, want := range map[Phase]contest.Phase{
		Waiting: contest.Waiting, Running: contest.Running, Ended: contest.Ended,
	} {
		if got := (&Core{phase: phase}).contestTick().Phase; got != want {
			t.Errorf("the contest takes %v for %d", phase, got)
		}
	}
}

func TestEverySlotIsInTheSavedState(t *testing.T) {
	if pending.Slots != 4 || contest.Slots != 8 {
		t.Error("a new slot needs a line in sections, and a value in sectionCore; then count it here")
	}
}
