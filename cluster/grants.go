package cluster

import (
	"context"
	"errors"
	"fmt"

	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
)

var errNoStore = errors.New("grants and leaderboards require a store: see --store")

// Give is like [Node.Give], but for a typed grant of a game built with package structs.
func Give[T any](ctx context.Context, n *Node, g structs.Grant[T], player string, value T, key string) error {
	data, err := structs.Marshal(value)
	if err != nil {
		return fmt.Errorf("value of grant %s: %w", g.Name, err)
	}
	return n.Give(ctx, game.Grant{Kind: g.Name, To: player, Data: data}, key)
}

// Give sends a grant to a player, wherever they are or whenever they return, and returns once the store has it; see
// docs/persistence/grants.md. key is an idempotency key of 1 to 255 bytes, such as [Call.Key] or the id of a payment.
// All players and the admin API share these keys. For 90 days, a repeat with the same key gives nothing more. That
// includes a repeat with other data by another version of the game.
//
// While the store is unreachable, Give keeps trying until ctx ends or the node stops. In a [Service], it outlasts the
// timeout of the call. The error then wraps admin.ErrUnreachable, and the store may have the grant: repeat the call.
// After any other error this call has given nothing. It wraps [game.ErrCallRefused] if the player is unknown or
// deleted, too many grants wait for them, or no game accepts the kind. It also wraps admin.ErrKeyReused if the key has
// been used for another grant.
//
// A player is known once they have entered a match or signed in, [Node.Who] has returned them, or after
// [Node.Introduce].
func (n *Node) Give(ctx context.Context, g game.Grant, key string) error {
	if n.progress == nil {
		return errNoStore
	}
	return outlastCall(ctx, func(ctx context.Context) error { return n.progress.Give(ctx, g, key) })
}

// AddPoints adds points to a player's entry on a leaderboard, with the rules of [Writes]. It does so once for a key,
// which is apart from those of grants. The key and the errors are as for [Node.Give], but an unknown player gets an
// entry.
func (n *Node) AddPoints(ctx context.Context, board, player string, points int64, key string) error {
	return n.writeBoard(ctx, game.BoardWrite{Board: board, Player: player, Points: points}, key)
}

// BestPoints is like [Node.AddPoints], but sets the entry to points unless it is already better.
func (n *Node) BestPoints(ctx context.Context, board, player string, points int64, key string) error {
	return n.writeBoard(ctx, game.BoardWrite{Board: board, Player: player, Points: points, Best: true}, key)
}

func (n *Node) writeBoard(ctx context.Context, w game.BoardWrite, key string) error {
	if n.progress == nil {
		return errNoStore
	}
	return outlastCall(ctx, func(ctx context.Context) error { return n.progress.Score(ctx, w, key) })
}

// callContext is the key under which the context of a service's call has itself.
type callContext struct{}

// outlastCall runs a write with an idempotency key, and goes on if it has been cut short by the end of a service's
// call. The service may have charged a player, and nobody repeats a call that has timed out.
func outlastCall(ctx context.Context, write func(context.Context) error) error {
	err := write(ctx)
	call, inService := ctx.Value(callContext{}).(context.Context)
	if err != nil && inService && call.Err() != nil && !errors.Is(err, game.ErrCallRefused) {
		return write(context.WithoutCancel(ctx))
	}
	return err
}

// checkGrants reports a kind of grant that would not say which save gets it.
func checkGrants(games []game.Def) error {
	first := map[string]game.Def{}
	for _, def := range games {
		for _, kind := range def.Grants {
			if other, ok := first[kind.Name]; ok && host.SaveName(other) != host.SaveName(def) {
				return fmt.Errorf("games %s and %s both accept the grant %s, so they need the same Def.SaveName",
					other.Name, def.Name, kind.Name)
			}
			first[kind.Name] = def
		}
	}
	return nil
}
