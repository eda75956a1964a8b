package store

import (
	"context"
	"errors"
	"fmt"
	"strings"
)

// migrations are numbered from 1. A released one never changes, and a new one may only add, because two versions share
// a database during a rolling upgrade. Times are Unix milliseconds.
var migrations = []string{`
	CREATE TABLE overtime_players (
		id TEXT PRIMARY KEY, name TEXT NOT NULL, seen BIGINT NOT NULL, moved_to TEXT NOT NULL DEFAULT '');
	CREATE INDEX overtime_players_name ON overtime_players (name);
	CREATE INDEX overtime_players_moved ON overtime_players (moved_to) WHERE moved_to <> '';
	CREATE TABLE overtime_applied (
		match_id TEXT NOT NULL, round BIGINT NOT NULL, applied BIGINT NOT NULL, PRIMARY KEY (match_id, round));
	CREATE INDEX overtime_applied_time ON overtime_applied (applied);
	CREATE TABLE overtime_scores (
		player TEXT NOT NULL, board TEXT NOT NULL, points BIGINT NOT NULL, rounds BIGINT NOT NULL,
		reached BIGINT NOT NULL, PRIMARY KEY (player, board));
	CREATE INDEX overtime_scores_rank ON overtime_scores (board, points DESC, reached, player);
	CREATE TABLE overtime_ratings (
		player TEXT NOT NULL, queue TEXT NOT NULL, mu DOUBLE PRECISION NOT NULL, sigma DOUBLE PRECISION NOT NULL,
		rounds BIGINT NOT NULL, PRIMARY KEY (player, queue));
	CREATE TABLE overtime_saves (
		player TEXT NOT NULL, game TEXT NOT NULL, data BYTEA, match_id TEXT NOT NULL, lease BIGINT NOT NULL,
		version BIGINT NOT NULL, PRIMARY KEY (player, game));
	CREATE TABLE overtime_bans (player TEXT PRIMARY KEY, reason TEXT NOT NULL, expires BIGINT NOT NULL);
	CREATE TABLE overtime_counters (name TEXT PRIMARY KEY, value BIGINT NOT NULL)`, `
	CREATE TABLE overtime_leases (
		player TEXT NOT NULL, game TEXT NOT NULL, lease BIGINT NOT NULL, match_id TEXT NOT NULL,
		version BIGINT NOT NULL, offered BIGINT NOT NULL, base TEXT NOT NULL,
		deferred BIGINT NOT NULL DEFAULT 0, data BYTEA, PRIMARY KEY (player, game, lease));
	CREATE INDEX overtime_leases_deferred ON overtime_leases (player, game) WHERE deferred > 0;
	CREATE TABLE overtime_deleted (
		hash TEXT NOT NULL, match_id TEXT NOT NULL, round BIGINT NOT NULL, deleted BIGINT NOT NULL,
		PRIMARY KEY (hash, match_id));
	ALTER TABLE overtime_players ADD COLUMN private_name BIGINT NOT NULL DEFAULT 0;
	ALTER TABLE overtime_scores ADD COLUMN private BIGINT NOT NULL DEFAULT 0`, `
	CREATE TABLE overtime_matches (
		id TEXT PRIMARY KEY, game TEXT NOT NULL, region TEXT NOT NULL, prefix TEXT NOT NULL, name TEXT NOT NULL,
		version BIGINT NOT NULL, generation BIGINT NOT NULL, term BIGINT NOT NULL, tick BIGINT NOT NULL,
		status TEXT NOT NULL, due BIGINT NOT NULL, summary TEXT NOT NULL, state BYTEA);
	CREATE UNIQUE INDEX overtime_matches_name ON overtime_matches (game, name) WHERE name <> '';
	CREATE INDEX overtime_matches_prefix ON overtime_matches (prefix) WHERE prefix <> '';
	CREATE INDEX overtime_matches_due ON overtime_matches (due) WHERE due > 0;
	CREATE INDEX overtime_matches_version ON overtime_matches (game, version, id) WHERE status = 'sleeping';
	CREATE INDEX overtime_matches_turns ON overtime_matches (id) WHERE name = '' AND status = 'sleeping';
	CREATE TABLE overtime_seats (player TEXT NOT NULL, match_id TEXT NOT NULL, PRIMARY KEY (player, match_id));
	CREATE INDEX overtime_seats_match ON overtime_seats (match_id)`, `
	ALTER TABLE overtime_saves ADD COLUMN newest BIGINT NOT NULL DEFAULT 0;
	ALTER TABLE overtime_saves ADD COLUMN prior BIGINT NOT NULL DEFAULT 0;
	ALTER TABLE overtime_saves ADD COLUMN versions TEXT NOT NULL DEFAULT '';
	ALTER TABLE overtime_leases ADD COLUMN versions TEXT NOT NULL DEFAULT '';
	CREATE TABLE overtime_changes (
		match_id TEXT NOT NULL, tick BIGINT NOT NULL, data BYTEA NOT NULL, PRIMARY KEY (match_id, tick));
	CREATE TABLE overtime_history (match_id TEXT PRIMARY KEY, revision BIGINT NOT NULL, data BYTEA NOT NULL)`, `
	ALTER TABLE overtime_players ADD COLUMN move_number BIGINT NOT NULL DEFAULT 0;
	ALTER TABLE overtime_saves ADD COLUMN rival BIGINT NOT NULL DEFAULT 0;
	ALTER TABLE overtime_leases ADD COLUMN receipts TEXT NOT NULL DEFAULT '';
	CREATE TABLE overtime_grants (
		id BIGINT PRIMARY KEY, player TEXT NOT NULL, game TEXT NOT NULL, kind TEXT NOT NULL DEFAULT '', data BYTEA,
		digest TEXT NOT NULL DEFAULT '', refusal TEXT NOT NULL DEFAULT '', sent BIGINT NOT NULL,
		settled BIGINT NOT NULL, lease BIGINT NOT NULL DEFAULT 0, rival BIGINT NOT NULL DEFAULT 0);
	CREATE INDEX overtime_grants_player ON overtime_grants (player, settled);
	CREATE INDEX overtime_grants_settled ON overtime_grants (settled);
	CREATE INDEX overtime_grants_live ON overtime_grants (settled) WHERE kind <> '';
	CREATE TABLE overtime_deletions (
		id BIGINT PRIMARY KEY, players TEXT NOT NULL, deleted BIGINT NOT NULL, due BIGINT NOT NULL,
		any_node BIGINT NOT NULL)`,
}

