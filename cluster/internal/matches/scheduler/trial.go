package scheduler

import (
	"context"
	"errors"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/sandbox"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/matches/admission"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/game/loop"
)

// A match costs nothing until its players have connected. So a node that gets a burst for a game that it has never run
// steps a scratch match, to tell a light game from a heavy one.

const (
	trialTime = 4 * time.Second // with the game's New

	// untriedCores is the estimate for a game that does not play with the players of a trial, as for lack of a lineup.
	untriedCores = 1.0 / 32
)

// handleTrial returns when the cost of a match has been estimated.
func (s *Scheduler) handleTrial(ctx context.Context, _ string, spec vocab.MatchSpec) (out peers.Nothing, _ error) {
	def, err := s.host.Games().Find(spec.Game)
	if err != nil {
		return out, err
	}
	class := s.classOf(Claim{Spec: spec}.request(Rules{Game: def.Name}))
	s.making.Lock()
	done, known := s.trials[class], s.ledger.Knows(class)
	first := done == nil && !known
	if first {
		done = make(chan struct{})
		s.trials[class] = done
	}
	s.making.Unlock()
	if first {
		cfg := loop.Config{ID: "trial", Game: def, Seats: spec.Seats, Hz: spec.TickHz, Settings: spec.Settings}
		cfg.Name, cfg.Format = spec.Name, s.Format()
		estimate, ok := try(cfg)
		s.making.Lock()
		defer s.making.Unlock()
		if ok {
			s.ledger.Estimate(class, estimate)
		} else {
			s.ledger.Hint(class, untriedCores)
		}
		delete(s.trials, class)
		close(done)
	} else if !known {
		select {
		case <-done:
		case <-ctx.Done():
		}
	}
	return out, nil
}

// try reports false if the match does not start. Its real start then reports why.
func try(cfg loop.Config) (admission.Estimate, bool) {
	var cost loop.Cost
	err := sandbox.Run(trialTime, func() (err error) {
		if cfg.Name != "" && cfg.Settings == nil && cfg.Game.Named != nil { // a wake has not read its settings yet
			if cfg.Settings, err = cfg.Game.Named(cfg.Name); err != nil {
				return err
			}
		}
		cost, err = loop.Try(cfg, admission.SmallMatch)
		return err
	})
	if errors.Is(err, sandbox.ErrStuck) {
		return admission.Estimate{Cores: 1}, true
	}
	if cost == (loop.Cost{}) {
		cost.Cores = untriedCores
	}
	return admission.Estimate{Cores: cost.Cores, Growth: cost.Growth}, err == nil
}

// callRoom is a call of ask. If the node has to know the cost of the match first, it asks again after a trial.
func (s *Scheduler) callRoom(ctx context.Context, node string, method roomMethod,
	in roomRequest) (roomResponse, error) {
	limited, cancel := s.peers.WithLimit(ctx, askTime, node)
	defer cancel()
	got, err := peers.Call(limited, s.peers, node, method, in)
	if err != nil || got.Lacks != admission.Unmeasured || !in.Trial {
		return got, err
	}
	_, err = peers.CallWithin(ctx, trialTime+askTime, s.peers, node, trialMethod, in.spec)
	if err != nil {
		return got, err
	}
	in.Trial = false
	return s.callRoom(ctx, node, method, in)
}
