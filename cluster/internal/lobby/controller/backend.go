package controller

import (
	"context"
	"slices"
	"time"

	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/cluster/internal/failover"
	"github.com/overtime-server/overtime/cluster/internal/lobby"
	"github.com/overtime-server/overtime/cluster/internal/scheduler"
)

// backendWait is how long a backend's request stays in line, so that a turn can find it.
const backendWait = time.Second

// InTurn calls create for a backend's new match, unless that would pass the line: then it fails with admin.ErrFull.
// A repeated request cannot be told from another one, so all for a game and a region share one place in line. create
// gets the regions that are left, or nil if there is no restriction. It is repeated only if it finds no room.
func (c *Controller) InTurn(ctx context.Context, spec admin.MatchSpec, create func(regions []string) error) error {
	regions := c.peers.Near("")
	if spec.Region != "" && regions != nil {
		regions = []string{spec.Region}
	}
	need := lobby.NewNeed("backend", spec.Game, regions)
	err := Behind(need.Regions[0])
	try := func(access lobby.Access, _ bool) lobby.Outcome {
		switch len(access.Create) {
		case 0:
		case len(need.Regions):
			err = create(nil)
		default:
			err = create(access.Create)
		}
		return OutcomeOf(err)
	}
	switch access := c.Access(need); {
	case spec.Region != "" && !slices.Contains(c.regions(), spec.Region): // waiting does not cure that
		return create(nil)
	case access.None():
		c.Wait(ctx, lobby.Waiter{Need: need, Player: need.Kind + " " + spec.Region}, backendWait, try)
	default: // a backend alone starts no line
		try(access, false)
	}
	return err
}

// CreateIn creates a match in one of the regions of InTurn. Unlike failover.Order.Regions, they do not change its spec.
func (c *Controller) CreateIn(ctx context.Context, regions []string, o failover.Order) (made admin.Created, err error) {
	if regions != nil {
		o.Node, err = c.scheduler.Reserve(ctx, scheduler.Claim{Match: o.Match, Spec: o.Spec, Regions: regions})
	}
	if err != nil {
		return made, err
	}
	return c.failover.Create(ctx, o)
}
