package autotls

import (
	"crypto"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/hex"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/disk"
)

// store is the folder DATA/acme/CA, where CA is a hash of the directory URL, so that a certificate from a staging CA is
// never served in production. account.key holds the account's key. DOMAIN.pem holds the certificate's key and chain in
// one file, so that both are replaced together. DOMAIN.wait holds the end of the CA's last rate limit.
type store struct{ account, certificate, wait string }

func openStore(cfg Config) (store, error) {
	sum := sha256.Sum256([]byte(cfg.Directory))
	dir := filepath.Join(cfg.Data, "acme", hex.EncodeToString(sum[:6]))
	name := filepath.Join(dir, cfg.Domains[0])
	return store{filepath.Join(dir, "account.key"), name + ".pem", name + ".wait"}, disk.MakeFolder(dir)
}

// rateLimit is the content of DOMAIN.wait, as JSON.
type rateLimit struct {
	Domains []string  `json:"domains"`
	Until   time.Time `json:"until"`
}

func (s store) saveWait(domains []string, until time.Time) error {
	return disk.Replace(s.wait, func(w io.Writer) error { return json.NewEncoder(w).Encode(rateLimit{domains, until}) })
}

// loadWait returns when the CA's rate limit for these names ends; the zero time if none is known.
func (s store) loadWait(domains []string) time.Time {
	var limit rateLimit
	text, _ := os.ReadFile(s.wait) // at worst, the CA refuses one more order
	if json.Unmarshal(text, &limit) != nil || !slices.Equal(limit.Domains, domains) {
		return time.Time{}
	}
	return limit.Until
}

// accountKey loads the account's key, or creates it.
func (s store) accountKey() (crypto.Signer, error) {
	text, err := os.ReadFile(s.account)
	if errors.Is(err, fs.ErrNotExist) {
		key, err := newKey()
		if err != nil {
			return nil, err
		}
		return key, write(s.account, key, nil)
	}
	if err != nil {
		return nil, err
	}
	if block, _ := pem.Decode(text); block != nil {
		key, _ := x509.ParsePKCS8PrivateKey(block.Bytes)
		if signer, ok := key.(crypto.Signer); ok {
			return signer, nil
		}
	}
	return nil, fmt.Errorf("%s is not a PKCS #8 private key; delete it to register a new ACME account", s.account)
}

func (s store) load() (*tls.Certificate, error) {
	cert, err := tls.LoadX509KeyPair(s.certificate, s.certificate)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", s.certificate, err)
	}
	return &cert, nil
}

func (s store) save(cert *tls.Certificate) error {
	return write(s.certificate, cert.PrivateKey, cert.Certificate)
}

func write(path string, key crypto.PrivateKey, chain [][]byte) error {
	text, err := encode(key, chain)
	if err != nil {
		return err
	}
	return disk.Replace(path, func(w io.Writer) error {
		_, err := w.Write(text)
		return err
	})
}

// encode returns a key and its certificates as PEM.
func encode(key crypto.PrivateKey, chain [][]byte) ([]byte, error) {
	der, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		return nil, err
	}
	text := pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: der})
	for _, cert := range chain {
		text = append(text, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: cert})...)
	}
	return text, nil
}

func newKey() (*ecdsa.PrivateKey, error) { return ecdsa.GenerateKey(elliptic.P256(), rand.Reader) }

// selfSigned returns a certificate that no client trusts, and whose name says why it is there.
func selfSigned() (*tls.Certificate, error) {
	key, err := newKey()
	if err != nil {
		return nil, err
	}
	template := &x509.Certificate{
		Subject:   pkix.Name{CommonName: "no certificate yet, see the server's log"},
		NotBefore: time.Now(), NotAfter: time.Now().AddDate(1, 0, 0),
	}
	der, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	return &tls.Certificate{Certificate: [][]byte{der}, PrivateKey: key}, err
}
