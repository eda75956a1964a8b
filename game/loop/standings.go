package loop

import (
	"slices"

	"github.com/overtime-server/overtime/game/internal/behavior"
	"github.com/overtime-server/overtime/game/internal/contest"
	"github.com/overtime-server/overtime/game/internal/pending"
)

type (
	// Standings are the score table at the end of a round.
	Standings = contest.Standings
	// Standing is a player who had a seat during a round, or, without an ID, a team's own score.
	Standing = contest.Standing
	// Final says when and in which seat game.Tick.FinalScore has fixed a line.
	Final = contest.Final
)

// FinalScore implements game.Host.
func (h host) FinalScore(number uint32, points int32) {
	if p, ok := h.c.presentOrLeaving(number); ok {
		h.c.contest.FinalScore(h.c.contestTick(), p, points)
	}
}

// closeRound follows the game's step. If the tick has ended or abandoned a round, its standings wait for the store.
func (c *Core) closeRound() {
	if c.contest.EndTick(&c.cur.contest) {
		c.remark("player left out of the round's result", "more than %d have left the round", contest.MaxLeavers)
	}
	if !c.head.HasStore() || !c.cur.roundEnded && !c.abandoned() {
		return
	}
	round := c.contest.CloseRound(c.contestTick(), c.Players(), c.result)
	if c.pending.QueueRound(round) {
		c.remark("round result lost", "more than %d are waiting for the store", pending.MaxRounds)
	}
}

// abandoned reports whether this tick stops the match in a round that all players have left.
func (c *Core) abandoned() bool {
	ends := c.cur.closed || c.stopped && !c.finale.On()
	return ends && c.phase == Running && c.has(behavior.AbandonedRounds) && c.contest.HasLeavers() &&
		c.finale.Deserted(deserted(c.players))
}

// deserted reports whether no person has a seat.
func deserted(players []*player) bool {
	return !slices.ContainsFunc(players, func(p *player) bool { return !p.who.Spectator && !p.who.Bot })
}

// previousEnd returns the tick in which the round before this one has ended, or 0.
func (c *Core) previousEnd() uint32 {
	for _, x := range slices.Backward(c.later.results) {
		if x.Round < c.round {
			return x.Tick
		}
	}
	return 0
}
