package client

import (
	"context"
	"slices"
	"time"

	"github.com/lxzan/gws"

	"github.com/overtime-server/overtime/schema"
)

// leaveWait is how long the server has to close the connection of a player who left, and how long Run waits for a seat to be given up over a
// new one.
const leaveWait = 2 * time.Second

// Leave gives up the seat and makes [Client.Run] return nil. The commands that were accepted are sent first, but their
// replies are not awaited. It is safe to call from any goroutine.
//
// If the client is disconnected, it reconnects in order to tell the server. Run waits up to 2 seconds for that. The
// attempt then continues in the background for up to a minute, or Config.GiveUp if that is shorter.
func (c *Client) Leave() {
	c.mu.Lock()
	if c.leaving {
		c.mu.Unlock()
		return
	}
	c.leaving = true
	close(c.left)
	ws, conn := c.ws, c.conn
	c.told = c.inside && c.unsent.Load() == 0
	told := c.told
	c.mu.Unlock()
	switch {
	case told:
		sayLeave(ws)
		conn.SetDeadline(time.Now().Add(leaveWait))
	case ws != nil: // it is said after the welcome, or after the last command
		conn.SetDeadline(time.Now().Add(leaveWait))
	case conn != nil:
		conn.Close()
	}
}

func sayLeave(ws *gws.Conn) {
	var w schema.ClientWriter
	ws.WriteMessage(gws.OpcodeBinary, w.Leave())
}

// enter notes that the server has let us in. It returns true if the player has left meanwhile, and no command has
// yet to leave: then the server is told.
func (c *Client) enter(ws *gws.Conn) (left bool) {
	c.mu.Lock()
	c.inside = true
	left = c.leaving && !c.told && c.unsent.Load() == 0
	c.told = c.told || left
	c.mu.Unlock()
	if left {
		sayLeave(ws)
	}
	return left
}

// quit ends Run for a player who left. Unless the server has closed the connection for it, or never heard of the player, another connection
// tells it.
func (c *Client) quit(ctx context.Context, closed bool) {
	if closed || !c.greeted.Load() {
		return
	}
	cfg := c.cfg
	cfg.Handler = quitter{queued: c.takeQueued()}
	cfg.Gap, cfg.Ack = nil, nil
	cfg.Renew = nil
	token := c.token
	if c.resume != "" {
		token = "" // it would make a new seat where the old one is gone
	}
	if c.url != "" {
		cfg.URL = c.url
	}
	q := &Client{cfg: cfg, start: time.Now(), left: make(chan struct{}), token: token, resume: c.resume, epoch: c.epoch, stoodBy: c.stoodBy}
	q.welcome = c.welcome // by which it knows whether the commands are for the seat that it gets
	q.commands = commandQueue{items: slices.Clone(c.commands.items), last: c.commands.last, size: c.commands.size}
	q.unsent.Store(int32(q.commands.unsent()))
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), min(cfg.GiveUp, time.Minute))
	done := make(chan struct{})
	go func() {
		defer close(done)
		defer cancel()
		if err := q.Run(ctx); err != nil {
			cfg.Log.Debug("cannot leave the match", "err", err)
		}
	}()
	wait := time.NewTimer(leaveWait)
	defer wait.Stop()
	select {
	case <-done:
	case <-wait.C:
	}
}

// takeQueued returns the commands that a Session has accepted, and not handed to the client yet.
func (c *Client) takeQueued() [][]byte {
	if f, ok := c.cfg.Handler.(*feeder); ok {
		return f.takeCommands()
	}
	return nil
}

// quitter comes to leave.
type quitter struct {
	Nop
	queued [][]byte // commands that follow those of the client
}

func (q quitter) Welcome(c *Client, _ *schema.Welcome, _ bool) {
	c.changeCommands(func(all *commandQueue) {
		for _, data := range q.queued {
			all.push(data)
		}
	})
	c.Leave()
}
