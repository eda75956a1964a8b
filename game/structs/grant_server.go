//go:build !wasip1

package structs

import (
	"cmp"
	"errors"
	"fmt"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/behavior"
	"github.com/overtime-server/overtime/game/internal/cause"
	"github.com/overtime-server/overtime/game/internal/hosting"
)

// grantKind describes the grants of a handler for operators.
func grantKind(h *callback) game.GrantKind {
	example, _ := marshal(newOf(h.argument)) // declareHandlers checks the type
	check := func(data []byte) error { return checkStored(h.argument, data) }
	return game.GrantKind{Name: h.name, Example: example, Check: check}
}

// grant sends a grant, which has its From already if it is named.
func (t *Tick) grant(g game.Grant, value any, refund, named bool) {
	var err error
	if g.Data, err = t.encode(value, game.MaxGrantData); err != nil { // it could not be given back either
		panic("structs: the value of a grant must be valid as JSON: " + err.Error())
	}
	oversized := len(g.Data) > game.MaxGrantData && t.match.handler(onGrantOutcome, g.Kind) == nil
	if oversized && isHandler(t.match.running) && t.match.amended(behavior.OversizedGrantPanic) { // nor could this
		panic(fmt.Sprintf("structs: the grant has %d bytes, the maximum is %d", len(g.Data), game.MaxGrantData))
	}
	m := t.match
	switch {
	case named:
		refund = refund || g.From != "" && m.has(behavior.RefundedPayers)
	case t.sender != 0:
		g.From = t.presentOrLeaving(t.sender).ID
	case refund:
		cmp.Or(m.recorder(), cause.Of(t.Tick)).NoteSenderless(g.Kind) // a migration has no recorder
	}
	if m.guessesSenders() && m.script == nil { // no release has guessed for a script, whose state is elsewhere now
		m.sendGuessing(g, refund, named)
		return
	}
	m.noteSent(g)
	m.sendGrant(g, refund)
}

// Player is [game.Tick.Player]. In a game that accepts grants, it also returns the player whose command is running if
// they have left later in this tick, so that the command can send them a grant.
func (t *Tick) Player(number uint32) game.Player {
	if number != 0 && number == t.sender && t.server.acceptsGrants {
		return t.presentOrLeaving(number)
	}
	return t.Tick.Player(number)
}

// presentOrLeaving also finds a player who has left in this tick, whom Tick.Players lacks.
func (t *Tick) presentOrLeaving(number uint32) game.Player {
	p := t.Tick.Player(number)
	if p.Number != number {
		return hosting.Of(t.Host).Leaver(number)
	}
	return p
}

// receive accepts a grant only if its player's save has what the handler has made of it.
func (m *match) receive(in *game.Invocation, g game.Grant, player uint32) {
	h := m.handler(onGrant, g.Kind)
	if h == nil { // Step may read it
		return
	}
	if !m.seated(player) {
		in.Err = errors.New("the player has not joined")
		return
	}
	if in.Err = m.writeLiveSave(player); in.Err != nil {
		return
	}
	if err := m.readable(g.Data, h.argument); err != nil && m.amended(behavior.WaitingEvents) {
		m.declineInvocation(in, err)
		return
	}
	before := m.tick.Tick.Saved(player)
	m.saves.failed, m.subject = nil, player
	var unsaved error
	err := m.request(0, func() error {
		if _, refusal := h.run(m.state, &m.tick, player, g.Data); refusal != nil {
			return refusal
		}
		err := cmp.Or(m.saves.failed, m.writeLiveSave(player))
		f, ok := faultOf(player, err)
		if !ok {
			return err
		}
		f.Event, f.Grant = m.running, true
		m.fault(f) // which undoes its changes too, and tells the player
		unsaved = err
		return nil
	})
	if m.abandoned() {
		return
	}
	err = cmp.Or(err, unsaved)
	if in.Err = err; err == nil {
		in.Reply = []byte{}
		return
	}
	m.tick.Save(player, before)
}

// RandomGrant returns the data of a grant that the game accepts, with random values, or nil. Package gametest sends
// these.
func (m *match) RandomGrant(kind string, r *game.Rand) []byte {
	if h := m.handler(onGrant, kind); h != nil {
		return h.randomJSON(h.argument, r)
	}
	return nil
}
