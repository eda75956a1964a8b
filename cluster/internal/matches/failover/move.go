package failover

import (
	"context"
	"errors"
	"slices"

	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/matches/replica"
)

// moveAhead is how many ticks before the last one here everybody is told where the match goes.
const moveAhead = 4

// startMove begins to move the match to another node. done gets the outcome.
func (g *group) startMove(target string, done chan error) {
	switch {
	case g.running == nil || g.finished:
		done <- errors.New("the match is not on this node")
	case g.move != nil:
		done <- errors.New("the match is already being migrated")
	case g.released == 0 && g.guard.List().Standby == "": // a move could displace the candidate for the witness
		done <- errors.New("the match is waiting for its first standby")
	case !g.guard.Move(g.now(), target):
		done <- errors.New("the match cannot be migrated right now")
	default:
		g.move = done
		g.pacer.begin(g.now(), target)
	}
}

// moveReady says that the target has caught up: clients learn where it is, and the last tick here is fixed.
func (g *group) moveReady(target string) {
	if g.running == nil {
		return
	}
	g.running.SetStandby(g.f.peers.DirectURL(target))
	g.running.HoldOrders() // before the clock is read: ticks follow that take all that came before
	tick, _ := g.running.Clock()
	g.inbox.put(event{kind: eventMoveAt, tick: tick + moveAhead})
}

// moveFailed reports that the match did not reach the target.
func (g *group) moveFailed(target string) {
	g.pacer.failed = g.now()
	g.thaw() // it may have been waiting for the target
	if slices.Contains(g.refusedBy, target) {
		g.moveDone(replica.ErrRefused)
		return
	}
	g.moveDone(errors.New("the target node did not catch up in time"))
}

// moveDone tells who waits what became of a move. If the match is still here, it goes on here.
func (g *group) moveDone(err error) {
	if g.running != nil {
		g.running.TakeOrders()
	}
	if g.move != nil {
		g.move <- err
		g.move = nil
	}
}

// Move moves a match of this node to another one and waits for it.
func (f *Failover) Move(ctx context.Context, h *host.Match, target string) error {
	g := f.get([]byte(h.ID()))
	if g == nil {
		return errors.New("cannot migrate a match: there is no other node")
	}
	done := make(chan error, 1)
	if !g.inbox.put(event{kind: eventMove, text: target, done: done}) {
		return errors.New("the match is over")
	}
	select {
	case err := <-done:
		if err == nil {
			err = left(ctx, h) // at once: it is retired
		}
		return err
	case <-h.Gone():
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// left waits until a match that was retired is gone.
func left(ctx context.Context, h *host.Match) error {
	select {
	case <-h.Gone():
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}
