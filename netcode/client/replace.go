package client

import (
	"context"
	"math/rand/v2"
	"net"
	"sync"
)

// spare hands a connection that was opened beside a silent one to the next attempt.
type spare struct {
	mu   sync.Mutex // guards the following
	link *link      // open, and without a hello so far
	old  net.Conn   // stays open until that attempt is decided, so that the game sees no disconnect
}

func (s *spare) put(l *link, old net.Conn) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.link, s.old = l, old
}

// address returns where the spare connection leads, or "" if there is none.
func (s *spare) address() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.link == nil {
		return ""
	}
	return s.link.addr
}

// close closes what has not been taken.
func (s *spare) close() {
	s.mu.Lock()
	l, old := s.link, s.old
	s.link, s.old = nil, nil
	s.mu.Unlock()
	if l != nil {
		l.raw.Close()
	}
	if old != nil {
		old.Close()
	}
}

// linkTo returns the spare connection if it leads to an address, and otherwise one that is yet to be dialled.
func (c *Client) linkTo(addr string) (l *link) {
	s := &c.spare
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.link == nil || s.link.addr != addr {
		return &link{c: c, addr: addr}
	}
	l, s.link = s.link, nil
	return l
}

// dialBeside opens connections beside a silent one, in place of those that are being opened. Called with dog.mu held.
func (l *link) dialBeside(addrs []string) {
	d := &l.dog
	d.stopDials()
	ctx, cancel := context.WithCancel(d.ctx)
	d.cancelDials = cancel
	for _, addr := range addrs {
		wait := backoff{raceWait, raceMost, rand.New(rand.NewPCG(l.c.cfg.Seed, uint64(l.c.now())))}
		go func() { // ends with ctx
			for try := 0; ctx.Err() == nil; try++ {
				next := &link{c: l.c, addr: addr, beside: true}
				if _, err := next.dial(ctx); err == nil {
					l.replace(ctx, next)
					return
				}
				sleep(ctx, raceWait+wait.wait(try))
			}
		}()
	}
}

// replace gives a silent connection up for one that has opened, unless it speaks before, which ends ctx. It takes the
// WebSocket handshake to show that the server runs: the kernel accepts TCP connections for a stalled one too.
func (l *link) replace(ctx context.Context, next *link) {
	d := &l.dog
	d.mu.Lock()
	grace := d.silence.grace()
	d.mu.Unlock()
	sleep(ctx, grace)
	d.mu.Lock()
	replaces := ctx.Err() == nil && !d.off.Swap(true)
	if replaces {
		l.c.spare.put(next, l.raw)
	}
	d.mu.Unlock()
	if !replaces {
		next.raw.Close()
		return
	}
	l.c.count.silences.Add(1)
	l.sock.retire()
}
