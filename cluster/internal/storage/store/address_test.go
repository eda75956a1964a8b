package store

import (
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"

	"github.com/overtime-server/overtime/cluster/internal/storage/store/storetest"
)

func TestPathWithTwoSlashes(t *testing.T) {
	if path := storetest.SQLite(t); path[0] == '/' {
		check(t, open(t, "/"+path).Ping(t.Context()))
	}
}

func TestPathWithSpecialCharacters(t *testing.T) {
	path := filepath.Join(t.TempDir(), "100% #1 ü.db")
	check(t, open(t, path).Ping(t.Context()))
	if info, err := os.Stat(path); err != nil || info.Size() == 0 {
		t.Errorf("file %v, error %v", info, err)
	}
}

var (
	paths = []string{
		"players.db", "players", "data/players", "store.v2.sqlite", "game.dat", "./none", "../db.example.com", "a=b.db",
		"/var/lib/game/players.db", `C:\data\players.db`, "C:/Users/me@work/players.db", "me@work/players.db",
		"backup-12:30.db", "data/env=prod/players.db", "my game.db", "100% #1?.db", "cost$.db",
		"~players.db", "postgres.db",
	}
	mistaken = map[string][]string{
		"variable": {"${DATABASE_URL}", "$DATABASE_URL", "%DATABASE_URL%", "$(DATABASE_URL)",
			"${{Postgres.DATABASE_URL}}", "env:DB",
			"{{ .Values.store }}", "/data/${NAME}.db", "postgres://u:hunter2@${HOST}/db"},
		"placeholder": {"DATABASE_URL", "<your database>"},
		"keyword":     {"false", "None", "null", "undefined", "true", "postgres", "0", "--durable"},
		"prefix":      {"sqlite:x.db", "file:x.db", ":memory:", "jdbc:sqlite:x.db"},
		"server": {"db:5432", "db:5432/game", "localhost", "10.0.0.5", "[::1]:5432", "db.example.com", "game@db/game",
			"postgres.railway.internal/railway", "project:region:instance", "db.localhost", "@url.txt",
			"u/hunter2@localhost"},
		"connection string": {"Server=h;Port=1;User Id=u;Password=hunter2;", "host=h password=hunter2",
			"u:hunter2@h/db",
			"./Server=h;Pwd=hunter2", "postgres:/u:hunter2@h", `{"username":"u","password":"hunter2"}`,
			"Host=h;Database=a.db", "postgres%3A%2F%2Fu%3Ahunter2%40h%2Fdb", "127.0.0.1:5432:db:u:hunter2",
			"postgres//u:hunter2@h:5432/db", "//u:hunter2@h/db"},
		"no host":      {"postgres://:@:/", "postgres://u:hunter2@:5432/"},
		"settings":     {"dbname=game user=u", "Server=h;Database=game", "Data Source=players.db"},
		"another kind": {"mysql://u:hunter2@h/db", "psql 'postgresql://u:hunter2@h/db'", "URL=postgres://u:hunter2@h"},
		"Prisma":       {"prisma+postgres://accelerate.example/?api_key=hunter2"},
		"~":            {"~ada/players.db"},
		"percent-encode": {"postgres://u:hunter2%zz@h/db", "postgres://u:1/hunter2@h/db",
			"postgres://u:a@hunter2/b@h/db",
			"postgres://u:a@hunter2?b=c@h/db", "postgres://u:hunter2", "postgres://h/db?password=a&hunter2",
			"postgres://h/db?password=a&hunter2=b", "postgres://h/db?user=u;password=hunter2",
			"postgres://h/db;password=hunter2", "postgres://h/db?sslmode=require?password=hunter2"},
		"colon":            {"postgres://u%3Ahunter2@h/db", "postgres://h/db?user=u:hunter2", "postgres://u;hunter2@h"},
		"sslidentity":      {"postgres://h/db?sslidentity=a.p12&sslpassword=hunter2"},
		"connection_limit": {"postgres://u:hunter2@h/db?connection_limit=many"},
	}
)

func TestPathsAndMistakes(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, path := range paths {
		if got, err := parseAddress(path); err != nil || got.path != path {
			t.Errorf("%s: %+v, %v", path, got, err)
		}
	}
	for cause, list := range mistaken {
		for _, address := range list {
			if _, err := Open(address); err == nil || !strings.Contains(err.Error(), cause) ||
				strings.Contains(err.Error(), "hunter2") {
				t.Errorf("%s: %v; want %q", address, err, cause)
			}
		}
	}
	if files, _ := os.ReadDir("."); len(files) > 0 {
		t.Errorf("files were created: %v", files)
	}
	check(t, os.WriteFile("players.dev", nil, 0o600))
	check(t, CheckAddress("players.dev")) // an earlier release may have created it
}

