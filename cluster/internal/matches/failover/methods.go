package failover

import "github.com/overtime-server/overtime/cluster/internal/nodes/peers"

// The methods that nodes call on each other.
var (
	createMethod       = peers.Declare[Order, createResponse]("create")
	snapshotMethod     = peers.Declare[[]byte, peers.Nothing]("snapshot")
	reconnectingMethod = peers.Declare[peers.Nothing, int]("reconnecting")
	resignMethod       = peers.Declare[resignation, bool]("resign")
	marksMethod        = peers.Declare[[]orphan, []legacy]("marks")
)

// DrainMethod has a node begin to migrate its matches. It fails with vocab.ErrDraining if the node is stopping.
var DrainMethod = peers.Declare[peers.Nothing, peers.Nothing]("drain")

// UndrainMethod has a node end its drain, and take matches again. It fails if the node is stopping.
var UndrainMethod = peers.Declare[peers.Nothing, peers.Nothing]("undrain")
