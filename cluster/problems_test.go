package cluster_test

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

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/testing/nodetest"
)

func TestExpiringCertificateShows(t *testing.T) {
	t.Parallel()
	cert, key, _ := nodetest.WriteCertificate(t)
	n := nodetest.Start(t, func(c *cluster.Config) { c.TLSCert, c.TLSKey = cert, key })
	metrics := string(nodetest.Do(t, "GET", n.AdminURL()+"/metrics", "").Body)
	want := fmt.Sprint(`overtime_certificate_expiry_timestamp_seconds{listener="players"} `,
		float64(n.Certificate().Until().Unix()))
	if !strings.Contains(metrics, want) {
		t.Errorf("the metrics lack %s", want)
	}
	pair, _ := n.Certificate().Read()
	for left, want := range map[time.Duration]string{
		40 * 24 * time.Hour: `"problems":[]`, 24 * time.Hour: "for players expires on", -time.Hour: "has expired",
	} {
		leaf := *pair.Leaf
		leaf.NotBefore, leaf.NotAfter = time.Now().AddDate(0, 0, -50), time.Now().Add(left)
		n.Certificate().Use(&tls.Certificate{Certificate: pair.Certificate, Leaf: &leaf})
		if got := string(nodetest.Do(t, "GET", n.AdminURL()+"/v1/problems", "").Body); !strings.Contains(got, want) {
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
	n := nodetest.Start(t, func(c *cluster.Config) {
		c.Domains, c.ACMEURL, c.Data = []string{"play.example.com"}, ca.URL, t.TempDir()
	})
	nodetest.Eventually(t, "the failed order shows", func() bool {
		return strings.Contains(string(nodetest.Do(t, "GET", n.AdminURL()+"/v1/problems", "").Body), "cannot be obtained")
	})
	if err := nodetest.Inside(n).Unready(); err != cluster.ErrNoCertificate {
		t.Errorf("not ready because of: %v", err)
	}
}

// An operator who waits for a gauge to be 0, and a rule on the increase of a counter, need a series from the start.
func TestHealthyNodeHasItsSeries(t *testing.T) {
	t.Parallel()
	metrics := string(nodetest.Do(t, "GET", nodetest.Start(t, nil).AdminURL()+"/metrics", "").Body)
	for _, series := range []string{
		`overtime_matches_unprotected{reason="no standby"}`, `overtime_matches_stopped{reason="failed"}`,
		`overtime_entries_refused_total{reason="save-held"}`, "overtime_worlds",
	} {
		if !strings.Contains(metrics, "\n"+series+" 0\n") {
			t.Errorf("%s is not 0", series)
		}
	}
}
