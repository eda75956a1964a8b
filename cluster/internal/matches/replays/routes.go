package replays

import (
	"net/http"
	"time"

	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
)

// Routes are the operations of the admin API about replays.
func (s *Service) Routes() []admin.Route {
	return []admin.Route{
		admin.Op("createReplayLink", "POST /v1/matches/{id}/replay", http.StatusOK,
			"Sign a link for watching a recorded match, later or with a delay", s.createLink).
			Fails(ErrNoReplay, vocab.ErrUnreachable),
		admin.Op("deleteReplay", "DELETE /v1/matches/{id}/replay", http.StatusNoContent,
			"Delete the replay of a match, and store no more of it", s.delete).Fails(ErrNoReplay, vocab.ErrUnreachable),
	}
}

type linkIn struct {
	ID   string        `path:"id" min:"1" max:"64" pattern:"^[!-~]+$" doc:"match id"`
	Body ReplayRequest `body:"required"`
}

func (s *Service) createLink(c *admin.Call, in linkIn) (ReplayLink, error) {
	// A link can be passed on, and may follow a world for as long as it lasts.
	if c.Role() != admin.RoleAdmin && time.Duration(in.Body.TTL-in.Body.Delay)*time.Second > linkLife {
		return ReplayLink{}, errLongLink
	}
	return s.Link(c, s.cfg.PlayURL(c.Host), in.ID, in.Body)
}

type deleteIn struct {
	ID string `path:"id" min:"1" max:"64" pattern:"^[!-~]+$" doc:"match id"`
}

func (s *Service) delete(c *admin.Call, in deleteIn) (admin.Nothing, error) {
	return admin.Nothing{}, s.Delete(c, in.ID)
}
