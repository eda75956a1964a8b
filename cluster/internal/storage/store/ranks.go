package store

import (
	"cmp"
	"hash/maphash"
	"maps"
	"slices"
	"sort"
	"sync"
	"time"
)

// The index gives a rank only by counting the entries ahead. So once the counts on a board have cost as much as reading
// its top, that is read, and serves all ranks for a while. The player's own entry always comes from the database.

const (
	maxRank   = 10_000 // beyond, a player's own rank is 0
	exactRank = 100    // up to here it is always counted

	topSize = maxRank + maxRank/5
	topLife = time.Second
	// An entry behind a whole top gets a rank only if it improves, or if the number of those ahead falls by 2,000.
	cutoffLife = time.Minute

	maxTops = 128 // boards, of 290 kB each; the one that was used least recently is dropped
)

// rankKey is the place of a line in the order of its board.
type rankKey struct {
	points, reached int64  // lower is better
	player          uint64 // a hash, since only the database knows its order of ids
}

var rankSeed = maphash.MakeSeed()

func (b Board) key(x line) rankKey {
	if !b.LowerIsBetter {
		x.Points = -x.Points
	}
	return rankKey{x.Points, x.reached, maphash.String(rankSeed, x.Player)}
}

func (k rankKey) compare(other rankKey) int {
	return cmp.Or(cmp.Compare(k.points, other.points), cmp.Compare(k.reached, other.reached))
}

// top has the first topSize lines of a board. It is immutable.
type top struct {
	keys []rankKey
	read time.Time
}

// ahead returns the number of other players ahead of a line, and up to which age the top can tell that.
func (t top) ahead(x rankKey) (count int, life time.Duration) {
	full := len(t.keys) == topSize
	if full && x.compare(t.keys[topSize-1]) > 0 {
		return topSize, cutoffLife
	}
	own := slices.IndexFunc(t.keys, func(k rankKey) bool { return k.player == x.player })
	count = sort.Search(len(t.keys), func(i int) bool { return t.keys[i].compare(x) >= 0 })
	switch {
	case own >= 0 && t.keys[own] == x:
		count = own
	case own >= 0 && own < count: // their points have fallen since
		count--
	case full && x.compare(t.keys[topSize-1]) == 0: // the top ends among their equals
		return topSize, cutoffLife
	}
	return count, topLife
}

// rankCache has the tops of the boards on which ranks are asked for. The zero value is ready.
type rankCache struct {
	mu     sync.Mutex // guards the following
	boards map[Board]*rankedBoard
}

type rankedBoard struct {
	top     top
	used    time.Time
	counted int  // entries that ranks have counted since the top was read, or would have without it
	reading bool // the next top
}

// with calls f under the lock.
func (r *rankCache) with(b Board, f func(*rankedBoard)) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.boards == nil {
		r.boards = map[Board]*rankedBoard{}
	}
	if r.boards[b] == nil {
		if len(r.boards) == maxTops {
			delete(r.boards, slices.MinFunc(slices.Collect(maps.Keys(r.boards)), func(x, y Board) int {
				return r.boards[x].used.Compare(r.boards[y].used)
			}))
		}
		r.boards[b] = &rankedBoard{}
	}
	r.boards[b].used = time.Now()
	f(r.boards[b])
}

// ahead returns the number of entries ahead of a line, or any from maxRank on. No caller waits for another.
func (r *rankCache) ahead(c *conn, b Board, x line) int {
	var known top
	r.with(b, func(state *rankedBoard) { known = state.top })
	count, life := known.ahead(b.key(x))
	age, due := time.Since(known.read), false
	r.with(b, func(state *rankedBoard) { // a top is renewed early, so that it serves the others meanwhile
		if due = age >= life/2 && state.counted >= maxRank && !state.reading; due {
			state.reading = true
		}
	})
	if !due {
		if age >= life {
			count = c.countAhead(b, x, maxRank)
		}
		r.with(b, func(state *rankedBoard) { state.counted = min(state.counted+count, maxRank) })
		return count
	}
	known = c.readTop(b)
	r.with(b, func(state *rankedBoard) {
		state.reading, state.counted = false, 0
		if c.err == nil {
			state.top = known
		}
	})
	count, _ = known.ahead(b.key(x))
	return count
}

func (c *conn) readTop(b Board) top {
	list := c.beyond(selectKeys, b, b.abovePoints(), false, topSize)
	keys := make([]rankKey, len(list))
	for i, x := range list {
		keys[i] = b.key(x)
	}
	return top{keys, time.Now()}
}

func countAhead(b Board) string {
	better := higherPoints
	if b.LowerIsBetter {
		better = lowerPoints
	}
	return `SELECT COUNT(*) FROM (SELECT 1 FROM (SELECT 1` + scoresOfBoard + earlierTies + `) ties
		UNION ALL SELECT 1 FROM (SELECT 1` + scoresOfBoard + better + `) better LIMIT $2) ahead`
}

func (c *conn) countAhead(b Board, x line, limit int) (count int) {
	c.row(countAhead(b), []any{b.Name, limit, x.Points, x.reached, x.Player}, &count)
	return count
}

// ranked returns a player's line with its rank.
func (s *Store) ranked(c *conn, b Board, player string) (x line, found bool) {
	list := c.lines(selectLines+` AND s.player = $2`, b.Name, player)
	if len(list) == 0 {
		return x, false
	}
	x = list[0]
	ahead := c.countAhead(b, x, exactRank)
	if ahead == exactRank {
		ahead = max(ahead, s.ranks.ahead(c, b, x))
	}
	if ahead < maxRank {
		x.Rank = ahead + 1
	}
	return x, true
}
