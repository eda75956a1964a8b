package autotls

import (
	"crypto/ecdsa"
	"crypto/x509"
	"encoding/pem"
	"os"
	"testing"
	"testing/synctest"
	"time"
)

// overtime serve --domain of commit 474c762 wrote testdata/474c762, with Pebble as the CA (see .ci/acme). The keys
// protect nothing. Open does not contact the CA, and loads the certificate even after it has expired.
func TestOpensFilesOfThirdRelease(t *testing.T) {
	cfg := config(t)
	cfg.Directory = "https://127.0.0.1:35431/dir" // the name of the folder is its hash
	if err := os.CopyFS(cfg.Data, os.DirFS("testdata/474c762")); err != nil {
		t.Fatal(err)
	}
	m, err := Open(cfg)
	if err != nil {
		t.Fatal(err)
	}
	cert, err := m.TLS().GetCertificate(nil)
	if err != nil || len(cert.Certificate) != 2 || cert.Leaf.VerifyHostname("play.example.com") != nil {
		t.Errorf("the stored certificate and its chain are not served: %+v, error %v", cert, err)
	}
	text, err := os.ReadFile("testdata/474c762/acme/16535bcd6f5f/account.key")
	if err != nil {
		t.Fatal(err)
	}
	block, _ := pem.Decode(text)
	key, err := x509.ParsePKCS8PrivateKey(block.Bytes)
	if err != nil || !key.(*ecdsa.PrivateKey).Equal(m.client.Key) {
		t.Errorf("the stored account key is not used, error %v", err)
	}
}

// A manager of commit ba55478c wrote testdata/ba55478c in virtual time: it got a certificate, and after 60 days the CA
// refused the renewal for two hours.
func TestKeepsRateLimitOfFourthRelease(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cfg := config(t)
		cfg.Directory = "https://127.0.0.1:35431/dir"
		if err := os.CopyFS(cfg.Data, os.DirFS("testdata/ba55478c")); err != nil {
			t.Fatal(err)
		}
		time.Sleep(60*day + time.Hour)
		m := open(t, cfg)
		if cert, err := m.TLS().GetCertificate(nil); err != nil || cert.Leaf.VerifyHostname("play.example.com") != nil {
			t.Errorf("the stored certificate is not served: %+v, error %v", cert, err)
		}
		if orders := runFor(t, m, day, 0); len(orders) != 1 || orders[0] != time.Hour {
			t.Errorf("orders after %v, want one after an hour", orders)
		}
	})
}
