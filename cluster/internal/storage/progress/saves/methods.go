package saves

import "github.com/overtime-server/overtime/cluster/internal/nodes/peers"

// The methods that nodes call on each other.
var (
	keepMethod     = peers.Declare[[]write, peers.Nothing]("store_keep")
	flushMethod    = peers.Declare[flushRequest, flushResponse]("store_flush")
	seatMethod     = peers.Declare[seatRequest, string]("store_seat")
	surveyMethod   = peers.Declare[string, surveyAnswer]("store_survey")
	evictMethod    = peers.Declare[seatRequest, peers.Nothing]("store_evict")
	reclaimMethod  = peers.Declare[flushRequest, presence]("store_reclaim")
	keepPartMethod = peers.Declare[filePart, peers.Nothing]("store_keep_part")
)
