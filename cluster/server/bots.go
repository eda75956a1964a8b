package server

import (
	"cmp"
	"errors"
	"fmt"

	"github.com/overtime-server/overtime/bots"
	"github.com/overtime-server/overtime/cluster/internal/nodes/files"
	"github.com/overtime-server/overtime/game"
)

// runBots load-tests a server.
func runBots(c *Call) error {
	defaults := &c.program.Config
	cfg := bots.Config{Games: map[string]game.Def{}, Progress: c.Stderr}
	for _, g := range defaults.Games {
		cfg.Game, cfg.Games[g.Name] = cmp.Or(cfg.Game, g.Name), g
	}
	cfg.Flags(c.Flags)
	key, keyFile := defaults.AdminKey, defaults.AdminKeyFile
	c.Flags.StringVar(&keyFile, "admin-key-file", keyFile,
		"`FILE` with the admin key; alternative to OVERTIME_ADMIN_KEY")
	asJSON := c.Flags.Bool("json", false, "print the report as one line of JSON")
	var ramp bots.Ramp
	c.group("Ramp", func() { ramp.Flags(c.Flags) })
	reports, err := c.Parse(0, -1)
	if err != nil {
		return err
	}
	if len(reports) > 0 && !ramp.Merge {
		return fmt.Errorf("too many arguments: %s (only --merge takes files)", unexpected(reports[0]))
	}
	if err := ramp.Check(c.Flags, reports, &cfg); err != nil {
		return err
	}
	if ramp.JSON = *asJSON; ramp.Merge {
		return rampExit(ramp.MergeFiles(reports, c.Stdout, c.Stderr))
	}
	name := ""
	if c.given("game") {
		name = cfg.Game
	}
	if done, err := c.delegate(name); done || err != nil {
		return err
	}
	g, err := c.game(name)
	if err != nil {
		return err
	}
	if c.program.Tool == nil && !c.given("players") { // the default must fit into a match of this game
		cfg.Players = max(1, min(cfg.Players, g.WithDefaults().Seats-cfg.Open))
	}
	if !c.given("target") && defaults.Listen != "" {
		cfg.Target = localURL(defaults.Listen, defaults.TLSCert != "")
	}
	if !c.given("admin") && defaults.Admin != "" {
		cfg.Admin = localURL(defaults.Admin, defaults.AdminTLSCert != "")
	}
	if cfg.Key = c.Getenv("OVERTIME_ADMIN_KEY"); cfg.Key == "" {
		if cfg.Key, err = files.Value(keyFile, key); err != nil {
			return fmt.Errorf("admin key: %w", err)
		}
	}
	if cfg.Log, err = c.Logger(); err != nil {
		return err
	}
	if ramp.Enabled {
		return rampExit(ramp.Run(c.Context, cfg, c.Stdout))
	}
	report, err := bots.Run(c.Context, cfg)
	if err != nil {
		if c.Context.Err() != nil {
			return Failure(errors.New("interrupted"))
		}
		return err
	}
	if *asJSON {
		err = report.WriteJSON(c.Stdout)
	} else {
		err = report.WriteTable(c.Stdout)
	}
	if err != nil {
		return fmt.Errorf("report: %w", err)
	}
	if !report.OK() {
		return Failure(errors.New("the bots saw errors; see the report"))
	}
	return nil
}

// rampExit gives exit code 1 to a ramp without a result. Its report has said why.
func rampExit(ok bool, err error) error {
	if err == nil && !ok {
		return &ExitError{Code: exitFailure}
	}
	return err
}
