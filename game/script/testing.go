package script

import (
	"io"
	"log/slog"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
	"github.com/overtime-server/overtime/game/script/internal/bundle"
	"github.com/overtime-server/overtime/game/script/internal/checking"
	"github.com/overtime-server/overtime/game/script/internal/driving"
)

// CheckOptions say what Check plays.
type CheckOptions struct {
	gametest.Options        // its Name is for the games that accept it; others get one from their source
	Game             string // the only game to check; "" is all

	// Progress is told what the check of a game is busy with, whenever that changes. It may be nil.
	Progress func(game, stage string)
}

// Check is gametest.CheckVersions for each game of the program that Build has compiled from the folder source to the
// folder built. The folder versions has their records. It writes what it finds to out, in the terms of TypeScript. The
// error says that built cannot be read, that Node.js is missing, or that the options do not fit the games.
func (p *Program) Check(source, built, versions string, o CheckOptions, out io.Writer) (passed bool, err error) {
	outline, err := bundle.ReadOutline(built)
	if err != nil {
		return false, err
	}
	node, err := FindNode()
	if err != nil {
		return false, err
	}
	var games []checking.Game
	for i, def := range p.defs {
		start := func() (game.Def, func(), error) {
			fresh, err := Start(built, Options{Log: slog.New(slog.DiscardHandler), Node: node, Single: true})
			if err != nil {
				return game.Def{}, nil, err
			}
			return fresh.defs[i], fresh.Close, nil
		}
		games = append(games, checking.Game{
			Def: def, Declared: p.declared[i], Dir: source, Outline: outline, Start: start, Progress: o.Progress,
		})
	}
	return checking.RunAll(games, o.Game, versions, o.Options, out)
}

// Drive answers the requests of the library overtime/test until in ends. The error is one of in or out.
func (p *Program) Drive(in io.Reader, out io.Writer) error {
	return driving.Serve(p.defs, p.declared, in, out)
}
