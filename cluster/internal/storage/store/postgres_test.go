package store

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"fmt"
	"net/url"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/storage/store/storetest"
)

func preparedStatements(t *testing.T, s *Store) (count int) {
	check(t, s.view(t.Context(), func(c *conn) { c.row(`SELECT COUNT(*) FROM pg_prepared_statements`, nil, &count) }))
	return count
}

// tracer wraps the driver, as libraries for tracing do.
type tracer struct{ driver.Connector }

func (c tracer) Connect(ctx context.Context) (driver.Conn, error) {
	opened, err := c.Connector.Connect(ctx)
	if err != nil {
		return nil, err
	}
	return struct{ driverConn }{opened.(driverConn)}, nil
}

func TestWrappedDriver(t *testing.T) {
	s := open(t, storetest.Postgres(t))
	c, err := newConnector(s.target)
	check(t, errors.Join(err, s.Close()))
	c.Connector = tracer{c.Connector}
	db := sql.OpenDB(c)
	s.read, s.write, s.probe = db, db, db

	check(t, s.Ping(t.Context()))
	check(t, s.Apply(t.Context(), duel("m", "a", "b")))
	if err := s.Apply(t.Context(), duel("m", "a", "b")); !errors.Is(err, ErrRepeat) {
		t.Errorf("a repeated write: %v", err)
	}
	x := &saver{T: t, s: s}
	x.save(x.seat(x.offer("n")), "saved", false, true)
	if wins := profile(t, s, "a").Scores["wins"]; wins != 1 {
		t.Errorf("%d wins", wins)
	}
}

func TestBehindAPooler(t *testing.T) {
	address := storetest.Pooled(t) + "&pgbouncer=true&schema=public"
	var repeats atomic.Int32
	var nodes sync.WaitGroup
	for range 3 {
		s := open(t, address)
		nodes.Go(func() {
			for i := range 20 {
				if err := s.Apply(t.Context(), duel(fmt.Sprint("m", i), "a", "b")); errors.Is(err, ErrRepeat) {
					repeats.Add(1)
				} else if err != nil {
					t.Error(err)
				}
			}
		})
	}
	nodes.Wait()
	if repeats.Load() != 40 {
		t.Errorf("%d of 60 writes were repeats", repeats.Load())
	}
	s := open(t, address)
	check(t, s.Ping(t.Context()))
	x := &saver{T: t, s: s}
	x.save(x.seat(x.offer("m")), "saved", false, true)
	if wins, prepared := profile(t, s, "a").Scores["wins"], preparedStatements(t, s); wins != 20 || prepared != 0 {
		t.Errorf("%d wins, %d prepared statements", wins, prepared)
	}
	for cause, wrong := range map[string]string{
		"authentication": storetest.Edit(t, address, func(u *url.URL) { u.User = url.UserPassword("overtime", "x") }),
		"ALTER ROLE":     address + "&schema=game",
	} {
		err := open(t, wrong).Ping(t.Context())
		if err == nil || Transient(err) || !strings.Contains(err.Error(), cause) {
			t.Errorf("%v; want a permanent error about %s", err, cause)
		}
	}
}

// Eleven round trips of 150 ms, and the 250 ms until a node collects a round, would be the 2 s that a round may take.
func TestRoundTripsOfARatedRound(t *testing.T) {
	network := storetest.NewProxy(t, storetest.Postgres(t))
	s := open(t, network.URL)
	check(t, s.TryWrite(t.Context()))
	for i := range 12 {
		r := ratedRound(i, 8)
		r.Scores = append(r.Scores, Score{"total", "p1", 1, false})
		before := network.Requests()
		check(t, s.Apply(t.Context(), r))
		if trips := network.Requests() - before; trips > 7 {
			t.Errorf("round %d took %d round trips", i, trips)
		}
	}
	if preparedStatements(t, s) == 0 {
		t.Error("a direct connection prepares no statements")
	}
}

func TestDistantConnectionsPrepareNothing(t *testing.T) {
	network := storetest.NewProxy(t, storetest.Postgres(t))
	network.SetRoundTrip(nearby)
	s := open(t, network.URL)
	for range prepareAfter + 2 {
		_, err := s.Name(t.Context(), "a")
		check(t, err)
	}
	if count := preparedStatements(t, s); count != 0 {
		t.Errorf("%d prepared statements", count)
	}
}

func TestTwoWritesToOneEntry(t *testing.T) {
	both(t, func(t *testing.T, s *Store) {
		check(t, s.Apply(t.Context(), &Result{Match: "m", Scores: []Score{{"b", "p", 5, false}, {"b", "p", 9, true}}}))
		if points := profile(t, s, "p").Scores["b"]; points != 9 {
			t.Errorf("%d points", points)
		}
	})
}

