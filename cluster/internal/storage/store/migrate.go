package store

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/overtime-server/overtime/game/journal"
)

const migrateAdvice = "run the migrate command as the database's owner, with --grant and this role's name"

// Schema returns the version of the database's schema as of the last query, or 0 if none has succeeded.
func (s *Store) Schema() int { return int(s.version.Load()) }

// Confirmed reports whether the database was migrated to that schema. A new or restored one has it without.
func (s *Store) Confirmed() bool { return s.confirmed.Load() }

// BeginWith gives an empty database the schema of a match format, or with 0 the newest. Call it before the first query.
func (s *Store) BeginWith(format journal.Format) { s.initial = format }

// ErrOldSchema is the error of all queries until Migrate has converted the database to PreviousSchema.
var ErrOldSchema = errors.New("the database has the schema of an older release, and has yet to be converted")

// prepare sets the schema of a connection. At a Store's first use, it creates the tables of an empty database. If there
// are tables, it only reads.
func (s *Store) prepare(c *conn) {
	known := s.Schema()
	c.schema = known
	if known >= PreviousSchema {
		return
	}
	s.readSchema(c)
	if c.schema == 0 && known == 0 && !s.asIs {
		c.transact(beginWrite[s.driver], func(c *conn) { s.migrate(c, 0) })
	}
	s.adoptSchema(c)
	if c.schema < PreviousSchema && !s.asIs {
		c.fail(ErrOldSchema)
	}
}

// adoptSchema makes the schema of a connection the Store's, or adds advice to its error.
func (s *Store) adoptSchema(c *conn) {
	confirmed := c.schema >= PreviousSchema &&
		c.row(`SELECT 1 FROM overtime_schema WHERE number = $1 AND confirmed = 1`, []any{c.schema}, new(int))
	switch state := sqlState(c.err); {
	case c.err == nil:
		s.confirmed.Store(confirmed)
		s.version.Store(int64(c.schema))
	case state == insufficientPrivilege, state == invalidSchemaName:
		c.err = fmt.Errorf("the role cannot read or migrate the schema: %s: %w", migrateAdvice, c.err)
	}
}

// migrate applies the missing migrations within a transaction: those up to the schema of a match format, and at least
// to PreviousSchema. With 0, an empty database gets the schema of BeginWith.
func (s *Store) migrate(c *conn, format journal.Format) {
	c.liftTimeouts(workTimeouts)
	if c.postgres {
		c.exec(`SELECT pg_advisory_xact_lock(8031718185726602597)`) // nodes start together
		c.exec(giveWay)
	}
	s.readSchema(c)
	from := c.schema
	if c.postgres && from > 0 && from < schemaOf(format) {
		c.stopAutovacuum()
	}
	if c.schema == 0 {
		format = cmp.Or(format, s.initial, journal.Latest())
		c.exec(`CREATE TABLE IF NOT EXISTS overtime_migrations (number BIGINT PRIMARY KEY)`)
	}
	c.migrateTo(schemaOf(format))
	if c.postgres && from > 0 {
		c.extendPrivileges(from)
	}
	if c.postgres && c.schema > from {
		c.unpublish()
	}
}

// unpublish takes all privileges on the tables from the roles with which Supabase's Data API serves the public, and
// which get them by default for each new table. Other databases lack those roles.
func (c *conn) unpublish() {
	var role string
	var roles []string
	c.each(`SELECT rolname::text FROM pg_roles WHERE rolname IN ('anon', 'authenticated')`, nil, []any{&role},
		func() { roles = append(roles, role) })
	if len(roles) == 0 {
		return
	}
	names := versionTable(5) + ", " + versionTable(c.schema)
	for _, t := range tablesOf(c.schema) {
		names += ", " + t.name
	}
	c.exec(`REVOKE ALL ON ` + names + ` FROM ` + strings.Join(roles, ", ") + ` CASCADE`)
}

