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

// orderVariable has the order of any other program.
const orderVariable = "OVERTIME_DEV"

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
		c.earlier = running.exe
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

// AwaitOrder begins a process of ScriptCommand for a compiled folder, and returns its order. An early one, which has an
// earlier folder, starts an engine and waits for the order, or exits if none comes.
func AwaitOrder(dir, earlier string, o scripted.Options) (order string, blank *script.Blank, err error) {
	if earlier == "" {
		return os.Getenv(orderVariable), nil, nil
	}
	blank, err = script.StartBlank(earlier, dir, script.Options{Stderr: o.Stderr, Node: o.Node, DebugPort: o.DebugPort})
	if err != nil {
		return "", nil, err
	}
	if _, err := fmt.Fscanf(os.Stdin, "%q\n", &order); err != nil { // it reads no further than the line
		os.Exit(0)
	}
	return order, blank, nil
}
