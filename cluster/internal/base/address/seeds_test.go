package address

import (
	"fmt"
	"net/netip"
	"testing"
)

func TestChooseSource(t *testing.T) {
	way := func(from, to string) route {
		return route{netip.MustParseAddr(from), netip.AddrPortFrom(netip.MustParseAddr(to), 7946)}
	}
	four, six := way("172.19.0.2", "172.19.0.3"), way("fdaa::2", "fdaa::3")
	for name, c := range map[string]struct {
		routes []route
		open   string // the seed that answers
		want   string
	}{
		"no seeds":             {want: "invalid IP"},
		"only loopback":        {routes: []route{way("127.0.0.1", "127.0.0.1")}, want: "invalid IP"},
		"IPv6 seeds, all down": {routes: []route{six, way("fdaa::2", "fdaa::4")}, want: "fdaa::2"},
		"only IPv6 answers":    {routes: []route{four, six}, open: "fdaa::3", want: "fdaa::2"},
		"listed as a seed":     {routes: []route{four, way("10.0.0.1", "10.0.0.1")}, want: "10.0.0.1"},
		"listed in both": {routes: []route{way("172.19.0.2", "172.19.0.2"), six}, open: "fdaa::3",
			want: "fdaa::2"},
		"nobody answers at all": {routes: []route{four, six}, want: "172.19.0.2"},
	} {
		got, _ := chooseSource(c.routes, func(to netip.AddrPort) bool { return to.Addr().String() == c.open })
		if got.String() != c.want {
			t.Errorf("%s: %v, want %s", name, got, c.want)
		}
	}
}

func TestResolveSeeds(t *testing.T) {
	got := fmt.Sprint(resolve([]string{"10.0.0.1", "10.0.0.2:1", "fdaa::1", "[fdaa::2]", "[fdaa::3]:2"}, 7946))
	if want := "[10.0.0.1:7946 10.0.0.2:1 [fdaa::1]:7946 [fdaa::2]:7946 [fdaa::3]:2]"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
