package client

import (
	"time"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/schema"
)

const (
	ackEvery   = 2                      // ticks after which the server is told what has arrived, also when there is nothing else to say
	pingSoon   = 200 * time.Millisecond // between the first pings of a connection
	pingLater  = 2 * time.Second        // between later ones
	pingQuiet  = 15 * time.Second       // between those in a quiet match
	firstPings = 3                      // that leave soon even then
	pingExpiry = 5 * time.Second        // after which a ping is taken for lost
)

// Send queues the player's input, which is sent when the Handler returns. The client assigns Seq and the target tick,
// and sets Seen to the tick of the current state if it is zero. While the client is disconnected, input is discarded.
// In an idle match, input that stays the same in every frame is not transmitted, and the server repeats it instead.
// Call Send only from the Handler.
func (c *Client) Send(in game.Input) {
	if c.link == nil || !c.link.welcomed {
		return
	}
	now := c.now()
	if c.link.repeats(in) {
		c.pending.done.Tick = c.clock.target(now) // for prediction
		return
	}
	if !c.welcome.Spectator {
		c.link.expectFrame()
	}
	if in.Seen == 0 {
		in.Seen = c.state.Tick()
	}
	s, dropped := c.pending.add(schema.Sample{
		Tick: c.clock.target(now), Shown: in.Seen, Axes: in.Axes, Extra: in.Extra, Buttons: in.Buttons, Frac: in.Frac,
	}, now)
	if dropped {
		c.count.abandoned.Add(1)
	}
	c.count.sent.Add(1)
	if len(c.staged) == schema.MaxSamples {
		c.sendDue(c.link)
	}
	c.staged = append(c.staged, s)
}

// Command sends a copy of data as a command, which the game applies exactly once and in order. Frequent commands are
// batched. It returns [ErrCommand] if data is too long, and [ErrBusy] if too many commands are unacknowledged. Call it
// only from the Handler.
func (c *Client) Command(data []byte) error {
	switch {
	case len(data) > c.commandLimit():
		return ErrCommand
	case !c.commands.add(data):
		return ErrBusy
	}
	c.unsent.Add(1)
	c.count.commands.Add(1)
	if c.link != nil && c.link.welcomed {
		c.sendCommands(c.link)
	}
	return nil
}

// commandLimit returns the most bytes of a command. Any goroutine.
func (c *Client) commandLimit() int {
	return int(min(max(c.payloadLimit.Load(), schema.MaxCommand), schema.MaxLargePayload))
}

// sendCommands sends the commands that may leave now. The rest follow with a later message of the server, or beat.
func (c *Client) sendCommands(l *link) {
	for c.commands.unsent() > 0 {
		first, batch := c.commands.next(c.now(), c.welcome.CommandRate)
		if len(batch) == 0 {
			return
		}
		l.write(c.writer.Commands(first, batch))
		l.expectFrame()
		if l.quiet.heartbeat != 0 { // so that the server's diagnostics see if the commands are held up
			c.sendPing(l, pingLater)
		}
		if c.unsent.Add(-int32(len(batch))) == 0 {
			c.enter(l.ws) // says leave if Leave has waited for this
		}
	}
}

// changeCommands runs f, which changes the queue, and keeps the count of unsent commands in step.
func (c *Client) changeCommands(f func(q *commandQueue)) {
	before := c.commands.unsent()
	f(&c.commands)
	c.unsent.Add(int32(c.commands.unsent() - before))
}

// resend sends again what the server has not answered, under the old numbers.
func (c *Client) resend(l *link) {
	c.staged = c.staged[:0]
	c.pending.all(func(s []schema.Sample) {
		c.count.resent.Add(uint64(len(s)))
		l.write(c.writer.Samples(s, c.state.Received(), c.message))
	})
	c.sendCommands(l)
	c.pings = 0
	c.unacked = true
}

// flush sends what is due if the connection works.
func (c *Client) flush(l *link) {
	if l.welcomed && !l.cut {
		c.sendDue(l)
	}
}

// sendDue sends waiting commands, staged samples or an acknowledgement, and a ping.
func (c *Client) sendDue(l *link) {
	c.sendCommands(l)
	if len(c.staged) > 0 || c.unacked {
		l.write(c.writer.Samples(c.staged, c.state.Received(), c.message))
		c.staged, c.unacked, c.acked = c.staged[:0], false, c.state.Received()
	}
	if l.quiet.ask {
		l.quiet.ask = false
		l.write(c.writer.Repeat(c.pending.seq))
	}
	wait := pingLater
	if l.quiet.heartbeat != 0 && c.pending.len() == 0 && c.pings >= firstPings {
		wait = pingQuiet
	} else if c.pings < len(c.clock.sync) {
		wait = pingSoon
	}
	c.sendPing(l, wait)
}

// sendPing sends a ping, unless the last one has left less than wait ago or is still on its way.
func (c *Client) sendPing(l *link, wait time.Duration) {
	now := c.now()
	if c.pingAt != 0 && (now-c.pingAt < wait || c.ping != 0 && now-c.pingAt < pingExpiry) {
		return
	}
	c.pings++
	c.pingAt, c.ping = now, uint32(now/time.Millisecond)+1
	l.write(c.writer.Ping(c.ping))
}
