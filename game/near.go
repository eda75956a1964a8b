package game

import (
	"cmp"
	"slices"
)

// Interest is how far players see the rows that have a place ([Rows.PutAt]). The map is cut into squares, and all who look from the same square are
// sent the same rows, made once for all of them. All lengths are in units of the places. The zero value shows every such row to everybody.
type Interest struct {
	// Cell is the side of the squares, 1 to MaxPlace. With larger ones more players share what they are sent, and see further than they need:
	// up to 5/4 of Cell beyond Reach.
	Cell int32
	// Reach is how far a player sees at least, in x and in y, 0 to MaxPlace. It should be more than fits on a screen, so that rows come and go out of sight.
	Reach int32
	// Most is how many rows are sent to a square at most, the nearest ones; 0: all. It bounds what a crowd costs, and in a crowd players then see less far
	// than Reach.
	Most int32
}

// MaxPlace bounds the lengths of an [Interest].
const MaxPlace = 1 << 28

// validate reports what is wrong with an interest.
func (i Interest) validate() error {
	switch {
	case i == Interest{}:
		return nil
	case i.Cell < 1 || i.Cell > MaxPlace:
		return errorf("Cell is %d, must be 1 to %d", i.Cell, MaxPlace)
	case i.Reach < 0 || i.Reach > MaxPlace:
		return errorf("Reach is %d, must be 0 to %d", i.Reach, MaxPlace)
	case i.Most < 0 || i.Most > MaxRows:
		return errorf("Most is %d, must be 0 to %d", i.Most, MaxRows)
	}
	return nil
}

// Near is the channel of the rows with a place: who looks from near it receives them, see [Rows.PutAt] and [Rows.Look]. No message can be sent to it.
const Near = nearBit

const nearBit Channel = 1 << 29

// maxNearTeam is the highest team that NearTeam has a channel for.
const maxNearTeam = uint32(nearBit) - 2

// NearTeam is the channel of the rows with a place that only the players of one team receive, see [Rows.PutTeamAt]. Clients have them in Near, with
// the others.
func NearTeam(team uint32) Channel { return nearBit + 1 + Channel(min(team, maxNearTeam)) }

// IsNear reports whether the rows of the channel have a place.
func (c Channel) IsNear() bool { return c >= nearBit && c < teamBit }

// eye is where a player looks from.
type eye struct {
	player uint32
	x, y   int32
}

// PutAt adds a row that has a place, as Put does: who looks from near there receives it, see [Def.Near]. Its id is unique among all rows with a place.
func (r *Rows) PutAt(x, y int32, id uint32, kind uint8) []int32 { return r.putAt(Near, x, y, id, kind) }

// PutTeamAt adds a row that has a place and that only the players of one team receive, with 0 those without a team. Its id is unique among all rows
// with a place that the team receives; another team may have one with the same id. Teams are at most 1<<29 - 2.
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

// Look says where a player or spectator looks from in this tick; the last call for one counts. Player 0 stands for everybody for whom it is not called.
// Whoever looks from nowhere receives no row with a place.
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

// Eye returns where a player looks from, after Sort; ok is false if that is nowhere.
func (r *Rows) Eye(player uint32) (x, y int32, ok bool) {
	i, ok := slices.BinarySearchFunc(r.eyes, player, func(e eye, n uint32) int { return cmp.Compare(e.player, n) })
	if !ok {
		if i = 0; len(r.eyes) == 0 || r.eyes[0].player != 0 {
			return 0, 0, false
		}
	}
	return r.eyes[i].x, r.eyes[i].y, true
}

// Placed reports whether there are rows with a place.
func (r *Rows) Placed() bool { return r.placed }

// Looked reports whether Look was called.
func (r *Rows) Looked() bool { return len(r.eyes) > 0 }

// Sees reports whether a player or spectator of a team is sent a row with a place wherever the squares of the map are: it is theirs to see, and within Reach
// in x and in y. Players may be sent more than that, and where Most bounds it less.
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

// Place returns the place of a row for whose channel IsNear holds.
func (r *Rows) Place(row Row) (x, y int32) {
	at := int(row.at) + int(row.n)
	return r.vals[at], r.vals[at+1]
}
