package files

import "github.com/overtime-server/overtime/cluster/internal/nodes/peers"

// The method that nodes call on each other.
var reloadMethod = peers.Declare[peers.Nothing, reloaded]("reload")
