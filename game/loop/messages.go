package loop

import (
	"bytes"
	"slices"

	"github.com/overtime-server/overtime/game"
)

// In a match with viewpoints, the game's messages are held until the end of their tick. They then go by the same
// viewpoints as the rows: a player who has just changed sides brings no secret to those who followed them.

// tickMessages are the reliable messages of the current tick, while they are held or the match has a Tap.
type tickMessages struct {
	list    []sentMessage
	holding bool
	queued  int // those before this index were not held
}

type sentMessage struct {
	Message
	to      game.Channel
	members []uint32 // of a team's channel when the message was sent, ascending
	reply   bool     // to a command
}

// send queues a message for those in a channel, or holds it.
func (c *Core) send(to game.Channel, kind uint8, data []byte) {
	own, isOwn := to.IsOwn()
	team, isTeam := to.IsTeam()
	if c.sent.holding || c.tapped {
		x := sentMessage{Message: Message{Kind: kind, Data: slices.Clone(data)}, to: to}
		x.reply = isOwn && c.isReply(data)
		for i := 0; isTeam && i < len(c.players); i++ {
			if p := c.players[i]; p.who.Team == team {
				x.members = append(x.members, p.number)
			}
		}
		c.sent.list = append(c.sent.list, x)
	}
	if _, isView := to.Viewpoint(); isView || c.sent.holding {
		return
	}
	for _, p := range c.players {
		if (!isOwn || p.number == own) && (!isTeam || p.who.Team == team) {
			c.queue(p, kind, data)
		}
	}
}

// isReply recognizes the replies of package structs by their first key, as clients do.
func (c *Core) isReply(data []byte) bool {
	return c.def.TypeInfo != "" &&
		(bytes.HasPrefix(data, []byte(`{"id":`)) || bytes.HasPrefix(data, []byte(`{"pending":`)))
}

func (c *Core) holdMessages() { c.sent.holding, c.sent.queued = c.hasViewpoints(), len(c.sent.list) }

// releaseMessages queues the held messages for everybody.
func (c *Core) releaseMessages() {
	if c.sent.holding && len(c.sent.list) > c.sent.queued {
		all := c.viewpoints()
		for _, p := range c.players {
			c.queueHeld(p, c.listener(all, p))
		}
	}
	c.sent.holding = false
}

func (c *Core) queueHeld(p *player, l listener) {
	l.each(c.sent.list[c.sent.queued:], func(x Message) { c.queue(p, x.Kind, x.Data) })
}

// reaches reports whether the message is addressed to a player or spectator.
func (x *sentMessage) reaches(number uint32) bool {
	if own, ok := x.to.IsOwn(); ok {
		return own == number
	}
	if _, ok := x.to.IsTeam(); ok {
		_, member := slices.BinarySearch(x.members, number)
		return member
	}
	_, isView := x.to.Viewpoint()
	return !isView
}

// heardAt reports whether the message belongs to a viewpoint.
func (x *sentMessage) heardAt(v game.Viewpoint) bool {
	if v.Player != 0 {
		return !x.reply && x.reaches(v.Player)
	}
	return x.to == game.All || x.to == game.Team(v.Team) || x.to == v.Channel()
}

// A listener is a recipient of messages.
type listener struct {
	number    uint32 // 0: a viewpoint of the Tap
	spectator bool
	at, shows game.Viewpoint // they differ if at is a player who has a viewpoint too
}

// A path is how a message gets to a listener, from the shortest.
type path uint8

const (
	direct path = iota
	followed
	followedTwice
	unreachable
)

func (l *listener) pathOf(x *sentMessage) path {
	if l.number != 0 {
		own := l.at == game.Viewpoint{}
		if x.to == game.Own(l.number) || (own || !l.spectator) && x.reaches(l.number) {
			return direct
		}
		if own {
			return unreachable
		}
	}
	switch {
	case x.heardAt(l.at):
		return followed
	case x.heardAt(l.shows):
		return followedTwice
	}
	return unreachable
}

// each calls f for those of a tick's messages that the listener gets, in order. It leaves out the copies of what they
// get by a shorter path, since games send one event to each player who can see it.
func (l *listener) each(list []sentMessage, f func(Message)) {
	for i := range list {
		x := &list[i]
		by := l.pathOf(x)
		shorter := func(y sentMessage) bool {
			return y.Kind == x.Kind && bytes.Equal(y.Data, x.Data) && l.pathOf(&y) < by
		}
		if by == direct || by != unreachable && (x.to == game.All || !slices.ContainsFunc(list, shorter)) {
			f(x.Message)
		}
	}
}
