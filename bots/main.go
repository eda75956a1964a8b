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

// Flags adds the flags of overtime bots to f; parsing them fills c in. Their default game is c.Game.
func (c *Config) Flags(f *flag.FlagSet) {
	f.StringVar(&c.Target, "target", "http://127.0.0.1:8080", "`ADDRESS` of a node's player listener")
	f.StringVar(&c.Admin, "admin", "http://127.0.0.1:8081", "`ADDRESS` of its admin listener; its key is OVERTIME_ADMIN_KEY")
	f.IntVar(&c.Matches, "matches", 1, "matches to make")
	f.IntVar(&c.Players, "players", 16, "bots in each match")
	f.DurationVar(&c.Duration, "duration", 10*time.Second, "for which to count, once all have joined")
	f.StringVar(&c.Game, "game", c.Game, "`GAME` to play")
	f.BoolVar(&c.Matchmake, "matchmake", false, "look for matches with tickets, in parties of 1 to 4; --admin may name several nodes, a,b")
	f.BoolVar(&c.Plain, "plain", false, "do not compress what the bots send, as browsers do")
	f.Float64Var(&c.Churn, "churn", 0, "`SHARE` of the connections, 0 to 1, that is cut once every 5 s")
	f.BoolVar(&c.Spread, "spread", false, "enter at a random node, and again whenever a bot comes back")
	f.BoolVar(&c.Light, "light", false, "have 39 of 40 bots look at nothing, so that a thousand fit on one core")
	f.IntVar(&c.Open, "open", 0, "seats of every match that are left for players who come by quickplay")
	f.StringVar(&c.Network, "network", "", "`PROFILE` of the network: lan, wifi, 4g, lossy or bad; default: none")
}

// Main is overtime bots for games of one's own: a program that loads their server with bots, and reports what they saw. It reads flags from
// the command line (-help lists them), takes the admin listener's key from OVERTIME_ADMIN_KEY, and exits with 0 if all was well, with 1 if the
// players saw something wrong, and with 2 if there was nothing to see. The first game is the default.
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
	asJSON := f.Bool("json", false, "print one line of JSON")
	if err := f.Parse(args); err != nil {
		if err == flag.ErrHelp {
			return true, nil
		}
		return false, err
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
