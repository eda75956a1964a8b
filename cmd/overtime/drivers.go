//go:build !nostore

package main

// The database drivers take about as long to compile as everything else, so make run leaves them out.
import (
	_ "github.com/jackc/pgx/v5/stdlib"
	_ "modernc.org/sqlite"
)