func TestRoleWithoutDDL(t *testing.T) {
	ctx, owner, role := t.Context(), storetest.Postgres(t), storetest.Name()
	storetest.Exec(t, owner, `CREATE ROLE `+role+` LOGIN PASSWORD 'a@b#c'`)
	address := strings.Replace(storetest.Edit(t, owner, func(u *url.URL) { u.User = nil }), "//", "//"+role+":a@b#c@",
		1)
	refused := func() {
		t.Helper()
		if err := open(t, address).Ping(ctx); err == nil || Transient(err) ||
			!strings.Contains(err.Error(), "migrate") {
			t.Errorf("%v; want advice to migrate", err)
		}
	}
	refused()
	if from, to, err := open(t, owner).Migrate(ctx, role, 0); err != nil || from != 0 || to != len(migrations) {
		t.Fatalf("from %d to %d, %v", from, to, err)
	}
	s := open(t, address)
	check(t, s.Ping(ctx))
	check(t, s.Apply(ctx, duel("m", "a", "b")))
	check(t, s.Delete(ctx, "a"))
	storetest.Exec(t, owner, `REVOKE DELETE ON overtime_bans FROM `+role)
	refused()
	if _, _, err := s.Migrate(ctx, role, 0); err == nil || !strings.Contains(err.Error(), "owner") {
		t.Errorf("the role grants privileges to itself: %v", err)
	}
}

func TestGrantToARoleWithAnotherSchema(t *testing.T) {
	owner, role := storetest.Postgres(t), storetest.Name()
	storetest.Exec(t, owner, `CREATE ROLE `+role+`; ALTER ROLE `+role+` SET search_path = game, "$user"`)
	if _, _, err := open(t, owner).Migrate(t.Context(), role, 0); err == nil ||
		!strings.Contains(err.Error(), "?schema=") {
		t.Errorf("%v; want advice on the schema", err)
	}
	_, _, err := open(t, strings.Replace(owner, "search_path=", "schema=", 1)).Migrate(t.Context(), role, 0)
	check(t, err)
}

func TestSchemaParameter(t *testing.T) {
	address := strings.Replace(storetest.Postgres(t), "search_path=", "schema=", 1)
	check(t, open(t, address).Ping(t.Context()))
	err := open(t, address+"&schema=missing").Ping(t.Context())
	if err == nil || !strings.Contains(err.Error(), "schema") {
		t.Errorf("a schema that does not exist: %v", err)
	}
}

func TestReadOnlyConnectionsAreDropped(t *testing.T) {
	ctx, s := t.Context(), open(t, storetest.Postgres(t))
	check(t, s.view(ctx, func(*conn) {
		check(t, s.view(ctx, func(c *conn) { c.exec(`SET default_transaction_read_only = on`) }))
	}))
	check(t, s.view(ctx, func(c *conn) { c.exec(`SET default_transaction_read_only = on`) }))
	if err := s.TryWrite(ctx); err == nil || !Transient(err) {
		t.Errorf("a write on a read-only connection: %v", err)
	}
	check(t, s.TryWrite(ctx))
}

func TestPingNoticesLostTablesAndPrivileges(t *testing.T) {
	ctx, owner, role := t.Context(), storetest.Postgres(t), storetest.Name()
	storetest.Exec(t, owner, `CREATE ROLE `+role+` LOGIN PASSWORD 'p'`)
	migrate := func() {
		_, _, err := open(t, owner).Migrate(ctx, role, 0)
		check(t, err)
	}
	migrate()
	limited := open(t, storetest.Edit(t, owner, func(u *url.URL) { u.User = url.UserPassword(role, "p") }))
	drop := `DROP VIEW overtime_migrations; DROP TABLE overtime_schema`
	for _, x := range tables {
		drop += ", " + x.name
	}
	for _, c := range []struct {
		s            *Store
		fault, cause string
	}{
		{limited, `REVOKE ALL ON overtime_saves FROM ` + role, "lacks SELECT on overtime_saves"},
		{limited, drop, "tables are gone"},
		{open(t, owner), drop, "tables are gone"}, // although it could create them
	} {
		check(t, c.s.Ping(ctx))
		storetest.Exec(t, owner, c.fault)
		for range 2 {
			if err := c.s.Ping(ctx); err == nil || !strings.Contains(err.Error(), c.cause) {
				t.Errorf("after %s: %v", c.fault, err)
			}
		}
		migrate()
		check(t, c.s.Ping(ctx))
		check(t, c.s.Apply(ctx, duel(storetest.Name(), "a", "b")))
	}
}

