package develop

import (
	"context"
	"io"
	"os"
	"slices"

	"github.com/overtime-server/overtime/cluster/internal/tools/inside"
	"github.com/overtime-server/overtime/game"
)

// Enable makes this process follow an Order in JSON, unless that is empty. The other arguments are cluster.Replay and
// cluster.ServeReplay, since that package imports this one. Call it before the program runs.
func Enable[Config, Report any](
	order string,
	replay func(context.Context, io.Reader, []game.Def) (Report, error),
	serve func(ctx context.Context, file string, cfg Config, ready func(url string)) error,
) {
	o, given, err := Parse(order)
	adapt := func(ctx context.Context, config any) (context.Context, error) {
		if err != nil || !given {
			return ctx, err
		}
		if o.Command != nil && RunCommand != nil {
			RunCommand(*config.(*Config))
		}
		cfg := inside.SettingsOf(config)
		if o.Replay != "" {
			*cfg.Listen = o.Listen
			os.Exit(o.Play(ctx, Recording{
				Games:  *cfg.Games,
				Replay: func(file io.Reader, games []game.Def) (any, error) { return replay(ctx, file, games) },
				Serve: func(ctx context.Context) error {
					return serve(ctx, o.Replay, *config.(*Config), func(string) {})
				},
			}))
		}
		return o.adapt(ctx, cfg)
	}
	inside.Development = &inside.Tools{Adapt: adapt, Command: o.command, Ordered: order != "", Literals: o.literals}
}

// command is inside.Tools.Command. The overtime command closes standard input to interrupt the program.
func (o *Order) command(games []game.Def, signals chan<- os.Signal) []string {
	if o.Command == nil { // serve reports an invalid order
		return nil
	}
	if o.Game != "" && !slices.ContainsFunc(games, func(g game.Def) bool { return g.Name == o.Game }) {
		os.Exit(noSuchGame)
	}
	go func() { // ends with the process
		_, _ = io.Copy(io.Discard, os.Stdin)
		signals <- os.Interrupt
	}()
	return o.Command
}
