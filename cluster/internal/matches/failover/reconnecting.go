package failover

import (
	"context"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
)

const (
	// redirectTime is the longest that a stopping node stays up only to redirect players, and how long after a match
	// has moved they are waited for.
	redirectTime = 10 * time.Second
	// reconnectingTimeout bounds one question to another node.
	reconnectingTimeout = time.Second
)

// handleReconnecting returns how many players have yet to follow the matches that have just come to this node.
func (f *Failover) handleReconnecting(context.Context, string, peers.Nothing) (players int, err error) {
	for _, h := range f.host.All() {
		if time.Since(h.Began) < redirectTime {
			players += h.Reconnecting()
		}
	}
	return players, nil
}

// playersMayCome reports whether a player who is between nodes may still ask this one for the way. Such a player knows
// the addresses of the last owner and its standby, and maybe no other. If both exit, the match is out of reach.
func (f *Failover) playersMayCome(ctx context.Context) bool {
	if len(f.peers.Staying()) == 0 || f.peers.DirectURL(f.self) == "" {
		return false // there is nowhere to go, or players come through an address that outlives this node
	}
	ctx, cancel := context.WithTimeout(ctx, reconnectingTimeout)
	defer cancel()
	asked, waits := 0, make(chan bool)
	for _, node := range f.peers.Others() {
		if f.peers.Status(node) != peers.Alive {
			continue
		}
		asked++
		go func() { // ends with ctx
			players, err := peers.Call(ctx, f.peers, node, reconnectingMethod, peers.Nothing{})
			waits <- players > 0 || err != nil && ctx.Err() != nil // a node that is too busy to answer may have some
		}()
	}
	wait := false
	for range asked {
		wait = <-waits || wait
	}
	return wait
}
