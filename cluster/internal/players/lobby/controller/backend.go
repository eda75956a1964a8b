package controller

import (
	"context"
	"slices"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/matches/failover"
	"github.com/overtime-server/overtime/cluster/internal/matches/scheduler"
	"github.com/overtime-server/overtime/cluster/internal/players/lobby"
)

// backendWait is how long a backend's request stays in line, so that a turn can find it. The head has one a
// second, so a request of just that length could lie between two turns each time.
const backendWait = time.Second + lobby.CycleEvery

// InTurn calls create for a backend's new match, unless that would pass the line: then it fails with vocab.ErrFull.
// Each name has its own position in line. Without one, a repeated request cannot be told from another one, so all for a
// game and a region share a position. create gets the regions that are left, or nil if there is no restriction. It is
// repeated only if it finds no capacity.
func (c *Controller) InTurn(ctx context.Context, spec vocab.MatchSpec, create func(regions []string) error) error {
	holder := "backend " + spec.Game + " " + spec.Region
	if spec.Name != "" {
		holder = "backend name " + spec.Game + " " + spec.Name
	}
	return c.inTurn(ctx, spec, holder, false, create)
}

// inTurn is InTurn for a holder that no player's id equals. A backend may never ask again, so a request starts a line
// only if it is known to be repeated.
func (c *Controller) inTurn(ctx context.Context, spec vocab.MatchSpec, holder string, repeated bool,
	create func(regions []string) error) error {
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
	case access.None() || repeated:
		c.waitBriefly(ctx, lobby.Waiter{Need: need, Player: holder}, try)
	default:
		try(access, false)
	}
	return err
}

// waitBriefly is Wait for one request of a backend. The line waits for the next one only once a position has been asked
// for twice. Otherwise keys that are never repeated would hold up each other, and all players, beside free capacity.
func (c *Controller) waitBriefly(ctx context.Context, in lobby.Waiter, try Attempt) {
	began := time.Now()
	spot := c.Wait(ctx, in, backendWait, try)
	if spot != nil && spot.Waited <= time.Since(began) {
		in.Outcome = lobby.Gone
		c.batch.add(statusRequest{Waiter: &in}, batchSoon)
	}
}

// CreateIn creates a match in one of the regions of InTurn. Unlike failover.Order.Regions, they do not change its spec.
func (c *Controller) CreateIn(ctx context.Context, regions []string, o failover.Order) (made vocab.Created, err error) {
	if regions != nil {
		o.Node, err = c.scheduler.Reserve(ctx, scheduler.Claim{Match: o.Match, Spec: o.Spec, Regions: regions})
	}
	if err != nil {
		return made, err
	}
	return c.failover.Create(ctx, o)
}
