package store

import (
	"slices"

	"github.com/overtime-server/overtime/game/journal"
)

// PreviousSchema is that of the previous release, and the oldest that a node serves. Older ones are converted to it.
const PreviousSchema = int(journal.Previous) - formatsAhead

// formatsAhead is by how much the number of a match format exceeds that of its schema, from schema 5 on.
const formatsAhead = 2

// MatchFormat returns the match format that came with a schema, or 0 for schema 0. Each new format needs a schema, even
// an empty one: that is how nodes without data folders remember which format their cluster writes.
func MatchFormat(schema int) journal.Format {
	if schema == 0 {
		return 0
	}
	return journal.Format(max(schema, 5) + formatsAhead)
}

// schemaOf returns the schema in which a node stores matches of a format.
func schemaOf(format journal.Format) int {
	return max(len(migrations)-int(journal.Latest())+int(format), PreviousSchema)
}

// migrations are numbered from 1. A released one never changes. Add new tables to a new one and to the list below, and
// use them only if Store.Schema has reached it. Times are Unix milliseconds.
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
		any_node BIGINT NOT NULL)`, `
	ALTER TABLE overtime_migrations RENAME TO overtime_schema;
	UPDATE overtime_schema SET number = -number
		WHERE number < 0 AND -number NOT IN (SELECT number FROM overtime_schema);
	ALTER TABLE overtime_schema ADD COLUMN confirmed BIGINT NOT NULL DEFAULT 0;
	ALTER TABLE overtime_saves RENAME COLUMN versions TO game_versions;
	ALTER TABLE overtime_saves ADD COLUMN has_defaults BIGINT NOT NULL DEFAULT 0;
	ALTER TABLE overtime_saves ADD COLUMN note TEXT NOT NULL DEFAULT '';
	ALTER TABLE overtime_leases ADD COLUMN note TEXT NOT NULL DEFAULT '';
	ALTER TABLE overtime_leases ADD COLUMN discarded BIGINT NOT NULL DEFAULT 0;
	CREATE TABLE overtime_last_writes (
		lease BIGINT NOT NULL, match_id TEXT NOT NULL, version BIGINT NOT NULL, applied BIGINT NOT NULL,
		PRIMARY KEY (lease, match_id));
	ALTER TABLE overtime_grants RENAME COLUMN refusal TO refusal_code;
	ALTER TABLE overtime_grants ADD COLUMN note TEXT NOT NULL DEFAULT '';
	ALTER TABLE overtime_grants ADD COLUMN game_versions TEXT NOT NULL DEFAULT '';
	ALTER TABLE overtime_grants ADD COLUMN backlog BIGINT NOT NULL DEFAULT 0;
	ALTER TABLE overtime_grants ADD COLUMN refused_epoch BIGINT NOT NULL DEFAULT 0;
	ALTER TABLE overtime_matches ADD COLUMN is_base BIGINT NOT NULL DEFAULT 0;
	CREATE TABLE overtime_expiry (counts_from BIGINT PRIMARY KEY);
	DROP INDEX overtime_grants_player;
	CREATE INDEX overtime_grants_player ON overtime_grants (player, settled, backlog);
	CREATE TABLE overtime_rating_changes (
		hash TEXT NOT NULL, round BIGINT NOT NULL, reason BIGINT NOT NULL, old_rating BIGINT NOT NULL,
		new_rating BIGINT NOT NULL, applied BIGINT NOT NULL, match_id TEXT NOT NULL DEFAULT '',
		player_hash TEXT NOT NULL DEFAULT '', player TEXT NOT NULL DEFAULT '', queue TEXT NOT NULL DEFAULT '',
		side BIGINT NOT NULL DEFAULT 0, change DOUBLE PRECISION NOT NULL DEFAULT 0, PRIMARY KEY (hash, round));
	CREATE INDEX overtime_rating_changes_match ON overtime_rating_changes (match_id);
	CREATE INDEX overtime_rating_changes_player ON overtime_rating_changes (player_hash);
	CREATE INDEX overtime_rating_changes_time ON overtime_rating_changes (applied);
	CREATE TABLE overtime_annulled (
		match_id TEXT NOT NULL, player_hash TEXT NOT NULL, annulled BIGINT NOT NULL,
		PRIMARY KEY (match_id, player_hash));
	CREATE TABLE overtime_board_writes (hash TEXT PRIMARY KEY, digest BIGINT NOT NULL, applied BIGINT NOT NULL);
	CREATE INDEX overtime_board_writes_time ON overtime_board_writes (applied);
	CREATE TABLE overtime_diagnostics (match_id TEXT PRIMARY KEY, ended BIGINT NOT NULL, data BYTEA NOT NULL);
	CREATE INDEX overtime_diagnostics_time ON overtime_diagnostics (ended);
	CREATE TABLE overtime_diagnosed (
		match_id TEXT NOT NULL, player TEXT NOT NULL, joined BIGINT NOT NULL, seen BIGINT NOT NULL,
		data BYTEA NOT NULL, PRIMARY KEY (match_id, player));
	CREATE INDEX overtime_diagnosed_player ON overtime_diagnosed (player, seen);
	CREATE TABLE overtime_reports (
		id TEXT PRIMARY KEY, match_id TEXT NOT NULL, game TEXT NOT NULL, created BIGINT NOT NULL, reason TEXT NOT NULL,
		message TEXT NOT NULL, player TEXT NOT NULL, player_name TEXT NOT NULL, player_joined BIGINT NOT NULL,
		reporter TEXT NOT NULL, reporter_name TEXT NOT NULL, reporter_joined BIGINT NOT NULL,
		player_hash TEXT NOT NULL, diagnostics BYTEA NOT NULL);
	CREATE INDEX overtime_reports_time ON overtime_reports (created, id);
	CREATE INDEX overtime_reports_match ON overtime_reports (match_id);
	CREATE INDEX overtime_reports_player ON overtime_reports (player_hash);
	CREATE INDEX overtime_reports_reporter ON overtime_reports (reporter)`,
	`ALTER TABLE overtime_reports ADD COLUMN closed BIGINT NOT NULL DEFAULT 0;
	CREATE INDEX overtime_reports_open ON overtime_reports (created, id) WHERE closed = 0`,
	`CREATE TABLE overtime_audit (
		id TEXT PRIMARY KEY, created BIGINT NOT NULL, who TEXT NOT NULL, role TEXT NOT NULL, address TEXT NOT NULL,
		operation TEXT NOT NULL, path TEXT NOT NULL, match_id TEXT NOT NULL, player TEXT NOT NULL,
		reason TEXT NOT NULL, body TEXT NOT NULL, status BIGINT NOT NULL, player_hash TEXT NOT NULL);
	CREATE INDEX overtime_audit_time ON overtime_audit (created, id);
	CREATE INDEX overtime_audit_who ON overtime_audit (who, created, id);
	CREATE INDEX overtime_audit_match ON overtime_audit (match_id);
	CREATE INDEX overtime_audit_player ON overtime_audit (player_hash)`,
	`SELECT 1`, // schema 9 only stands for match format 11
	`CREATE TABLE overtime_failed_rounds (
		match_id TEXT NOT NULL, round BIGINT NOT NULL, due BIGINT NOT NULL, report BYTEA NOT NULL,
		PRIMARY KEY (match_id, round));
	CREATE INDEX overtime_failed_rounds_due ON overtime_failed_rounds (due);
	ALTER TABLE overtime_players ADD COLUMN known_as TEXT NOT NULL DEFAULT '';
	ALTER TABLE overtime_players ADD COLUMN seatless BIGINT NOT NULL DEFAULT 0;
	ALTER TABLE overtime_grants ADD COLUMN declined TEXT NOT NULL DEFAULT '';
	CREATE TABLE overtime_game_ids (game TEXT PRIMARY KEY, by_guest BIGINT NOT NULL)`,
	`SELECT 1`, // schema 11 stands for match format 13, and has existing databases go through unpublish
}

type table struct {
	name    string
	since   int    // the first schema that has it
	columns string // of all schemas
}

// tables lists all that Export writes, and that a node needs privileges for.
var tables = []table{
	{"overtime_players", 1, "id, name, seen, moved_to, private_name, move_number, known_as, seatless"},
	{"overtime_applied", 1, "match_id, round, applied"},
	{"overtime_scores", 1, "player, board, points, rounds, reached, private"},
	{"overtime_ratings", 1, "player, queue, mu, sigma, rounds"},
	{"overtime_saves", 1, "player, game, data, match_id, lease, version, newest, prior, versions, rival, " +
		"game_versions, has_defaults, note"},
	{"overtime_bans", 1, "player, reason, expires"},
	{"overtime_counters", 1, "name, value"},
	{"overtime_leases", 2, "player, game, lease, match_id, version, offered, base, deferred, data, versions, " +
		"receipts, note, discarded"},
	{"overtime_deleted", 2, "hash, match_id, round, deleted"},
	{"overtime_matches", 3, "due, " + matchColumns + ", state, is_base"},
	{"overtime_seats", 3, "player, match_id"},
	{"overtime_changes", 4, "match_id, tick, data"},
	{"overtime_history", 4, "match_id, revision, data"},
	{"overtime_grants", 5, "id, player, game, kind, data, digest, refusal, sent, settled, lease, rival, " +
		"refusal_code, note, game_versions, backlog, refused_epoch, declined"},
	{"overtime_deletions", 5, "id, players, deleted, due, any_node"},
	{"overtime_rating_changes", 6, "hash, round, reason, old_rating, new_rating, applied, match_id, player_hash, " +
		"player, queue, side, change"},
	{"overtime_annulled", 6, "match_id, player_hash, annulled"},
	{"overtime_board_writes", 6, "hash, digest, applied"},
	{"overtime_expiry", 6, "counts_from"},
	{"overtime_last_writes", 6, "lease, match_id, version, applied"},
	{"overtime_diagnostics", 6, "match_id, ended, data"},
	{"overtime_diagnosed", 6, "match_id, player, joined, seen, data"},
	{"overtime_reports", 6, reportColumns + ", player_hash, diagnostics, closed"},
	{"overtime_audit", 8, auditColumns + ", player_hash"},
	{"overtime_failed_rounds", 10, "match_id, round, due, report"},
	{"overtime_game_ids", 10, "game, by_guest"},
}

// tablesOf returns the tables that a schema has.
func tablesOf(schema int) []table {
	return slices.DeleteFunc(slices.Clone(tables), func(t table) bool { return t.since > schema })
}
