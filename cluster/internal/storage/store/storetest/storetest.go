// Package storetest gives tests empty databases. It links both drivers.
package storetest

import (
	"crypto/rand"
	"database/sql"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	_ "github.com/jackc/pgx/v5/stdlib" // driver
	_ "modernc.org/sqlite"             // driver
)

// Variable names the PostgreSQL server for tests. .ci/postgres starts one and sets it.
const Variable = "TEST_POSTGRES_URL"

// SQLite returns the path of a new database.
func SQLite(t testing.TB) string { return filepath.Join(t.TempDir(), "players.db") }

// need returns a variable that .ci/postgres sets. Without it the test is skipped, except in CI.
func need(t testing.TB, variable string) string {
	t.Helper()
	value := os.Getenv(variable)
	if value == "" && os.Getenv("CI") != "" && os.Getenv(Variable) != "" {
		t.Fatalf("%s is not set", variable)
	} else if value == "" {
		t.Skipf("no %s: run the test with CI=true .ci/postgres", variable)
	}
	return value
}

func check(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

var (
	namePrefix = "test_" + strings.ToLower(rand.Text()) // drawn before any simulation seeds crypto/rand
	nameCount  atomic.Uint64
)

// Name returns a new name for a schema, a database or a role.
func Name() string { return fmt.Sprint(namePrefix, "_", nameCount.Add(1)) }

// Exec runs statements in PostgreSQL.
func Exec(t testing.TB, address, statements string) {
	t.Helper()
	db, err := sql.Open("pgx", address)
	check(t, err)
	defer db.Close()
	_, err = db.Exec(statements)
	check(t, err)
}

// Edit returns a changed URL.
func Edit(t testing.TB, address string, change func(*url.URL)) string {
	t.Helper()
	u, err := url.Parse(address)
	check(t, err)
	change(u)
	return u.String()
}

// Postgres returns the URL of a new schema, or skips the test if there is no server.
func Postgres(t testing.TB) string {
	t.Helper()
	server, schema := need(t, Variable), Name()
	Exec(t, server, "CREATE SCHEMA "+schema)
	return Edit(t, server, func(u *url.URL) {
		query := u.Query()
		query.Set("search_path", schema)
		u.RawQuery = query.Encode()
	})
}

// Pooled returns the URL of a new database behind PgBouncer in transaction mode, or skips the test.
func Pooled(t testing.TB) string {
	t.Helper()
	pooler, database := need(t, "TEST_PGBOUNCER_URL"), Name()
	Exec(t, need(t, Variable), "CREATE DATABASE "+database)
	return Edit(t, pooler, func(u *url.URL) { u.Path = database })
}

// Both runs a test on each database.
func Both(t *testing.T, test func(t *testing.T, address string)) {
	t.Run("sqlite", func(t *testing.T) { test(t, SQLite(t)) })
	t.Run("postgres", func(t *testing.T) { test(t, Postgres(t)) })
}
