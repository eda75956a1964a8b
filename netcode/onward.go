package netcode

import (
	"context"
	"slices"
	"time"

	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/netcode/token"
	"github.com/overtime-server/overtime/schema"
)

// onwardLife is how long the token lasts with which a player follows a transfer.
const onwardLife = 5 * time.Minute

// lead makes the session's bye name the match to which its player has been transferred. Any goroutine.
func (x *session) lead(to loop.Onward, who journal.Join) {
	signed, err := x.srv.cfg.Keys.SignPlayer(token.Player{
		Match: to.Match, ID: who.ID, Name: who.Name, Bot: who.Bot, Claims: who.Claims,
		Expiry: time.Now().Add(onwardLife),
	})
	if err == nil { // the player has come with a token that had the same values
		x.onward.Store(&schema.Bye{Match: to.Match, Game: to.Game, Token: signed})
	}
}

// tellOnward sends a player who resumes a seat that a transfer has ended to their new match, and reports whether it
// did, or has told them of an eviction. m is nil if the match is not here.
// It is called by the read goroutine.
func (x *session) tellOnward(m *Match, e *entry) bool {
	s := x.srv
	if s.cfg.Onward == nil || !e.attach.Resume || m != nil && slices.Contains(m.Info().Present, x.player) {
		return false
	}
	if x.tellEviction(e.match) || x.tellTransferred(e.match) {
		return true
	}
	if m == nil && !s.lateResumes.take(x.player, int64(time.Since(s.began)), 1) { // other nodes are asked
		return false
	}
	ctx, cancel := context.WithTimeout(s.ctx, routeTimeout)
	defer cancel()
	to, who, ok := s.cfg.Onward(ctx, e.match, x.player)
	if ok {
		x.lead(to, who)
		x.endGently(schema.CloseRemoved, loop.TransferredText, 0)
	}
	return ok
}

// tellTransferred is tellFarewell for a player who has left in a transfer.
func (x *session) tellTransferred(match string) bool {
	w := x.srv.farewells.get(match, x.player)
	return w != nil && w.seats[x.player].To.Match != "" && x.tellFrom(w)
}
