package demo

import (
	"context"
	"fmt"
	"path/filepath"
	"time"
)

// FaultRestart is the fault that a single durable node survives.
const FaultRestart = "restart"

// assembleSingle starts the only node.
func (d *Demonstration) assembleSingle(ctx context.Context) error {
	d.Timeline.line("one node starts with --data and --durable: A")
	d.Launch.data = filepath.Join(d.Dir, "data")
	return d.startSingle(ctx, &Node{})
}

// startSingle starts a process on the addresses of the one before.
func (d *Demonstration) startSingle(ctx context.Context, before *Node) error {
	name := "A"
	if len(d.Nodes) > 0 {
		name = fmt.Sprint("A", len(d.Nodes)+1)
	}
	n, err := d.Launch.NewNode(name)
	if err != nil {
		return err
	}
	n.Player, n.Admin = before.Player, before.Admin
	if err := d.begin(ctx, n); err != nil {
		return err
	}
	return d.waitForView(ctx, []*Node{n})
}

// restartSingle ends the only node and starts it again, Config.Restarts times. Every third time it is stopped instead
// of killed.
func (d *Demonstration) restartSingle(ctx context.Context) error {
	for i := range max(1, d.Config.Restarts) {
		if err := d.aim(ctx); err != nil {
			return err
		}
		v, now := d.Victim, time.Now()
		says, patience := "kill -9", time.Duration(0)
		if i%3 == 2 {
			says, patience = "SIGTERM to", QuitPatience+d.Config.Slack
		}
		d.faultAt, d.Timeline.fault = now.Sub(d.Sights.Began()), now
		Quit([]*Node{v}, patience)
		d.Timeline.at(now, "%s %s, with %s and %s", says, v.Name, count(len(d.Hit), "match"),
			count(d.affected(), "player"))
		d.Timeline.line("the node starts again on the same data folder")
		if err := d.startSingle(ctx, v); err != nil {
			return err
		}
		d.watchRecovery(ctx)
		if !d.narrate(ctx, d.Config.After) {
			return ctx.Err()
		}
	}
	d.Timeline.line("the players leave; what they saw is compared with what the processes recorded")
	return nil
}
