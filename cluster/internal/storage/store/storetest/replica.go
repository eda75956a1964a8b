package storetest

import (
	"fmt"
	"math/rand/v2"
	"net/url"
	"os/exec"
	"testing"
)

// Server is a PostgreSQL server of a single test.
type Server struct {
	URL  string
	Host string // with the port

	t    testing.TB
	dir  string
	port int
}

// Replicated starts a primary and a streaming replica, or skips the test.
func Replicated(t testing.TB) (primary, replica *Server) {
	primary, replica = newServer(t), newServer(t)
	primary.start(nil)
	replica.start(primary)
	return primary, replica
}

func newServer(t testing.TB) *Server {
	s := &Server{t: t, dir: Name()}
	check(t, s.run("cp", "-R", "template", s.dir))
	t.Cleanup(func() {
		_ = s.run("pg_ctl", "-D", s.dir, "-m", "immediate", "stop") // it may not have started
		check(t, s.run("rm", "-r", s.dir))
	})
	return s
}

func (s *Server) run(args ...string) error {
	if out, err := exec.Command(need(s.t, "TEST_POSTGRES_RUN"), args...).CombinedOutput(); err != nil {
		return fmt.Errorf("%s: %w: %s", args[0], err, out)
	}
	return nil
}

// start starts the server, as a replica if there is a primary. Its first start finds a port below the ephemeral ones.
func (s *Server) start(primary *Server) {
	options := "-c shared_buffers=8MB -c wal_keep_size=64MB"
	if primary != nil {
		check(s.t, s.run("touch", s.dir+"/standby.signal"))
		options += " -c primary_conninfo='" + primary.URL + "'"
	}
	for attempt := 1; ; attempt++ {
		if s.URL == "" {
			s.port = 15000 + rand.IntN(15000)
		}
		err := s.run("pg_ctl", "-D", s.dir, "-l", s.dir+"/log", "-o", fmt.Sprint(options, " -p ", s.port), "-w",
			"start")
		if err == nil || attempt == 5 {
			check(s.t, err)
			break
		}
	}
	s.Host = fmt.Sprint("127.0.0.1:", s.port)
	s.URL = Edit(s.t, need(s.t, Variable), func(u *url.URL) { u.Host = s.Host })
}

// SwitchOver stops the primary s, promotes its replica, and starts s again as the replica of that one.
func (s *Server) SwitchOver(replica *Server) {
	Exec(s.t, s.URL, `DO $$ BEGIN
		WHILE NOT EXISTS (SELECT FROM pg_stat_replication WHERE state = 'streaming') LOOP
			PERFORM pg_sleep(0.05), pg_stat_clear_snapshot();
		END LOOP;
	END $$`) // a primary that stops waits only for replicas that are connected
	check(s.t, s.run("pg_ctl", "-D", s.dir, "-m", "fast", "-w", "stop"))
	check(s.t, s.run("pg_ctl", "-D", replica.dir, "-w", "promote"))
	s.start(replica)
}
