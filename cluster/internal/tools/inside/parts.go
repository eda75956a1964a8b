// Package inside declares what package cluster keeps from its users and shows to test rigs and commands: the
// environment of a node, its parts, and the features that it would lack.
package inside

import (
	"context"

	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/cluster/internal/base/listener"
	"github.com/overtime-server/overtime/cluster/internal/matches/failover"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/matches/outbox"
	"github.com/overtime-server/overtime/cluster/internal/matches/scheduler"
	"github.com/overtime-server/overtime/cluster/internal/nodes/identity"
	"github.com/overtime-server/overtime/cluster/internal/nodes/locator"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/cluster/internal/nodes/results"
	"github.com/overtime-server/overtime/cluster/internal/nodes/routing"
	"github.com/overtime-server/overtime/cluster/internal/players/lobby/controller"
	"github.com/overtime-server/overtime/cluster/internal/players/playerapi"
	"github.com/overtime-server/overtime/cluster/internal/players/worlds"
	"github.com/overtime-server/overtime/cluster/internal/storage/durable"
	"github.com/overtime-server/overtime/cluster/internal/storage/progress"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/netcode"
	"github.com/overtime-server/overtime/netcode/token"
)

// Package cluster sets these functions. Their arguments are untyped because it imports this package.
var (
	// EnvironmentOf returns the environment in a *cluster.Config.
	EnvironmentOf func(config any) *Environment
	// PartsOf returns the parts of a *cluster.Node, and its *cluster.Config with the defaults filled in.
	PartsOf func(node any) (parts Parts, config any)
	// LacksData reports whether a *cluster.Config is of a single node that has no data folder, and whose store is not
	// off. It then also names a feature that needs the folder, if there is one.
	LacksData func(config any) (lacks bool, feature string)
	// PredictStart says why the node of a *cluster.Config could not store what its games and files declare, and so would
	// not start. notes describe the features that would be off.
	PredictStart func(config any) (notes []string, err error)
)

// Parts are the parts of a started node. They are safe for concurrent use.
type Parts struct {
	ID             string
	API            *admin.Server
	Durable        *durable.Service
	Edge           *netcode.Server
	Failover       *failover.Failover
	Host           *host.Host
	Identities     *identity.Registry
	Keys           *token.Keyring
	Limiter        *listener.Limiter
	Lobby          *controller.Controller
	Locator        *locator.Index
	Operator       admin.Node
	Outbox         *outbox.Dispatcher
	Peers          *peers.Peers
	PlayerListener *listener.Listener
	Players        *playerapi.API
	Progress       *progress.Service // nil without a store
	Results        *results.Store
	Router         *routing.Router
	Scheduler      *scheduler.Scheduler
	Stats          map[string]*loop.Stats // by game
	Worlds         *worlds.Service

	// Unready returns why the node is not ready, or nil.
	Unready func() error
	// AwaitFormat waits until the node can create matches.
	AwaitFormat func(context.Context) error
	// Close closes the node's listeners and files without a graceful shutdown, and waits for its goroutines.
	Close func()
}
