package playerapi

import (
	"time"

	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
)

// The methods that nodes call on each other.
var (
	originsMethod    = peers.Declare[peers.Nothing, map[string]time.Duration]("origins")
	admitMethod      = peers.Declare[askAdmit, gotAdmit]("admit")
	mapMethod        = peers.Declare[askMap, gotMap]("map")
	roomPageMethod   = peers.Declare[roomQuery, []room]("room_page")
	roomsMethod      = peers.Declare[roomQuery, []room]("rooms")
	matchStageMethod = peers.Declare[stageRequest, matchStage]("match_stage")
	partyMethod      = peers.Declare[askParty, gotParty]("party")
)
