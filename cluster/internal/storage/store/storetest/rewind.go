package storetest

import (
	"database/sql"
	"fmt"
	"strings"
	"testing"
)

// Mark notes what a database has now, and returns a function that takes it back to that in one transaction. To the
// nodes that use the database, that is a failover to a replica that lags, or a restore. The database must have its
// tables. Both work in virtual time.
func Mark(t testing.TB, address string) (rewind func()) {
	t.Helper()
	driver, begin, list := "pgx", `BEGIN ISOLATION LEVEL REPEATABLE READ`,
		`SELECT tablename::text FROM pg_tables WHERE schemaname = current_schema()`
	if !strings.HasPrefix(address, "postgres") {
		driver, begin, list = "sqlite", `BEGIN IMMEDIATE`, `SELECT name FROM sqlite_master WHERE type = 'table'`
		address += "?_pragma=busy_timeout(5000)"
	}
	var names []string
	tables := map[string][][]any{}
	transact(t, driver, address, begin, func(db *sql.DB) {
		for _, row := range query(t, db, list) {
			name := row[0].(string)
			names, tables[name] = append(names, name), query(t, db, `SELECT * FROM `+name)
		}
	})
	if driver == "pgx" {
		begin = `BEGIN; LOCK TABLE ` + strings.Join(names, ", ")
	}
	return func() {
		t.Helper()
		transact(t, driver, address, begin, func(db *sql.DB) {
			for _, name := range names {
				refill(t, db, name, tables[name])
			}
		})
	}
}

func transact(t testing.TB, driver, address, begin string, f func(*sql.DB)) {
	t.Helper()
	db, err := sql.Open(driver, address)
	check(t, err)
	defer db.Close()
	db.SetMaxOpenConns(1)
	_, err = db.Exec(begin)
	check(t, err)
	f(db)
	_, err = db.Exec(`COMMIT`)
	check(t, err)
}

func query(t testing.TB, db *sql.DB, text string) (all [][]any) {
	t.Helper()
	rows, err := db.Query(text)
	check(t, err)
	defer rows.Close()
	columns, err := rows.Columns()
	check(t, err)
	for rows.Next() {
		row, dest := make([]any, len(columns)), make([]any, len(columns))
		for i := range row {
			dest[i] = &row[i]
		}
		check(t, rows.Scan(dest...))
		for i, value := range row {
			if data, ok := value.([]byte); ok { // an empty one must not become NULL
				row[i] = append([]byte{}, data...)
			}
		}
		all = append(all, row)
	}
	check(t, rows.Err())
	return all
}

func refill(t testing.TB, db *sql.DB, table string, rows [][]any) {
	t.Helper()
	_, err := db.Exec(`DELETE FROM ` + table)
	check(t, err)
	for _, row := range rows {
		parameters := make([]string, len(row))
		for i := range row {
			parameters[i] = fmt.Sprint("$", i+1)
		}
		_, err := db.Exec(`INSERT INTO `+table+` VALUES (`+strings.Join(parameters, ", ")+`)`, row...)
		check(t, err)
	}
}
