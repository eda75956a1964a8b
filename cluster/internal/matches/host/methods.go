package host

import (
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
)

// The methods that nodes call on each other.
var (
	matchesMethod  = peers.Declare[vocab.MatchQuery, matchesResponse]("matches")
	announceMethod = peers.Declare[announceRequest, announceResponse]("announce")
	invokeMethod   = peers.Declare[invokeRequest, invokeResponse]("invoke")
	playerMethod   = peers.Declare[PlayerQuery, Whereabouts]("player")
	stoppedMethod  = peers.Declare[[]string, []Stop]("stopped")
	forgetMethod   = peers.Declare[string, peers.Nothing]("stopped_forget")

	releaseRoomsMethod = peers.Declare[string, peers.Nothing]("release_rooms")
)
