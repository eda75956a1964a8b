package autotls

import (
	"context"
	"crypto"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"time"

	"golang.org/x/crypto/acme"
)

const (
	orderTimeout   = 5 * time.Minute
	requestTimeout = 30 * time.Second
	requestRetries = 5
)

func newClient(directory string, key crypto.Signer) *acme.Client {
	return &acme.Client{
		Key: key, DirectoryURL: directory, UserAgent: "overtime",
		HTTPClient: &http.Client{Timeout: requestTimeout, Transport: &http.Transport{Proxy: http.ProxyFromEnvironment}},
		// The default waits out a rate limit in silence, which can take days.
		RetryBackoff: func(n int, _ *http.Request, resp *http.Response) time.Duration {
			if n > requestRetries || resp.StatusCode == http.StatusTooManyRequests {
				return 0
			}
			return 100 * time.Millisecond << n
		},
	}
}

// order obtains a certificate with a new key.
func (m *Manager) order(ctx context.Context) (*tls.Certificate, error) {
	ctx, cancel := context.WithTimeout(ctx, orderTimeout)
	defer cancel()
	var account acme.Account
	if m.cfg.Email != "" {
		account.Contact = []string{"mailto:" + m.cfg.Email}
	}
	_, err := m.client.Register(ctx, &account, acme.AcceptTOS)
	if err != nil && !errors.Is(err, acme.ErrAccountAlreadyExists) {
		return nil, fmt.Errorf("register account: %w", err)
	}
	order, err := m.client.AuthorizeOrder(ctx, acme.DomainIDs(m.cfg.Domains...))
	if err != nil {
		return nil, fmt.Errorf("create order: %w", err)
	}
	for _, url := range order.AuthzURLs {
		if err := m.authorize(ctx, url); err != nil {
			return nil, err
		}
	}
	cert, err := m.finalize(ctx, order)
	if err != nil {
		return nil, fmt.Errorf("finalize order: %w", err)
	}
	return cert, nil
}

// authorize proves control of one name, unless the CA remembers an earlier proof.
func (m *Manager) authorize(ctx context.Context, url string) error {
	authz, err := m.client.GetAuthorization(ctx, url)
	if err != nil || authz.Status == acme.StatusValid {
		return err
	}
	name := authz.Identifier.Value
	i := slices.IndexFunc(authz.Challenges, func(c *acme.Challenge) bool { return c.Type == "tls-alpn-01" })
	if i < 0 {
		return fmt.Errorf("the CA offers no tls-alpn-01 challenge for %s", name)
	}
	cert, err := m.client.TLSALPN01ChallengeCert(authz.Challenges[i].Token, name)
	if err != nil {
		return err
	}
	m.challenges.Store(name, &cert)
	defer m.challenges.Delete(name)
	if _, err = m.client.Accept(ctx, authz.Challenges[i]); err == nil {
		_, err = m.client.WaitAuthorization(ctx, url)
	}
	return err
}

func (m *Manager) finalize(ctx context.Context, order *acme.Order) (*tls.Certificate, error) {
	if _, err := m.client.WaitOrder(ctx, order.URI); err != nil {
		return nil, err
	}
	key, err := newKey()
	if err != nil {
		return nil, err
	}
	csr, err := x509.CreateCertificateRequest(rand.Reader, &x509.CertificateRequest{DNSNames: m.cfg.Domains}, key)
	if err != nil {
		return nil, err
	}
	chain, _, err := m.client.CreateOrderCert(ctx, order.FinalizeURL, csr, true)
	if err != nil {
		// CreateOrderCert polls the Location of the CA's response, a header that RFC 8555 does not require there.
		done, waitErr := m.client.WaitOrder(ctx, order.URI)
		if waitErr != nil || done.Status != acme.StatusValid {
			return nil, errors.Join(err, waitErr)
		}
		if chain, err = m.client.FetchCert(ctx, done.CertURL, true); err != nil {
			return nil, err
		}
	}
	bundle, err := encode(key, chain)
	if err != nil {
		return nil, err
	}
	cert, err := tls.X509KeyPair(bundle, bundle) // checks that the certificate is for this key
	return &cert, err
}
