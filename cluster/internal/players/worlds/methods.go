package worlds

import (
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/game/loop"
)

// The methods that nodes call on each other.
var (
	serialMethod = peers.Declare[string, uint32]("transfer_serial")
	offerMethod  = peers.Declare[offerRequest, offerResponse]("transfer_offer")
	settleMethod = peers.Declare[loop.Target, peers.Nothing]("transfer_settle")
)
