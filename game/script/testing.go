package script

import (
	"context"
	"io"
	"log/slog"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
	"github.com/overtime-server/overtime/game/script/internal/bundle"
	"github.com/overtime-server/overtime/game/script/internal/checking"
	"github.com/overtime-server/overtime/game/script/internal/driving"
)

// Check is gametest.CheckVersions with the folder versions, for the program that Build has compiled from the folder
// source to the folder built. It writes what it finds to out, in the terms of TypeScript, and generates commands and
// the replies of services itself. The error says that built cannot be read, or that Node.js is missing.
func (p *Program) Check(source, built, versions string, o gametest.Options, out io.Writer) (passed bool, err error) {
	files, err := bundle.Sources(built)
	if err != nil {
		return false, err
	}
	node, err := FindNode()
	if err != nil {
		return false, err
	}
	start := func() (game.Def, func(), error) {
		fresh, err := Start(built, Options{Log: slog.New(slog.DiscardHandler), Node: node, Single: true})
		if err != nil {
			return game.Def{}, nil, err
		}
		return fresh.def, fresh.Close, nil
	}
	g := checking.Game{Def: p.def, Declared: p.declared, Dir: source, Files: files, Start: start}
	return checking.Run(g, versions, o, out), nil
}

// Drive answers the requests of the library overtime/test until in ends. The error is one of in or out.
func (p *Program) Drive(in io.Reader, out io.Writer) error {
	return driving.Serve(p.def, p.declared, in, out)
}

// BuildTest compiles a test of the game in the folder dir to the module out, which must have a new folder within dir to
// itself. The paths are absolute. The error is like that of Build.
func BuildTest(ctx context.Context, dir, test, out string) error {
	return bundle.WriteTest(ctx, dir, test, out)
}
