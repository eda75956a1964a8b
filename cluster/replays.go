package cluster

import (
	"cmp"
	"net/http"
	"path/filepath"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/httpapi"
	"github.com/overtime-server/overtime/cluster/internal/matches/replays"
)

const (
	defaultReplayBytes = 10_000_000_000
	defaultReplayAge   = 7 * 24 * time.Hour
)

// ReplayLink returns the URL with which clients watch a recorded match for a day. It shows the given viewpoints, such
// as "overview" or "team-1", and no tick that is younger than delay. r is the viewer's request, as in [Node.Place]. It
// returns an error for an unknown viewpoint, and if the match has no replay; pass that to [Node.Fail].
func (n *Node) ReplayLink(r *http.Request, match string, delay time.Duration, viewpoints ...string) (string, error) {
	if delay < 0 || delay >= 24*time.Hour {
		return "", httpapi.Invalid("the delay is %v, and must be from 0 to less than a day", delay)
	}
	in := replays.ReplayRequest{Viewpoints: viewpoints, Delay: int((delay + time.Second - 1) / time.Second)}
	link, err := n.players.ReplayLink(r, match, in)
	return link.URL, err
}

func (n *Node) newReplays() *replays.Service {
	dir := n.cfg.devReplays
	if dir == "" && n.cfg.Data != "" {
		dir = filepath.Join(n.cfg.Data, "replays")
	}
	return replays.New(replays.Config{
		Peers: n.peers, Router: n.router, Locator: n.locator, Keys: n.keys, Players: n.identities, Games: n.cfg.Games,
		Log: n.cfg.Log, Dir: dir, PlayURL: operator{Node: n}.PlayerURL,
		Revoked:  n.revoked,
		MaxBytes: cmp.Or(n.cfg.ReplayMaxBytes, defaultReplayBytes),
		MaxAge:   cmp.Or(n.cfg.ReplayMaxAge, defaultReplayAge),
	})
}
