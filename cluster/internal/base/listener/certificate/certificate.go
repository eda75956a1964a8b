// Package certificate keeps the TLS certificate of a listener: it reads the two files as operators and their tools write them, says what is wrong
// with them in terms of the files, warns of a certificate that clients will not take, and serves a renewed one to new connections.
package certificate

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"slices"
	"sync/atomic"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/text"
)

// Soon is how long before its end a certificate is due: renewal tools act a month before.
const Soon = 14 * 24 * time.Hour

// File is a certificate with its key, in two PEM files. It is safe for concurrent use; a nil *File is no TLS.
type File struct {
	chain, key string // static: paths
	log        *slog.Logger
	now        atomic.Pointer[tls.Certificate]
	problem    atomic.Value // string; see Problem
}

// Open reads a certificate chain and its key; nil if both names are empty.
func Open(chain, key string, log *slog.Logger) (*File, error) {
	if chain == "" && key == "" {
		return nil, nil
	}
	f := &File{chain: chain, key: key, log: log}
	cert, err := f.Read()
	if err != nil {
		return nil, err
	}
	f.Use(cert)
	return f, nil
}

// Read reads the files again. The certificate is not served yet.
func (f *File) Read() (*tls.Certificate, error) {
	chain, err := text.Read(f.chain)
	if err != nil {
		return nil, notPEM(err)
	}
	key, err := text.Read(f.key)
	if err != nil {
		return nil, notPEM(err)
	}
	chain, key = tidy(chain), tidy(key)
	cert, err := tls.X509KeyPair(inOrder(chain, key), key)
	if err != nil {
		return nil, f.explain(chain, key, err)
	}
	return &cert, nil
}

// tidy puts PEM right that was copied through YAML, a variable, or files one after the other: with blanks before lines, line feeds written as \n,
// or two blocks in a line.
func tidy(b []byte) []byte {
	b = bytes.ReplaceAll(b, []byte(`\n`), []byte("\n"))
	b = bytes.ReplaceAll(b, []byte("----------"), []byte("-----\n-----"))
	lines := bytes.Split(b, []byte("\n"))
	for i := range lines {
		lines[i] = bytes.TrimSpace(lines[i])
	}
	return append(bytes.Join(lines, []byte("\n")), '\n')
}

// inOrder puts the certificate of a key first, and behind each the one that signed it, as clients want them. Without one for the key, or with what
// cannot be read, the chain stays as it is.
func inOrder(chain, key []byte) []byte {
	var list []*x509.Certificate
	var ordered []byte
	for block, rest := pem.Decode(chain); block != nil; block, rest = pem.Decode(rest) {
		if c, err := x509.ParseCertificate(block.Bytes); err == nil && block.Type == "CERTIFICATE" {
			list = append(list, c)
		}
	}
	next := func(is func(*x509.Certificate) bool) *x509.Certificate {
		i := slices.IndexFunc(list, is)
		if i < 0 {
			return nil
		}
		c := list[i]
		list = slices.Delete(list, i, i+1)
		ordered = append(ordered, encode(c)...)
		return c
	}
	c := next(func(c *x509.Certificate) bool { _, err := tls.X509KeyPair(encode(c), key); return err == nil })
	if c == nil {
		return chain
	}
	for c != nil {
		signed := c
		c = next(func(c *x509.Certificate) bool { return signed.CheckSignatureFrom(c) == nil })
	}
	for len(list) > 0 { // of another way to an authority that clients may know
		next(func(*x509.Certificate) bool { return true })
	}
	return ordered
}

func encode(c *x509.Certificate) []byte {
	return pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: c.Raw})
}

// notPEM adds what a file should be that is no text.
func notPEM(err error) error {
	var path *fs.PathError
	if errors.As(err, &path) {
		return err
	}
	return fmt.Errorf("%w; the file must be PEM, which begins with -----BEGIN (openssl can convert it)", err)
}

// explain finds the mistake that people make behind an error.
func (f *File) explain(chain, key []byte, err error) error {
	certs, keys := kinds(chain), kinds(key)
	switch {
	case certs["key"] > 0 && certs["certificate"] == 0 && keys["certificate"] > 0:
		return fmt.Errorf("%s contains the key and %s the certificate: swap them", f.chain, f.key)
	case certs["certificate"] == 0:
		return fmt.Errorf("%s contains no PEM certificate (-----BEGIN CERTIFICATE-----)", f.chain)
	case keys["locked"] > 0:
		return fmt.Errorf("the key in %s is encrypted: remove the passphrase (openssl pkey -in OLD -out NEW)", f.key)
	case keys["key"] == 0:
		return fmt.Errorf("%s contains no PEM private key", f.key)
	}
	return fmt.Errorf("%s and %s: %w", f.chain, f.key, err)
}