func TestRoundTripsOfAnEntry(t *testing.T) {
	network := storetest.NewProxy(t, storetest.Postgres(t))
	network.SetRoundTrip(nearby)
	ctx, s := t.Context(), open(t, network.URL)
	check(t, s.TryWrite(ctx))
	time.Sleep(1100 * time.Millisecond) // after which pgx would ping the connection
	takes := func(what string, want int, f func() error) {
		t.Helper()
		before := network.Requests()
		check(t, f())
		if trips := network.Requests() - before; trips > want {
			t.Errorf("%s took %d round trips, want %d", what, trips, want)
		}
	}
	x := &Save{Player: "a", Game: "g", Version: 1, Data: []byte("x")}
	takes("Enter", 2, func() (err error) {
		_, x.Lease, err = s.Enter(ctx, Entrant{Player: "a", Name: "Ada", Game: "g", Match: "m", Grants: true})
		return err
	})
	takes("Seat", 3, func() error { return s.Seat(ctx, "a", "g", x.Lease) })
	for _, what := range []string{"Save", "a repeated Save"} {
		takes(what, 1, func() error {
			_, err := s.Save(ctx, x, false)
			return err
		})
	}
	if got := profile(t, s, "a").Saves["g"]; string(got) != "x" {
		t.Errorf("the save is %q", got)
	}
	world := Lease{Match: newWorld("w").ID}
	takes("Hold", 2, func() (err error) {
		_, world.Lease, err = s.Hold(ctx, Entrant{Player: "a", Game: "g", Match: world.Match, Transferred: true})
		return err
	})
	takes("HasEnded", 1, func() error {
		_, err := s.HasEnded(ctx, "a", "g", world)
		return err
	})
	takes("a release", 2, func() error {
		_, err := s.Save(ctx, &Save{Player: "a", Game: "g", Lease: world.Lease, Version: 1, Held: true, Release: true},
			false)
		return err
	})
}

func TestDistantConnectionThatWasClosedIsNotUsed(t *testing.T) {
	network := storetest.NewProxy(t, storetest.Postgres(t))
	network.SetRoundTrip(nearby)
	s := open(t, network.URL)
	var err error
	for range 5 { // on a busy machine, the millisecond of pgx's check can pass before it reads
		check(t, s.TryWrite(t.Context()))
		network.SetDown(true)
		network.SetDown(false)
		if err = s.TryWrite(t.Context()); err == nil {
			return
		}
	}
	t.Error(err)
}

// The commit is sent together with the write that fails.
func TestAnIgnoredWriteCommitsNothing(t *testing.T) {
	ctx, address, world := t.Context(), storetest.Postgres(t), newWorld("w").ID
	s := open(t, address)
	_, lease, err := s.Enter(ctx, Entrant{Player: "a", Game: "g", Match: "m"})
	check(t, err)
	storetest.Exec(t, address, `CREATE FUNCTION lose() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NULL; END';
		CREATE TRIGGER lose BEFORE INSERT ON overtime_saves FOR EACH ROW EXECUTE FUNCTION lose()`)
	if _, _, err = s.Hold(ctx, Entrant{Player: "a", Game: "g", Match: world}); !errors.Is(err, errIgnored) {
		t.Errorf("Hold returns %v", err)
	}
	if h, err := s.Holders(ctx, "a", "g"); err != nil || len(h.Leases) != 1 || h.Leases[0].Lease != lease {
		t.Errorf("holders %v, %v; want the offer", h, err)
	}
}

// The read is sent together with the statement that waits for the lock.
func TestAnEntrySeesWhatWasCommittedWhileItWaited(t *testing.T) {
	ctx, s := t.Context(), open(t, storetest.Postgres(t))
	x := Entrant{Player: "a", Game: "g", Match: "m"}
	_, _, err := s.Enter(ctx, x)
	check(t, err)
	entered, held := make(chan error, 1), Lease{newWorld("w").ID, 1}
	check(t, s.update(ctx, func(c *conn) {
		c.assign(c.touchSave("a", "g"), held)
		go func() {
			_, _, err := s.Enter(ctx, x)
			entered <- err
		}()
		const blocks = `SELECT 1 FROM pg_locks WHERE NOT granted AND pg_backend_pid() = ANY(pg_blocking_pids(pid))`
		for !c.row(blocks, nil, new(int)) && c.err == nil && len(entered) == 0 {
			time.Sleep(time.Millisecond)
		}
	}))
	if err := <-entered; err != HeldError(held) {
		t.Errorf("Enter returns %v", err)
	}
}
