package cluster

import (
	"crypto/tls"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"
)

// A match that its owner gives up shows as abandoned while it waits, and then as lost.
func TestAbandonedMatchShows(t *testing.T) {
	seeds(t, 1, func(sim *simWorld) {
		w := &diskWorld{simWorld: sim}
		nodes := w.bootCluster("", "", "")
		m := w.create(nodes[0], 0)
		time.Sleep(2 * time.Second)
		owner := w.hosts(m)[0]
		for _, n := range nodes {
			if n != owner {
				w.kill(n)
			}
		}
		time.Sleep(25 * time.Second)
		k := operator{owner.Node, owner.Node.host}.Counters()
		_, got := w.call(owner, "GET", "/v1/problems", "", "")
		if k.Stored["abandoned"] != 1 || k.Exits["given up"] != 1 || !strings.Contains(fmt.Sprint(got), "abandoned") {
			w.fail("stored: %v, exits: %v, problems: %v", k.Stored, k.Exits, got)
		}
		time.Sleep(11 * time.Minute)
		k = operator{owner.Node, owner.Node.host}.Counters()
		_, got = w.call(owner, "GET", "/v1/problems", "", "")
		if k.Stored["abandoned"] != 0 || k.Exits["lost"] != 1 || fmt.Sprint(got["problems"]) != "[]" {
			w.fail("stored: %v, exits: %v, problems: %v", k.Stored, k.Exits, got)
		}
	})
}

func TestExpiringCertificateShows(t *testing.T) {
	t.Parallel()
	cert, key, _ := writeCertificate(t)
	n := startNode(t, func(c *Config) { c.TLSCert, c.TLSKey = cert, key })
	metrics := string(do(t, "GET", n.AdminURL()+"/metrics", "").body)
	want := fmt.Sprint(`overtime_certificate_expiry_timestamp_seconds{listener="players"} `,
		float64(n.cert.Until().Unix()))
	if !strings.Contains(metrics, want) {
		t.Errorf("the metrics lack %s", want)
	}
	pair, _ := n.cert.Read()
	for left, want := range map[time.Duration]string{
		40 * 24 * time.Hour: `"problems":[]`, 24 * time.Hour: "for players expires on", -time.Hour: "has expired",
	} {
		leaf := *pair.Leaf
		leaf.NotBefore, leaf.NotAfter = time.Now().AddDate(0, 0, -50), time.Now().Add(left)
		n.cert.Use(&tls.Certificate{Certificate: pair.Certificate, Leaf: &leaf})
		if got := string(do(t, "GET", n.AdminURL()+"/v1/problems", "").body); !strings.Contains(got, want) {
			t.Errorf("with %v left: %s", left, got)
		}
	}
}

func TestNotReadyWithoutCertificate(t *testing.T) {
	t.Parallel()
	ca := httptest.NewUnstartedServer(http.NotFoundHandler())
	ca.Config.ErrorLog = log.New(io.Discard, "", 0)
	ca.StartTLS() // with a certificate that the node does not trust
	defer ca.Close()
	n := startNode(t, func(c *Config) {
		c.Domains, c.ACMEURL, c.Data = []string{"play.example.com"}, ca.URL, t.TempDir()
	})
	eventually(t, "the failed order shows", func() bool {
		return strings.Contains(string(do(t, "GET", n.AdminURL()+"/v1/problems", "").body), "cannot be obtained")
	})
	if err := n.unready(); err != errNoCertificate {
		t.Errorf("not ready because of: %v", err)
	}
}

// An operator who waits for a gauge to be 0, and a rule on the increase of a counter, need a series from the start.
func TestHealthyNodeHasItsSeries(t *testing.T) {
	t.Parallel()
	metrics := string(do(t, "GET", startNode(t, nil).AdminURL()+"/metrics", "").body)
	for _, series := range []string{
		`overtime_matches_unprotected{reason="no standby"}`, `overtime_matches_stopped{reason="failed"}`,
		`overtime_entries_refused_total{reason="save-held"}`, "overtime_worlds",
	} {
		if !strings.Contains(metrics, "\n"+series+" 0\n") {
			t.Errorf("%s is not 0", series)
		}
	}
}
