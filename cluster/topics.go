package cluster

import (
	"context"
	"fmt"
	"slices"

	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
)

// Publish is like [Node.Publish], but for a typed topic of a game built with package structs.
func Publish[T any](ctx context.Context, n *Node, topic structs.Topic[T], key string, value T) error {
	p, err := topic.Publication(key, value)
	if err != nil {
		return err
	}
	return n.Publish(ctx, p)
}

// Publish sends a publication to the matches of the whole cluster that hear its key; see docs/logic/topics.md. It
// returns at once, and does not say whether any match gets it. It wakes none. Publications that one node sends to a key
// arrive in their order, each at most once.
//
// After an error, nothing has been sent. That is the error of ctx if it has ended, and otherwise wraps
// [game.ErrCallRefused] and names the cause: the publication is invalid or too large (admin.ErrInvalid), the node has
// taken too many for its key or topic or is still joining its cluster (admin.ErrBusy), or the cluster's upgrade has not
// been confirmed.
func (n *Node) Publish(ctx context.Context, p game.Publication) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	p.Data = slices.Clone(p.Data)
	return n.topics.Publish(p)
}

// checkTopics refuses publications until the node knows its cluster, whose other nodes would miss them.
func (n *Node) checkTopics() error {
	if !n.upgrade.Known() {
		return peers.Because(fmt.Errorf("%w: the node is still joining its cluster", game.ErrCallRefused), vocab.ErrBusy)
	}
	return nil
}
