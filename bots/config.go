package bots

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/overtime-server/overtime/bots/relay"
	"github.com/overtime-server/overtime/game"
)

// Config configures a load test. Target, Admin, Matches, Players, Duration, Game and Games are required.
type Config struct {
	// Target and Admin are the player listener and the admin listener of any node, as HOST:PORT or a URL. Admin may be
	// a comma-separated list; ticket requests then fail over to the next address.
	Target, Admin string

	// Key is the admin key, if the admin API requires one.
	Key string

	// Matches is the number of matches to create, up to 10,000, and Players the number of bots in each. One run has at
	// most 20,000 bots.
	Matches, Players int

	// Duration is how long to measure.
	Duration time.Duration

	// Warmup is how long to wait after the last bot has joined before measuring.
	Warmup time.Duration

	// Game is the name of the game to play. It must be a key of Games, which holds the known games by name.
	Game  string
	Games map[string]game.Def

	// Matchmake makes the bots find their matches with matchmaking tickets, in parties of 1 to 4.
	Matchmake bool

	// TickHz is the tick rate of the matches. Zero means the game's default.
	TickHz int

	// Plain disables the compression of outgoing messages. By default, bots compress them as browsers do.
	Plain bool

	// Churn is the share of the connections, from 0 to 1, that is dropped every 5 seconds.
	Churn float64

	// Spread makes each bot connect through a random node instead of the match's owner, also when it reconnects.
	Spread bool

	// Scatter is like Spread, but only for the first connection.
	Scatter bool

	// Network is the name of a network profile to simulate: lan, wifi, 4g, lossy or bad. If it is empty, none is
	// simulated.
	Network string

	// Light makes 39 of every 40 bots acknowledge frames without decoding them, and send random input. About 1,000 such
	// bots fit on one core.
	Light bool

	// Open is the number of additional seats in each match for players who join through quickplay.
	Open int

	// Skill is the skill of the bots, up to 100. Zero means 50.
	Skill int

	// Seed seeds the bots' decisions, the churn and the simulated network. Zero means 1.
	Seed uint64

	// Settle is how long to wait after the measurement for each bot's next frame and outstanding acknowledgements. The
	// default is 5 seconds.
	Settle time.Duration

	// JoinTimeout limits the time for all bots to join. The default is 30 seconds plus 20 ms per bot.
	JoinTimeout time.Duration

	// End, if not nil, ends the measurement early when it is closed.
	End <-chan struct{}

	// Sights, if not nil, records the state frames that the bots receive.
	Sights *Sights

	// Others lists the admin listeners of other nodes, which are used to delete a match if Admin fails to.
	Others []string

	// Progress receives one line of progress per second, and Log receives problems. Either may be nil.
	Progress io.Writer
	Log      *slog.Logger

	// Arrivals, if not zero, is the number of new players per second. They ask for a place as guests, whether or not
	// earlier ones were served, play, and leave. The server creates the matches, so Matches, Players, Open and TickHz
	// are ignored. Warmup then counts from the first arrival, and defaults to Stay.
	Arrivals float64

	// Stay is how long each of those players plays on average: from half to one and a half times as long, or until the
	// match ends. Zero means 30 seconds.
	Stay time.Duration

	// Queue is the queue that they enter. If it and MatchName are empty, they use quickplay.
	Queue string

	// MatchName is the name of the match or world that they enter.
	MatchName string

	// Settings are those of the matches, as JSON. If it is empty, they have the game's defaults. The players of Arrivals
	// ask quickplay for them. It cannot be combined with Matchmake, Queue or MatchName.
	Settings string

	// Options are those that each player of Arrivals brings, as a JSON object. All other bots have the game's defaults.
	Options string
}

// Bounds of a run.
const (
	maxMatches = 10_000
	maxBots    = 20_000

	minArrivals, maxArrivals = 0.001, 10_000 // per second
	maxVisits                = 10_000_000    // arrivals in all
)

const defaultStay = 30 * time.Second

