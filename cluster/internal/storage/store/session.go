package store

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"fmt"
	"strings"
	"time"
)

// Prepared statements nearly double the rate of writes to a nearby PostgreSQL. But they break behind a transaction
// pooler, and preparing one costs a round trip. So a connection uses them only if it leads straight to the server, and
// prepares at most one statement each time that it is taken from the pool. SQLite's connection for writes gains as
// much.
//
// pgx pings a connection that has been idle for a second, before it is used again. To a distant server that would
// double the time of a query, so such a connection only looks whether the server has closed it.

const (
	prepareAfter  = 3   // uses of a statement on one connection
	maxStatements = 256 // that a connection keeps track of; others are never prepared

	nearby = 20 * time.Millisecond // if no statement is faster, preparing and pinging cost more than they save
)

// connector opens sessions with PostgreSQL.
type connector struct {
	driver.Connector
	prepare bool
}

func newConnector(t target) (*connector, error) {
	db, err := sql.Open(t.driver, t.source) // only to find the driver
	if err != nil {
		return nil, hideURL(err)
	}
	defer db.Close()
	d, ok := db.Driver().(driver.DriverContext)
	if !ok {
		return nil, fmt.Errorf("the driver %q is not that of %s", t.driver, imports[t.driver])
	}
	c, err := d.OpenConnector(t.source)
	return &connector{c, t.prepare}, hideURL(err)
}

// hideURL removes the URL from the driver's error about it.
func hideURL(err error) error {
	if err != nil && strings.HasPrefix(err.Error(), "cannot parse `") {
		_, cause, _ := strings.Cut(err.Error(), "`: ")
		return errors.New("invalid URL: " + cause)
	}
	return err
}

// Connect implements driver.Connector.
func (c *connector) Connect(ctx context.Context) (driver.Conn, error) {
	opened, err := c.Connector.Connect(ctx)
	if err != nil && strings.Contains(err.Error(), "unsupported startup parameter") {
		return nil, fmt.Errorf("%w; the pooler does not pass this setting on: use ALTER ROLE ... SET instead", err)
	} else if err != nil {
		return nil, hideURL(err)
	}
	full, ok := opened.(driverConn)
	s := &session{driverConn: full, pg: unwrap(opened), reset: time.Now()}
	if !ok || s.pg == nil {
		return opened, nil // a wrapper hides pgx, so there are no prepared statements and no pipelines
	}
	if !c.prepare {
		return s, nil
	}
	// A pooler announces a process id of its own making, because it has to route cancellations.
	result, err := s.ExecContext(ctx, fmt.Sprintf(`SELECT 1 WHERE pg_backend_pid() = %d`, s.pg.PID()), nil)
	if err != nil {
		_ = opened.Close() // the first error counts
		return nil, err
	}
	if direct, _ := result.RowsAffected(); direct == 1 {
		s.statements = map[string]*statement{}
	}
	return s, nil
}

type driverConn interface {
	driver.Conn
	driver.ConnPrepareContext
	driver.ExecerContext
	driver.QueryerContext
	driver.SessionResetter
}

// fileConnector opens sessions with SQLite.
type fileConnector struct {
	driver driver.Driver
	source string
}

func (c fileConnector) Driver() driver.Driver { return c.driver }

func (c fileConnector) Connect(context.Context) (driver.Conn, error) {
	opened, err := c.driver.Open(c.source)
	if full, ok := opened.(driverConn); ok && err == nil {
		return &session{driverConn: full, statements: map[string]*statement{}}, nil
	}
	return opened, err
}

// session is a connection. Package sql uses it from one goroutine at a time.
type session struct {
	driverConn
	pg         *pgxConn              // nil for SQLite
	statements map[string]*statement // by their text; nil if none may be prepared
	mayPrepare bool
	near       bool      // a statement has taken less than nearby
	reset      time.Time // when it was opened, or last taken from the pool
}

type statement struct {
	uses     int
	prepared preparedStatement
}

type preparedStatement interface {
	Close() error
	driver.StmtExecContext
	driver.StmtQueryContext
}

func (s *session) Close() error {
	if s.pg == nil { // SQLite keeps its file open for its statements; those of PostgreSQL end with the connection
		for _, x := range s.statements {
			if x.prepared != nil {
				_ = x.prepared.Close() // it repeats the error of its last use
			}
		}
	}
	return s.driverConn.Close()
}

func (s *session) IsValid() bool {
	v, ok := s.driverConn.(driver.Validator)
	return !ok || v.IsValid()
}

// pingAfter is the idle time from which a distant connection is worth the round trip of the driver's ping. Only that
// finds a server that has vanished.
const pingAfter = 30 * time.Second

func (s *session) ResetSession(ctx context.Context) error {
	idle := time.Since(s.reset)
	s.mayPrepare, s.reset = true, time.Now()
	if s.near || s.pg == nil || idle > pingAfter {
		return s.driverConn.ResetSession(ctx)
	}
	if s.pg.IsClosed() || s.pg.TxStatus() != 'I' || s.pg.CheckConn() != nil {
		return driver.ErrBadConn
	}
	return nil
}

// prepared returns nil for a statement that is to be sent as text.
func (s *session) prepared(ctx context.Context, query string, args int) (preparedStatement, error) {
	x := s.statements[query]
	if x == nil {
		if args > 0 && s.statements != nil && len(s.statements) < maxStatements {
			s.statements[query] = &statement{uses: 1}
		}
		return nil, nil
	}
	if x.uses++; x.prepared == nil && x.uses > prepareAfter && s.mayPrepare && (s.near || s.pg == nil) {
		stmt, err := s.PrepareContext(ctx, query)
		if err != nil {
			return nil, err
		}
		x.prepared, _ = stmt.(preparedStatement)
		s.mayPrepare = false
	}
	return x.prepared, nil
}

func (s *session) ExecContext(ctx context.Context, query string, args []driver.NamedValue) (driver.Result, error) {
	switch stmt, err := s.prepared(ctx, query, len(args)); {
	case err != nil:
		return nil, err
	case stmt != nil:
		return stmt.ExecContext(ctx, args)
	}
	began := time.Now()
	result, err := s.driverConn.ExecContext(ctx, query, args)
	s.near = s.near || err == nil && time.Since(began) < nearby
	return result, err
}

func (s *session) QueryContext(ctx context.Context, query string, args []driver.NamedValue) (driver.Rows, error) {
	switch stmt, err := s.prepared(ctx, query, len(args)); {
	case err != nil:
		return nil, err
	case stmt != nil:
		return stmt.QueryContext(ctx, args)
	}
	began := time.Now()
	rows, err := s.driverConn.QueryContext(ctx, query, args)
	s.near = s.near || err == nil && time.Since(began) < nearby
	return rows, err
}

// pipeline is that of pgxConn, which finds a prepared statement by its text.
func (s *session) pipeline(ctx context.Context, list []request) error {
	for _, r := range list {
		if _, err := s.prepared(ctx, r.query, len(r.args)); err != nil {
			return err
		}
	}
	began := time.Now()
	err := s.pg.pipeline(ctx, list)
	s.near = s.near || err == nil && time.Since(began) < nearby
	return err
}
