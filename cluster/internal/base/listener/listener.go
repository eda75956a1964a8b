// Package listener has the HTTP listeners of a node, with or without TLS. Each has the time limits that its clients need, so that one that is
// silent, or sends its request byte by byte, does not hold a connection for long.
package listener

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"net"
	"net/http"
	"runtime"
	"runtime/debug"
	"time"

	"github.com/overtime-server/overtime/netcode"
)

// Limits of the HTTP listeners. A client that is silent or drips its handshake is gone after readHeader; with TLS there
// are two handshakes, with readHeaderTLS for each.
const (
	readHeader    = 5 * time.Second
	readHeaderTLS = 2900 * time.Millisecond
	readBody      = 10 * time.Second // headers included
	answerTime    = time.Minute      // half of it for a long poll; connections to /v1/play have limits of their own
	longProfile   = 5 * time.Minute
	MaxHeader     = 32 << 10 // bytes, with room for the cookies of a whole domain; net/http adds 4 KiB

	// A load balancer must be the one that closes an idle connection, or it answers a request that crosses the close
	// with 502. Their timeouts range from 60 s (AWS, nginx) over 600 s (Google Cloud) to 900 s (Cloudflare).
	keepAlive = 920 * time.Second
)

// Listener is a listener with its HTTP server.
type Listener struct {
	Addr net.Addr
	TLS  bool

	name string
	ln   net.Listener
	srv  *http.Server
}

// Open listens with listen, which is net.Listen or does what it does. Nothing is accepted before Serve. name is for errors.
func Open(listen func(network, addr string) (net.Listener, error), name, addr string) (*Listener, error) {
	ln, err := listen("tcp", addr)
	if errors.Is(err, fs.ErrPermission) && runtime.GOOS == "linux" {
		err = fmt.Errorf("%w (ports below 1024 need CAP_NET_BIND_SERVICE: use AmbientCapabilities in a systemd unit, "+
			"or sudo setcap cap_net_bind_service=+ep PROGRAM)", err)
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	return &Listener{Addr: ln.Addr(), name: name, ln: ln}, nil
}

// ForNodes makes it the listener for other nodes, which proves who they are with t.
func (l *Listener) ForNodes(h http.Handler, t *tls.Config, log *slog.Logger) {
	conn := netcode.DefaultConnConfig()
	l.TLS, l.ln, l.srv = true, netcode.WrapNodeListener(l.ln, &conn, t), newServer(h, log)
}

// Handler is what it serves.
func (l *Listener) Handler() http.Handler { return l.srv.Handler }

// ForPlayers gives it what the player listener needs: a wrapped listener, so that connections can be switched to
// writes that never block, and TLS where there is a certificate.
func (l *Listener) ForPlayers(h http.Handler, t *tls.Config, log *slog.Logger) {
	conn := netcode.DefaultConnConfig()
	l.TLS = t != nil
	l.ln = netcode.WrapListener(l.ln, &conn, t)
	l.srv = newServer(h, log)
	l.srv.WriteTimeout = answerTime
	if l.TLS {
		l.srv.ReadHeaderTimeout = readHeaderTLS
	}
}

// Limit puts its connections under a Limiter. Call it before Serve.
func (l *Listener) Limit(by *Limiter) {
	type connKey struct{}
	next := l.srv.Handler
	l.srv.ConnState = by.State
	l.srv.ConnContext = func(ctx context.Context, c net.Conn) context.Context {
		return context.WithValue(ctx, connKey{}, c)
	}
	l.srv.Handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if conn, ok := r.Context().Value(connKey{}).(net.Conn); ok {
			by.Request(conn, r)
		}
		next.ServeHTTP(w, r)
	})
}

// ForOperators gives it what the admin listener needs, and TLS where there is a certificate. The limit for requests is long, since net/http cancels
// what still runs when it is over: a CPU profile takes as long as it was asked for. It moves the limit for its answer by itself.
func (l *Listener) ForOperators(h http.Handler, t *tls.Config, log *slog.Logger) {
	l.srv = newServer(h, log)
	l.srv.ReadTimeout, l.srv.WriteTimeout = longProfile, answerTime
	if l.TLS = t != nil; l.TLS {
		l.ln = tls.NewListener(l.ln, t)
	}
}

func newServer(h http.Handler, log *slog.Logger) *http.Server {
	return &http.Server{
		Handler:           recovered(h, log),
		ReadHeaderTimeout: readHeader,
		ReadTimeout:       readBody,
		IdleTimeout:       keepAlive,
		MaxHeaderBytes:    MaxHeader,
		TLSNextProto:      map[string]func(*http.Server, *tls.Conn, http.Handler){}, // no HTTP/2: it has no upgrade
		ErrorLog:          slog.NewLogLogger(log.Handler(), slog.LevelDebug),        // what clients do wrong is not the operator's business
	}
}

// Serve accepts until Close.
func (l *Listener) Serve() error {
	if err := l.srv.Serve(l.ln); !errors.Is(err, http.ErrServerClosed) {
		return fmt.Errorf("%s: %w", l.name, err)
	}
	return nil
}

// Close ends the listener and what is left of its connections.
func (l *Listener) Close() {
	if l.srv != nil {
		_ = l.srv.Close() // closing twice is no harm
	}
	_ = l.ln.Close()
}

// recovered answers 500 where a handler panics, and says so in the log.
func recovered(next http.Handler, log *slog.Logger) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		defer func() {
			switch p := recover(); p {
			case nil:
			case http.ErrAbortHandler:
				panic(p) // net/http drops the connection, and expects this
			default:
				log.Error("request handler panicked", "path", r.URL.Path, "panic", p, "stack", string(debug.Stack()))
				w.WriteHeader(http.StatusInternalServerError)
			}
		}()
		next.ServeHTTP(w, r)
	})
}
