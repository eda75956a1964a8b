//go:build !wasip1

package structs

import (
	"errors"
	"strings"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/calls"
	"github.com/overtime-server/overtime/game/internal/cause"
)

// This file is what becomes of a refused grant in a game without a GrantOutcome for it.

// queuedGrant is the Service of a refusal that is sent again as soon as the match has room for another call.
const queuedGrant = "$grant"

func (r refusal) isQueued() bool { return r.Service == queuedGrant }

// Grant is [game.Tick.Grant]. Unlike with [Grant.Send], a refused grant never returns by itself.
func (t *Tick) Grant(g game.Grant) error {
	c := g.Call()
	if t.match.handler(onGrantOutcome, g.Kind) == nil && t.match.amended() {
		c.Note = []byte{0} // Step reads the answer, and may return the value
	}
	t.match.saves.sent = true
	return t.Tick.Call(c)
}

// sendGrant makes the call of a grant, or queues it while too many are pending.
func (m *match) sendGrant(g game.Grant) {
	c := g.Call()
	err := m.tick.Tick.Call(c)
	if err == nil {
		return
	}
	queue := &m.deferred.Refused
	room := len(*queue) < maxTimers && m.backlog.grants+len(c.Request) <= maxWaitingBytes
	if errors.Is(err, calls.ErrCrowded) && room && m.handler(onGrantOutcome, g.Kind) == nil && m.amended() {
		*queue = append(*queue, refusal{Service: queuedGrant, Request: string(c.Request)})
		m.backlog.grants += len(c.Request)
		return
	}
	m.tick.refuse(c, err)
}

// sendQueuedGrants begins a Step, so that they go before its own.
func (m *match) sendQueuedGrants() {
	var rest []refusal
	for _, r := range m.deferred.Refused {
		if r.isQueued() {
			if m.backlog.grants == 0 &&
				m.tick.Tick.Call(game.Call{Service: game.GrantService, Request: []byte(r.Request)}) == nil {
				continue
			}
			m.backlog.grants += len(r.Request)
		}
		rest = append(rest, r)
	}
	m.deferred.Refused = rest
}

// grantFailed returns a refused gift to its sender. Any other grant waits and is sent again, unless nobody can ever get
// it.
func (m *match) grantFailed(u *unhandled) {
	g, _ := u.Answer.Grant()
	why := u.err.Error() // only the text is stored
	switch {
	case !u.refused() || len(u.Answer.Note) > 0:
		m.tick.Log("grant failed", "grant", g.Kind, "to", g.To, "err", why, "lost", string(g.Data))
	case g.From != "" && g.From != g.To:
		m.tick.Log("grant returned to its sender", "grant", g.Kind, "from", g.From, "to", g.To, "err", why)
		if g.To = g.From; strings.HasSuffix(why, calls.NoPlayer) {
			g.From = "" // the node has stored the save that lacks the value
		}
		m.sendGrant(g)
	case strings.HasSuffix(why, calls.NoPlayer), strings.HasSuffix(why, calls.NoStore):
		m.tick.Log("grant failed", "grant", g.Kind, "to", g.To, "err", why, "lost", string(g.Data))
	case u.waited:
		m.sendGrant(g)
	default:
		m.setAside(u, u.err)
	}
}

// declineInvocation fails a method, or leaves a grant in the store.
func (m *match) declineInvocation(in *game.Invocation, why error) {
	in.Err = why
	if g, player, ok := in.Grant(); ok {
		m.notify(cause.Notice{Kind: cause.Waits, What: "grant " + g.Kind, Why: why.Error(), Player: player})
	}
}
