package local

import (
	"context"
	"fmt"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/loop"
)

// caller empties a match's outbox. One goroutine uses it.
type caller struct {
	match *loop.Match
	life  context.Context
	serve func(ctx context.Context, service string, request []byte) ([]byte, error)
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
		reply, err = c.serve(c.life, call.Service, call.Request)
	}
	for {
		changed := c.match.Changed()
		if c.match.Resolve(call.Number, reply, err) != loop.ErrBusy {
			return
		}
		<-changed
	}
}
