package listener

import (
	"container/list"
	"crypto/tls"
	"log/slog"
	"net"
	"net/http"
	"net/netip"
	"sync"
	"time"
)

// Limiter bounds the connections of the player listener that are not WebSockets, or not yet. A client that opens many and sends nothing must not use
// up the process's file descriptors, which operators and players need. When all are in use, the connection that has
// been idle longest makes room for a new one, or else the oldest long poll: its client repeats it, while the new
// connection may be that of a player with a seat. It locks itself.
type Limiter struct {
	most, each int                   // connections in all, and of one network; static
	exempt     func(netip.Addr) bool // says whether an address speaks for many, as proxies do; static
	log        *slog.Logger          // static

	mu      sync.Mutex // guards the following
	from    map[net.Conn]netip.Addr
	count   map[netip.Addr]int         // by network
	idle    list.List                  // of tracked, between two requests, oldest first
	polling list.List                  // likewise, in a request with the parameter wait, or for server-sent events
	places  map[net.Conn]*list.Element // in either
	refused uint64
	said    time.Time // when that was logged last
}

const (
	idleShare = 2   // one of so many files is for these connections
	eachShare = 4   // and one of so many of them for one network
	manyFiles = 1e5 // where the system does not say how many there are
	leastEach = 32  // a browser opens six
	complain  = time.Minute
	longPoll  = 2 * time.Second // from which a poll may be closed
)

type tracked struct {
	conn  net.Conn
	since time.Time
}

// NewLimiter makes one for a process that may have so many files open; 0 is not known. exempt says which addresses may hold all that is free.
func NewLimiter(files uint64, exempt func(netip.Addr) bool, log *slog.Logger) *Limiter {
	if files == 0 || files > manyFiles {
		files = manyFiles
	}
	most := int(files / idleShare)
	return &Limiter{
		most: most, each: max(leastEach, most/eachShare), exempt: exempt, log: log,
		from: map[net.Conn]netip.Addr{}, count: map[netip.Addr]int{}, places: map[net.Conn]*list.Element{},
	}
}

// State is the ConnState of the listener's server.
func (l *Limiter) State(conn net.Conn, s http.ConnState) {
	switch s {
	case http.StateNew:
		l.makeRoom()
		if !l.enter(conn) {
			_ = conn.Close() // net/http notices, and is done with it
		}
	case http.StateIdle:
		l.track(conn, &l.idle)
	case http.StateActive:
		l.track(conn, nil)
	case http.StateHijacked, http.StateClosed:
		l.leave(conn)
	}
}

// Request notes what a connection has asked for.
func (l *Limiter) Request(conn net.Conn, r *http.Request) {
	if r.URL.Query().Has("wait") || r.Header.Get("Accept") == "text/event-stream" {
		l.track(conn, &l.polling)
	}
}

// track moves a connection to the end of a list, or with nil out of both.
func (l *Limiter) track(conn net.Conn, to *list.List) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if e := l.places[conn]; e != nil {
		l.idle.Remove(e) // which ignores an element of another list
		l.polling.Remove(e)
		delete(l.places, conn)
	}
	if _, counted := l.from[conn]; counted && to != nil {
		l.places[conn] = to.PushBack(tracked{conn, time.Now()})
	}
}

// makeRoom closes a connection if the limit is reached.
func (l *Limiter) makeRoom() {
	var conn net.Conn
	l.mu.Lock()
	switch oldest := l.polling.Front(); {
	case len(l.from) < l.most:
	case l.idle.Len() > 0:
		conn = l.idle.Front().Value.(tracked).conn
	case oldest != nil && time.Since(oldest.Value.(tracked).since) >= longPoll:
		conn = oldest.Value.(tracked).conn
		l.refused++
	}
	l.mu.Unlock()
	if conn == nil {
		return
	}
	l.leave(conn)
	if secure, ok := conn.(*tls.Conn); ok {
		conn = secure.NetConn() // writing the TLS alert could block the accept loop
	}
	_ = conn.Close()
}

func (l *Limiter) enter(conn net.Conn) bool {
	a, _ := netip.ParseAddrPort(conn.RemoteAddr().String())
	addr := a.Addr().Unmap().WithZone("")
	network := addr
	if p, err := addr.Prefix(56); err == nil && addr.Is6() { // what a household has
		network = p.Addr()
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(l.from) < l.most && (l.count[network] < l.each || l.exempt(addr)) {
		l.from[conn] = network
		l.count[network]++
		return true
	}
	l.refused++
	if now := time.Now(); now.Sub(l.said) >= complain {
		l.said = now
		l.log.Warn("unauthenticated connection limit reached",
			"from", network, "of_it", l.count[network], "all", len(l.from), "refused", l.refused)
	}
	return false
}

func (l *Limiter) leave(conn net.Conn) {
	l.track(conn, nil)
	l.mu.Lock()
	defer l.mu.Unlock()
	network, ok := l.from[conn]
	if !ok {
		return
	}
	delete(l.from, conn)
	if l.count[network]--; l.count[network] == 0 {
		delete(l.count, network)
	}
}

// Refused is how many connections were refused, or closed during a poll.
func (l *Limiter) Refused() uint64 {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.refused
}
