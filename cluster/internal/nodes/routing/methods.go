package routing

import "github.com/overtime-server/overtime/cluster/internal/nodes/peers"

// The methods that nodes call on each other.
var (
	whereMethod   = peers.Declare[whereRequest, whereResponse]("where")
	recordsMethod = peers.Declare[recordsRequest, recordsResponse]("records")
	digestMethod  = peers.Declare[peers.Nothing, []byte]("digest")
	namedMethod   = peers.Declare[string, whereResponse]("named")
)
