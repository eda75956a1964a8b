package worlds

import (
	"fmt"
	"net/http"
	"slices"

	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/nodes/member"
)

func (s *Service) moveRoute() admin.Route {
	return admin.Op("moveWorld", "POST /v1/worlds/{id}/move", http.StatusNoContent,
		"Give a world another region; if it runs, it continues there with its players", s.move).
		Fails(vocab.ErrNotFound, vocab.ErrRegion, vocab.ErrUnreachable).At(s.owner).Slow()
}

type worldMove struct {
	Region string `json:"region" need:"true" min:"1" max:"64" doc:"a region that has a node"`
}

type moveIn struct {
	ID   string    `path:"id" min:"1" max:"64" doc:"match id of the world"`
	Body worldMove `body:"required"`
}

// hasRegion reports whether a region has a node.
func (s *Service) hasRegion(region string) bool {
	return slices.ContainsFunc(s.cfg.Peers.Nodes(), func(x member.Node) bool { return x.Meta.Region == region })
}

// move runs on the world's owner, if it has one. A migration would need a standby in the other region, for which every
// tick would wait. So the world goes through the store, and wakes in its new region.
func (s *Service) move(c *admin.Call, in moveIn) (out admin.Nothing, err error) {
	region := in.Body.Region
	if !s.hasRegion(region) {
		return out, fmt.Errorf("%w: %q", vocab.ErrRegion, region)
	}
	if err = s.cfg.Durable.SetRegion(c, in.ID, region); err != nil {
		return out, err
	}
	m, here := s.cfg.Host.Get(in.ID), region == s.cfg.Peers.Meta().Region
	if rec, live := s.cfg.Router.Live(c, in.ID); m == nil && live && rec.Owner != s.cfg.Peers.ID() {
		return out, vocab.ErrMoved // it has woken or failed over meanwhile, so the API asks that node
	}
	if m != nil && !here {
		m.Leave(host.Relocated)
		select {
		case <-m.Gone():
		case <-c.Done(): // it leaves all the same
		}
	}
	s.cfg.Log.Info("world assigned to a region", "match", in.ID, "region", region)
	return out, nil
}
