package results

import (
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
)

// The methods that nodes call on each other.
var (
	listMethod       = peers.Declare[vocab.ResultQuery, Page]("results")
	realMethod       = peers.Declare[[]string, []Backup]("results_real")
	deliveriesMethod = peers.Declare[listDeliveriesIn, []Delivery]("deliveries")
	keepMethod       = peers.Declare[Backup, peers.Nothing]("result_keep")
	deliveredMethod  = peers.Declare[Delivered, peers.Nothing]("result_delivered")
)
