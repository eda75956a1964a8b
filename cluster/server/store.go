package server

import (
	"errors"
	"fmt"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/storage/store"
	"github.com/overtime-server/overtime/game/journal"
)

// storeOf returns the address of a node's store, or "" if it has none.
func storeOf(cfg cluster.Config) string { return store.Choose(cfg.Store, cfg.Data, cfg.Gossip != "") }

// migrate creates or updates the store's tables, for nodes whose role may not.
func migrate(c *Call) error {
	role := c.Flags.String("grant", "", "PostgreSQL `ROLE` of the nodes, which is allowed to read and write the tables")
	_, cfg, err := c.parseNode(0)
	if err != nil {
		return err
	}
	if storeOf(cfg) == "" {
		return errors.New("--store DATABASE is required")
	}
	if store.HasPassword(*role) {
		return errors.New("--grant takes the name of a role, not a URL")
	}
	newest := int(journal.Latest())
	if cfg.ConfirmFormat < 0 || cfg.ConfirmFormat > newest {
		return fmt.Errorf("--confirm-format %d: the newest match format of this release is %d", cfg.ConfirmFormat,
			newest)
	}
	db, err := store.Open(storeOf(cfg))
	if err != nil {
		return fmt.Errorf("--store: %w", err)
	}
	defer db.Close()
	from, to, err := db.Migrate(c.Context, *role, journal.Format(cfg.ConfirmFormat))
	switch {
	case err != nil:
		return Failure(err)
	case from == to:
		fmt.Fprintf(c.Stdout, "the schema is up to date at version %d\n", to)
	default:
		fmt.Fprintf(c.Stdout, "migrated the schema from version %d to %d\n", from, to)
	}
	if format := store.MatchFormat(to); format < journal.Latest() {
		fmt.Fprintf(c.Stdout, "the schema is that of match format %d: --confirm-format %d confirms the upgrade\n",
			format, newest)
	}
	if *role != "" {
		fmt.Fprintf(c.Stdout, "role %q may read and write the tables\n", *role)
	}
	return nil
}

// copyStore copies players' progress from one database to another.
func copyStore(c *Call) error {
	args, err := c.Parse(2, 2)
	if err != nil {
		return err
	}
	rows, err := cluster.CopyStore(c.Context, args[0], args[1])
	if err != nil {
		return Failure(err)
	}
	_, err = fmt.Fprintf(c.Stdout, "copied %d rows\n", rows)
	return err
}
