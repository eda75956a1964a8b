package client

import (
	"cmp"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/predict"
	"github.com/overtime-server/overtime/schema"
)

// Target returns the tick in which input that is sent now should be applied. Call it only from the Handler.
func (c *Client) Target() uint32 {
	look := c.clock // which notes what it gives away
	return look.target(c.now())
}

// Settings returns the match's public settings, and whether the server has sent them. It does so for games that support
// client-side prediction; see [game.Seer]. Call it only from the Handler.
func (c *Client) Settings() (settings []byte, ok bool) { return c.settings, c.knows }

// Foresee runs client-side prediction. It returns the player's own rows as they will be after the given tick, and after
// the next tick if the input now is applied. It returns nil if there is no state yet, or if the game's logic panics,
// which is logged once.
//
// p must have been created with the welcome's Hz and Seats and the match's static data and settings, and must not be
// shared with another client. The result is valid until the next call. Call Foresee only from the Handler.
func (c *Client) Foresee(p *predict.Player, tick uint32, now game.Input) []predict.Row {
	if c.state == nil {
		return nil
	}
	s := &c.ahead
	kinds := c.matchKind
	if kinds < 0 {
		kinds = len(c.welcome.Kinds)
	}
	c.state.Sight(&s.Sight, kinds)
	s.Texts, s.Revisions = c.state.Text, c.state.Revisions()
	s.Me, s.Players = c.welcome.Player, c.appendPlayers(s.Players[:0])
	s.Done, s.Waiting = sampleOf(&c.pending.done), c.appendWaiting(s.Waiting[:0])
	rows, err := p.TryPlay(s, tick, now)
	if err != nil && !c.skippedPrediction {
		c.skippedPrediction = true
		c.cfg.Log.Warn("a prediction was skipped", "err", err)
	}
	return rows
}

func (c *Client) appendPlayers(to []game.Player) []game.Player {
	for _, r := range c.roster {
		to = append(to, game.Player{Number: r.Number, Name: r.Name, Team: r.Team, Online: r.Online, Bot: r.Bot,
			Spectator: r.Spectator})
	}
	return to
}

// appendWaiting appends the samples that the server has not answered.
func (c *Client) appendWaiting(to []predict.Sample) []predict.Sample {
	c.pending.all(func(all []schema.Sample) {
		for i := range all {
			to = append(to, sampleOf(&all[i]))
		}
	})
	return to
}

func sampleOf(s *schema.Sample) predict.Sample {
	return predict.Sample{Tick: s.Tick, Input: game.Input{
		Seq: s.Seq, Seen: s.Shown, Frac: s.Frac, Buttons: s.Buttons, Axes: s.Axes, Extra: s.Extra,
	}}
}

// ViewAhead is like [Client.View], but the player's own rows are predicted up to the tick in which input sent now takes
// effect, as they are in a browser. It does not predict if that is more than a second ahead. p is as for
// [Client.Foresee]. The result is valid until the next call of ViewAhead or Foresee. Call it only from the Handler.
func (c *Client) ViewAhead(p *predict.Player) game.View {
	target := c.Target()
	if c.state == nil || target <= c.state.Tick() || target > c.state.Tick()+uint32(c.welcome.Hz) {
		return c.View()
	}
	own := c.Foresee(p, target-1, game.Input{})
	return &foreseen{c.state, own, revisionsWithout(&c.ahead.Sight, own)}
}

// foreseen is a view in which some rows are others.
type foreseen struct {
	game.View
	own       []predict.Row
	revisions game.Revisions
}

// Revisions is described at game.Revisions.
func (f *foreseen) Revisions() game.Revisions { return f.revisions }

// revisionsWithout returns the revisions of a sight, with 0 for the kinds that have predicted rows.
func revisionsWithout(s *game.Sight, own []predict.Row) game.Revisions {
	revisions := game.Revisions{Kinds: slices.Clone(s.Revisions.Kinds), Texts: s.Revisions.Texts}
	for _, r := range own {
		i, _ := slices.BinarySearchFunc(s.Rows, r.ID, func(r game.SightRow, id uint32) int {
			return cmp.Compare(r.ID, id)
		})
		for ; i < len(s.Rows) && s.Rows[i].ID == r.ID; i++ {
			revisions.Kinds[s.Rows[i].Kind] = 0
		}
	}
	return revisions
}

// Each implements game.View.
func (f *foreseen) Each(kind uint8, do func(id uint32, row []int32)) {
	own := f.own // ascending by id, as the rows are
	f.View.Each(kind, func(id uint32, row []int32) {
		for len(own) > 0 && own[0].ID < id {
			own = own[1:]
		}
		switch {
		case len(own) == 0 || own[0].ID != id || own[0].Is != nil && own[0].Kind != kind:
			do(id, row)
		case own[0].Is != nil:
			do(id, own[0].Is)
		}
	})
}

// Text implements game.Texts.
func (f *foreseen) Text(value int32) string { return game.TextOf(f.View, value) }
