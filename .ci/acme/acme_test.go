// Package acme tests --domain against Pebble, the test CA of Let's Encrypt. Pebble and the DNS server that it asks run
// in the test's process, on loopback.
package acme

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/letsencrypt/pebble/v2/ca"
	"github.com/letsencrypt/pebble/v2/db"
	"github.com/letsencrypt/pebble/v2/va"
	"github.com/letsencrypt/pebble/v2/wfe"
	"github.com/miekg/dns"
)

const (
	domain   = "play.example.com" // the only name that resolves
	patience = time.Minute
)

var program string

func TestMain(m *testing.M) {
	if runtime.GOOS != "linux" {
		fmt.Println("skipped: only on Linux does SSL_CERT_FILE make a node trust Pebble")
		return
	}
	dir, err := os.MkdirTemp("", "overtime-acme")
	if err != nil {
		log.Fatal(err)
	}
	defer os.RemoveAll(dir)
	program = filepath.Join(dir, "overtime")
	build := exec.Command("go", "build", "-C", "../..", "-o", program, "./cmd/overtime")
	if out, err := build.CombinedOutput(); err != nil {
		log.Fatalf("%v: %s", err, out)
	}
	os.Setenv("PEBBLE_VA_NOSLEEP", "1")
	m.Run()
}

func listen(t *testing.T) net.Listener {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	return l
}

// world is a CA, and the port and data directory of a node.
type world struct {
	t      *testing.T
	pebble *httptest.Server
	roots  *x509.CertPool // of the certificates that Pebble issues
	listen string         // where Pebble validates, in place of port 443
	dir    string
}

func newWorld(t *testing.T, validity time.Duration) *world {
	t.Parallel()
	resolver := &dns.Server{Listener: listen(t), Handler: dns.HandlerFunc(func(w dns.ResponseWriter, q *dns.Msg) {
		reply := new(dns.Msg).SetReply(q)
		if name := q.Question[0].Name; name == domain+"." && q.Question[0].Qtype == dns.TypeA {
			header := dns.RR_Header{Name: name, Rrtype: dns.TypeA, Class: dns.ClassINET}
			reply.Answer = []dns.RR{&dns.A{Hdr: header, A: net.IPv4(127, 0, 0, 1)}}
		}
		_ = w.WriteMsg(reply)
	})}
	go resolver.ActivateAndServe()
	t.Cleanup(func() { _ = resolver.Shutdown() })

	free := listen(t)
	defer free.Close()
	port := free.Addr().(*net.TCPAddr).Port
	quiet, store := log.New(io.Discard, "", 0), db.NewMemoryStore()
	profiles := map[string]ca.Profile{"default": {ValidityPeriod: uint64(validity.Seconds())}}
	authority := ca.New(quiet, store, "", "ecdsa", 0, 1, profiles)
	validator := va.New(quiet, port, port, true, resolver.Listener.Addr().String(), store)
	api := wfe.New(quiet, store, validator, authority, []string{"pebble.letsencrypt.org"}, true, false, 0, 0)
	w := &world{t, httptest.NewTLSServer(api.Handler()), x509.NewCertPool(), free.Addr().String(), t.TempDir()}
	t.Cleanup(w.pebble.Close)
	w.roots.AddCert(authority.GetRootCert(0).Cert)
	trusted := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: w.pebble.Certificate().Raw})
	if err := os.WriteFile(filepath.Join(w.dir, "pebble.pem"), trusted, 0o600); err != nil {
		t.Fatal(err)
	}
	return w
}

// serve starts the node. Its log is appended to that of earlier runs.
func (w *world) serve(name string) (stop func()) {
	out, err := os.OpenFile(filepath.Join(w.dir, "log"), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		w.t.Fatal(err)
	}
	defer out.Close()
	node := exec.Command(program, "serve", "--domain", name, "--data", filepath.Join(w.dir, "data"),
		"--acme-url", w.pebble.URL+wfe.DirectoryPath, "--acme-email", "ops@example.com",
		"--listen", w.listen, "--admin", "127.0.0.1:0")
	node.Env, node.Stderr = []string{"SSL_CERT_FILE=" + filepath.Join(w.dir, "pebble.pem")}, out
	if err := node.Start(); err != nil {
		w.t.Fatal(err)
	}
	stop = sync.OnceFunc(func() {
		_ = node.Process.Signal(os.Interrupt)
		if err := node.Wait(); err != nil {
			w.t.Errorf("%v: %s", err, w.log())
		}
	})
	w.t.Cleanup(stop)
	return stop
}

func (w *world) log() string {
	b, _ := os.ReadFile(filepath.Join(w.dir, "log"))
	return string(b)
}

func (w *world) until(what string, holds func() bool) {
	w.t.Helper()
	for end := time.Now().Add(patience); !holds(); time.Sleep(50 * time.Millisecond) {
		if time.Now().After(end) {
			w.t.Fatalf("%s: not within %v\n%s", what, patience, w.log())
		}
	}
}

func (w *world) dial(context.Context, string, string) (net.Conn, error) {
	return tls.Dial("tcp", w.listen, &tls.Config{RootCAs: w.roots, ServerName: domain})
}

// certificate waits until the node serves a valid certificate other than previous, which may be nil.
func (w *world) certificate(previous *x509.Certificate) (leaf *x509.Certificate) {
	w.t.Helper()
	w.until("a new, trusted certificate", func() bool {
		c, err := w.dial(w.t.Context(), "", "")
		if err != nil {
			return false
		}
		defer c.Close()
		leaf = c.(*tls.Conn).ConnectionState().PeerCertificates[0]
		return !leaf.Equal(previous)
	})
	return leaf
}

func TestIssuesAndRestartsWithoutTheCA(t *testing.T) {
	w := newWorld(t, 90*24*time.Hour)
	stop := w.serve(domain)
	first := w.certificate(nil)

	browser := &http.Client{Transport: &http.Transport{DialTLSContext: w.dial, DisableKeepAlives: true}}
	resp, err := browser.Post("https://"+domain+"/v1/quickplay", "", nil)
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	var place struct{ URL string }
	if err := json.NewDecoder(resp.Body).Decode(&place); err != nil || place.URL != "wss://"+domain+"/v1/play" {
		t.Errorf("players are sent to %q, %v", place.URL, err)
	}

	stop()
	w.pebble.Close()
	w.serve(domain)
	if !w.certificate(nil).Equal(first) || strings.Count(w.log(), "ordering") != 1 {
		t.Errorf("the stored certificate is not used: %s", w.log())
	}
}

func TestRenews(t *testing.T) {
	w := newWorld(t, 9*time.Second)
	w.serve(domain)
	first := w.certificate(nil)
	if second := w.certificate(first); !second.NotAfter.After(first.NotAfter) || strings.Contains(w.log(), "ERROR") {
		t.Errorf("renewed until %v, before until %v: %s", second.NotAfter, first.NotAfter, w.log())
	}
}

func TestSaysWhyValidationFailed(t *testing.T) {
	w := newWorld(t, time.Hour)
	w.serve("typo.example.com")
	w.until("an error is logged", func() bool { return strings.Contains(w.log(), "level=ERROR") })
	for _, want := range []string{"Could not resolve", "typo.example.com", "A and AAAA records"} {
		if !strings.Contains(w.log(), want) {
			t.Errorf("the log lacks %q: %s", want, w.log())
		}
	}
	if out, err := exec.Command(program, "health", "--listen", w.listen).CombinedOutput(); err != nil {
		t.Errorf("without a certificate the health check fails: %s", out)
	}
}