// Validate returns an error for the first invalid field of c, or nil.
func (c *Config) Validate() error {
	if _, err := baseURL(c.Target); err != nil {
		return fmt.Errorf("--target: %w", err)
	}
	if _, err := newAdmins(nil, c.Admin); err != nil {
		return fmt.Errorf("--admin: %w", err)
	}
	if _, ok := c.Games[c.Game]; !ok {
		var names []string
		for name := range c.Games {
			names = append(names, name)
		}
		slices.Sort(names)
		return fmt.Errorf("unknown game %q; the bots can play %s", c.Game, strings.Join(names, ", "))
	}
	if c.Network != "" {
		if _, err := relay.Lookup(c.Network); err != nil {
			return err
		}
	}
	switch {
	case c.Duration <= 0:
		return fmt.Errorf("--duration is %v; want more than 0", c.Duration)
	case c.Churn < 0 || c.Churn > 1:
		return fmt.Errorf("--churn is %g; want 0 to 1", c.Churn)
	case c.Skill < 0 || c.Skill > 100:
		return fmt.Errorf("skill is %d; want 0 to 100", c.Skill)
	case c.Settings != "" && !json.Valid([]byte(c.Settings)):
		return fmt.Errorf(`--settings must be JSON, such as '{"goal":5}', not %.100s`, c.Settings)
	case c.Settings != "" && (c.Matchmake || c.Arrivals != 0 && (c.Queue != "" || c.MatchName != "")):
		return errors.New("--settings does not work with --matchmake, --queue or --match-name, which choose their own")
	case c.Options != "" && json.Unmarshal([]byte(c.Options), new(map[string]any)) != nil:
		return errors.New(`--options must be a JSON object, such as '{"color":3}'`)
	case c.Arrivals != 0:
		return c.validateArrivals()
	case c.MatchName != "":
		return errors.New("--match-name needs --arrivals")
	case c.Options != "":
		return errors.New("--options needs --arrivals, whose players ask for a place as clients do")
	}
	switch seats := c.Games[c.Game].SeatLimit(); {
	case c.Matches < 1 || c.Matches > maxMatches:
		return fmt.Errorf("--matches is %d; want 1 to %d", c.Matches, maxMatches)
	case c.Players < 1 || c.Players > seats:
		return fmt.Errorf("--players is %d; want 1 to %d, the seat limit of %s", c.Players, seats, c.Game)
	case c.Open < 0 || c.Players+c.Open > seats:
		return fmt.Errorf("--open is %d; want 0 to %d, since %s has up to %d seats", c.Open, seats-c.Players, c.Game,
			seats)
	case c.Matches*c.Players > maxBots:
		return fmt.Errorf("%d bots are too many; one process runs up to %d", c.Matches*c.Players, maxBots)
	case c.TickHz < 0 || c.TickHz > game.MaxHz:
		return fmt.Errorf("tick rate is %d; want 1 to %d", c.TickHz, game.MaxHz)
	}
	return nil
}

func (c *Config) validateArrivals() error {
	length := c.withDefaults().Warmup + c.Duration
	switch {
	case !(c.Arrivals >= minArrivals && c.Arrivals <= maxArrivals):
		return fmt.Errorf("--arrivals is %g; want %g to %d players per second", c.Arrivals, minArrivals, maxArrivals)
	case c.Stay < 0:
		return fmt.Errorf("--stay is %v; want a duration such as 30s", c.Stay)
	case c.Arrivals*length.Seconds() > maxVisits:
		return fmt.Errorf("--arrivals %g for %v makes too many players; a run has up to %d", c.Arrivals, length,
			maxVisits)
	case c.Matchmake:
		return errors.New("--arrivals does not work with --matchmake; name a queue with --queue")
	case c.Queue != "" && c.MatchName != "":
		return errors.New("--match-name does not work with --queue")
	}
	return nil
}

func (c Config) withDefaults() Config {
	if c.Arrivals != 0 {
		c.Matches, c.Players, c.Stay = 0, 0, cmp.Or(c.Stay, defaultStay)
		c.Warmup = cmp.Or(c.Warmup, c.Stay)
	}
	if c.Skill == 0 {
		c.Skill = 50
	}
	if c.Seed == 0 {
		c.Seed = 1
	}
	if c.Settle == 0 {
		c.Settle = settleWait
	}
	if c.JoinTimeout == 0 {
		c.JoinTimeout = 30*time.Second + time.Duration(c.Matches*c.Players)*20*time.Millisecond
	}
	if c.Progress == nil {
		c.Progress = io.Discard
	}
	if c.Log == nil {
		c.Log = slog.New(slog.DiscardHandler)
	}
	return c
}

// baseURL turns HOST:PORT or a URL (http, https, ws or wss) into the base of HTTP calls, without a slash at its end.
func baseURL(addr string) (string, error) {
	if !strings.Contains(addr, "://") {
		addr = "http://" + addr
	}
	u, err := url.Parse(addr)
	if err != nil || u.Host == "" {
		return "", fmt.Errorf("%.100q is neither HOST:PORT nor a URL", addr)
	}
	switch u.Scheme {
	case "http", "ws":
		u.Scheme = "http"
	case "https", "wss":
		u.Scheme = "https"
	default:
		return "", fmt.Errorf("%.100q: the scheme must be http or https", addr)
	}
	return u.Scheme + "://" + u.Host, nil
}

// playURL turns the address of a match into that of its WebSocket.
func playURL(addr string) (string, error) {
	base, err := baseURL(addr)
	if err != nil {
		return "", err
	}
	path := "/v1/play"
	if u, err := url.Parse(addr); err == nil && len(u.Path) > 1 {
		path = u.Path
	}
	return "ws" + strings.TrimPrefix(base, "http") + path, nil
}
