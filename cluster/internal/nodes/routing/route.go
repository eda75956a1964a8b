package routing

import (
	"context"
	"errors"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/directory"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
)

const (
	moveWait    = 150 * time.Millisecond // how long players who come back wait at a node that has a copy of their match: they may have been quicker than the news that it runs there now
	waitAgain   = 20 * time.Millisecond  // how often their match is looked for meanwhile
	silentAfter = 150 * time.Millisecond // how long an owner may be quiet before its standby believes that players come because the owner is gone
)

// PlayedOn returns the node that players of a match are sent to, and the one that they may need next. Where the owner is probably gone
// that is the standby: until it takes over it lets them wait.
func (r *Router) PlayedOn(rec directory.Record) (node, next string) {
	if rec.Standby != "" && r.deserted(rec) {
		return rec.Standby, ""
	}
	return rec.Owner, rec.Standby
}

// deserted says that the owner of a match is probably gone: the link to it broke, or it is its standby that hears nothing.
func (r *Router) deserted(rec directory.Record) bool {
	if rec.Owner == r.self || r.peers.Alone() {
		return false
	}
	return r.peers.Status(rec.Owner) >= peers.Unreachable || rec.Standby == r.self && r.peers.Silent(rec.Owner) > silentAfter
}

// endedOn returns the other node on which a match has ended. That node still tells players who were offline the final
// state and the result. The error is vocab.ErrNotFound if it is this node, or gone.
func (r *Router) endedOn(l Location) (node string, err error) {
	if node = l.Result; l.Record.State == directory.Ended {
		node = l.Record.Owner
	}
	if node == "" || node == r.self || r.peers.Status(node) >= peers.Unreachable {
		return "", vocab.ErrNotFound
	}
	return node, nil
}

// Route returns the node where players of a match connect who know it as of an epoch. It may wait until ctx is over: a standby that is about to
// take over lets players wait who come too early. Errors: vocab.ErrNotFound, or vocab.ErrUnreachable where the match may exist.
func (r *Router) Route(ctx context.Context, match string, epoch uint32) (node string, err error) {
	for began := time.Now(); ; {
		l, err := r.Find(ctx, match)
		rec := l.Record
		switch {
		case err != nil:
			return "", err
		case rec.Match == "" || !rec.Live():
			return r.endedOn(l)
		case rec.Owner == r.self && r.local.Runs(match, epoch):
			return r.self, nil
		}
		switch gone := r.deserted(rec); {
		case rec.Owner == r.self || rec.Since < epoch: // news are on their way
		case !gone && epoch > 0 && r.local.Copied(match) && time.Since(began) < moveWait: // sent here by an owner that has just given it up
		case !gone:
			return rec.Owner, nil
		case rec.Standby != r.self && rec.Standby != "":
			return rec.Standby, nil
		}
		select {
		case <-ctx.Done():
			return "", vocab.ErrUnreachable
		case <-time.After(waitAgain):
		}
	}
}

// CallOwner calls a method of the node that runs a match, and follows the match if it moves meanwhile. It gives up
// after peers.CallTime. Errors are those of Running and of the method.
func CallOwner[In, Out any](ctx context.Context, r *Router, match string, method peers.Method[In, Out],
	in In) (out Out, err error) {
	err = Follow(ctx, r, match, func(ctx context.Context, owner string) error {
		out, err = peers.Call(ctx, r.peers, owner, method, in)
		return err
	})
	return out, err
}

// Finder is the part of a Router that Follow uses.
type Finder interface {
	Running(ctx context.Context, match string) (directory.Record, error)
	PlayedOn(rec directory.Record) (node, next string)
	Refresh(ctx context.Context, node, match string)
}

// Follow calls f with the node that runs a match, again for as long as f returns vocab.ErrMoved. It gives up after
// peers.CallTime.
func Follow(ctx context.Context, r Finder, match string, f func(ctx context.Context, owner string) error) error {
	ctx, cancel := context.WithTimeout(ctx, peers.CallTime)
	defer cancel()
	for {
		rec, err := r.Running(ctx, match)
		if err != nil {
			return err
		}
		owner, _ := r.PlayedOn(rec)
		if err = f(ctx, owner); !errors.Is(err, vocab.ErrMoved) {
			return err
		}
		select {
		case <-ctx.Done():
			return err
		case <-time.After(waitAgain):
		}
		r.Refresh(ctx, owner, match) // the news of the move may have been lost
	}
}
