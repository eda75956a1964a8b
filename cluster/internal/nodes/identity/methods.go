package identity

import "github.com/overtime-server/overtime/cluster/internal/nodes/peers"

// The methods that nodes call on each other.
var (
	addMethod  = peers.Declare[[]Link, peers.Nothing]("identity_add")
	listMethod = peers.Declare[cursor, batch]("identity_list")
)
