package controller

import (
	"context"
	"errors"

	"github.com/overtime-server/overtime/cluster/internal/base/names"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/matches/failover"
)

type nameRequest struct {
	Prefix string          `json:"prefix"`
	Spec   vocab.MatchSpec `json:"spec"`
	Placement
}

// Placement says where and how urgently a match is wanted; see failover.Order.
type Placement struct {
	Regions []string `json:"regions,omitempty"`
	Owed    bool     `json:"owed,omitempty"`
}

// CreateNamed returns the match whose id has the prefix of a name, and creates it if there is none. The leader decides
// one request for a name at a time, and the directory remembers the outcome. Errors are those of creating a match.
func (c *Controller) CreateNamed(ctx context.Context, prefix string, spec vocab.MatchSpec,
	at Placement) (vocab.Created, error) {
	return ask(ctx, c, nameMethod, nameRequest{prefix, spec, at})
}

func (t *term) name(ctx context.Context, in nameRequest) (vocab.Created, error) {
	return t.join(ctx, in.Prefix, nil, func(ctx context.Context) (vocab.Created, error) {
		if rec, err := t.c.router.Named(ctx, in.Prefix, true); !errors.Is(err, vocab.ErrNotFound) {
			return vocab.Created{ID: rec.Match}, err
		}
		order := failover.Order{Match: names.NewID(in.Prefix), Spec: in.Spec, Regions: in.Regions, Owed: in.Owed}
		return t.c.failover.Create(ctx, order)
	})
}
