package client

import (
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/schema"
)

// MovedHandler is implemented by a [Handler] that wants to be notified when the game transfers the player to another
// match. By then, the client has discarded the old match's state and unacknowledged commands. Welcome follows for the
// new match, and commands can be sent from then on. Moved is never called concurrently with the Handler's other
// methods.
type MovedHandler interface {
	Moved(c *Client, to Place)
}

// maxTransfers is how many transfers are followed without a state in between; more are a loop.
const maxTransfers = 8

// onward is what a node has said about the match that a player was transferred to.
type onward struct {
	schema.Bye
	addr string // of the node
}

// follow turns to the match that the player was transferred to, if a connection has ended for that.
func (c *Client) follow(to onward) bool {
	if to.Match == "" || c.transfers == maxTransfers {
		return false
	}
	if to.addr == c.stoodBy { // every node knows the way to the new match too
		c.stoodBy = c.url
	}
	c.transfers++
	c.url, c.token, c.move, c.epoch, c.arriving = to.addr, to.Token, schema.Move{}, 0, true
	c.welcome = schema.Welcome{Match: to.Match, Game: to.Game, PlayerID: c.Place().Player}
	c.viewpoint = game.Viewpoint{}
	c.resumeBy("")
	c.state, c.roster, c.settings, c.knows, c.pending, c.lastFrame = nil, nil, nil, false, pending{}, 0
	c.playing, c.lostRaces, c.triedToken, c.triedRenew = false, 0, false, false
	c.changeCommands(func(q *commandQueue) { *q = commandQueue{} })
	c.mu.Lock()
	c.time = matchTime{}
	c.mu.Unlock()

	place := c.Place()
	c.cfg.URL, c.cfg.Locate, c.cfg.Roam, c.cfg.Renew = to.addr, nil, false, nil // they were for the old match
	if place.Server != "" {
		c.cfg.Locate = place.Config(nil).Locate
	}
	if c.isLeaving() {
		c.takeQueued() // they were for the old match
		return true
	}
	if h, ok := c.cfg.Handler.(MovedHandler); ok {
		h.Moved(c, place)
	}
	c.heard.Store(int64(c.now()))
	c.tell(Status{Phase: Connecting, Next: NextConnect})
	return true
}
