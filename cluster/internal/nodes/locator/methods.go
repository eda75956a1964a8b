package locator

import "github.com/overtime-server/overtime/cluster/internal/nodes/peers"

// The methods that nodes call on each other.
var (
	updateMethod = peers.Declare[update, bool]("locator_update")
	lookupMethod = peers.Declare[lookup, found]("locator_lookup")
)