// kinds counts the PEM blocks of a file.
func kinds(b []byte) map[string]int {
	count := map[string]int{}
	for block, rest := pem.Decode(b); block != nil; block, rest = pem.Decode(rest) {
		switch {
		case block.Type == "CERTIFICATE":
			count["certificate"]++
		case block.Type == "ENCRYPTED PRIVATE KEY" || block.Headers["DEK-Info"] != "":
			count["locked"]++
		case bytes.HasSuffix([]byte(block.Type), []byte("PRIVATE KEY")):
			count["key"]++
		}
	}
	return count
}

// Reload reads the files again, and returns what serves the certificate; nil where there is none.
func (f *File) Reload() (use func() error, err error) {
	if f == nil {
		return nil, nil
	}
	cert, err := f.Read()
	if err != nil {
		f.problem.Store(err.Error())
		return nil, fmt.Errorf("certificate: %w", err)
	}
	return func() error { f.Use(cert); return nil }, nil
}

// Use serves a certificate to new connections, and logs what clients will have against it.
func (f *File) Use(cert *tls.Certificate) {
	f.now.Store(cert)
	f.problem.Store("")
	leaf, now := cert.Leaf, time.Now()
	about := []any{"file", f.chain, "names", names(leaf), "until", leaf.NotAfter}
	switch {
	case now.After(leaf.NotAfter):
		f.log.Warn("certificate has expired: clients will reject it", about...)
	case now.Before(leaf.NotBefore):
		f.log.Warn("certificate is not valid yet: clients will reject it", append(about, "from", leaf.NotBefore)...)
	case now.Add(Soon).After(leaf.NotAfter):
		f.log.Warn("certificate expires soon", about...)
	}
	if len(cert.Certificate) == 1 && len(leaf.IssuingCertificateURL) > 0 { // as those of public authorities have it
		f.log.Warn("certificate chain is incomplete, and many clients will reject it: "+
			"use the full chain (fullchain.pem)", about...)
	}
}

func names(c *x509.Certificate) (list []string) {
	list = append(list, c.DNSNames...)
	for _, ip := range c.IPAddresses {
		list = append(list, ip.String())
	}
	return list
}

// Changed reads the files, and returns a certificate that is another than the one that is served; nil if it is the same.
func (f *File) Changed() (*tls.Certificate, error) {
	cert, err := f.Read()
	if err != nil || bytes.Equal(cert.Certificate[0], f.now.Load().Certificate[0]) {
		return nil, err
	}
	return cert, nil
}

// watchEvery is how often the files are looked at: tools that renew a certificate seldom tell.
const watchEvery = 30 * time.Second

// Watch serves a renewed certificate though nobody has said that there is one. It returns when ctx ends.
func (f *File) Watch(ctx context.Context) {
	t := time.NewTicker(watchEvery)
	defer t.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-t.C:
		}
		cert, err := f.Changed()
		switch {
		case err != nil && err.Error() != f.Problem(): // it may be just being written
			f.problem.Store(err.Error())
			f.log.Warn("cannot reload the certificate: still serving the previous one", "err", err)
		case err == nil && cert == nil:
			f.problem.Store("")
		case err == nil:
			f.Use(cert)
			f.log.Info("certificate reloaded", "file", f.chain, "until", f.Until())
		}
	}
}

// Problem says why the files could not be read at the last attempt; "" if they could.
func (f *File) Problem() string {
	text, _ := f.problem.Load().(string)
	return text
}

// Since returns when the certificate that is served became valid.
func (f *File) Since() time.Time { return f.now.Load().Leaf.NotBefore }

// Until is when the certificate that is served expires.
func (f *File) Until() time.Time { return f.now.Load().Leaf.NotAfter }

// Config returns the TLS configuration of a listener; nil without a certificate.
func (f *File) Config() *tls.Config {
	if f == nil {
		return nil
	}
	return &tls.Config{
		MinVersion:     tls.VersionTLS12,
		GetCertificate: func(*tls.ClientHelloInfo) (*tls.Certificate, error) { return f.now.Load(), nil },
	}
}
