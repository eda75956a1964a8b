package arena

import "github.com/overtime-server/overtime/game"

// A match with more than game.MaxSeats is a crowd: on a map of its own, which says so (Map.Near), players are sent what is near them, and everybody sees
// who leads and where it is crowded.

// near is how far players see in a crowd: half a screen is 7 to 9 tiles wide.
var near = game.Interest{Cell: 14 * Tile, Reach: 12 * Tile, Most: 260}

const (
	leaders  = 10      // lines of the score table that everybody sees
	quarter  = 16      // tiles that a quarter of the map is wide and high
	countMS  = 3000    // within which the players of every quarter are counted anew
	crowdRow = 1 << 26 // ids of the quarters' rows begin here, above what others reach
)

// town makes the map of a crowd: a town. Avenues run between its districts, which have obstacles of their own sort each, and meet at squares.
// The right half is a mirror image of the left.
func town(seats int) *Map {
	cols, rows := int32(20), int32(15)
	for int(cols*rows*5) < seats*6 && cols < 48 {
		cols += 2
		rows = min(48, cols*3/4)
	}
	for int(cols*rows*9) < seats*10 {
		rows++
	}
	m := &Map{Version: 1, Tile: Tile, Width: cols*cell + 2, Height: rows*cell + 2, Near: near.Reach}
	rnd := game.NewRand(uint64(seats) + 2026)
	const district = 5 // cells from avenue to avenue
	sorts := make([]int, (cols/district+1)*(rows/district+1))
	for i := range sorts {
		sorts[i] = rnd.IntN(len(blocks))
	}
	m.build(cols, rows, func(cx, cy int32) (block [3]string) {
		fromMiddle := cols/2 - 1 - cx
		if fromMiddle%district == 0 || cy%district == district/2 {
			if fromMiddle%district == 0 && cy%district == district/2 {
				return [3]string{"...", ".#.", "..."} // a pillar in the middle of a square
			}
			return [3]string{"...", "...", "..."}
		}
		sort := sorts[cy/district*(cols/district+1)+fromMiddle/district]
		return blocks[(sort+rnd.IntN(2))%len(blocks)]
	})
	return m
}

// quarters returns how many columns and rows of quarters a map has.
func (m *Map) quarters() (cols, rows int32) {
	return (m.Width + quarter - 1) / quarter, (m.Height + quarter - 1) / quarter
}

// count counts the players of some quarters, so that all are counted in turn and few rows change in a tick.
func (m *match) count(now uint32) {
	cols, _ := m.world.quarters()
	n := uint32(len(m.quarters))
	each := (n*1000 + countMS*uint32(m.pace.hz) - 1) / (countMS * uint32(m.pace.hz))
	first := now * each % n
	for k := range each {
		m.quarters[(first+k)%n] = 0
	}
	for i := range m.bodies {
		b := &m.bodies[i]
		if at := uint32(b.y/(quarter*Tile)*cols + b.x/(quarter*Tile)); b.health > 0 && (at+n-first)%n < each {
			m.quarters[at] = min(m.quarters[at]+1, 255)
		}
	}
}

// crowded puts what players near by see, where everybody looks from, and what all see of a crowd.
func (m *match) crowded(r *game.Rows) {
	var top [leaders]*body
	for i := range m.bodies {
		b := &m.bodies[i]
		r.Look(b.number, b.x, b.y)
		for k, at := 0, b; k < leaders && at != nil; k++ {
			if top[k] == nil || at.score > top[k].score {
				top[k], at = at, top[k]
			}
		}
	}
	for _, b := range top {
		if b != nil && b.score > 0 {
			v := r.Put(game.All, b.scoreRow, KindLeader)
			v[LeaderPlayer], v[LeaderTeam], v[LeaderPoints], v[LeaderDeaths] = int32(b.number), int32(b.team), int32(int16(b.score)), int32(uint16(b.deaths))
		}
	}
	r.Look(0, m.world.Width*Tile/2, m.world.Height*Tile/2) // who has no place looks at the middle of the map
	if m.settings.Fog {
		return // fogged puts the rest, and nobody knows where the others are
	}
	cols, _ := m.world.quarters()
	for i, n := range m.quarters {
		v := r.Put(game.All, crowdRow+uint32(i), KindCrowd)
		v[CrowdX], v[CrowdY], v[CrowdPlayers] = int32(i)%cols*quarter*Tile, int32(i)/cols*quarter*Tile, int32(n)
	}
	for i := range m.pickups {
		p, s := &m.pickups[i], &m.world.Pickups[i]
		m.pickupRow(r.PutAt(s.X, s.Y, p.row, KindPickup), i, p.back == 0)
	}
	for i := range m.bodies {
		b := &m.bodies[i]
		if b.health > 0 {
			b.bodyRow(r.PutAt(b.x, b.y, b.row, KindBody))
		}
		b.scoreRowTo(r.PutAt(b.x, b.y, b.scoreRow, KindScore))
	}
	for i := range m.rockets {
		k := &m.rockets[i]
		k.rocketRow(r.PutAt(k.x, k.y, k.row, KindRocket))
	}
}

// put puts a row that a team sees.
func (m *match) put(r *game.Rows, team uint32, x, y int32, id uint32, kind uint8) []int32 {
	if m.crowd {
		return r.PutTeamAt(team, x, y, id, kind)
	}
	return r.Put(game.Team(team), id, kind)
}
