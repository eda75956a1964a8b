package store

import (
	"errors"
	"fmt"
	"math"
	"strconv"
	"strings"
)

// ErrCursor means that a cursor did not come from a page.
var ErrCursor = errors.New("after must be the next value of a previous page")

// cursor marks the last line of a page. Anybody can read and forge one, so it neither has the id of a private entry nor
// lets its sender compare such ids with text of their choice.
type cursor struct {
	rank            int // 0: unknown
	points, reached int64
	mark            string // a public entry's player, or else its position among the lines with these points and time
}

func (x cursor) String() string {
	return fmt.Sprintf("%d.%d.%d.%x", x.rank, x.points, x.reached, x.mark)
}

func parseCursor(text string) (x cursor, err error) {
	_, err = fmt.Sscanf(text, "%d.%d.%d.%x", &x.rank, &x.points, &x.reached, &x.mark)
	if err != nil || x.String() != text || x.rank < 0 || x.rank > math.MaxInt32/2 || x.reached > MaxPoints ||
		strings.ContainsFunc(x.mark, func(r rune) bool { return r <= ' ' || r > '~' }) {
		return cursor{}, ErrCursor
	}
	return x, nil
}

// sameInstant selects the lines that have reached equal points in one millisecond, which is about those of one round.
const sameInstant = ` FROM overtime_scores WHERE board = $1 AND points = $2 AND reached = $3`

func (c *conn) cursor(b Board, last line) cursor {
	x := cursor{last.Rank, last.Points, last.reached, last.Player}
	if last.Private {
		var position int
		c.row(`SELECT COUNT(*)`+sameInstant+` AND player < $4`, []any{b.Name, x.points, x.reached, last.Player},
			&position)
		x.mark = "#" + strconv.Itoa(position)
	}
	return x
}

// resolve returns the place of a cursor. If its line is gone, the place is behind all lines of the same instant.
func (c *conn) resolve(b Board, x cursor) line {
	at, found := line{Entry{Points: x.points}, x.reached}, false
	if position, err := strconv.ParseUint(strings.TrimPrefix(x.mark, "#"), 10, 31); err == nil && x.mark[0] == '#' {
		found = c.row(`SELECT player`+sameInstant+` ORDER BY player LIMIT 1 OFFSET $4`,
			[]any{b.Name, x.points, x.reached, int64(position)}, &at.Player)
	} else if IsPublicID(x.mark) {
		found = c.row(`SELECT player FROM overtime_scores WHERE player = $1 AND board = $2 AND private = 0`,
			[]any{x.mark, b.Name}, &at.Player)
	}
	if !found {
		at.reached++
	}
	return at
}