// The URLs have the forms that hosted services hand out. They are only parsed.
func TestHostedURLs(t *testing.T) {
	const plain = "postgres://u:p@h/db"
	for address, want := range map[string]string{
		"postgresql://postgres.ref:p@h:6543/db?sslmode=require&supa=base-pooler.x&pgbouncer=true":// Supabase
		"postgres://postgres.ref:p@h:6543/db?sslmode=require",
		plain + "?sslmode=require&channel_binding=require&options=endpoint=ep-1":// Neon
		plain + "?channel_binding=require&options=endpoint%3Dep-1&sslmode=require",
		"postgres://u:a#b?c[d]<e>!$:*@h/db?sslmode=no-verify":// RDS and Heroku
		"postgres://u:a%23b%3Fc%5Bd%5D%3Ce%3E%21%24%3A%2A@h/db?sslmode=require",
		"postgresql+psycopg2://u:p@/db?host=/cloudsql/project:region:name":// Cloud SQL
		"postgres://u:p@/db?host=%2Fcloudsql%2Fproject%3Aregion%3Aname",
		"postgres://u@server:P@ss+w@h:5432/db?ssl=true":// Azure
		"postgres://u%40server:P%40ss%2Bw@h:5432/db?sslmode=require",
		"jdbc:postgresql://h/db?user=u@server&password=P@ss&sslmode=require&currentSchema=public":// Azure and RDS
		"postgres://h/db?password=P%40ss&sslmode=require&user=u%40server",
		"postgresql://u:p@dpg-abc-a/db":                            "postgres://u:p@dpg-abc-a/db", // Render and Railway
		plain + "?schema=public&pool_timeout=0&connection_limit=3": plain,                         // Prisma
		plain + "?schema=Game&sslmode=require&sslaccept=strict":    plain + "?search_path=%22Game%22&sslmode=verify-full",
		plain + "?sslmode=verify-ca&ssl=true":                      plain + "?sslmode=verify-ca",
		"POSTGRES://u:p@h1:5432,h2,[::1]:1/db":                     "postgres://u:p@h1:5432,h2,[::1]:1/db",
		"postgres://%2Frun%2Fpostgresql/db":                        "postgres://%2Frun%2Fpostgresql/db",
	} {
		got, err := parseAddress(address)
		if err == nil {
			_, err = pgx.ParseConfig(got.source)
		}
		for _, added := range []string{
			"connect_timeout=4", "default_query_exec_mode=exec", "target_session_attrs=read-write",
		} {
			if !strings.Contains(got.source, added) {
				t.Errorf("%s lacks %s", got.source, added)
			}
			got.source = strings.TrimRight(strings.NewReplacer(added+"&", "", added, "").Replace(got.source), "?&")
		}
		if err != nil || got.source != want {
			t.Errorf("%s becomes %s, %v; want %s", address, got.source, err, want)
		}
	}
	got, err := parseAddress(plain + "?default_query_exec_mode=simple_protocol&target_session_attrs=any" +
		"&connection_limit=3")
	if err != nil || got.prepare || got.connections != 3 ||
		!strings.HasSuffix(got.source, "protocol&target_session_attrs=any") {
		t.Errorf("explicit settings become %+v, %v", got, err)
	}
}

// The driver rejects these URLs before it connects.
func TestDriverErrorsHideTheURL(t *testing.T) {
	for cause, query := range map[string]string{
		"sslmode": "sslmode=yes", "none.pem": "sslmode=require&sslrootcert=none.pem",
	} {
		err := open(t, "postgres://u:hunter2@127.0.0.1:1/db?sslpassword=hunter2&"+query).Ping(t.Context())
		if err == nil || Transient(err) || !strings.Contains(err.Error(), cause) ||
			strings.Contains(err.Error(), "127.") {
			t.Errorf("%s: %v", query, err)
		}
	}
}

// FuzzAddress only parses: it opens no file and no connection.
func FuzzAddress(f *testing.F) {
	for _, address := range append(mistaken["percent-encode"], paths...) {
		f.Add(address)
	}
	f.Fuzz(func(t *testing.T, address string) {
		switch got, err := parseAddress(address); {
		case err != nil:
			if strings.Contains(err.Error(), "hunter2") {
				t.Errorf("the error has the password: %v", err)
			}
		case IsPostgres(address) != (got.driver == postgres):
			t.Errorf("driver %s with %q", got.driver, got.source)
		case got.driver == sqlite:
			name, options, _ := strings.Cut(strings.TrimPrefix(got.source, "file:"), "?")
			path, err := url.PathUnescape(strings.TrimPrefix(name, "//"))
			if err != nil || path != address || !strings.HasPrefix(options, "_pragma=") ||
				strings.Contains(name, "#") ||
				strings.HasPrefix(path, "postgres:") || strings.Contains(path, " password=") {
				t.Errorf("%q becomes %q", address, got.source)
			}
		}
	})
}

// FuzzPassword pastes a password into a URL as it is. The driver must get all of it, or the URL is refused.
func FuzzPassword(f *testing.F) {
	for _, password := range []string{"P@ss", "a/b", "1/b", "a@b/c", "a?b", "a#b", "a b", "a@b?c=d", "a:b@c:1"} {
		f.Add(password)
	}
	f.Fuzz(func(t *testing.T, password string) {
		got, err := parseAddress("postgres://u:" + password + "@h/db?sslmode=disable")
		if err != nil || password == "" || strings.Contains(password, "%") || textParameter.MatchString(password) {
			return // with a parameter in it, it is a different valid URL
		}
		if c, err := pgx.ParseConfig(got.source); err != nil || c.Password != password || c.Host != "h" {
			t.Errorf("%q becomes %s, %v", password, got.source, err)
		}
	})
}
