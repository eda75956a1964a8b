package gametest

import "github.com/overtime-server/overtime/game"

// A View is the part of a [Sim] that one player's client receives: the rows in [game.All], in the player's team channel
// and own channel, and the rows with a position within Def.Near.Reach. It implements [game.View], and always reflects
// the Sim's latest tick.
type View struct {
	sim    *Sim
	player uint32
}

var (
	_ game.View  = (*View)(nil)
	_ game.Texts = (*View)(nil)
)

// ViewOf returns a player's view. For a number that is not in the match, the view has only the public rows.
func (s *Sim) ViewOf(player uint32) *View { return &View{sim: s, player: player} }

// Tick implements game.View.
func (v *View) Tick() uint32 { return v.sim.Tick }

// Each implements game.View by merging the player's channels.
func (v *View) Each(kind uint8, f func(id uint32, row []int32)) {
	rows := v.sim.Rows
	var lists [5][]game.Row
	var team uint32
	lists[0] = rows.Channel(game.All)
	if p := v.sim.Player(v.player); p != nil {
		team = p.Team
		if p.Team != 0 {
			lists[1] = rows.Channel(game.Team(p.Team))
		}
		lists[2] = rows.Channel(game.Own(p.Number))
	}
	if rows.Placed() {
		lists[3], lists[4] = rows.Channel(game.Near), rows.Channel(game.NearTeam(team))
	}
	for {
		next := -1
		for i, l := range &lists {
			for len(l) > 0 && l[0].Kind != kind {
				l = l[1:]
			}
			if lists[i] = l; len(l) > 0 && (next < 0 || l[0].ID < lists[next][0].ID) {
				next = i
			}
		}
		if next < 0 {
			return
		}
		row := lists[next][0]
		lists[next] = lists[next][1:]
		if !row.Channel.IsNear() || rows.Sees(v.sim.Def.Near, v.player, team, row) {
			f(row.ID, rows.Values(row))
		}
	}
}

// Text implements game.Texts.
func (v *View) Text(value int32) string { return v.sim.Rows.TextOf(value) }
