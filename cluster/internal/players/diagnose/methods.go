package diagnose

import "github.com/overtime-server/overtime/cluster/internal/nodes/peers"

// The methods that nodes call on each other.
var (
	matchMethod  = peers.Declare[matchRequest, []byte]("diagnostics")
	playerMethod = peers.Declare[playerRequest, map[string][]byte]("diagnostics_of")
)
