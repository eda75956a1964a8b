package store

import (
	"context"
	"errors"
)

// SQLite overwrites deleted rows (secure_delete), but older copies of them remain in the write-ahead log, and in the
// unused parts of pages from which they were moved. The file's user_version is 0 while it may have such copies.

func (c *conn) markUnerased() {
	if !c.postgres {
		c.exec(`PRAGMA user_version = 0`)
	}
}

// Truncate empties the write-ahead log of an SQLite store. It fails if another program is reading the database.
func (s *Store) Truncate(ctx context.Context) error {
	if s.driver != sqlite {
		return nil
	}
	db, err := s.write.Conn(ctx)
	if err != nil {
		return err
	}
	defer db.Close()
	// The checkpoint holds the write lock while it waits for readers. With a context that can end, the driver would
	// wait on a Go timer, which never fires in virtual time while another connection waits for that lock inside SQLite.
	ctx = context.WithoutCancel(ctx)
	var busy bool
	c := &conn{ctx: ctx, db: db}
	c.exec(`PRAGMA busy_timeout = 250`) // writers wait meanwhile
	if c.row(`PRAGMA wal_checkpoint(TRUNCATE)`, nil, &busy, new(int), new(int)); busy {
		c.fail(errors.New("the database is being read"))
	}
	_, err = db.ExecContext(ctx, `PRAGMA busy_timeout = 5000`)
	return errors.Join(c.err, err)
}

// Erase rebuilds the file of an SQLite store if a player has been deleted since the last time, so that nothing of them
// can be read from it. Writers wait for as long as it takes to copy the file.
func (s *Store) Erase(ctx context.Context) error {
	if s.driver != sqlite {
		return nil
	}
	db, err := s.write.Conn(ctx)
	if err != nil {
		return err
	}
	var erased bool
	c := &conn{ctx: ctx, db: db}
	if c.row(`PRAGMA user_version`, nil, &erased); !erased {
		c.exec(`VACUUM`)
		c.exec(`PRAGMA user_version = 1`)
	}
	if err = errors.Join(c.err, db.Close()); err != nil {
		return err
	}
	return s.Truncate(ctx)
}
