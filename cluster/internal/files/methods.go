package files

import "github.com/overtime-server/overtime/cluster/internal/peers"

// The method that nodes call on each other.
var reloadMethod = peers.Declare[peers.Nothing, reloaded]("reload")
