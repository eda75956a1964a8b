package store

import (
	"context"
	"regexp"
	"slices"
)

// Board is a leaderboard and its order.
type Board struct {
	Name          string
	LowerIsBetter bool
}

// abovePoints returns points that are better than those of any entry.
func (b Board) abovePoints() int64 {
	if b.LowerIsBetter {
		return -MaxPoints - 1
	}
	return MaxPoints + 1
}

// Entry is a line of a board. Of two players with equal points, the one who reached them first is ahead.
type Entry struct {
	Rank    int    `json:"rank" doc:"from 1; 0 for a player's own entry beyond rank 10,000, and for those around it"`
	Player  string `json:"player_id"`
	Name    string `json:"name"`
	Points  int64  `json:"points"`
	Rounds  int64  `json:"rounds" doc:"that have counted for this entry"`
	Private bool   `json:"private,omitempty" doc:"a backend's player; strangers get an empty id and name"`

	StableID string `json:"stable_id,omitempty" doc:"the same as player_id, except for an account of an earlier release"`
}

// IsPublicID reports whether an id has the form of those that the server gives to guests and accounts. A backend has
// chosen all others.
var IsPublicID = regexp.MustCompile(`^(g[a-z2-7]{16}|u[a-z2-7]{20})$`).MatchString

// line is an entry, with the rest of its key in the index overtime_scores_rank.
type line struct {
	Entry
	reached int64
}

// Every query below reads one range of that index, in its order or in reverse, and has a limit. So its cost depends
// neither on the size of the board nor on how many players have equal points.
const (
	scoresOfBoard = ` FROM overtime_scores s WHERE s.board = $1 AND ` + notBanned
	indexOrder    = ` ORDER BY s.points DESC, s.reached, s.player LIMIT $2`
	reverseOrder  = ` ORDER BY s.points, s.reached DESC, s.player DESC LIMIT $2`
	laterTies     = ` AND s.points = $3 AND (s.reached, s.player) > ($4, $5)` + indexOrder
	earlierTies   = ` AND s.points = $3 AND (s.reached, s.player) < ($4, $5)` + reverseOrder
	lowerPoints   = ` AND s.points < $3` + indexOrder
	higherPoints  = ` AND s.points > $3` + reverseOrder

	selectLines = `SELECT s.player, COALESCE((SELECT name FROM overtime_players WHERE id = s.player
		AND private_name <= s.private), ''),
		s.points, s.rounds, s.reached, s.private` + scoresOfBoard
	selectKeys = `SELECT s.player, '', s.points, 0, s.reached, 1` + scoresOfBoard // only what the index has
)

func (c *conn) lines(query string, args ...any) (list []line) {
	var x line
	var private int64
	c.each(query, args, []any{&x.Player, &x.Name, &x.Points, &x.Rounds, &x.reached, &private}, func() {
		x.Private = private != 0 || !IsPublicID(x.Player)
		list = append(list, x)
	})
	return list
}

// ties returns up to n lines that have the points of a line, and are behind or ahead of it, the nearest first.
func (c *conn) ties(selection string, b Board, from line, ahead bool, n int) []line {
	condition := laterTies
	if ahead {
		condition = earlierTies
	}
	return c.lines(selection+condition, b.Name, n, from.Points, from.reached, from.Player)
}

// beyond returns up to n lines with worse points, or with ahead better ones, the nearest first.
func (c *conn) beyond(selection string, b Board, points int64, ahead bool, n int) []line {
	condition := lowerPoints
	if ahead != b.LowerIsBetter {
		condition = higherPoints
	}
	list := c.lines(selection+condition, b.Name, n, points)
	if !b.LowerIsBetter {
		return list
	}
	// In this direction the index has each run of equal points in reverse, and the limit cuts the last at its wrong
	// end.
	for start, end := 0, 0; start < len(list); start = end {
		for end < len(list) && list[end].Points == list[start].Points {
			end++
		}
		if slices.Reverse(list[start:end]); end == n {
			edge := line{Entry{Points: list[start].Points}, -MaxPoints}
			if ahead {
				edge.reached = MaxPoints
			}
			return append(list[:start], c.ties(selection, b, edge, ahead, n-start)...)
		}
	}
	return list
}

// walk returns up to n lines behind or ahead of a line, the nearest first.
func (c *conn) walk(b Board, from line, ahead bool, n int) []line {
	list := c.ties(selectLines, b, from, ahead, n)
	if len(list) < n {
		list = append(list, c.beyond(selectLines, b, from.Points, ahead, n-len(list))...)
	}
	return list
}

// page returns the first limit lines, and a cursor if there are more. A first rank of 0 is unknown.
func (c *conn) page(b Board, list []line, first, limit int) (entries []Entry, next string) {
	entries = []Entry{}
	for i := range min(len(list), limit) {
		if first > 0 {
			list[i].Rank = first + i
		}
		entries = append(entries, list[i].Entry)
	}
	if len(list) > limit {
		next = c.cursor(b, list[limit-1]).String()
	}
	return entries, next
}

// Board returns up to limit entries after a cursor ("" for the top), and the next cursor if there are more. limit is at
// least 1. The error for a malformed cursor is ErrCursor.
func (s *Store) Board(ctx context.Context, b Board, after string, limit int) (entries []Entry, next string, err error) {
	if after == "" {
		err = s.view(ctx, func(c *conn) {
			entries, next = c.page(b, c.beyond(selectLines, b, b.abovePoints(), false, limit+1), 1, limit)
		})
		return entries, next, err
	}
	at, err := parseCursor(after)
	if err != nil {
		return nil, "", err
	}
	first := at.rank
	if first > 0 {
		first++
	}
	err = s.view(ctx, func(c *conn) {
		entries, next = c.page(b, c.walk(b, c.resolve(b, at), false, limit+1), first, limit)
	})
	return entries, next, err
}

// Around returns a page of up to limit entries with a player in the middle, as far as the ends of the board allow, and
// the player's own entry. All results are empty if the player has none.
func (s *Store) Around(ctx context.Context, b Board, player string, limit int) (
	entries []Entry, next string, own *Entry, err error) {
	err = s.view(ctx, func(c *conn) {
		x, found := s.ranked(c, b, player)
		if !found {
			return
		}
		behind := c.walk(b, x, false, limit)
		var list []line
		if n := max((limit-1)/2, limit-1-len(behind)); n > 0 {
			list = c.walk(b, x, true, n)
		}
		slices.Reverse(list)
		first := 0
		if x.Rank > 0 { // the board may have changed between the queries
			first = max(1, x.Rank-len(list))
			x.Rank = first + len(list)
		}
		entries, next = c.page(b, slices.Concat(list, []line{x}, behind), first, limit)
		own = &x.Entry
	})
	return entries, next, own, err
}

// Entry returns a player's line of a board, or nil.
func (s *Store) Entry(ctx context.Context, b Board, player string) (entry *Entry, err error) {
	err = s.view(ctx, func(c *conn) {
		if x, found := s.ranked(c, b, player); found {
			entry = &x.Entry
		}
	})
	return entry, err
}
