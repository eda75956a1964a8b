package bots

import (
	"context"
	"flag"
	"fmt"
	"log/slog"
	"os"
	"os/signal"
	"syscall"
	"time"

	"github.com/overtime-server/overtime/game"
)

// Flags defines the flags of "overtime bots" in f, and binds them to c. It sets the bound fields to the flags'
// defaults, except for Game, whose current value becomes the default.
func (c *Config) Flags(f *flag.FlagSet) {
	f.StringVar(&c.Target, "target", "http://127.0.0.1:8080", "`ADDRESS` of a node's player listener")
	f.StringVar(&c.Admin, "admin", "http://127.0.0.1:8081",
		"`ADDRESS` of a node's admin API; set OVERTIME_ADMIN_KEY if it needs a key")
	f.IntVar(&c.Matches, "matches", 1, "number of matches to create")
	f.IntVar(&c.Players, "players", 16, "number of bots per match")
	f.DurationVar(&c.Duration, "duration", 10*time.Second, "how long to measure once all bots have joined")
	f.StringVar(&c.Game, "game", c.Game, "`GAME` to play")
	f.StringVar(&c.Settings, "settings", "", "settings of the matches as `JSON`; by default those of the game")
	f.StringVar(&c.Options, "options", "", "options that the players of --arrivals bring, as `JSON`")
	f.BoolVar(&c.Matchmake, "matchmake", false,
		"find matches with tickets, in parties of 1 to 4; --admin may list several nodes, comma-separated")
	f.BoolVar(&c.Plain, "plain", false, "send uncompressed messages; by default bots compress them, as browsers do")
	f.Float64Var(&c.Churn, "churn", 0, "`SHARE` of the connections, 0 to 1, that is cut once every 5 s")
	f.BoolVar(&c.Spread, "spread", false, "connect through a random node, also on every reconnect")
	f.BoolVar(&c.Light, "light", false, "make 39 of 40 bots skip decoding, so that 1,000 fit on one core")
	f.IntVar(&c.Open, "open", 0, "number of seats per match to leave free for quickplay")
	f.StringVar(&c.Network, "network", "", "network `PROFILE` to simulate: lan, wifi, 4g, lossy or bad")
	f.Float64Var(&c.Arrivals, "arrivals", 0, "send new players at this `RATE` per second, served or not, "+
		"instead of creating matches; --duration is then 1m by default, and follows a warm-up of one --stay")
	f.DurationVar(&c.Stay, "stay", defaultStay, "how long each player of --arrivals plays, on average")
	f.StringVar(&c.Queue, "queue", "", "`QUEUE` that the players of --arrivals enter; by default they use quickplay")
	f.StringVar(&c.MatchName, "match-name", "", "`NAME` of the match or world that the players of --arrivals enter")
}

// Main runs the equivalent of "overtime bots" for the given games, the first of which is the default. It reads flags
// from the command line (-help lists them) and the admin key from OVERTIME_ADMIN_KEY, runs the load test, and prints
// the report.
//
// Main returns if the test passes. It exits with code 1 if the bots found a problem, and with code 2 if the test could
// not run.
//
//	func main() { bots.Main(mygame.Game()) }
func Main(games ...game.Def) {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	ok, err := command(ctx, games, os.Args[1:])
	switch {
	case err != nil:
		fmt.Fprintln(os.Stderr, "bots:", err)
		os.Exit(2)
	case !ok:
		os.Exit(1)
	}
}

// command is Main without its process.
func command(ctx context.Context, games []game.Def, args []string) (ok bool, err error) {
	c := Config{Key: os.Getenv("OVERTIME_ADMIN_KEY"), Games: map[string]game.Def{}, Progress: os.Stderr, Log: slog.Default()}
	for _, g := range games {
		c.Games[g.Name] = g
	}
	if len(games) > 0 {
		c.Game = games[0].Name
	}
	f := flag.NewFlagSet("bots", flag.ContinueOnError)
	c.Flags(f)
	var ramp Ramp
	ramp.Flags(f)
	asJSON := f.Bool("json", false, "print the report as one line of JSON")
	if err := f.Parse(args); err != nil {
		if err == flag.ErrHelp {
			return true, nil
		}
		return false, err
	}
	if err := ramp.Check(f, f.Args(), &c); err != nil {
		return false, err
	}
	switch ramp.JSON = *asJSON; {
	case ramp.Merge:
		return ramp.MergeFiles(f.Args(), os.Stdout, os.Stderr)
	case ramp.Enabled:
		return ramp.Run(ctx, c, os.Stdout)
	}
	report, err := Run(ctx, c)
	if err != nil {
		return false, err
	}
	if *asJSON {
		err = report.WriteJSON(os.Stdout)
	} else {
		err = report.WriteTable(os.Stdout)
	}
	return report.OK(), err
}
