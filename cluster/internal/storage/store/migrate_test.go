package store

import (
	"database/sql"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/storage/store/storetest"
)

// A transaction stands for the vacuum. It has the same lock, and gives it up when an autovacuum would be canceled.
func TestMigrationOutwaitsAnAutovacuum(t *testing.T) {
	if testing.Short() {
		t.Skip("takes seconds: make test-long")
	}
	address := storetest.Postgres(t)
	node := openUnconfirmed(t, address)
	db, err := sql.Open(postgres, address)
	check(t, err)
	defer db.Close()
	vacuum := func(table string) *sql.Tx {
		tx, err := db.Begin()
		check(t, err)
		_, err = tx.Exec(`LOCK TABLE ` + table + ` IN SHARE UPDATE EXCLUSIVE MODE`)
		check(t, err)
		return tx
	}
	cancelable, endless := vacuum("overtime_players"), vacuum("overtime_bans") // the migration alters only the first
	defer cancelable.Rollback()
	defer endless.Rollback()

	owner, migrated := open(t, address), make(chan error, 1)
	go func() { migrated <- confirm(t, owner) }()
	for waited := false; !waited; time.Sleep(20 * time.Millisecond) {
		if len(migrated) > 0 {
			t.Fatalf("the migration has not waited: %v", <-migrated)
		}
		check(t, db.QueryRow(`SELECT COUNT(*) > 0 FROM pg_locks WHERE relation = 'overtime_players'::regclass
			AND clock_timestamp() - waitstart > current_setting('deadlock_timeout')::interval`).Scan(&waited))
	}
	check(t, node.Apply(t.Context(), duel("m", "a", "b"))) // if this waited behind the migration, that would time out
	check(t, cancelable.Rollback())
	check(t, <-migrated)
}
