package rows

import "github.com/overtime-server/overtime/cluster/internal/nodes/peers"

// The methods that nodes call on each other.
var (
	continueMethod   = peers.Declare[continueRequest, continueResponse]("durable_continue")
	checkpointMethod = peers.Declare[string, peers.Nothing]("durable_checkpoint")
)
