package server

import (
	"io/fs"

	"github.com/overtime-server/overtime/cluster"
)

// Tool lets the commands bots, types and replay work on the source of a game. The overtime command implements it, so
// that games do not link the code that drives the compiler. Games have no need for it.
type Tool interface {
	// Find returns the folder of the game in the current folder, or "" if there is none. For serve, it is a built game.
	Find(c *Call) string

	// Delegate builds the game in dir and runs the call's command with it. If optional names a game that is not in dir,
	// nothing is run and done is false. For serve, dir is a built game, and the call's arguments are without it.
	Delegate(c *Call, dir, optional string) (done bool, err error)

	// Replay is [cluster.Replay] with the games in dir.
	Replay(c *Call, dir, file string) (*cluster.ReplayReport, error)

	// ServeReplay is [cluster.ServeReplay] with the games and the web client in dir.
	ServeReplay(c *Call, dir, file, listen string, ready func(url string)) error
}

var builtRules fs.FS

// SetBuiltRules supplies the prediction modules that were compiled together with the program. They take the place of
// Config.Rules. It is called from an init function that overtime build generates.
func SetBuiltRules(rules fs.FS) { builtRules = rules }

// delegate runs the call's command with the game in the current folder, if the program is a tool and there is such
// a game. The program's own games remain available by name.
func (c *Call) delegate(name string) (done bool, err error) {
	tool := c.program.Tool
	if tool == nil {
		return false, nil
	}
	dir := tool.Find(c)
	if dir == "" {
		return false, nil
	}
	if _, err := c.game(name); err != nil {
		name = ""
	}
	return tool.Delegate(c, dir, name)
}
