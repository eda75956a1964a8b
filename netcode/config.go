package netcode

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"math"
	"net"
	"runtime"
	"runtime/debug"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/netcode/internal/machine"
	"github.com/overtime-server/overtime/netcode/token"
)

// Config is what a Server is made from. The zero value of a field means its default.
type Config struct {
	Keys         *token.Keyring // signs and verifies players' tokens; required
	Origins      *Origins       // who may connect from a web page; default: pages of our own host
	Conn         ConnConfig     // limits of one connection; default DefaultConnConfig
	PublicURL    string         // ws:// or wss:// URL of this server as clients reach it, told in the welcome; may be empty
	MaxMatches   int            // default: see DefaultLimits
	MaxPlayers   int            // connections from which only those with a seat are let in; default: see DefaultLimits
	Reduced      int            // slow players of one match who are sent some rows only, each their own; default 16, negative: none. More share frames with all rows
	MaxRedundant int            // redundant connections, three for each player who sees packet loss; default: see DefaultLimits; negative: none
	Alarm        *Alarm         // wakes the process for ticks; nil: the runtime's timers do, up to a millisecond late
	Log          *slog.Logger   // default slog.Default

	// NewHold returns a Hold for a match that has a Replica, so that the records of matches that tick together can be
	// sent together. It needs an Alarm. nil: there are none.
	NewHold func() Hold

	// Route is asked when a player says hello for a match that is not here, or only in an epoch older than one that they have
	// seen (epoch, 0 if none; the answer must then not be Here before this node has a newer one). It is called on the
	// connection's own goroutine, by many at once, and may take until ctx ends: 2 s, less when the match starts here or the
	// server stops meanwhile. Errors are ErrUnknownMatch and ErrBusy. nil: no match is elsewhere.
	Route RouteFunc

	// Ended is asked about a match that Route does not know, and of which this server keeps no farewell. It returns the
	// match's game and a stored Match.Ended, which needs only this player's seat, or nil. It is called like Route, and
	// may be nil.
	Ended func(ctx context.Context, match, player string) (game.Def, *Ending)

	// Onward is asked about a player who returns to a match in which they have no seat, or which is over. It reports
	// whether a transfer has taken them from there to another match, and returns that with their seat's name and
	// claims. It is called like Route, and may be nil.
	Onward func(ctx context.Context, match, player string) (to loop.Onward, who journal.Join, ok bool)

	// Promised reports whether a seat in a match is kept for a player who has not taken it yet. Like those who have a
	// seat, they are let in beyond MaxPlayers, and during a drain. It must not block, and may be nil.
	Promised func(m *Match, player string) bool

	// Behind reports whether the free connections are for others, who have waited for them. It is asked only about
	// somebody without a seat or a promise, who is then refused as by a full server. It must not block, and may be nil.
	Behind func(m *Match, a *loop.Attach) bool

	// Identify is called like Admit, but before game.Def.Door is asked, and not for a player who resumes. It may
	// replace the player's id with another of theirs. It may be nil.
	Identify func(ctx context.Context, m *Match, a *loop.Attach) error

	// TurnedAway is told when game.Def.Door has refused a player. It must not block, and may be nil.
	TurnedAway func(m *Match, player string)

	// Admit is called for every hello whose token is valid, whose match is here and whom its door lets in, on the
	// connection's own goroutine, and may take until ctx ends (7 s). It may fill in the player's save. It may replace
	// their id with another of theirs, unless the game has a door.
	// After an error that wraps ErrBusy the client tries again; any other error closes like a kick. Players are shown
	// the error. nil: everybody is admitted.
	Admit func(ctx context.Context, m *Match, a *loop.Attach) error
}

// DefaultLimits returns the defaults of MaxMatches, MaxPlayers and MaxRedundant: 1,000, 20,000 and 1,500 for each core
// that the process may use and has a GiB of memory for, and at least that much. Beyond 20,000, players get no more than
// half of the open files. Any goroutine.
func DefaultLimits() (matches, players, redundant int) {
	return limitsFor(machine.Own(), runtime.GOMAXPROCS(0), float64(debug.SetMemoryLimit(-1)))
}

