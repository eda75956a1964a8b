package main

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"io"
	"math/big"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"
)

// The set-ups that the manual prints are run here as they are printed: only addresses and folders are replaced by some of this test.

// printed returns what stands on a page between two texts.
func printed(t *testing.T, name, from, to string) string {
	t.Helper()
	b, err := os.ReadFile(filepath.Join(root, name))
	if err != nil {
		t.Fatal(err)
	}
	_, text, found := strings.Cut(string(b), from)
	text, _, ends := strings.Cut(text, to)
	if !found || !ends {
		t.Fatalf("%s has nothing between %q and %q", name, from, to)
	}
	return text
}

// certificate writes a certificate of loopback and its key.
func certificate(t *testing.T, certFile, keyFile string) {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	about := &x509.Certificate{SerialNumber: big.NewInt(1), NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().AddDate(1, 0, 0), IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)}}
	der, err := x509.CreateCertificate(rand.Reader, about, about, &key.PublicKey, key)
	if err != nil {
		t.Fatal(err)
	}
	private, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		t.Fatal(err)
	}
	write(t, certFile, string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})))
	write(t, keyFile, string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: private})))
}

func write(t *testing.T, name, text string) {
	t.Helper()
	if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}

// request asks to a listener whose certificate is none of an authority.
func request(t *testing.T, method, url, body, key string) (int, string) {
	t.Helper()
	r, err := http.NewRequest(method, url, strings.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	r.Header.Set("Content-Type", "application/json")
	if key != "" {
		r.Header.Set("Authorization", "Bearer "+key)
	}
	c := &http.Client{Timeout: patience, Transport: &http.Transport{DisableKeepAlives: true, TLSClientConfig: &tls.Config{InsecureSkipVerify: true}}}
	resp, err := c.Do(r)
	if err != nil {
		return 0, err.Error()
	}
	defer resp.Body.Close()
	b, err := io.ReadAll(resp.Body)
	if err != nil {
		t.Fatal(err)
	}
	return resp.StatusCode, string(b)
}

// The unit is one for systemd, and what it starts serves and has ended before systemd kills it.
func TestSystemdUnit(t *testing.T) {
	unit, dir := printed(t, "docs/operations/one-server.md", "```ini\n", "```"), t.TempDir()
	value := func(name string) string {
		m := regexp.MustCompile(`(?m)^` + name + `=(.*)$`).FindStringSubmatch(unit)
		if m == nil {
			t.Fatalf("the unit has no %s", name)
		}
		return m[1]
	}
	env := []string{"OVERTIME_LISTEN=" + loopback, "OVERTIME_ADMIN=" + loopback}
	var grace time.Duration
	for v := range strings.FieldsSeq(value("Environment")) {
		if after, ok := strings.CutPrefix(v, "OVERTIME_GRACE="); ok {
			grace, _ = time.ParseDuration(after)
		}
		env = append(env, strings.Replace(v, "/var/lib/"+value("StateDirectory"), dir, 1))
	}
	if stop, err := time.ParseDuration(value("TimeoutStopSec") + "s"); err != nil || grace == 0 || stop <= grace {
		t.Errorf("systemd kills it after %v, and it may take %v", stop, grace)
	}
	command := strings.Fields(value("ExecStart"))
	p := start(env, command[1:]...)
	if url, _ := p.serving(t); !strings.Contains(url, "127.0.0.1") {
		t.Errorf("serves at %s", url)
	}
	p.signals <- syscall.SIGTERM
	if code := p.wait(t); code != exitDone {
		t.Errorf("exit code %d", code)
	}

	analyze, err := exec.LookPath("systemd-analyze")
	if err != nil {
		t.Skip("no systemd-analyze")
	}
	exe, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	name := filepath.Join(dir, "overtime.service")
	unit = strings.ReplaceAll(strings.ReplaceAll(unit, command[0], exe), "User=overtime\n", "")
	write(t, name, unit)
	if out, err := exec.Command(analyze, "verify", "--man=no", name).CombinedOutput(); strings.Contains(string(out), "overtime.service") {
		t.Errorf("systemd-analyze verify: %v\n%s", err, out)
	}
}
