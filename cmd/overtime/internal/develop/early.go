package develop

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"strconv"

	"github.com/overtime-server/overtime/cmd/overtime/internal/scripted"
	"github.com/overtime-server/overtime/game/script"
)

// Starting processes would be much of a reload. So for a game in TypeScript, the process of the next build and its
// engine start before the author saves. It gets its order as the first line of its standard input.

const (
	orderVariable   = "OVERTIME_DEV"         // has the order of a program
	earlierVariable = "OVERTIME_DEV_EARLIER" // for an early process, the compiled folder of the running one
)

// nodeConfig returns how to start a program that plays matches.
func (d *developer) nodeConfig(exe string, order map[string]any) launchConfig {
	c := d.launchConfig(exe, order, d.Log)
	c.debugPort = d.debugPort
	c.stdout, c.stderr = &muter{to: d.Log}, &muter{to: d.Log}
	return c
}

// launchEarly starts the process for the folder to which the next build is compiled, unless it has done so.
func (d *developer) launchEarly(ctx context.Context, dir string) {
	if running := d.playing(); running != nil && d.early == nil && ctx.Err() == nil {
		c := d.nodeConfig(dir, nil)
		c.env = []string{earlierVariable + "=" + running.exe}
		d.early, _ = launch(c) // launchNode tries again, and says why it fails
	}
}

func (d *developer) endEarly() {
	if d.early != nil {
		d.early.end(d.Now)
	}
}

// launchNode gives an order to the early process, or else to a new one.
func (d *developer) launchNode(exe string, order map[string]any) (*program, error) {
	p := d.early
	d.early = nil
	if p != nil {
		text, _ := json.Marshal(order)                                                // numbers and strings
		if _, err := fmt.Fprintln(p.stdin, strconv.Quote(string(text))); err == nil { // or it has been killed
			p.listen, _ = order["Listen"].(string)
			return p, nil
		}
	}
	return launch(d.nodeConfig(exe, order))
}

// AwaitOrder begins a process of ScriptCommand for a compiled folder. In an early one, it starts an engine and waits
// for the order, or exits if none comes. In any other it returns nil at once.
func AwaitOrder(dir string, o scripted.Options) (*script.Blank, error) {
	earlier := os.Getenv(earlierVariable)
	if earlier == "" {
		return nil, nil
	}
	_ = os.Unsetenv(earlierVariable) // server.ts inherits the environment
	blank, err := script.StartBlank(earlier, dir, script.Options{Stderr: o.Stderr, Node: o.Node, DebugPort: o.DebugPort})
	if err != nil {
		return nil, err
	}
	var order string
	if _, err := fmt.Fscanf(os.Stdin, "%q\n", &order); err != nil { // it reads no further than the line
		os.Exit(0)
	}
	return blank, os.Setenv(orderVariable, order)
}
