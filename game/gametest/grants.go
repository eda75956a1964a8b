package gametest

import (
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/calls"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/structs"
)

// Give runs one tick in which a player gets a grant, whose data is value as JSON. It returns an error unless the game
// accepts the grant.
func (s *Sim) Give(player uint32, kind string, value any) error {
	data, err := structs.Marshal(value)
	if err != nil {
		return err
	}
	if !accepts(s.Def, kind) || s.Player(player) == nil {
		return fmt.Errorf("the game accepts no grant %s, or has no player %d", kind, player)
	}
	_, err = s.Invoke(game.GrantService, s.delivery(player, game.Grant{Kind: kind, Data: data}))
	return err
}

// delivery returns the argument of the invocation that delivers a grant.
func (s *Sim) delivery(player uint32, g game.Grant) []byte {
	s.grants++
	g.To = s.Player(player).ID
	b := binary.LittleEndian.AppendUint32(nil, player)
	return append(binary.LittleEndian.AppendUint64(b, s.grants), g.Call().Request...)
}

func accepts(def game.Def, kind string) bool {
	return slices.ContainsFunc(def.Grants, func(k game.GrantKind) bool { return k.Name == kind })
}

// stepWithGrants steps a match with the grants that wait for its players, and takes those that it sends.
func (c *Cluster) stepWithGrants(s *Sim) {
	var delivered [][2]int // indexes into Grants, and into the tick's invocations
	for i, g := range c.Grants {
		if number := c.seatForGrant(s, g); number != 0 {
			delivered = append(delivered, [2]int{i, s.harness.Invoke(game.GrantService, s.delivery(number, g))})
		}
	}
	s.step()
	for _, d := range slices.Backward(delivered) {
		i := d[0]
		if s.harness.Reply(d[1]).Err == nil {
			c.Grants = slices.Delete(c.Grants, i, i+1)
		}
	}
	for i := 0; i < len(s.Calls); {
		if g, ok := s.Calls[i].Grant(); !ok {
			i++
		} else if err := c.keep(g); err != nil {
			s.Answer(i, nil, fmt.Errorf("%w: %w", game.ErrCallRefused, err))
		} else {
			s.Answer(i, nil, nil)
		}
	}
}

// seatForGrant returns the number of the player to whom a match delivers a grant, or 0.
func (c *Cluster) seatForGrant(s *Sim, g game.Grant) uint32 {
	for _, other := range slices.Backward(c.Matches) {
		number := other.numberOf(g.To)
		if number == 0 || other.harness.Over() || other.harness.Yielded(number) {
			continue
		}
		if other == s && accepts(s.Def, g.Kind) && !s.Player(number).Spectator {
			return number
		}
		break
	}
	return 0
}

// keep adds a grant to Grants, or returns why it is refused.
func (c *Cluster) keep(g game.Grant) error {
	known := c.known[g.To]
	for key := range c.Saves {
		known = known || key.Player == g.To
	}
	room := game.MaxWaitingGifts + game.MaxGrantBacklog
	if g.From != "" && g.From != g.To {
		room -= game.MaxGrantBacklog / 2
	}
	for i := range c.Grants {
		if c.Grants[i].To == g.To {
			room--
		}
	}
	switch {
	case !slices.ContainsFunc(c.Games, func(def game.Def) bool { return accepts(def, g.Kind) }):
		return calls.Error{Text: "no game accepts grant " + g.Kind, Code: journal.RefusedNoKind}
	case !known:
		return calls.Error{Text: calls.NoPlayer, Code: journal.RefusedNoPlayer}
	case room <= 0:
		return calls.Error{Text: calls.TooMany, Code: journal.RefusedTooMany}
	}
	g.From = ""
	c.Grants = append(c.Grants, g)
	return nil
}

// grant lets the driver make up a grant now and then.
func (d *driver) grant(s *Sim) {
	if len(s.Def.Grants) == 0 || len(s.Players) == 0 || !d.rand.Chance(1, 20) {
		return
	}
	p := s.Players[d.rand.IntN(len(s.Players))]
	g := game.Grant{Kind: s.Def.Grants[d.rand.IntN(len(s.Def.Grants))].Name, Data: d.garbage(200)}
	if typed, ok := structs.Inspect(s.Match); ok {
		g.Data = typed.RandomGrant(g.Kind, d.rand)
	}
	if !p.Spectator {
		d.do(s, act{kind: actInvoke, method: game.GrantService, data: s.delivery(p.Number, g)})
	}
}
