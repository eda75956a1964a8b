// Package devserver gives a process of the overtime command what the build tag overtimedev gives a game in Go, so that
// it can be a server of overtime dev for a game in TypeScript. Games have no use for it.
package devserver

import (
	"context"
	"errors"
	"os"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/tools/devtools/develop"
	"github.com/overtime-server/overtime/cluster/internal/tools/inside"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/literals"
)

// A Process is this process, which the overtime command has started with an order.
type Process struct{ order develop.Order }

// Enable makes package cluster/server follow an order in JSON. Call it before that package runs a program. It fails,
// and changes nothing, if there is no order.
func Enable(text string) (*Process, error) {
	order, given, err := develop.Parse(text)
	if err != nil {
		return nil, err
	}
	if !given {
		return nil, errors.New("only the overtime command itself starts this; run overtime dev")
	}
	develop.Enable(text, cluster.Replay, cluster.ServeReplay)
	return &Process{order}, nil
}

// IsNode reports whether the order is to play matches, and not to run a command or a recording.
func (p *Process) IsNode() bool { return p.order.Build != 0 }

// Refuse shows the author of a node's game why it cannot start, as an error of the compiler is shown, and exits.
func (p *Process) Refuse(why error) {
	p.order.Report("build", why.Error())
	os.Exit(develop.Refused)
}

// AllowDebugger lets the game's logic stand still for any time, so it must end an endless loop by itself. resume is
// called on another goroutine if the logic holds up the node's stop, and must make it leave its breakpoint.
// Call AllowDebugger before the node starts.
func (p *Process) AllowDebugger(resume func()) { develop.AllowDebugger(resume) }

// SetLiterals gives the generators of types the enums and constants of each game, by its name. Call it before the
// program runs.
func (p *Process) SetLiterals(byGame map[string]literals.Set) {
	inside.Development.Literals = func(_ context.Context, def game.Def) (literals.Set, error) {
		return byGame[def.Name], nil
	}
}
