package game

import (
	"cmp"
	"slices"
)

// Interest configures interest management, which sends each player only the rows near their viewpoint; see [Rows.PutAt]
// and [Rows.Look]. The map is divided into square cells. All players whose viewpoints are in the same cell receive the
// same rows, which are encoded once.
//
// Lengths are in the units of the rows' positions. The zero value sends every row with a position to everybody.
type Interest struct {
	// Cell is the side length of a cell, from 1 to MaxPlace. Larger cells let more players share the encoding, but send
	// more rows than necessary: up to 5/4 of Cell beyond Reach.
	Cell int32

	// Reach is the distance along each axis within which a player receives rows, from 0 to MaxPlace. It should exceed
	// the visible area, so that rows appear and disappear off screen.
	Reach int32

	// Most is the maximum number of rows sent to a cell, up to MaxRows. The nearest rows are chosen, so players in a
	// crowd may see less far than Reach. Zero means no limit.
	Most int32
}

// MaxPlace is the maximum of Interest.Cell and Interest.Reach.
const MaxPlace = 1 << 28

// validate reports what is wrong with an interest.
func (i Interest) validate(term func(string) string) error {
	switch {
	case i == Interest{}:
		return nil
	case i.Cell < 1 || i.Cell > MaxPlace:
		return errorf("%s is %d, must be 1 to %d", term("Cell"), i.Cell, MaxPlace)
	case i.Reach < 0 || i.Reach > MaxPlace:
		return errorf("%s is %d, must be 0 to %d", term("Reach"), i.Reach, MaxPlace)
	case i.Most < 0 || i.Most > MaxRows:
		return errorf("%s is %d, must be 0 to %d", term("Most"), i.Most, MaxRows)
	}
	return nil
}

// Near is the channel of rows that have a position, which are sent to the players nearby; see [Rows.PutAt] and
// [Rows.Look]. Messages cannot be sent to it.
const Near = nearBit

const nearBit Channel = 1 << 29

// maxNearTeam is the highest team that NearTeam has a channel for.
const maxNearTeam = uint32(nearBit) - 2

// NearTeam returns the channel of the rows with a position that only one team receives; see [Rows.PutTeamAt]. Clients
// see these rows as part of [Near].
func NearTeam(team uint32) Channel { return nearBit + 1 + Channel(min(team, maxNearTeam)) }

// IsNear reports whether c is [Near] or a [NearTeam] channel.
func (c Channel) IsNear() bool { return c >= nearBit && c < teamBit }

// eye is where a player looks from.
type eye struct {
	player uint32
	x, y   int32
}

// PutAt is like [Rows.Put], but adds a row at the position (x, y). Only nearby players receive it; see [Interest]. The
// id must be unique among all rows with a position.
func (r *Rows) PutAt(x, y int32, id uint32, kind uint8) []int32 { return r.putAt(Near, x, y, id, kind) }

// PutTeamAt is like [Rows.PutAt], but only the players of one team receive the row. Team 0 means the players without a
// team. The id must be unique among the rows with a position that the team receives; another team may use the same id.
// PutTeamAt panics if team is greater than 1<<29 - 2.
func (r *Rows) PutTeamAt(team uint32, x, y int32, id uint32, kind uint8) []int32 {
	if team > maxNearTeam {
		panic(sprintf("row %d: team %d exceeds the maximum of %d", id, team, maxNearTeam))
	}
	return r.putAt(NearTeam(team), x, y, id, kind)
}

func (r *Rows) putAt(c Channel, x, y int32, id uint32, kind uint8) []int32 {
	n := len(r.put(c, id, kind))
	r.vals = append(r.vals, x, y) // behind the row's values
	r.placed = true
	at := len(r.vals) - 2 - n
	return r.vals[at : at+n : at+n]
}

// Look sets the viewpoint of a player or spectator for this tick. The last call for a player wins. Player 0 sets the
// default for everybody who has no viewpoint of their own. If the game sets Def.Near, a player without a viewpoint
// receives no rows with a position.
func (r *Rows) Look(player uint32, x, y int32) {
	n := len(r.eyes)
	r.unsorted = r.unsorted || n > 0 && r.eyes[n-1].player >= player
	r.eyes = append(r.eyes, eye{player, x, y})
}

// sortEyes orders the eyes by player and keeps the last one of each.
func (r *Rows) sortEyes() {
	if !r.unsorted {
		return
	}
	slices.SortStableFunc(r.eyes, func(a, b eye) int { return cmp.Compare(a.player, b.player) })
	k := 0
	for i, e := range r.eyes {
		if i+1 == len(r.eyes) || r.eyes[i+1].player != e.player {
			r.eyes[k] = e
			k++
		}
	}
	r.eyes, r.unsorted = r.eyes[:k], false
}

// Eye returns a player's viewpoint as set by [Rows.Look], and whether there is one. Call Sort first.
func (r *Rows) Eye(player uint32) (x, y int32, ok bool) {
	i, ok := slices.BinarySearchFunc(r.eyes, player, func(e eye, n uint32) int { return cmp.Compare(e.player, n) })
	if !ok {
		if i = 0; len(r.eyes) == 0 || r.eyes[0].player != 0 {
			return 0, 0, false
		}
	}
	return r.eyes[i].x, r.eyes[i].y, true
}

// Placed reports whether any row has a position.
func (r *Rows) Placed() bool { return r.placed }

// Looked reports whether [Rows.Look] has been called since the last Reset.
func (r *Rows) Looked() bool { return len(r.eyes) > 0 }

// Sees reports whether a row with a position is visible to a player or spectator of the given team: it is in one of
// their channels, and within i.Reach of their viewpoint along both axes. A server may send more rows than that,
// depending on the cell boundaries, or fewer if i.Most applies.
func (r *Rows) Sees(i Interest, player, team uint32, row Row) bool {
	if row.Channel != Near && row.Channel != NearTeam(team) {
		return false
	}
	if i == (Interest{}) {
		return true
	}
	x, y, ok := r.Eye(player)
	px, py := r.Place(row)
	return ok && within(x, px, i.Reach) && within(y, py, i.Reach)
}

func within(a, b, reach int32) bool {
	d := int64(a) - int64(b)
	return d <= int64(reach) && d >= -int64(reach)
}

// checkTeams reports a row of a team's that has the id of one that everybody may see.
func (r *Rows) checkTeams() error {
	if !r.placed {
		return nil
	}
	var all []Row
	for i := range r.rows {
		row := &r.rows[i]
		if row.Channel == Near || !row.Channel.IsNear() {
			continue
		}
		if all == nil {
			all = r.Channel(Near)
		}
		if _, taken := slices.BinarySearchFunc(all, row.ID, func(x Row, id uint32) int { return cmp.Compare(x.ID, id) }); taken {
			return errorf("channel %s has a row with id %d, which is also used in channel Near", row.Channel, row.ID)
		}
	}
	return nil
}

// Place returns the position of a row, which must be in a channel for which [Channel.IsNear] is true.
func (r *Rows) Place(row Row) (x, y int32) {
	at := int(row.at) + int(row.n)
	return r.vals[at], r.vals[at+1]
}
