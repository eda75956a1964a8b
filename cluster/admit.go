package cluster

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/cluster/internal/nodes/lockout"
	"github.com/overtime-server/overtime/cluster/internal/players/worlds"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/netcode"
)

// This file has the node's part in admitting a player who has connected.

// answerWait is how long one connection waits for a service that its player has called in another match. The rest of
// the time that netcode allows is for loading the save.
const answerWait = 3 * time.Second

// tryAgain is a netcode.ErrBusy with only its own text.
type tryAgain struct{ error }

func (tryAgain) Unwrap() error { return netcode.ErrBusy }

// promised is netcode.Config.Promised.
func (n *Node) promised(m *netcode.Match, player string) bool {
	hosted := n.host.Get(m.ID())
	return hosted != nil && hosted.Promised(player)
}

// behindLine is netcode.Config.Behind. It holds back new spectators, but none who return.
func (n *Node) behindLine(m *netcode.Match, a *loop.Attach) bool {
	if !a.Who.Spectator || !n.lobby.WaitsForSeats() && !n.scheduler.SavesSeats() {
		return false
	}
	hosted := n.host.Get(m.ID())
	return hosted == nil || !slices.Contains(hosted.Info().Present, hosted.SeatID(a.Who.ID))
}

// identify is netcode.Config.Identify. It leads a player to the seat that they have under any of their ids.
func (n *Node) identify(ctx context.Context, m *netcode.Match, a *loop.Attach) (err error) {
	id := a.Who.ID
	if !a.Who.Spectator && !a.Who.Bot && !a.Resume {
		n.identities.Seat(ctx, id)
	}
	if hosted := n.host.Get(m.ID()); hosted != nil {
		id, err = hosted.EntryID(ctx, id)
	} else if n.identities.Enabled() { // it is just starting or leaving
		return netcode.ErrBusy
	}
	if err != nil {
		n.lockouts.Add(lockout.Of(err))
		return tryAgain{err}
	}
	a.Who.ID = id
	if !worlds.AwaitSeat(ctx, m.Match, id) {
		return netcode.ErrBusy
	}
	return nil
}

// turnedAway is netcode.Config.TurnedAway.
func (n *Node) turnedAway(m *netcode.Match, player string) {
	if hosted := n.host.Get(m.ID()); hosted != nil {
		hosted.Unreserve(player)
		_ = hosted.NoteTurnedAway(player) // the match is over, or has counted its full inbox
	}
}

// closedTo returns why a match is going to refuse a newcomer, who then must not lose their save in another one. Players
// whom it expects are left to the match, which keeps seats for them.
func closedTo(i *loop.Info, id string) error {
	switch {
	case slices.ContainsFunc(i.Lineup, func(e game.Entry) bool { return e.ID == id }),
		slices.ContainsFunc(i.Inbound, func(in loop.Inbound) bool { return in.ID == id }):
		return nil
	case i.Locked:
		return errors.New("the match takes nobody new")
	case i.Claimed() >= i.Seats:
		return errors.New("match is full")
	}
	return nil
}

// admit is netcode.Config.Admit.
func (n *Node) admit(ctx context.Context, m *netcode.Match, a *loop.Attach) error {
	cfg, who := m.Config(), &a.Who
	if n.revoked(admin.IssuerOf(who.ID)) {
		return errors.New(revokedText)
	}
	if err := n.reserveForBot(m.ID(), who.ID); err != nil {
		return tryAgain{err}
	}
	takesSave := cfg.Game.Saves && cfg.Progress && !a.Resume && !who.Spectator && !who.Bot
	if i := m.Info(); takesSave && !i.Seated(who.ID) {
		if slices.Contains(i.Removed, who.ID) {
			a.Seated = true // so the match tells them why, and seats nobody without a save
			return nil
		}
		if err := closedTo(i, who.ID); err != nil {
			return tryAgain{err}
		}
		limited, cancel := context.WithTimeout(ctx, answerWait)
		defer cancel()
		if !n.host.AwaitAnswers(limited, cfg.Game, who.ID) {
			return tryAgain{errors.New("your previous match is still handling a request of yours")}
		}
	}
	err := n.progress.Admit(ctx, m, a)
	n.lockouts.Add(lockout.Of(err))
	return err
}
