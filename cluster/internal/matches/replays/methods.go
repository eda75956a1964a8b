package replays

import "github.com/overtime-server/overtime/cluster/internal/nodes/peers"

// The methods that nodes call on each other.
var (
	holdingMethod = peers.Declare[holdingRequest, holder]("replay_holding")
	readMethod    = peers.Declare[readRequest, readResponse]("replay_read")
	copyMethod    = peers.Declare[copyRequest, peers.Nothing]("replay_copy")
)
