package server

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"strings"
	"syscall"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/tools/inside"
)

func serve(c *Call) error {
	o := c.serveOptions()
	c.common = []string{
		"listen", "domain", "data", "origins", "proxies", "bots", "players", "secret-file", "gossip", "join",
	}
	if done, err := c.parseServe(); done || err != nil {
		return err
	}
	cfg, err := o.config(c)
	if err != nil {
		return err
	}
	if setup := c.program.Setup; setup != nil {
		if err := setup(c.Context, &cfg); err != nil {
			return err
		}
	}
	tools := inside.Development
	developed := tools != nil && tools.Ordered
	if err := o.chooseData(&cfg, developed); err != nil {
		return err
	}
	if developed {
		tools.LevelChosen = c.given("log-level")
		return cluster.Run(c.Context, cfg) // which takes its orders from overtime dev
	}
	for _, name := range c.unknownVariables() {
		cfg.Log.Warn("unknown environment variable ignored", "variable", name)
	}
	signal.Ignore(syscall.SIGPIPE) // matches continue when the reader of the log exits
	node, err := cluster.Start(cfg)
	if err != nil {
		return err
	}
	if strings.EqualFold(c.flagValue("log-format"), "text") { // in JSON, the log line "serving" has the address
		fmt.Fprintf(c.Stderr, "playable at %s/\n", node.URL())
	}
	err = c.supervise(node, &cfg)
	stop, cancel := context.WithTimeout(c.Force, cfg.StopWithin)
	defer cancel()
	if err = errors.Join(err, node.Stop(stop)); err != nil {
		return Failure(err)
	}
	return nil
}

// parseServe parses the arguments of serve. A tool serves the built game that it is given, or that it finds.
func (c *Call) parseServe() (done bool, err error) {
	if c.program.Tool == nil {
		_, err := c.Parse(0, 0)
		return false, err
	}
	args, err := c.Parse(0, -1)
	if err != nil {
		return false, err
	}
	if len(args) == 0 {
		return c.delegate("")
	}
	if info, err := os.Stat(args[0]); err != nil || !info.IsDir() {
		return false, fmt.Errorf("too many arguments: %s (the only one is DIR, and there is no such folder; "+
			"overtime build writes it for a game in TypeScript)", unexpected(args[0]))
	}
	if len(args) > 1 {
		return false, fmt.Errorf("too many arguments: %s (the only one is DIR)", unexpected(args[1]))
	}
	c.Args = c.flagArgs
	return c.program.Tool.Delegate(c, args[0], "")
}

// supervise reloads the node on SIGHUP, and returns when the node has to stop.
func (c *Call) supervise(node *cluster.Node, cfg *cluster.Config) error {
	for {
		select {
		case <-c.Context.Done():
			return nil
		case err := <-node.Failed():
			return err
		case <-c.Hangups:
			if c.terminalClosed != nil && c.terminalClosed() {
				cfg.Log.Info("terminal closed, shutting down (use nohup or a service to keep a node running)")
				return nil
			}
			if err := node.Reload(); err != nil {
				cfg.Log.Error("reload failed, configuration unchanged", "err", err)
			}
		}
	}
}
