// Package autotls obtains and renews a listener's certificate from an ACME certificate authority (RFC 8555). It proves
// control of the names with the tls-alpn-01 challenge (RFC 8737), so the CA has to reach the listener on port 443.
//
// It uses package acme rather than autocert, which orders during a player's handshake, does not report failed renewals
// and drops the CA's reason for a failed challenge.
package autotls

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/crypto/acme"
)

// Retries after a failed order. Let's Encrypt allows five failed validations per hour.
const (
	firstRetry = 2 * time.Minute
	lastRetry  = time.Hour
)

// Manager keeps one certificate for a list of names. All methods may be called from any goroutine.
type Manager struct {
	cfg    Config
	store  store
	client *acme.Client

	current     atomic.Pointer[tls.Certificate] // nil until there is one
	placeholder *tls.Certificate                // self-signed; lets health checks and bots in until then
	challenges  sync.Map                        // name -> *tls.Certificate, while the CA validates it
	problem     atomic.Value                    // string; see Problem
}

// Open loads or creates the account key, and loads the stored certificate. It does not contact the CA; Run does.
func Open(cfg Config) (*Manager, error) {
	cfg, err := cfg.normalize()
	if err != nil {
		return nil, err
	}
	m := &Manager{cfg: cfg}
	if m.store, err = openStore(cfg); err != nil {
		return nil, err
	}
	key, err := m.store.accountKey()
	if err != nil {
		return nil, err
	}
	m.client = newClient(cfg.Directory, key)
	if m.placeholder, err = selfSigned(); err != nil {
		return nil, err
	}
	switch cert, err := m.store.load(); {
	case err == nil:
		m.current.Store(cert)
	case !errors.Is(err, fs.ErrNotExist):
		cfg.Log.Warn("stored certificate is unreadable, ordering a new one", "err", err)
	}
	return m, nil
}

// TLS returns the configuration for the listener.
func (m *Manager) TLS() *tls.Config {
	return &tls.Config{
		MinVersion: tls.VersionTLS12,
		GetCertificate: func(*tls.ClientHelloInfo) (*tls.Certificate, error) {
			if cert := m.current.Load(); cert != nil {
				return cert, nil
			}
			return m.placeholder, nil
		},
		GetConfigForClient: func(hello *tls.ClientHelloInfo) (*tls.Config, error) {
			if !slices.Equal(hello.SupportedProtos, []string{acme.ALPNProto}) {
				return nil, nil
			}
			cert, ok := m.challenges.Load(hello.ServerName)
			if !ok {
				return nil, fmt.Errorf("no ACME challenge is pending for %q", hello.ServerName)
			}
			return &tls.Config{
				MinVersion: tls.VersionTLS12, NextProtos: []string{acme.ALPNProto},
				Certificates: []tls.Certificate{*cert.(*tls.Certificate)},
			}, nil
		},
	}
}

// Leaf returns the certificate that is served; nil until there is one.
func (m *Manager) Leaf() *x509.Certificate {
	if cert := m.current.Load(); cert != nil {
		return cert.Leaf
	}
	return nil
}

// Missing reports whether there is no certificate, or only one that has expired.
func (m *Manager) Missing() bool {
	leaf := m.Leaf()
	return leaf == nil || time.Now().After(leaf.NotAfter)
}

// Problem says why the last order failed; "" if it did not.
func (m *Manager) Problem() string {
	text, _ := m.problem.Load().(string)
	return text
}

// Run orders a certificate whenever one is due, until ctx ends. The listener must be accepting connections.
func (m *Manager) Run(ctx context.Context) {
	defer m.client.HTTPClient.CloseIdleConnections()
	m.run(ctx, m.order)
}

func (m *Manager) run(ctx context.Context, order func(context.Context) (*tls.Certificate, error)) {
	log := m.cfg.Log.With("domains", m.cfg.Domains)
	next := m.due()
	if until := m.store.loadWait(m.cfg.Domains); until.After(next) && time.Now().Before(until) {
		next = until
		m.problem.Store("the certificate authority's rate limit lasts until " + until.UTC().Format(time.RFC3339))
		log.Warn("not ordering a certificate until the CA's rate limit is over", "until", until, "file", m.store.wait)
	}
	for retry := firstRetry; sleepUntil(ctx, next); {
		log.Info("ordering a certificate", "ca", m.cfg.Directory)
		cert, err := order(ctx)
		if ctx.Err() != nil {
			return
		}
		if err != nil {
			wait := max(retry, retryAfter(err))
			next, retry = time.Now().Add(wait), min(2*retry, lastRetry)
			m.logFailure(log, err, wait)
			m.problem.Store(err.Error())
			if asked := retryAfter(err); asked > 0 { // other failures are retried at a restart, which may follow a fix
				if err := m.store.saveWait(m.cfg.Domains, time.Now().Add(asked)); err != nil {
					log.Error("cannot store the CA's rate limit; a restart will order again", "err", err)
				}
			}
			continue
		}
		if err := m.store.save(cert); err != nil {
			log.Error("cannot store the certificate; a restart will order another", "err", err)
		}
		m.current.Store(cert)
		m.problem.Store("")
		log.Info("certificate issued", "expires", cert.Leaf.NotAfter)
		next, retry = m.due(), firstRetry
		if earliest := time.Now().Add(lifetime(cert.Leaf) / 3); next.Before(earliest) {
			next = earliest // a wrong clock must not exhaust the CA's rate limit
		}
	}
}

// due returns when to order: after two thirds of the certificate's lifetime, or at once if it lacks a name.
func (m *Manager) due() time.Time {
	cert := m.current.Load()
	if cert == nil {
		return time.Time{}
	}
	for _, name := range m.cfg.Domains {
		if cert.Leaf.VerifyHostname(name) != nil {
			return time.Time{}
		}
	}
	return cert.Leaf.NotAfter.Add(-lifetime(cert.Leaf) / 3)
}

func lifetime(c *x509.Certificate) time.Duration { return c.NotAfter.Sub(c.NotBefore) }

func (m *Manager) logFailure(log *slog.Logger, err error, wait time.Duration) {
	attrs := []any{"err", err, "retry_in", wait}
	if errors.As(err, new(*acme.AuthorizationError)) {
		attrs = append(attrs, "fix", "point the domain's A and AAAA records at this machine and open TCP port 443")
	}
	if cert := m.current.Load(); cert != nil && time.Now().Before(cert.Leaf.NotAfter) {
		log.Error("certificate renewal failed", append(attrs, "expires", cert.Leaf.NotAfter)...)
		return
	}
	log.Error("cannot obtain a certificate; browsers cannot connect", attrs...)
}

// retryAfter returns how long a CA that has hit a rate limit asks to wait.
func retryAfter(err error) (wait time.Duration) {
	if problem := (*acme.Error)(nil); errors.As(err, &problem) {
		wait, _ = acme.RateLimit(problem)
	}
	return wait
}

// sleepUntil reports whether t came before the end of ctx. It reads the clock every hour, because timers stand still
// while a machine is suspended.
func sleepUntil(ctx context.Context, t time.Time) bool {
	for time.Now().Before(t) {
		select {
		case <-ctx.Done():
			return false
		case <-time.After(min(time.Until(t), time.Hour)):
		}
	}
	return ctx.Err() == nil
}
