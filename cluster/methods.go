package cluster

import (
	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
)

// The methods that nodes call on each other.
var (
	problemsMethod  = peers.Declare[peers.Nothing, []reportedProblem]("problems")
	regionMethod    = peers.Declare[peers.Nothing, regionReport]("region_report")
	operatorsMethod = peers.Declare[peers.Nothing, operatorList]("operators")
	httpMethod      = peers.Declare[admin.Request, admin.Response]("http")
	standingMethod  = peers.Declare[peers.Nothing, string]("standing_match")
)
