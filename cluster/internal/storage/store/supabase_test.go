package store

import (
	"testing"

	"github.com/overtime-server/overtime/cluster/internal/storage/store/storetest"
	"github.com/overtime-server/overtime/game/journal"
)

// likeSupabase returns an empty database that gives the roles of the Data API all privileges on each new table.
func likeSupabase(t *testing.T) string {
	address := storetest.Postgres(t)
	for _, role := range []string{"anon", "authenticated"} { // roles belong to the whole server
		storetest.Exec(t, address, `DO $$ BEGIN CREATE ROLE `+role+`;
			EXCEPTION WHEN duplicate_object OR unique_violation THEN NULL; END $$`)
	}
	storetest.Exec(t, address, `DO $$ BEGIN EXECUTE format(
		'ALTER DEFAULT PRIVILEGES IN SCHEMA %I GRANT ALL ON TABLES TO anon, authenticated', current_schema()); END $$;
		CREATE TABLE todos (id BIGINT)`)
	return address
}

// published returns the names of the tables and views on which those roles have a privilege.
func published(t *testing.T, s *Store) (names string) {
	check(t, s.view(t.Context(), func(c *conn) {
		c.row(`SELECT COALESCE(string_agg(DISTINCT relname::text, ' '), '') FROM pg_class, aclexplode(relacl)
			WHERE relnamespace = current_schema()::regnamespace
				AND grantee IN ('anon'::regrole, 'authenticated'::regrole)`, nil, &names)
	}))
	return names
}

func TestSupabasePublishesNoTable(t *testing.T) {
	for _, format := range []journal.Format{journal.Latest() - 1, journal.Latest()} {
		s := open(t, likeSupabase(t))
		s.BeginWith(format)
		if names := published(t, s); names != "todos" {
			t.Errorf("a new database for format %d publishes %s", format, names)
		}
	}

	address := likeSupabase(t)
	s := open(t, address)
	s.BeginWith(journal.Latest() - 1)
	check(t, s.Apply(t.Context(), duel("m", "a", "b")))
	storetest.Exec(t, address, `DO $$ BEGIN EXECUTE format(
		'GRANT ALL ON ALL TABLES IN SCHEMA %I TO anon, authenticated', current_schema()); END $$`)
	if names := published(t, s); names == "todos" {
		t.Fatal("the database is not as earlier releases have left it")
	}
	_, _, err := s.Migrate(t.Context(), "", journal.Latest())
	check(t, err)
	if names := published(t, s); names != "todos" {
		t.Errorf("a migrated database publishes %s", names)
	}
	check(t, s.Apply(t.Context(), duel("n", "a", "b")))
}
