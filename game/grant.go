package game

import (
	"strconv"
	"strings"
)

// Grants and writes to leaderboards are calls to services that the server provides, so they are stored and repeated
// like any other call. A game need not list them in Def.Services.
const (
	GrantService = "overtime.grant" // also the Method of the Invocation that delivers a grant
	BoardService = "overtime.board"
)

// Limits of [Tick.Grant], [Tick.AddPoints] and [Tick.BestPoints].
const (
	MaxGrantData     = 4 << 10 // bytes of a grant's data
	MaxWaitingGrants = 256     // grants on offer for one save at a time; further ones wait behind them
	MaxWaitingGifts  = 192     // the same limit for the grants of matches, which leaves room for purchases
	MaxGrantBacklog  = 20_000  // grants that wait behind those for one player; other players' gifts may fill half
	MaxPendingWrites = 4096    // grants, and as many leaderboard writes, that a match has sent and the store lacks
)

// A Grant is a value for a player, wherever they are or whenever they return.
type Grant struct {
	Kind string // the name of an element of the receiver's Def.Grants
	To   string // the player's ID
	Data []byte // JSON

	// From is the ID of the player out of whose save the value is taken, if any. The grant fails if that change cannot
	// be stored because another match has the save, as with a second tab. The receiver does not get this field.
	From string
}

// A GrantKind declares that a game accepts some grants.
type GrantKind struct {
	Name string // same syntax as Def.Name; the games of a server that accept it must share their saves

	// Example is JSON with all fields of the data, for the admin console. It may be nil.
	Example []byte

	// Choices has the strings that parts of the data can be, for the admin console. A key is a path such as
	// ".items[].slot", or "" for the data itself. It may be nil.
	Choices map[string][]string

	// Check returns what is wrong with data from the admin API. It must be a pure function, and may be nil.
	Check func(data []byte) error
}

// Grant sends a grant and returns immediately. It copies the data. Remove whatever the data represents from the state
// in the same tick.
//
// The outcome is an [Answer] in exactly one later Step, for which [Call.Grant] returns the grant. Its Err is nil once
// the store has the grant. If it wraps [ErrCallRefused], the player never gets it: they are unknown or deleted, too
// many grants wait for them, or no game accepts the kind. After any other error, do not put the value back: they may
// still get it, or it has never left the stored save of Grant.From.
//
// If Grant returns an error, the error wraps ErrCallRefused and no answer follows. In client-side prediction, Grant
// does nothing.
func (t *Tick) Grant(g Grant) error { return t.Call(g.Call()) }

// Call returns the call that sends the grant.
func (g Grant) Call() Call {
	head := strings.ReplaceAll(g.Kind, "\t", " ") // neither is valid in a kind
	if g.From != "" {
		head += "\t" + g.From
	}
	return Call{Service: GrantService, Request: append(appendLines(nil, head, g.To), g.Data...)}
}

// Grant returns the grant that a call sends, if it sends one. Its data shares memory with the request.
func (c Call) Grant() (g Grant, ok bool) {
	if c.Service != GrantService {
		return Grant{}, false
	}
	g.Data, ok = cutLines(c.Request, &g.Kind, &g.To)
	g.Kind, g.From, _ = strings.Cut(g.Kind, "\t")
	return g, ok
}

// Grant returns the grant that an invocation delivers, if it delivers one, and the number of its player. To accept the
// grant, change the player's save and set Reply to an empty slice. The save then gets that effect exactly once. A grant
// that is not accepted is delivered again later.
func (in *Invocation) Grant() (g Grant, player uint32, ok bool) {
	const head = 4 + 8 // the player's number and the grant's id
	if in.Method != GrantService || len(in.Argument) < head {
		return Grant{}, 0, false
	}
	b := in.Argument
	g, ok = Call{Service: GrantService, Request: b[head:]}.Grant()
	return g, uint32(b[0]) | uint32(b[1])<<8 | uint32(b[2])<<16 | uint32(b[3])<<24, ok
}

// A BoardWrite changes a player's entry on a leaderboard.
type BoardWrite struct {
	Board  string
	Player string // their ID
	Name   string // of the player, if they are in the match
	Points int64
	Best   bool // Points replace a worse entry, and are not added
}

// AddPoints adds points to the entry of the player with an ID on a leaderboard, exactly once. It needs neither a round
// nor a seat, but a store. A server logs a write that it cannot make. Each call has a world stored, so add up what
// changes in every tick. In client-side prediction, AddPoints does nothing.
func (t *Tick) AddPoints(board, player string, points int64) {
	t.writeBoard(board, player, points, false)
}

// BestPoints is like [Tick.AddPoints], but sets the entry to points unless it is already better.
func (t *Tick) BestPoints(board, player string, points int64) {
	t.writeBoard(board, player, points, true)
}

func (t *Tick) writeBoard(board, player string, points int64, best bool) {
	name := ""
	for i := range t.Players {
		if p := &t.Players[i]; p.ID == player && p.Bot {
			return
		} else if p.ID == player {
			name = p.Name
		}
	}
	request := appendLines(nil, board, player, name, strconv.FormatInt(points, 10), strconv.FormatBool(best))
	_ = t.Call(Call{Service: BoardService, Request: request}) // the host logs a refusal
}

// BoardWrite returns the write that a call makes, if it makes one.
func (c Call) BoardWrite() (w BoardWrite, ok bool) {
	var points, best string
	if c.Service != BoardService {
		return BoardWrite{}, false
	}
	_, ok = cutLines(c.Request, &w.Board, &w.Player, &w.Name, &points, &best)
	n, err := strconv.ParseInt(points, 10, 64)
	w.Points, w.Best = n, best == "true"
	return w, ok && err == nil
}

// appendLines appends texts as lines. One that has a line break is no valid name or id, and stays invalid.
func appendLines(b []byte, lines ...string) []byte {
	for _, line := range lines {
		b = append(append(b, strings.ReplaceAll(line, "\n", "\r")...), '\n')
	}
	return b
}

// cutLines undoes appendLines, and returns what follows.
func cutLines(b []byte, lines ...*string) (rest []byte, ok bool) {
	text := string(b)
	for _, line := range lines {
		if *line, text, ok = strings.Cut(text, "\n"); !ok {
			return nil, false
		}
	}
	return b[len(b)-len(text):], true
}
