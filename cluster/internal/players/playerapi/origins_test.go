package playerapi

import (
	"net"
	"slices"
	"strconv"
	"testing"
	"testing/synctest"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
)

func TestOwnOrigins(t *testing.T) {
	for _, c := range []struct {
		public, ip string
		port       int
		tls        bool
		want, not  []string
	}{
		{"", "127.0.0.1", 8080, false, []string{"http://127.0.0.1:8080", "http://localhost:8080"}, nil},
		{"", "::1", 80, false, []string{"http://[::1]", "http://localhost"}, []string{"http://127.0.0.1"}},
		{"", "::", 443, true, []string{"https://127.0.0.1", "https://localhost"}, []string{"http://localhost"}},
		{"", "10.0.0.1", 8080, false, []string{"http://10.0.0.1:8080"}, []string{"http://localhost:8080"}},
		{"ws://127.0.0.1:8082/v1/play", "::", 8080, false, []string{"http://localhost:8082"}, nil},
		{"wss://Play.example:443/v1/play", "::", 80, false, []string{"https://play.example"}, []string{"http://"}},
	} {
		got := OwnOrigins(c.public, &net.TCPAddr{IP: net.ParseIP(c.ip), Port: c.port}, c.tls, []string{""})
		has := func(origin string) bool { return slices.Contains(got, origin) }
		lacks := func(origin string) bool { return !has(origin) }
		if slices.ContainsFunc(c.want, lacks) || slices.ContainsFunc(c.not, has) {
			t.Errorf("%+v: got %v", c, got)
		}
	}
}

func TestOriginsOfDeadNodesExpire(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const dead = "http://10.0.0.1:8080"
		a := NewNodeOrigins(peers.New(peers.Config{}), []string{"http://10.0.0.2:8080"})
		b := NewNodeOrigins(peers.New(peers.Config{}), nil)
		a.add(dead, originLife)
		time.Sleep(originLife - time.Minute)
		for origin, life := range a.list() {
			b.add(origin, life)
		}
		if !a.Has(dead) || !b.Has(dead) {
			t.Error("forgotten too early")
		}
		time.Sleep(time.Minute)
		if a.Has(dead) || b.Has(dead) || !b.Has("http://10.0.0.2:8080") {
			t.Errorf("after the lifetime: %v and %v", a.list(), b.list())
		}
		for i := range maxOrigins + 5 {
			b.add("http://node"+strconv.Itoa(i), originLife)
		}
		if len(b.expires) != maxOrigins {
			t.Errorf("%d origins are kept", len(b.expires))
		}
	})
}
