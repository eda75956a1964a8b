package cluster

import (
	"net/http"

	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
)

// lobbyStatus is the lobby as the node that answers sees it.
type lobbyStatus struct {
	Available  bool     `json:"available" doc:"whether tickets, quickplay and idempotency keys work on this node"`
	Cause      string   `json:"cause,omitempty" doc:"why the lobby is unavailable"`
	Leader     string   `json:"leader,omitempty" doc:"the current leader, if it is reachable"`
	Voters     []string `json:"voters" doc:"nodes that replicate the lobby's state"`
	Reachable  int      `json:"reachable" doc:"number of reachable voters; a quorum is more than half"`
	Generation uint64   `json:"generation" doc:"starts at 1, and increases with each recovery without a quorum"`
}

type removedNodes struct {
	Removed []string `json:"removed" doc:"nodes that were removed"`
}

// lobbyRoutes are the operations on the lobby's quorum.
func (o operator) lobbyRoutes() []admin.Route {
	return []admin.Route{
		admin.Op("getLobby", "GET /v1/lobby", http.StatusOK,
			"Get the lobby's quorum status, as seen by this node", o.getLobby),
		admin.Op("removeDeadNodes", "POST /v1/lobby/remove-dead-nodes", http.StatusOK,
			"Remove the nodes that this node cannot reach, so that the rest form a quorum", o.removeDeadNodes).
			Fails(vocab.ErrDraining),
	}
}

func (o operator) getLobby(*admin.Call, struct{}) (lobbyStatus, error) {
	s := o.lobby.Status()
	return lobbyStatus{
		Available: s.Serving, Cause: s.Cause, Leader: s.Leader, Voters: append([]string{}, s.Voters...),
		Reachable: s.Reachable, Generation: s.Generation,
	}, nil
}

func (o operator) removeDeadNodes(c *admin.Call, _ struct{}) (removedNodes, error) {
	removed, err := o.lobby.RemoveDead(c)
	return removedNodes{append([]string{}, removed...)}, err
}

func (o operator) lobbyCounters() *vocab.LobbyCounters {
	s := o.lobby.Status()
	return &vocab.LobbyCounters{Available: s.Serving, Voters: len(s.Voters), Reachable: s.Reachable}
}
