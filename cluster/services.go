package cluster

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/overtime-server/overtime/cluster/internal/host"
	"github.com/overtime-server/overtime/cluster/internal/outbox"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/game/structs"
)

// Service is a function that game logic can call; see game/CALLS.md. [Serve] makes one for a game of package structs.
type Service struct {
	Name string // as in game.Def.Services

	// Func handles a call, on a goroutine of its own. It runs at least once for each call, and may run on two nodes at
	// the same time: use Call.Key to make its side effects happen once. ctx ends when the call times out, or the match
	// leaves this node before it is over. The game gets the text of the error. It is not retried.
	Func func(ctx context.Context, c Call, request []byte) (reply []byte, err error)

	// Concurrency is how many calls run at once on a node; default 64. Up to 4,096 more wait, and further ones are
	// refused.
	Concurrency int
}

// Call describes a call to the function of its [Service].
type Call struct {
	// Key is the same whenever this call runs again, and differs from that of every other call. It has at most 100
	// printable ASCII characters, and suits an Idempotency-Key header or a unique column.
	Key   string
	Match string // id
	Game  string // name
	Node  *Node  // on which the function runs
}

// Serve returns the Service that answers the calls of s with f.
func Serve[Q, A any](s structs.Service[Q, A], f func(ctx context.Context, c Call, request Q) (A, error)) Service {
	return Service{Name: s.Name, Func: func(ctx context.Context, c Call, data []byte) ([]byte, error) {
		var request Q
		if err := json.Unmarshal(data, &request); err != nil { // another version has made it, and may have run it
			return nil, fmt.Errorf("%w: request of service %s: %w", game.ErrCallUnknown, s.Name, err)
		}
		reply, err := f(ctx, c, request)
		if err != nil {
			return nil, err
		}
		if data, err = json.Marshal(reply); err != nil {
			return nil, fmt.Errorf("%w: reply of service %s: %w", game.ErrCallUnknown, s.Name, err)
		}
		return data, nil
	}}
}

// Invoke calls a method of a game of package structs in a running match; see [Node.Invoke].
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

// Invoke hands the game of a match a [game.Invocation] in its next tick, on whichever node it runs, and wakes the match
// if it sleeps. It returns the reply once a failover can no longer undo that tick. Any goroutine may call it.
//
// The method runs at most once. An error that wraps [game.ErrCallRefused] means that it did not run, for example
// because the match is over (admin.ErrNotFound or admin.ErrOver) or between two rounds. After [game.ErrCallUnknown] it
// may have. Any other error has the text of the game's own.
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
		cfg.Store = n.progress
	}
	if n.cfg.Webhook.Events {
		cfg.Events = n.results.QueueEvent
	}
	for _, s := range n.cfg.Services {
		cfg.Services = append(cfg.Services, outbox.Service{Name: s.Name, Concurrency: s.Concurrency,
			Func: func(ctx context.Context, c outbox.Call, request []byte) ([]byte, error) {
				return s.Func(ctx, Call{Key: c.Key, Match: c.Match, Game: c.Game, Node: n}, request)
			}})
	}
	return outbox.New(cfg)
}
