package inside

import (
	"context"
	"log/slog"
	"os"
	"time"

	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/literals"
)

// Development is nil, except in a program that the overtime command has started for its own use. It is set before the
// program reads its arguments.
var Development *Tools

// Tools are what such a program does differently.
type Tools struct {
	// Adapt changes a *cluster.Config as overtime dev has ordered. The node is to stop when the result is done.
	Adapt func(ctx context.Context, config any) (context.Context, error)

	// Command returns the command that has been ordered in place of the program's arguments, or nil. It sends to
	// signals when that command is to be interrupted.
	Command func(games []game.Def, signals chan<- os.Signal) []string

	// Ordered says that the overtime command has given the program an order.
	Ordered bool

	// Literals returns the enums and constants of a game. Any goroutine may call it.
	Literals func(context.Context, game.Def) (literals.Set, error)

	// LevelChosen says that the program itself was given a log level. Package cluster/server sets it before Adapt.
	LevelChosen bool
}

// LiteralsOf returns the enums and constants of a game, or none unless the overtime command has started the program.
func LiteralsOf(ctx context.Context, def game.Def) (literals.Set, error) {
	if Development == nil {
		return literals.Set{}, nil
	}
	return Development.Literals(ctx, def)
}

// SettingsOf cleans the values of a *cluster.Config, and returns its Settings. Package cluster sets it.
var SettingsOf func(config any) Settings

// Settings point to the fields of a cluster.Config that overtime dev reads or changes, and have their names.
type Settings struct {
	Games *[]game.Def
	Log   **slog.Logger
	Env   *Environment

	Listen, Admin, Gossip, Link                   *string
	Join                                          *[]string
	Proxy, Durable                                *bool
	AdminKey, AdminKeyFile, SecretFile, Operators *string
	Data, Store, Record                           *string
	ConfirmFormat                                 *int
	ReplayMaxBytes                                *int64
	EmptyAfter, RecordLast                        *time.Duration

	DevURL, DevReplays *string
	DevRoutes          *func(*host.Host) []admin.Route
	Ahead              *map[string]string

	// Unpublish clears the node's public addresses and certificates.
	Unpublish func()
}