// tables lists every column that Export writes.
var tables = []struct{ name, columns string }{
	{"overtime_players", "id, name, seen, moved_to, private_name, move_number"},
	{"overtime_applied", "match_id, round, applied"},
	{"overtime_scores", "player, board, points, rounds, reached, private"},
	{"overtime_ratings", "player, queue, mu, sigma, rounds"},
	{"overtime_saves", "player, game, data, match_id, lease, version, newest, prior, versions, rival"},
	{"overtime_bans", "player, reason, expires"},
	{"overtime_counters", "name, value"},
	{"overtime_leases", "player, game, lease, match_id, version, offered, base, deferred, data, versions, receipts"},
	{"overtime_deleted", "hash, match_id, round, deleted"},
	{"overtime_matches", "due, " + matchColumns + ", state"},
	{"overtime_seats", "player, match_id"},
	{"overtime_changes", "match_id, tick, data"},
	{"overtime_history", "match_id, revision, data"},
	{"overtime_grants", "id, player, game, kind, data, digest, refusal, sent, settled, lease, rival"},
	{"overtime_deletions", "id, players, deleted, due, any_node"},
}

const migrateAdvice = "run the migrate command as the database's owner, with --grant and this role's name"

// migrate applies the missing migrations, once per Store. If there are none, it only reads.
func (s *Store) migrate(c *conn) {
	if s.migrated.Load() {
		return
	}
	version := s.schemaVersion(c)
	if version < len(migrations) {
		c.transact(beginWrite[s.driver], s.upgrade)
	}
	if state := sqlState(c.err); state == insufficientPrivilege || state == invalidSchemaName {
		c.err = fmt.Errorf("the role cannot read the schema or bring it to version %d: %s: %w",
			len(migrations), migrateAdvice, c.err)
	}
	if c.err == nil {
		s.migrated.Store(true)
	}
}

