package server

import (
	"context"
	"crypto/tls"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/address"
	"github.com/overtime-server/overtime/cluster/internal/base/text"
)

// health probes the node that serve would start with the same flags and variables. It is meant for container images
// that have neither a shell nor curl.
func health(c *Call) error {
	o := c.serveOptions()
	ready := c.Flags.Bool("ready", false,
		"check that the node accepts players (/readyz), not only that it runs (/healthz)")
	timeout := c.Flags.Duration("timeout", 3*time.Second, "how long to wait for the response")
	if _, err := c.Parse(0, 0); err != nil {
		return err
	}
	cfg, err := o.config(c)
	if err != nil {
		return err
	}
	if _, err := address.Listen(text.Value(cfg.Listen)); err != nil {
		return fmt.Errorf("--listen: %w", err)
	}
	path := "/healthz"
	if *ready {
		path = "/readyz"
	}
	ctx, cancel := context.WithTimeout(c.Context, *timeout)
	defer cancel()
	// The probe sends no secret and goes to this machine, whose certificate is issued for its public name.
	client := &http.Client{Transport: &http.Transport{
		TLSClientConfig: &tls.Config{InsecureSkipVerify: true}, DisableKeepAlives: true,
	}}
	secure := cfg.TLSCert != "" || len(cfg.Domains) > 0
	status, body, err := probe(ctx, client, localURL(cfg.Listen, secure)+path)
	if !secure && status == http.StatusBadRequest { // serve got its certificate from flags that health was not given
		status, body, err = probe(ctx, client, localURL(cfg.Listen, true)+path)
	}
	switch {
	case err != nil:
		return Failure(err)
	case status != http.StatusOK:
		return Failure(fmt.Errorf("%s: status %d: %q", path, status, body))
	}
	_, err = fmt.Fprintln(c.Stdout, "ok")
	return err
}

func probe(ctx context.Context, client *http.Client, url string) (status int, body string, err error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return 0, "", err
	}
	resp, err := client.Do(req)
	if err != nil {
		return 0, "", err
	}
	defer resp.Body.Close()
	b, _ := io.ReadAll(io.LimitReader(resp.Body, 512)) // the status decides
	return resp.StatusCode, strings.TrimSpace(string(b)), nil
}

// localURL returns the URL at which this machine reaches one of its own listeners.
func localURL(listen string, secure bool) string {
	hostport, err := address.Listen(text.Value(listen))
	if err != nil {
		return listen
	}
	host, port, _ := net.SplitHostPort(hostport)
	if host == "" || net.ParseIP(host).IsUnspecified() {
		host = "127.0.0.1" // Go's wildcard listeners are dual-stack
	}
	return address.HTTPScheme(secure) + "://" + net.JoinHostPort(host, port)
}
