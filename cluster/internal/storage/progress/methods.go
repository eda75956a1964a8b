package progress

import "github.com/overtime-server/overtime/cluster/internal/nodes/peers"

// The methods that nodes call on each other.
var (
	bansMethod    = peers.Declare[peers.Nothing, peers.Nothing]("store_bans")
	forgetMethod  = peers.Declare[forgetRequest, peers.Nothing]("store_forget")
	currentMethod = peers.Declare[peers.Nothing, bool]("store_current")
	searchMethod  = peers.Declare[searchRequest, []namedPlayer]("store_search")
	nameMethod    = peers.Declare[nameRequest, string]("store_name")
)
