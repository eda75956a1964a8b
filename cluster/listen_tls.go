package cluster

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"net/http"
	"slices"
	"strings"

	"github.com/overtime-server/overtime/cluster/internal/base/address"
	"github.com/overtime-server/overtime/cluster/internal/base/listener"
	"github.com/overtime-server/overtime/cluster/internal/base/listener/autotls"
	"github.com/overtime-server/overtime/cluster/internal/base/listener/certificate"
	"github.com/overtime-server/overtime/cluster/internal/base/text"
)

// domainDefaults checks Config.Domains and fills in what follows from them.
func (c *Config) domainDefaults() (err error) {
	if c.Domains = text.Values(c.Domains); len(c.Domains) == 0 {
		return nil
	}
	if c.TLSCert != "" || c.TLSKey != "" {
		return errors.New("--domain obtains a certificate itself: remove either it or --tls-cert and --tls-key")
	}
	for i := range c.Domains {
		if c.Domains[i], err = autotls.Domain(c.Domains[i]); err != nil {
			return err
		}
	}
	c.Listen = cmp.Or(c.Listen, ":443")
	if c.Gossip != "" { // other nodes would send players to an IP address, which the certificate does not name
		c.Public = cmp.Or(c.Public, c.Domains[0])
	}
	return nil
}

// openPlayerTLS returns the TLS configuration of the player listener; nil without a certificate.
func (n *Node) openPlayerTLS() (t *tls.Config, err error) {
	c := &n.cfg
	if len(c.Domains) == 0 {
		if n.cert, err = certificate.Open(c.TLSCert, c.TLSKey, c.Log); err != nil {
			return nil, fmt.Errorf("tls: %w", err)
		}
		return n.cert.Config(), nil
	}
	n.autoTLS, err = autotls.Open(autotls.Config{
		Domains: c.Domains, Data: c.Data, Directory: text.Value(c.ACMEURL), Email: text.Value(c.ACMEEmail), Log: c.Log,
	})
	if err != nil {
		return nil, err
	}
	return n.autoTLS.TLS(), nil
}

// startAutoTLS keeps the certificate for Config.Domains current. A node on port 443 also redirects from port 80.
func (n *Node) startAutoTLS() {
	if n.autoTLS == nil {
		return
	}
	n.peers.Go(func() { n.autoTLS.Run(n.peers.Life()) })
	if n.playerPort() != "443" {
		n.cfg.Log.Info("the certificate authority connects to port 443: forward that port to the player listener",
			"listen", n.player.Addr.String())
		return
	}
	plain, err := listener.Open(n.cfg.env.Listen, "HTTP listener", net.JoinHostPort(address.Host(n.cfg.Listen), "80"))
	if err != nil {
		n.cfg.Log.Info("http:// addresses are not redirected to https://", "err", err)
		return
	}
	plain.ForPlayers(redirectToHTTPS(n.cfg.Domains), nil, n.cfg.Log)
	plain.Limit(n.limiter)
	context.AfterFunc(n.peers.Life(), plain.Close)
	n.servers.Go(func() {
		if err := plain.Serve(); err != nil {
			n.cfg.Log.Warn("http:// addresses are no longer redirected to https://", "err", err)
		}
	})
}

// redirectToHTTPS redirects to the requested name if it is one of domains, and otherwise to the first.
func redirectToHTTPS(domains []string) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		target := *r.URL
		target.Scheme, target.Opaque, target.User = "https", "", nil
		if target.Host = strings.ToLower(r.Host); !slices.Contains(domains, target.Host) {
			target.Host = domains[0]
		}
		w.Header().Set("Connection", "close")
		http.Redirect(w, r, target.String(), http.StatusPermanentRedirect)
	})
}

// playerURL is Node.URL.
func (n *Node) playerURL() string {
	if n.autoTLS == nil {
		return n.localURL()
	}
	return "https://" + strings.TrimSuffix(net.JoinHostPort(n.cfg.Domains[0], n.playerPort()), ":443")
}

// localURL is where this machine reaches the player listener.
func (n *Node) localURL() string {
	return address.HTTPScheme(n.player.TLS) + "://" + address.Reachable(n.player.Addr, "")
}

func (n *Node) playerPort() string {
	_, port, _ := net.SplitHostPort(n.player.Addr.String()) // a TCP listener has one
	return port
}
