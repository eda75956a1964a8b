package cluster

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/matches/outbox"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/game/structs"
)

// A Service is a function that game logic can call; see docs/logic/services.md. [Serve] creates one for a game built
// with package structs.
type Service struct {
	// Name is the name in game.Def.Services.
	Name string

	// Func handles a call, on its own goroutine. It runs at least once for each call, and may run on two nodes at the
	// same time, so use Call.Key to make side effects idempotent. ctx is canceled when the call times out, or when the
	// match leaves this node before it has ended. If Func returns an error, the game gets its text, and the call is not
	// retried.
	Func func(ctx context.Context, c Call, request []byte) (reply []byte, err error)

	// Concurrency is the number of calls that can run at once on a node. The default is 64. Up to 4,096 more calls
	// wait, and any further ones are refused.
	Concurrency int
}

// Call describes one call of a [Service].
type Call struct {
	// Key is an idempotency key: it is the same whenever this call runs again, and differs from that of every other
	// call. It has at most 100 printable ASCII characters, and suits an Idempotency-Key header or a unique column.
	Key string

	Match string // the id of the calling match
	Game  string // the name of its game
	Node  *Node  // the node on which the function runs
}

// Serve returns a [Service] that answers the calls of s with f, converting requests and replies from and to JSON. If
// that conversion fails, the game gets [game.ErrCallUnknown]. After a rollback, a call whose request has more than Q
// stays pending until its version returns, or until its timeout.
func Serve[Q, A any](s structs.Service[Q, A], f func(ctx context.Context, c Call, request Q) (A, error)) Service {
	return Service{Name: s.Name, Func: func(ctx context.Context, c Call, data []byte) ([]byte, error) {
		var request Q
		err := structs.Unmarshal(data, &request)
		if outbox.MayBeLater(ctx) && (err != nil || len(structs.Dropped[Q](data)) > 0) {
			return nil, outbox.ErrLater
		}
		if err != nil { // another version has made it, and may have run it
			return nil, fmt.Errorf("%w: request of service %s: %w", game.ErrCallUnknown, s.Name, err)
		}
		reply, err := f(ctx, c, request)
		if err != nil {
			return nil, err
		}
		if data, err = structs.Marshal(reply); err != nil {
			return nil, fmt.Errorf("%w: reply of service %s: %w", game.ErrCallUnknown, s.Name, err)
		}
		return data, nil
	}}
}

// Invoke is like [Node.Invoke], but calls a typed method of a game built with package structs.
func Invoke[Q, A any](ctx context.Context, n *Node, match string, m structs.Method[Q, A], argument Q) (A, error) {
	var reply A
	data, err := json.Marshal(argument)
	if err != nil {
		return reply, fmt.Errorf("%w: argument of method %s: %w", game.ErrCallRefused, m.Name, err)
	}
	if data, err = n.Invoke(ctx, match, m.Name, data); err != nil {
		return reply, err
	}
	if err = json.Unmarshal(data, &reply); err != nil {
		return reply, fmt.Errorf("%w: reply of method %s: %w", game.ErrCallUnknown, m.Name, err)
	}
	return reply, nil
}

// Invoke passes a [game.Invocation] to a match in its next tick, on whichever node the match runs, and wakes the match
// if it is sleeping. It returns the reply once a failover can no longer undo that tick.
//
// The method runs at most once. An error that wraps [game.ErrCallRefused] means that it did not run, for example
// because the match is over (admin.ErrNotFound or admin.ErrOver) or between two rounds. An error that wraps
// [game.ErrCallUnknown] means that it may have run. Any other error has the text of the game's error.
func (n *Node) Invoke(ctx context.Context, match, method string, argument []byte) ([]byte, error) {
	return n.host.Invoke(ctx, match, method, argument)
}

// checkServices reports a service that a game calls and the node lacks, or that is declared wrongly.
func (c *Config) checkServices() error {
	index := func(name string) int {
		return slices.IndexFunc(c.Services, func(s Service) bool { return s.Name == name })
	}
	for i, s := range c.Services {
		switch {
		case s.Name == "" || s.Func == nil || s.Concurrency < 0:
			return fmt.Errorf("Config.Services[%d] needs a Name and a Func, and a Concurrency that is not negative", i)
		case index(s.Name) != i:
			return fmt.Errorf("Config.Services has service %s twice", s.Name)
		}
	}
	for _, g := range c.Games {
		for _, name := range g.Services {
			if index(name) < 0 {
				return fmt.Errorf("game %s calls service %s: add its function to Config.Services with cluster.Serve",
					g.Name, name)
			}
		}
	}
	return nil
}

func (n *Node) newDispatcher() *outbox.Dispatcher {
	cfg := outbox.Config{Peers: n.peers, Log: n.cfg.Log}
	cfg.Transfer = func(ctx context.Context, m *host.Match, c loop.Call) ([]byte, error) {
		return n.worlds.Transfer(ctx, m, c)
	}
	if n.progress != nil {
		cfg.Store = n.progress.Outbox()
	}
	if n.cfg.Webhook.Events {
		cfg.Events = n.results.QueueEvent
	}
	for _, s := range n.cfg.Services {
		cfg.Services = append(cfg.Services, outbox.Service{Name: s.Name, Concurrency: s.Concurrency,
			Func: func(ctx context.Context, c outbox.Call, request []byte) ([]byte, error) {
				ctx = context.WithValue(ctx, callContext{}, ctx)
				return s.Func(ctx, Call{Key: c.Key, Match: c.Match, Game: c.Game, Node: n}, request)
			}})
	}
	return outbox.New(cfg)
}
