package controller

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/cluster/internal/players/lobby"
	"github.com/overtime-server/overtime/cluster/internal/players/matchmaker"
)

// maxUntold bounds the deletions that wait on a node for the lobby to come back. Further ones are dropped and logged.
// Their marks then expire like any others.
const maxUntold = 1000

// Withdraw is for all ids of a player who is deleted. It cancels the tickets that they have made, and forgets their
// marks, except for a wait that is running. If the lobby is unreachable, the marks follow once it is back.
func (c *Controller) Withdraw(ctx context.Context, players []string) error {
	_, err := ask(ctx, c, withdrawMethod, players)
	if errors.Is(err, vocab.ErrUnreachable) {
		select {
		case c.untold <- c.deletionOf(players):
		default:
			c.log.Warn("too many deletions wait for the lobby; the player's offences expire by themselves",
				"dropped", c.untoldDropped.Add(1))
		}
	}
	return err
}

func (c *Controller) deletionOf(players []string) (d lobby.Deletion) {
	for _, id := range players {
		d.Players = append(d.Players, lobby.PlayerKey(id))
	}
	for _, id := range players {
		for _, other := range c.aliases(id) {
			if key := lobby.PlayerKey(other); !slices.Contains(d.Players, key) && !slices.Contains(d.Related, key) {
				d.Related = append(d.Related, key)
			}
		}
	}
	return d
}

// tellDeletions repeats the deletions that the lobby has missed, until the node ends. It leaves tickets alone: the
// player may be back with a new one.
func (c *Controller) tellDeletions() {
	life := c.peers.Life()
	for {
		select {
		case <-life.Done():
			return
		case d := <-c.untold:
			for life.Err() == nil {
				_, err := ask(life, c, deleteMethod, d)
				if !errors.Is(err, vocab.ErrUnreachable) {
					break
				}
				select {
				case <-life.Done():
				case <-time.After(time.Second):
				}
			}
		}
	}
}

func (t *term) withdraw(ctx context.Context, players []string) (out peers.Nothing, _ error) {
	if _, err := t.delete(ctx, t.c.deletionOf(players)); err != nil {
		return out, err
	}
	for _, id := range players {
		if x := locked(t.c, func(s *lobby.State) *lobby.Ticket { return s.WaitingIn(id) }); x != nil && x.Polled {
			if _, err := t.commit(lobby.Command{Cancel: x.ID}); err != nil {
				return out, err
			}
		}
	}
	return out, nil
}

func (t *term) delete(_ context.Context, d lobby.Deletion) (out peers.Nothing, err error) {
	cmd := lobby.Command{Forget: d.Players}
	if hasLeaverWait(t.rules.Load().Rules) {
		cmd.Delete = &d
	} else if locked(t.c, (*lobby.State).Marked) == 0 {
		return out, nil
	}
	_, err = t.commit(cmd)
	return out, err
}

func hasLeaverWait(r matchmaker.Rules) bool {
	for _, q := range r.Queues {
		if len(q.LeaverWait) > 0 {
			return true
		}
	}
	return r.Other != nil && len(r.Other.LeaverWait) > 0
}

// reduceTombstones leaves only the running waits of players who were deleted a while ago.
func (t *term) reduceTombstones() {
	now, rules := t.now().UnixNano(), t.rules.Load().Rules
	waits := locked(t.c, func(s *lobby.State) []lobby.Waits { return s.DueWaits(now, rules, perCommand) })
	if waits != nil {
		_, _ = t.commit(lobby.Command{At: now, Waits: waits}) // else the next leader does
	}
}
