package cluster

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/tag"
)

func TestDomainDefaults(t *testing.T) {
	alone := Config{Games: []game.Def{tag.Game()}, Domains: []string{" Play.Example.com "}}
	if c, err := alone.withDefaults(); err != nil || c.Listen != ":443" || c.Public != "" {
		t.Errorf("alone: listen %q, public %q, %v", c.Listen, c.Public, err)
	}
	member := alone
	member.Gossip, member.SecretFile = "127.0.0.1:0", "secret"
	if c, err := member.withDefaults(); err != nil || c.Public != "wss://play.example.com/v1/play" {
		t.Errorf("in a cluster: public %q, %v", c.Public, err)
	}
	alone.TLSCert, alone.TLSKey = "cert.pem", "key.pem"
	if _, err := alone.withDefaults(); err == nil || !strings.Contains(err.Error(), "--tls-cert") {
		t.Errorf("with a certificate file too: %v", err)
	}
}

func TestRedirectToHTTPS(t *testing.T) {
	h := redirectToHTTPS([]string{"example.com", "www.example.com"})
	for from, to := range map[string]string{
		"http://WWW.example.com/room/a?match=m1": "https://www.example.com/room/a?match=m1",
		"http://other.example//other.example/":   "https://example.com//other.example/",
	} {
		w := httptest.NewRecorder()
		h.ServeHTTP(w, httptest.NewRequest("GET", from, nil))
		if w.Code != http.StatusPermanentRedirect || w.Header().Get("Location") != to {
			t.Errorf("%s: status %d to %s", from, w.Code, w.Header().Get("Location"))
		}
	}
}
