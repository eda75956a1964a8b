package loop

import (
	"bytes"
	"cmp"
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

	byPlayer   []uint64   // ascending: the player of an Own channel, or else 0, above each index of list
	deliveries []delivery // memory of each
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
	if c.cur.sent.holding || c.tapped {
		x := sentMessage{Message: Message{Kind: kind, Data: slices.Clone(data)}, to: to}
		x.reply = isOwn && c.isReply(data)
		for i := 0; isTeam && i < len(c.players); i++ {
			if p := c.players[i]; p.who.Team == team {
				x.members = append(x.members, p.number)
			}
		}
		c.cur.sent.list = append(c.cur.sent.list, x)
	}
	if _, isView := to.Viewpoint(); isView || c.cur.sent.holding {
		return
	}
	for _, p := range c.players {
		if (!isOwn || p.number == own) && (!isTeam || p.who.Team == team) {
			c.queue(p, kind, data)
		}
	}
}

// isReply recognizes the replies of package structs by their first key, as clients do. A follower's client would take
// any such message for the reply to a command of its own.
func (c *Core) isReply(data []byte) bool {
	return c.def.TypeInfo != "" &&
		(bytes.HasPrefix(data, []byte(`{"id":`)) || bytes.HasPrefix(data, []byte(`{"pending":`)))
}

func (c *Core) holdMessages() {
	c.cur.sent.holding, c.cur.sent.queued = c.hasViewpoints(), len(c.cur.sent.list)
}

// releaseMessages queues the held messages for everybody.
func (c *Core) releaseMessages() {
	if c.cur.sent.holding && len(c.cur.sent.list) > c.cur.sent.queued {
		all := c.viewpoints()
		for _, p := range c.players {
			c.queueHeld(p, c.listener(all, p))
		}
	}
	c.cur.sent.holding = false
}

func (c *Core) queueHeld(p *player, l listener) {
	c.cur.sent.each(l, c.cur.sent.queued, func(x Message) { c.queue(p, x.Kind, x.Data) })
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
	if v.Team == game.AnyTeam {
		return x.to == game.All || x.to == game.Team(0) || x.to == v.Channel()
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

// A delivery is a message on its way to one listener.
type delivery struct {
	index int // in tickMessages.list
	by    path
}

// each calls f for the messages from an index on that a listener gets, in order.
func (t *tickMessages) each(l listener, from int, f func(Message)) {
	if from == len(t.list) {
		return
	}
	found, players := t.deliveries[:0], [...]uint32{0, l.number, l.at.Player, l.shows.Player}
	slices.Sort(players[:])
	for _, player := range slices.Compact(players[:]) {
		for _, key := range t.addressedTo(player, from) {
			i := int(uint32(key))
			if by := l.pathOf(&t.list[i]); by != unreachable {
				found = append(found, delivery{i, by})
			}
		}
	}
	t.deliveries = t.withoutCopies(found)
	slices.SortFunc(t.deliveries, func(a, b delivery) int { return a.index - b.index })
	for _, d := range t.deliveries {
		f(t.list[d.index].Message)
	}
}

// addressedTo returns the part of byPlayer for one player, from an index of the list on.
func (t *tickMessages) addressedTo(player uint32, from int) []uint64 {
	if len(t.byPlayer) < len(t.list) {
		for i := len(t.byPlayer); i < len(t.list); i++ {
			key := uint64(i)
			if own, ok := t.list[i].to.IsOwn(); ok {
				key |= uint64(own) << 32
			}
			t.byPlayer = append(t.byPlayer, key)
		}
		slices.Sort(t.byPlayer)
	}
	first, _ := slices.BinarySearch(t.byPlayer, uint64(player)<<32|uint64(from))
	end, _ := slices.BinarySearch(t.byPlayer, uint64(player+1)<<32)
	return t.byPlayer[first:end]
}

// withoutCopies removes the copies of what comes by a shorter path, since games send one event to each player who can
// see it. It changes the order.
func (t *tickMessages) withoutCopies(found []delivery) []delivery {
	if !slices.ContainsFunc(found, func(d delivery) bool { return d.by != found[0].by }) {
		return found
	}
	content := func(a, b delivery) int {
		x, y := &t.list[a.index], &t.list[b.index]
		return cmp.Or(cmp.Compare(x.Kind, y.Kind), bytes.Compare(x.Data, y.Data))
	}
	slices.SortFunc(found, func(a, b delivery) int { return cmp.Or(content(a, b), cmp.Compare(a.by, b.by)) })
	kept, shortest := found[:0], found[0]
	for _, d := range found {
		if content(d, shortest) != 0 {
			shortest = d
		}
		if d.by == shortest.by || t.list[d.index].to == game.All {
			kept = append(kept, d)
		}
	}
	return kept
}
