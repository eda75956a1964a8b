package autotls

import (
	"cmp"
	"errors"
	"fmt"
	"log/slog"
	"net/mail"
	"net/netip"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/crypto/acme"
)

// Config is what a Manager is made from.
type Config struct {
	Domains   []string // at least one
	Data      string   // the node's data directory; keys and certificates are stored in its folder acme
	Directory string   // URL of the CA's ACME directory; default: Let's Encrypt
	Email     string   // contact address for the account; optional
	Log       *slog.Logger
}

var hostName = regexp.MustCompile(`^([a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?\.)+[a-z][a-z0-9-]{0,61}[a-z0-9]$`)

// Domain returns a name as certificates have it, or explains why a CA would not issue one for it.
func Domain(given string) (string, error) {
	name := strings.TrimSuffix(strings.ToLower(given), ".")
	problem := "want a public DNS name such as play.example.com"
	switch _, notIP := netip.ParseAddr(name); {
	case len(name) <= 253 && hostName.MatchString(name):
		return name, nil
	case notIP == nil:
		problem = "want a DNS name, not an IP address"
	case strings.ContainsAny(name, ":/"):
		problem = "want the name alone, without scheme, port or path"
	case strings.Contains(name, "*"):
		problem = "wildcards are not supported; list the names, or use --tls-cert"
	case strings.ContainsFunc(name, func(r rune) bool { return r > '~' }):
		problem = "write an international name in its ASCII form, which begins with xn--"
	}
	return "", fmt.Errorf("--domain %q: %s", given, problem)
}

// normalize checks c and fills in its defaults.
func (c Config) normalize() (Config, error) {
	var names []string
	for _, given := range c.Domains {
		name, err := Domain(given)
		if err != nil {
			return c, err
		}
		if !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	c.Domains, c.Directory = names, cmp.Or(c.Directory, acme.LetsEncryptURL)
	if c.Data == "" {
		return c, errors.New("--domain requires --data DIR to store the certificate: CAs limit reissuing")
	}
	if u, err := url.Parse(c.Directory); err != nil || u.Scheme != "https" || u.Host == "" {
		return c, fmt.Errorf("--acme-url %q: want the https URL of an ACME directory", c.Directory)
	}
	if a, err := mail.ParseAddress(c.Email); c.Email != "" && (err != nil || a.Address != c.Email) {
		return c, fmt.Errorf("--acme-email %q: want an address such as ops@example.com", c.Email)
	}
	return c, nil
}
