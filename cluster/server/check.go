package server

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/durable"
	"github.com/overtime-server/overtime/cluster/internal/store"
	"github.com/overtime-server/overtime/cluster/internal/text"
)

// parseNode parses a command that takes the flags of serve and a number of arguments.
func (c *Call) parseNode(arguments int) (args []string, cfg cluster.Config, err error) {
	o := c.serveOptions()
	if args, err = c.Parse(arguments, arguments); err != nil {
		return nil, cfg, err
	}
	cfg, err = o.config(c)
	if setup := c.program.Setup; err == nil && setup != nil { // it may set the games or the store
		err = setup(c.Context, &cfg)
	}
	cfg.Data, cfg.Store = text.Path(cfg.Data), text.Path(cfg.Store)
	return args, cfg, err
}

// checkMatches lists the matches in a data folder and a store that this program's games could not continue.
func checkMatches(c *Call) error {
	_, cfg, err := c.parseNode(0)
	if err != nil {
		return err
	}
	var shared []cluster.StoredMatch
	if cfg.Store != "" && !strings.EqualFold(cfg.Store, "off") {
		if shared, err = checkStore(c.Context, cfg); err != nil {
			return fmt.Errorf("--store: %w", err)
		}
	} else if cfg.Data == "" {
		return errors.New("--data DIR is required, or --store DATABASE")
	}
	return c.reportMatches(cfg.Data, cfg, shared...)
}

func checkStore(ctx context.Context, cfg cluster.Config) (list []cluster.StoredMatch, err error) {
	db, err := store.OpenAsIs(cfg.Store)
	if err != nil {
		return nil, err
	}
	defer db.Close()
	checked, err := durable.CheckStore(ctx, db, cfg.Games)
	for _, x := range checked {
		list = append(list, cluster.StoredMatch{ID: x.Match, Game: x.Game, Version: x.Version, Err: x.Err})
	}
	return list, err
}

// reportMatches checks a data folder, unless that is "", and prints the outcome together with that of other matches.
func (c *Call) reportMatches(data string, cfg cluster.Config, list ...cluster.StoredMatch) (err error) {
	if data != "" {
		inFolder, err := cluster.CheckMatches(data, cfg.Games)
		if err != nil {
			return fmt.Errorf("--data: %w", err)
		}
		list = append(list, inFolder...)
	}
	failed := 0
	for _, m := range list {
		if m.Err != nil {
			failed++
			fmt.Fprintln(c.Stdout, escapeControls(fmt.Sprintf("%s (%s version %d): %v", m.ID, m.Game, m.Version,
				m.Err)))
		}
	}
	if failed > 0 {
		return Failure(fmt.Errorf("%d of %d stored matches could not be loaded", failed, len(list)))
	}
	_, err = fmt.Fprintf(c.Stdout, "ok: all %d stored matches can be loaded\n", len(list))
	return err
}
