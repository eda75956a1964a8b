package scheduler

import (
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
)

// The methods that nodes call on each other.
var (
	reserveMethod = peers.Declare[roomRequest, roomResponse]("reserve")
	standMethod   = peers.Declare[roomRequest, roomResponse]("stand")
	surveyMethod  = peers.Declare[peers.Nothing, Report]("rebalance_survey")
	offerMethod   = peers.Declare[offer, bool]("rebalance_offer")
	releaseMethod = peers.Declare[string, peers.Nothing]("unreserve")
	trialMethod   = peers.Declare[vocab.MatchSpec, peers.Nothing]("trial")
)

// roomMethod is reserveMethod or standMethod.
type roomMethod = peers.Method[roomRequest, roomResponse]
