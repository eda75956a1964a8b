package autotls

import (
	"context"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"log/slog"
	"net/http"
	"os"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"golang.org/x/crypto/acme"
)

// These tests replace the CA by a function. The protocol is tested against Pebble, in .ci/acme.

const day = 24 * time.Hour

func config(t *testing.T) Config {
	return Config{
		Domains: []string{"Play.example.com."}, Data: t.TempDir(), Directory: "https://127.0.0.1/directory",
		Log: slog.New(slog.DiscardHandler),
	}
}

func open(t *testing.T, cfg Config) *Manager {
	t.Helper()
	m, err := Open(cfg)
	if err != nil {
		t.Fatal(err)
	}
	return m
}

// issue returns a certificate that is valid for 90 days.
func issue(from time.Time, names []string) (*tls.Certificate, error) {
	key, err := newKey()
	if err != nil {
		return nil, err
	}
	template := &x509.Certificate{DNSNames: names, NotBefore: from, NotAfter: from.Add(90 * day)}
	der, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	if err != nil {
		return nil, err
	}
	leaf, err := x509.ParseCertificate(der)
	return &tls.Certificate{Certificate: [][]byte{der}, PrivateKey: key, Leaf: leaf}, err
}

// runFor runs a manager in virtual time and returns when it ordered. The first orders fail with failures, and the CA's
// clock is off by skew.
func runFor(t *testing.T, m *Manager, d, skew time.Duration, failures ...error) (orders []time.Duration) {
	start := time.Now()
	ctx, cancel := context.WithTimeout(t.Context(), d)
	defer cancel()
	m.run(ctx, func(context.Context) (*tls.Certificate, error) {
		if orders = append(orders, time.Since(start)); len(orders) <= len(failures) {
			return nil, failures[len(orders)-1]
		}
		return issue(time.Now().Add(skew), m.cfg.Domains)
	})
	return orders
}

func TestSchedule(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		want := func(what string, got []time.Duration, want ...time.Duration) {
			t.Helper()
			if !slices.Equal(got, want) {
				t.Errorf("%s: orders after %v, want %v", what, got, want)
			}
		}
		cfg := config(t)
		want("first start", runFor(t, open(t, cfg), 130*day, 0), 0, 60*day, 120*day)
		want("restart", runFor(t, open(t, cfg), 51*day, 0), 50*day)
		cfg.Domains = append(cfg.Domains, "www.example.com")
		want("another name", runFor(t, open(t, cfg), day, 0), 0)
		if err := os.WriteFile(open(t, cfg).store.certificate, []byte("-----BEGIN"), 0o600); err != nil {
			t.Fatal(err)
		}
		want("damaged file", runFor(t, open(t, cfg), day, 0), 0)
		cfg.Directory += "-staging"
		want("another CA", runFor(t, open(t, cfg), day, 0), 0)
		want("wrong clock", runFor(t, open(t, config(t)), 40*day, -365*day), 0, 30*day)

		refused := &acme.AuthorizationError{}
		limited := fmt.Errorf("create order: %w", &acme.Error{
			ProblemType: "urn:ietf:params:acme:error:rateLimited", Header: http.Header{"Retry-After": {"7200"}},
		})
		want("failures", runFor(t, open(t, config(t)), day, 0, refused, refused, limited),
			0, 2*time.Minute, 6*time.Minute, 126*time.Minute)

		cfg = config(t)
		want("rate limit", runFor(t, open(t, cfg), time.Hour, 0, limited), 0)
		m := open(t, cfg)
		want("restart during the rate limit", runFor(t, m, time.Minute, 0))
		if !m.Missing() || !strings.Contains(m.Problem(), "rate limit") {
			t.Errorf("missing: %v, problem: %q", m.Missing(), m.Problem())
		}
		want("end of the rate limit", runFor(t, m, day, 0), 59*time.Minute)
		if m.Missing() || m.Problem() != "" {
			t.Errorf("missing: %v, problem: %q", m.Missing(), m.Problem())
		}
		cfg = config(t)
		runFor(t, open(t, cfg), time.Minute, 0, refused)
		want("restart after a fix", runFor(t, open(t, cfg), time.Minute, 0, limited), 0)
		cfg.Domains = append(cfg.Domains, "www.example.com")
		want("other names during the rate limit", runFor(t, open(t, cfg), time.Minute, 0), 0)
	})
}

func TestFailedRenewalKeepsTheCertificate(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var log strings.Builder
		cfg := config(t)
		cfg.Log = slog.New(slog.NewTextHandler(&log, nil))
		m := open(t, cfg)
		runFor(t, m, 60*day-time.Minute, 0)
		before := m.current.Load()
		runFor(t, m, 2*time.Minute, 0, os.ErrDeadlineExceeded)
		if now, _ := m.TLS().GetCertificate(nil); now != before || !strings.Contains(log.String(), "renewal failed") {
			t.Errorf("same certificate: %v; log: %s", now == before, &log)
		}
	})
}

func TestBadConfiguration(t *testing.T) {
	for want, change := range map[string]func(*Config){
		"without scheme":  func(c *Config) { c.Domains[0] = "https://play.example.com" },
		"not an IP":       func(c *Config) { c.Domains[0] = "192.0.2.1" },
		"wildcards":       func(c *Config) { c.Domains[0] = "*.example.com" },
		"xn--":            func(c *Config) { c.Domains[0] = "spiel.münchen.example" },
		"public DNS name": func(c *Config) { c.Domains[0] = "localhost" },
		"requires --data": func(c *Config) { c.Data = "" },
		"--acme-url":      func(c *Config) { c.Directory = "staging" },
		"--acme-email":    func(c *Config) { c.Email = "ops" },
		"delete it":       func(c *Config) { _ = os.WriteFile(open(t, *c).store.account, nil, 0o600) },
	} {
		cfg := config(t)
		change(&cfg)
		if _, err := Open(cfg); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("error %v, want one with %q", err, want)
		}
	}
}
