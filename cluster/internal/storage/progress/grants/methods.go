package grants

import "github.com/overtime-server/overtime/cluster/internal/nodes/peers"

// The method that nodes call on each other.
var grantedMethod = peers.Declare[string, peers.Nothing]("store_granted")