// giveWay bounds the wait of ALTER TABLE, as for a running pg_dump. The queries of all other nodes wait behind it.
const giveWay = `SET LOCAL lock_timeout = '300ms'`

// stopAutovacuum keeps autovacuum off the tables until the transaction ends. PostgreSQL cancels one that has blocked a
// lock for deadlock_timeout, which is longer than giveWay. This lock holds up no query, so it can wait. A table whose
// vacuum goes on, as one against wraparound does, is left out: the migration may not need it.
func (c *conn) stopAutovacuum() {
	c.exec(`SELECT set_config('lock_timeout', (setting::bigint + 2000)::text, true)
		FROM pg_settings WHERE name = 'deadlock_timeout'`)
	for _, t := range append(tablesOf(c.schema), table{name: versionTable(c.schema)}) {
		c.exec(`DO $$ BEGIN LOCK TABLE ` + t.name + ` IN SHARE UPDATE EXCLUSIVE MODE;
			EXCEPTION WHEN lock_not_available THEN NULL; END $$`)
	}
	c.exec(giveWay)
}

func (c *conn) migrateTo(schema int) {
	for c.schema < schema {
		c.schema++
		c.exec(fmt.Sprintf("%s;\nINSERT INTO %s (number) VALUES (%d)",
			migrations[c.schema-1], versionTable(c.schema), c.schema))
		if c.schema == 6 {
			c.convertSchema5()
			c.refuseEarlierReleases()
		}
	}
}

// extendPrivileges lets each role use the tables that were added after a schema as it may use overtime_applied.
func (c *conn) extendPrivileges(schema int) {
	var privilege, role string
	var statements []string
	c.each(`SELECT privilege_type, CASE WHEN grantee = 0 THEN 'PUBLIC' ELSE grantee::regrole::text END
		FROM pg_class, aclexplode(COALESCE(relacl, acldefault('r', relowner)))
		WHERE oid = 'overtime_applied'::regclass`, nil, []any{&privilege, &role}, func() {
		for _, t := range tablesOf(c.schema) {
			if t.since > schema {
				statements = append(statements, `GRANT `+privilege+` ON `+t.name+` TO `+role)
			}
		}
	})
	if len(statements) > 0 {
		c.exec(strings.Join(statements, "; "))
	}
}

// versionTable returns the table that lists the migrations of a schema.
func versionTable(schema int) string {
	if schema < 6 {
		return "overtime_migrations"
	}
	return "overtime_schema"
}

// versionQuery ignores signs, because v0.5.0 recorded its migrations of an existing database as negative numbers.
func versionQuery(schema int) string {
	return `SELECT COALESCE(MAX(ABS(number)), 0) FROM ` + versionTable(schema)
}

// refuseEarlierReleases keeps out releases up to v0.6.0, which accept any later schema. They all read
// overtime_migrations first, so that becomes a view which fails with an explanation. A node that is already running can
// neither load nor write a save, nor add a grant, because a column of each has been renamed.
func (c *conn) refuseEarlierReleases() {
	const why = `'this database has schema 6 or later, and needs a later release of Overtime than v0.6.0'`
	if c.postgres {
		c.exec(`CREATE VIEW overtime_migrations AS SELECT CAST(CAST(` + why + ` AS TEXT) AS BIGINT) AS number;
			GRANT SELECT ON overtime_migrations TO PUBLIC`)
	} else {
		c.exec(`CREATE VIEW overtime_migrations AS SELECT json_extract('{}', ` + why + `) AS number`)
	}
}

