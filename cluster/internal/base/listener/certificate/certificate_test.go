package certificate

import (
	"bytes"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"log/slog"
	"math/big"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// issue returns a certificate that is valid for so long from now on, and its key, in PEM.
func issue(t *testing.T, name string, from, to time.Duration) (chain, key []byte) {
	t.Helper()
	k, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	c := &x509.Certificate{SerialNumber: big.NewInt(1), Subject: pkix.Name{CommonName: name}, DNSNames: []string{name}, NotBefore: time.Now().Add(from), NotAfter: time.Now().Add(to)}
	der, err := x509.CreateCertificate(rand.Reader, c, c, k.Public(), k)
	if err != nil {
		t.Fatal(err)
	}
	pkcs, err := x509.MarshalPKCS8PrivateKey(k)
	if err != nil {
		t.Fatal(err)
	}
	return pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}), pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: pkcs})
}

// files writes a certificate and a key.
func files(t *testing.T, dir string, chain, key []byte) (string, string) {
	t.Helper()
	a, b := filepath.Join(dir, "tls.crt"), filepath.Join(dir, "tls.key")
	for name, text := range map[string][]byte{a: chain, b: key} {
		if err := os.WriteFile(name, text, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return a, b
}

const day = 24 * time.Hour

// A renewed certificate is served to whoever connects next; a broken one changes nothing.
func TestRenewal(t *testing.T) {
	dir := t.TempDir()
	log := slog.New(slog.DiscardHandler)
	chain, key := issue(t, "old.example", -day, 30*day)
	a, b := files(t, dir, append([]byte("\xef\xbb\xbf"), chain...), bytes.ReplaceAll(key, []byte("\n"), []byte("\r\n")))
	f, err := Open(a, b, log)
	if err != nil {
		t.Fatal(err)
	}
	shown := func() string {
		c, err := f.Config().GetCertificate(nil)
		if err != nil {
			t.Fatal(err)
		}
		return c.Leaf.Subject.CommonName
	}
	if c, err := f.Changed(); c != nil || err != nil {
		t.Errorf("the same files are a change: %v", err)
	}
	renewed, newKey := issue(t, "new.example", -day, 90*day)
	files(t, dir, renewed, key)
	if _, err := f.Changed(); err == nil || shown() != "old.example" {
		t.Errorf("with a foreign key: %v, shown is %s", err, shown())
	}
	files(t, dir, renewed, newKey)
	cert, err := f.Changed()
	if err != nil || cert == nil {
		t.Fatalf("a renewed certificate: %v", err)
	}
	f.Use(cert)
	if shown() != "new.example" || time.Until(f.Until()) < 80*day {
		t.Errorf("shown is %s until %v", shown(), f.Until())
	}
	if none, err := Open("", "", log); none != nil || err != nil || none.Config() != nil {
		t.Error("no files are a certificate")
	}
}

// A chain is served with the right certificate first, however the files were put together.
func TestChainsAsTheyArePutTogether(t *testing.T) {
	var (
		chain  []string // the server's, then the one that signed it, and so on
		parent *x509.Certificate
		signer *ecdsa.PrivateKey
		key    []byte
	)
	for i, name := range []string{"root", "intermediate", "play.example"} {
		k, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
		if err != nil {
			t.Fatal(err)
		}
		c := &x509.Certificate{SerialNumber: big.NewInt(1), Subject: pkix.Name{CommonName: name}, NotAfter: time.Now().Add(30 * day), IsCA: i < 2, BasicConstraintsValid: true}
		if i == 2 {
			c.IssuingCertificateURL = []string{"http://ca.example/intermediate.der"}
		}
		if parent == nil {
			parent, signer = c, k
		}
		der, err := x509.CreateCertificate(rand.Reader, c, parent, k.Public(), signer)
		if err != nil {
			t.Fatal(err)
		}
		if parent, err = x509.ParseCertificate(der); err != nil {
			t.Fatal(err)
		}
		signer = k
		chain = append([]string{string(encode(parent))}, chain...)
		pkcs, err := x509.MarshalPKCS8PrivateKey(k)
		if err != nil {
			t.Fatal(err)
		}
		key = pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: pkcs})
	}
	all := strings.Join(chain, "")
	for how, text := range map[string]string{
		"as it is": all, "the other way round": chain[2] + chain[1] + chain[0], "with lines between": chain[0] + "\n  \n# intermediate\n" + chain[1] + chain[2],
		"without line feeds between": strings.ReplaceAll(all, "-----\n-----", "----------"), "from YAML": "  " + strings.ReplaceAll(all, "\n", "\n  "),
		"from a variable": strings.ReplaceAll(all, "\n", `\n`), "with the key": string(key) + all,
	} {
		a, b := files(t, t.TempDir(), []byte(text), key)
		f, err := Open(a, b, slog.New(slog.DiscardHandler))
		if err != nil {
			t.Errorf("%s: %v", how, err)
			continue
		}
		served := ""
		for _, der := range f.now.Load().Certificate {
			c, err := x509.ParseCertificate(der)
			if err != nil {
				t.Fatal(err)
			}
			served += c.Subject.CommonName + " "
		}
		if served != "play.example intermediate root " {
			t.Errorf("%s: served are %s", how, served)
		}
	}
	log := &bytes.Buffer{}
	a, b := files(t, t.TempDir(), []byte(chain[0]), key)
	if _, err := Open(a, b, slog.New(slog.NewTextHandler(log, nil))); err != nil || !strings.Contains(log.String(), "fullchain") {
		t.Errorf("nobody is told that the chain is missing: %v, %s", err, log)
	}
}

// What people mix up is named.
func TestMistakesAreNamed(t *testing.T) {
	chain, key := issue(t, "play.example", -day, 30*day)
	_, other := issue(t, "play.example", -day, 30*day)
	locked := pem.EncodeToMemory(&pem.Block{Type: "ENCRYPTED PRIVATE KEY", Bytes: []byte("secret")})
	for want, c := range map[string][2][]byte{
		"swap them":             {key, chain},
		"passphrase":            {chain, locked},
		"must be PEM":           {[]byte{0x30, 0x82, 0x01}, key},
		"no PEM private key":    {chain, []byte("a key")},
		"does not match public": {chain, other},
		"no PEM certificate":    {nil, key},
	} {
		a, b := files(t, t.TempDir(), c[0], c[1])
		if _, err := Open(a, b, slog.New(slog.DiscardHandler)); err == nil || !strings.Contains(err.Error(), want) || !strings.Contains(err.Error(), "tls.") {
			t.Errorf("want %q: %v", want, err)
		}
	}
}

// What clients will refuse is in the log.
func TestWarnings(t *testing.T) {
	for want, span := range map[string][2]time.Duration{
		"has expired": {-400 * day, -day}, "not valid yet": {day, 30 * day}, "expires soon": {-day, 3 * day}, "": {-day, 30 * day},
	} {
		chain, key := issue(t, "play.example", span[0], span[1])
		a, b := files(t, t.TempDir(), chain, key)
		log := &bytes.Buffer{}
		if _, err := Open(a, b, slog.New(slog.NewTextHandler(log, nil))); err != nil {
			t.Fatal(err)
		}
		if warned := strings.Contains(log.String(), "WARN"); warned != (want != "") || !strings.Contains(log.String(), want) {
			t.Errorf("want %q: %s", want, log)
		}
	}
}
