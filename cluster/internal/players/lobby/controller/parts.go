package controller

import (
	"context"

	"github.com/overtime-server/overtime/cluster/internal/base/directory"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/matches/failover"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/matches/scheduler"
	"github.com/overtime-server/overtime/cluster/internal/nodes/routing"
)

// What a Controller uses of the other parts of its node. All methods are called from any goroutine.

// Router finds matches; see routing.Router.
type Router interface {
	routing.Finder
	Record(match string) (directory.Record, bool)
	Find(ctx context.Context, match string) (routing.Location, error)
	Search(ctx context.Context, match string) (routing.Location, error)
	Named(ctx context.Context, prefix string, thorough bool) (directory.Record, error)
	NewRoomID(ctx context.Context) string
	HasResult(ctx context.Context, node, match string) (bool, error)
}

// Host has the matches of this node; see host.Host.
type Host interface {
	Games() host.Games
	All() []*host.Match
	Involving(players []string) []*host.Match
	Get(match string) *host.Match
	Find(match string) (*host.Match, error)
}

// Scheduler says whether this node takes new players, and has nodes keep room; see scheduler.Scheduler.
type Scheduler interface {
	Draining() bool
	Refills(match string) bool
	Reserve(ctx context.Context, c scheduler.Claim) (node string, err error)
	Release(node, match string)
}

// Creator starts a match on the node that suits it best; see failover.Failover.
type Creator interface {
	Create(ctx context.Context, o failover.Order) (vocab.Created, error)
}