// readSchema sets the schema of a connection, which is 0 for an empty database. It fails for that of a later release.
func (s *Store) readSchema(c *conn) {
	if s.schema != "" && !c.row(`SELECT 1 WHERE current_schema() = $1`, []any{s.schema}, new(int)) {
		c.fail(errors.New("the URL's schema does not exist, the role may not use it, or a pooler ignores search_path"))
	}
	c.schema = 0
	if !s.hasTable(c, versionTable(5)) && !s.hasTable(c, versionTable(6)) {
		return
	}
	if !s.hasTable(c, versionTable(6)) {
		c.row(versionQuery(5), nil, &c.schema)
		if sqlState(c.err) != invalidText { // of the view, if the query has waited for the migration
			return
		}
		c.err = nil
	}
	if c.row(versionQuery(6), nil, &c.schema) && c.schema < 6 { // the snapshot is from before the migration
		c.fail(errSchemaChanged)
	}
	c.fail(checkVersion(c.schema))
}

func (s *Store) hasTable(c *conn, name string) bool {
	query := `SELECT 1 FROM sqlite_master WHERE name = $1`
	if s.driver == postgres { // opening pg_class refreshes the session's cache of names, also within a transaction
		query = `SELECT 1 FROM pg_class WHERE oid = to_regclass($1)`
	}
	return c.row(query, []any{name}, new(int))
}

var errSchemaChanged = errors.New("the database's schema has just changed: try again")

// checkSchema queues a statement that fails if the database no longer has the schema of the connection. Store.use then
// starts over.
func (c *conn) checkSchema() {
	var found int
	c.unchecked = true
	c.queueEach(versionQuery(c.schema), nil, []any{&found}, func() {
		c.unchecked = found != c.schema
		if c.unchecked {
			c.fail(errSchemaChanged)
		}
	})
}

// followSchema reports whether a connection has failed because the schema has changed, and then clears its error.
func (s *Store) followSchema(c *conn) bool {
	if c.err == nil || !c.unchecked {
		return false
	}
	before, failure := c.schema, c.err
	c.err = nil
	s.readSchema(c)
	if c.err != nil || c.schema == before || c.schema == 0 {
		c.err = cmp.Or(checkVersion(c.schema), failure)
		return false
	}
	s.adoptSchema(c)
	s.prepare(c) // which fails for an old schema
	return c.err == nil
}

// Migrate converts an old schema to PreviousSchema in one transaction, and returns the schema's versions before and
// after. Unless confirm is 0, the database gets the schema of that match format, and releases without the format then
// refuse it. A schema is never lowered. If role is not empty, that role of PostgreSQL is given the privileges that a
// node needs. Nodes of this release may be using the database.
func (s *Store) Migrate(ctx context.Context, role string, confirm journal.Format) (from, to int, err error) {
	if role != "" && s.driver != postgres {
		return 0, 0, errors.New("SQLite has no roles")
	}
	err = s.run(ctx, s.write, func(c *conn) {
		if role != "" && s.schema == "" {
			c.checkSearchPath(role)
		}
		s.readSchema(c)
		from = c.schema
		c.transact(beginWrite[s.driver], func(c *conn) {
			s.migrate(c, confirm)
			if c.schema > from && c.schema == schemaOf(confirm) && (from > 0 || confirm > 0) {
				c.exec(`UPDATE overtime_schema SET confirmed = 1 WHERE number = $1`, c.schema)
			}
			if role != "" {
				s.grant(c, quote(role))
				c.checkAccess(role) // a GRANT by another than the owner only warns
			}
		})
		s.adoptSchema(c)
	})
	return from, s.Schema(), err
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
	c.row(`SELECT relnamespace::regnamespace::text FROM pg_class WHERE oid = 'overtime_players'::regclass`,
		nil, &schema)
	statements := `GRANT USAGE ON SCHEMA ` + schema + ` TO ` + role +
		`; GRANT SELECT ON ` + versionTable(c.schema) + ` TO ` + role
	for _, t := range tablesOf(c.schema) {
		statements += `; GRANT SELECT, INSERT, UPDATE, DELETE ON ` + t.name + ` TO ` + role
	}
	c.exec(statements)
}

func quote(identifier string) string { return `"` + strings.ReplaceAll(identifier, `"`, `""`) + `"` }
