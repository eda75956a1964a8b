package host

import (
	"fmt"

	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/netcode/token"
)

// KeepsWatch reports whether the match stores a token.Watch. One that could not be raised may not.
func (m *Match) KeepsWatch() bool { return m.Header().Format >= journal.Format8 }

// checkViewpoint returns an vocab.ErrInvalid if the match cannot give a player the viewpoint that they are to have.
func (m *Match) checkViewpoint(p admin.Player) error {
	var problem string
	switch v := p.Viewpoint; {
	case v == nil:
		return nil
	case !p.Spectator:
		problem = "only a spectator can have a viewpoint"
	case *v == admin.Viewpoint{}, v.Player != "" && v.Team != 0, v.Overview && (v.Player != "" || v.Team != 0):
		problem = "a viewpoint has exactly one of player, team and overview"
	case v.Player != "" && !token.ValidID(v.Player):
		problem = "the viewpoint's player must be an id of printable ASCII characters without spaces"
	case v.Overview && !m.Config().Game.Overview:
		problem = "this game has no overview (see Def.Overview)"
	case !m.KeepsWatch():
		problem = "the match is too large to leave a match format that has no viewpoints"
	default:
		return nil
	}
	return fmt.Errorf("%w: player %.64q: %s", vocab.ErrInvalid, p.ID, problem)
}