// SystemMemory returns the bytes of memory that the process's container has, or else its machine. It is 0 on systems
// other than Linux. Any goroutine.
func SystemMemory() int64 { return int64(min(machine.Present().Memory, 1<<62)) }

// ChildrenMemory returns the bytes of memory that the processes of CountChildren use. It is 0 on systems other than
// Linux. Any goroutine.
func ChildrenMemory() int64 { return int64(machine.ChildrenMemory()) }

// CountChildren makes SystemCPU and ChildrenMemory count child processes as part of this one. list returns the ids of
// all that have not been waited for, and is called from any goroutine. It replaces an earlier one. Any goroutine.
func CountChildren(list func() []int) { machine.CountChildren(list) }

// SystemCPU returns how many cores' worth of CPU time the process may use, and a new meter for it.
func SystemCPU() (cores float64, meter loop.CPUMeter) {
	if machine.Fixed() {
		return machine.FixedCores, machine.FixedMeter{}
	}
	m := machine.NewMeter()
	return m.Cores(), m
}

// limitsFor takes the runtime's limits besides the system's.
func limitsFor(l machine.Limits, cores int, memory float64) (matches, players, redundant int) {
	const perCore = 20000 // players
	none := math.Inf(1)
	if l.Memory > 0 && memory >= 0.89*l.Memory { // a node gives the collector nine tenths, which changes no default
		memory = l.Memory
	}
	memory = min(memory, cmp.Or(l.Memory, none))
	n := int(max(1, min(float64(cores), cmp.Or(l.Quota, none), math.Round(memory/(1<<30)))))
	return 1000 * n, int(max(perCore, min(float64(perCore*n), cmp.Or(l.Files, none)/2))), 1500 * n
}

func (c Config) withDefaults() (Config, error) {
	if c.Keys == nil {
		return c, errors.New("netcode: Keys is required")
	}
	if c.Conn == (ConnConfig{}) {
		c.Conn = DefaultConnConfig()
	}
	matches, players, redundant := DefaultLimits()
	c.MaxMatches, c.MaxPlayers = cmp.Or(c.MaxMatches, matches), cmp.Or(c.MaxPlayers, players)
	c.Reduced, c.MaxRedundant = cmp.Or(c.Reduced, 16), cmp.Or(c.MaxRedundant, redundant)
	if c.MaxMatches < 0 || c.MaxPlayers < 0 {
		return c, errors.New("netcode: MaxMatches and MaxPlayers must not be negative")
	}
	if c.Log == nil {
		c.Log = slog.Default()
	}
	return c, c.Conn.Validate()
}

// Route says how a player reaches a match that is not here. The first field that is set counts, in this order. For a
// client that has connected with ?route=proxy, Dial comes before URL.
type Route struct {
	// Here: the match is played on this node by now; look again.
	Here bool
	// URL is the ws:// or wss:// address of the node that plays it: the player is sent there (Move, then 4010).
	URL string
	// Dial connects to the player edge of the node that plays it, which must serve GET /v1/play on the connection: the player's
	// bytes are passed on through this node. It is called once, on the player's connection's goroutine; ctx ends after routeTimeout.
	Dial func(ctx context.Context) (net.Conn, error)
}

// Errors of Config.Route.
var (
	// ErrUnknownMatch says that nobody plays the match: the player is told 4004. Any other error but ErrBusy means the same.
	ErrUnknownMatch = errors.New("unknown match")
	// ErrBusy says that the match exists and cannot be reached right now: the player is told 4013 and tries again.
	ErrBusy = errors.New("match cannot be reached")
)

// RouteFunc answers where a match is played; see Config.Route.
type RouteFunc = func(ctx context.Context, match string, epoch uint32) (Route, error)
