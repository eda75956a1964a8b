package local

import (
	"context"
	"fmt"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/loop"
)

// caller empties a match's outbox. One goroutine uses it.
type caller struct {
	match *loop.Match
	life  context.Context
	cfg   *Config
	begun map[uint32]bool // the pending calls, by number; the match bounds them
}

// answer starts the calls that are new. Emitted events have no receiver.
func (c *caller) answer(i *loop.Info) {
	if events := i.Pending.Events; len(events) > 0 {
		_ = c.match.Spooled(events[len(events)-1].Tick) // or else at the next change
	}
	pending := map[uint32]bool{}
	for _, call := range i.Pending.Calls {
		pending[call.Number] = true
		if !c.begun[call.Number] {
			go c.run(call)
		}
	}
	c.begun = pending
}

func (c *caller) serve(call loop.Call) ([]byte, error) {
	if !slices.Contains(c.cfg.Services, call.Service) {
		return nil, fmt.Errorf("%w: the local match has no service %s", game.ErrCallRefused, call.Service)
	}
	return c.cfg.Serve(c.life, call.Service, call.Request)
}

func (c *caller) run(call loop.Call) {
	var reply []byte
	var err error
	switch call.Service {
	case game.BoardService: // the points are dropped
	case game.GrantService:
		err = fmt.Errorf("%w: a local match has no grants", game.ErrCallRefused)
	case loop.TransferService:
		err = fmt.Errorf("%w: a local match has no transfers", game.ErrCallRefused)
	default:
		reply, err = c.serve(call)
	}
	if err != nil && c.life.Err() == nil { // a player is only told that it has failed
		c.cfg.Log.Warn("call failed", "service", call.Service, "err", err)
	}
	for {
		changed := c.match.Changed()
		if c.match.Resolve(call.Number, reply, err) != loop.ErrBusy {
			return
		}
		<-changed
	}
}
