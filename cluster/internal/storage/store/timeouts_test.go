package store

import (
	"cmp"
	"io"
	"net/url"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/cluster/internal/storage/store/storetest"
)

// strictDatabase gives a database all timeouts. An event trigger and the function unlimited fail while one is in force,
// so that the test need not wait for it.
const strictDatabase = `
DO $$ DECLARE setting text; BEGIN
	FOR setting IN SELECT name FROM pg_settings WHERE name ~ '^(statement|lock|transaction|idle_in.*)_timeout$' LOOP
		EXECUTE format('ALTER DATABASE %I SET %s = 77000', current_database(), setting);
	END LOOP;
END $$;
CREATE FUNCTION unlimited() RETURNS boolean LANGUAGE plpgsql AS $$ BEGIN
	ASSERT NOT EXISTS (SELECT FROM pg_settings WHERE setting = '77000'), 'a timeout is in force';
	RETURN true;
END $$;
CREATE FUNCTION on_ddl() RETURNS event_trigger LANGUAGE plpgsql AS $$ BEGIN PERFORM unlimited(); END $$;
CREATE EVENT TRIGGER ddl ON ddl_command_start WHEN TAG IN ('CREATE INDEX') EXECUTE FUNCTION on_ddl()`

func TestLongWorkIgnoresTheDatabasesTimeouts(t *testing.T) {
	for _, name := range []string{"direct", "pooled"} {
		t.Run(name, func(t *testing.T) {
			server, database, address := storetest.Postgres(t), "/"+storetest.Name(), ""
			if name == "pooled" {
				address = storetest.Edit(t, storetest.Pooled(t), func(u *url.URL) { database = u.Path })
			} else {
				storetest.Exec(t, server, "CREATE DATABASE "+database[1:])
			}
			direct := storetest.Edit(t, server, func(u *url.URL) {
				query := u.Query()
				query.Del("search_path")
				u.Path, u.RawQuery = database, query.Encode()
			})
			storetest.Exec(t, direct, strictDatabase)
			s := open(t, cmp.Or(address, direct))
			_, _, err := s.Migrate(t.Context(), "", 0)
			check(t, err)

			storetest.Exec(t, direct, `ALTER TABLE overtime_players RENAME TO players;
				CREATE VIEW overtime_players AS SELECT * FROM players WHERE unlimited() WITH CHECK OPTION`)
			source := open(t, storetest.SQLite(t))
			check(t, source.Apply(t.Context(), duel("m", "a", "b")))
			imported, err := Copy(t.Context(), source, s)
			check(t, err)
			exported, err := s.Export(t.Context(), io.Discard)
			if err != nil || exported != imported {
				t.Errorf("exported %d of %d rows: %v", exported, imported, err)
			}

			err = s.view(t.Context(), func(c *conn) { c.exec(`SELECT * FROM overtime_players`) })
			if err == nil || !strings.Contains(err.Error(), "a timeout is in force") {
				t.Errorf("a later query has no timeouts: %v", err)
			}
		})
	}
}
