package server

import (
	"bytes"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

func TestHealth(t *testing.T) {
	draining := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != "/healthz" {
			http.Error(w, "not ready: draining", http.StatusServiceUnavailable)
		}
	})
	plain, secure, stopped := httptest.NewServer(draining), httptest.NewUnstartedServer(draining),
		httptest.NewServer(nil)
	secure.Config.ErrorLog = log.New(io.Discard, "", 0)
	secure.StartTLS()
	defer plain.Close()
	defer secure.Close()
	stopped.Close()
	port := func(s *httptest.Server) string {
		_, port, _ := net.SplitHostPort(s.Listener.Addr().String())
		return port
	}
	for _, c := range []struct {
		env, args string
		code      int
		output    string
	}{
		{"PORT=" + port(plain), "", exitOK, "ok"},
		{"OVERTIME_LISTEN=0.0.0.0:" + port(plain), "--bots 3", exitOK, "ok"},
		{"", "--ready --listen " + plain.URL, exitFailure, "draining"},
		{"OVERTIME_TLS_CERT=cert OVERTIME_TLS_KEY=key", "--listen [::]:" + port(secure), exitOK, "ok"},
		{"PORT=" + port(secure), "", exitOK, "ok"},
		{"PORT=" + port(stopped), "", exitFailure, "refused"},
		{"PORT=http", "", exitUsage, "PORT"},
	} {
		var out bytes.Buffer
		process := Process{Env: strings.Fields(c.env), Stdout: &out, Stderr: &out}
		code := new(Program).Run(process, strings.Fields("health "+c.args))
		if code != c.code || !strings.Contains(out.String(), c.output) {
			t.Errorf("%s health %s: exit code %d, %q; want %d, %q", c.env, c.args, code, out.String(), c.code, c.output)
		}
	}
}
