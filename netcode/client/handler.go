package client

import "github.com/overtime-server/overtime/schema"

// A Handler receives the events of a [Client]. Its methods are called by one goroutine at a time while [Client.Run] is
// running, and their arguments are valid only during the call. They should return quickly, because the client does not
// process messages meanwhile.
//
// Embed [Nop] to implement only some of the methods. A Handler may also implement [StatusHandler] and [MovedHandler].
type Handler interface {
	// Welcome is called when the server has accepted a connection, before its first state frame. resumed is false for
	// the first connection to a match, and true after a reconnection.
	Welcome(c *Client, w *schema.Welcome, resumed bool)

	// Frame is called after a state frame has been applied; c.View() then returns the state at tick. In an idle match,
	// the client also calls it on a timer for the unchanged frames that the server omits; see Client.Synthetic.
	Frame(c *Client, tick uint32)

	// Message is called once for each reliable message, in order. c.View() returns the state of the tick that sent the
	// message, or a later one. kind is schema.MessageGame, schema.MessageResult or schema.MessageAdmin.
	Message(c *Client, kind uint8, data []byte)

	// Roster is called with all players and spectators whenever that list, or an entry in it, changes.
	Roster(c *Client, all []schema.RosterEntry)
}

// Nop is a [Handler] that does nothing. Embed it in a handler that needs only some of the methods.
type Nop struct{}

// Welcome does nothing.
func (Nop) Welcome(*Client, *schema.Welcome, bool) {}

// Frame does nothing.
func (Nop) Frame(*Client, uint32) {}

// Message does nothing.
func (Nop) Message(*Client, uint8, []byte) {}

// Roster does nothing.
func (Nop) Roster(*Client, []schema.RosterEntry) {}
