package client

import (
	"context"
	"net"
	"sync"
	"time"
)

// spare is a TCP connection that was made while the current connection was silent, for the next attempt to use.
type spare struct {
	mu   sync.Mutex // guards the following
	addr string
	conn net.Conn
}

// spareLife is how long such a connection waits to be used.
const spareLife = time.Second

// put keeps a connection for spareLife. It returns false if there is one already.
func (s *spare) put(addr string, conn net.Conn) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.conn != nil {
		return false
	}
	s.addr, s.conn = addr, conn
	time.AfterFunc(spareLife, func() {
		if unused := s.take(addr); unused != nil {
			unused.Close()
		}
	})
	return true
}

// take returns the connection to an address, or nil.
func (s *spare) take(addr string) (conn net.Conn) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.addr == addr {
		conn, s.conn = s.conn, nil
	}
	return conn
}

// replace gives a silent connection up as soon as another one can be made, unless it speaks before. If the whole
// network is away for a moment, the old connection is the quickest way back.
func (l *link) replace() {
	d := &l.dog
	heard := d.heard.Load()
	for _, addr := range *d.others.Load() {
		u, err := parse(addr)
		if err != nil {
			continue
		}
		go func() { // ends with d.ctx, or after DialTimeout
			ctx, cancel := context.WithTimeout(d.ctx, l.c.cfg.DialTimeout)
			defer cancel()
			conn, err := l.c.cfg.Dial(ctx, "tcp", hostPort(u))
			switch {
			case err != nil:
			case d.heard.Load() != heard || d.off.Load() || !l.c.spare.put(addr, conn):
				conn.Close()
			default:
				l.giveUp()
			}
		}()
	}
}