func (s *Store) upgrade(c *conn) {
	c.liftTimeouts(workTimeouts)
	if s.driver == postgres {
		c.exec(`SELECT pg_advisory_xact_lock(8031718185726602597)`) // nodes start together
		// While ALTER TABLE waits, as for a running pg_dump, the queries of all other nodes wait behind it.
		c.exec(`SET LOCAL lock_timeout = '300ms'`)
	}
	c.exec(`CREATE TABLE IF NOT EXISTS overtime_migrations (number BIGINT PRIMARY KEY)`)
	for number := c.lastMigration() + 1; number <= len(migrations); number++ {
		c.exec(fmt.Sprintf("%s;\nINSERT INTO overtime_migrations VALUES (%d)", migrations[number-1], number))
	}
}

// schemaVersion returns 0 for an empty database.
func (s *Store) schemaVersion(c *conn) int {
	if s.schema != "" && !c.row(`SELECT 1 WHERE current_schema() = $1`, []any{s.schema}, new(int)) {
		c.fail(errors.New("the URL's schema does not exist, the role may not use it, or a pooler ignores search_path"))
	}
	if !s.hasTable(c, "overtime_migrations") {
		return 0
	}
	return c.lastMigration()
}

func (s *Store) hasTable(c *conn, name string) bool {
	query := `SELECT 1 FROM sqlite_master WHERE name = $1`
	if s.driver == postgres {
		query = `SELECT 1 WHERE to_regclass($1) IS NOT NULL`
	}
	return c.row(query, []any{name}, new(int))
}

// lastMigration ignores signs, because v0.5.0 recorded its migrations of an existing database as negative numbers.
func (c *conn) lastMigration() (number int) {
	c.row(`SELECT COALESCE(MAX(ABS(number)), 0) FROM overtime_migrations`, nil, &number)
	return number
}

// Migrate brings the schema up to date, and returns its versions before and after. If role is not empty, that role of
// PostgreSQL is given the privileges that a node needs.
func (s *Store) Migrate(ctx context.Context, role string) (from, to int, err error) {
	if role != "" && s.driver != postgres {
		return 0, 0, errors.New("SQLite has no roles")
	}
	err = s.run(ctx, s.write, func(c *conn) {
		if role != "" && s.schema == "" {
			c.checkSearchPath(role)
		}
		from = s.schemaVersion(c)
		if s.migrate(c); role != "" {
			s.grant(c, quote(role))
			c.checkAccess(role) // a GRANT by another than the owner only warns
		}
	})
	return from, max(from, len(migrations)), err
}

// checkSearchPath fails if a role has a search_path of its own that lacks the schema in which tables would be created.
func (c *conn) checkSearchPath(role string) {
	var path, schema string
	if !c.row(`SELECT substr(setting, 13), current_schema()::text
		FROM pg_db_role_setting JOIN pg_roles r ON r.oid = setrole, unnest(setconfig) setting
		WHERE rolname = $1 AND setting LIKE 'search_path=%' AND current_schema() IS NOT NULL
			AND setdatabase IN (0, (SELECT oid FROM pg_database WHERE datname = current_database()))
		ORDER BY setdatabase DESC LIMIT 1`, []any{role}, &path, &schema) {
		return
	}
	for name := range strings.SplitSeq(path, ",") {
		if name = strings.Trim(name, ` "`); name == schema || name == "$user" && role == schema {
			return
		}
	}
	c.fail(fmt.Errorf("the role's search_path is %s, but the tables would be in %s: "+
		"add ?schema=NAME to the URL, and connect without a pooler", path, schema))
}

func (s *Store) grant(c *conn, role string) {
	var schema string
	c.row(`SELECT relnamespace::regnamespace::text FROM pg_class WHERE oid = 'overtime_migrations'::regclass`,
		nil, &schema)
	statements := `GRANT USAGE ON SCHEMA ` + schema + ` TO ` + role + `; GRANT SELECT ON overtime_migrations TO ` + role
	for _, t := range tables {
		statements += `; GRANT SELECT, INSERT, UPDATE, DELETE ON ` + t.name + ` TO ` + role
	}
	c.exec(statements)
}

func quote(identifier string) string { return `"` + strings.ReplaceAll(identifier, `"`, `""`) + `"` }
