package address

import (
	"net"
	"net/http"
	"net/netip"
	"strings"
)

// Client returns the address that a request comes from, or the zero value. Behind a trusted proxy, package proxies has
// put the client's address into the request.
func Client(r *http.Request) netip.Addr {
	s := r.RemoteAddr
	if host, _, err := net.SplitHostPort(s); err == nil {
		s = host
	}
	a, _ := netip.ParseAddr(strings.Trim(s, "[]"))
	return a.Unmap().WithZone("")
}

// Network returns an IPv4 address as it is, and the network with a prefix of so many bits for an IPv6 address.
func Network(a netip.Addr, bits int) netip.Addr {
	if a.Is6() {
		return netip.PrefixFrom(a, bits).Masked().Addr()
	}
	return a
}

// Table holds a value for each recently seen address.
type Table[V any] = Recent[netip.Addr, V]

// Recent holds a value for each recently seen key, in bounded memory. It has two generations: when the newer one is
// full, the older one is forgotten. The zero value is ready. It is not safe for concurrent use.
type Recent[K comparable, V any] struct {
	newer, older map[K]*V
}

// Entry returns the value of a key, which is zero at first. A generation holds up to size keys.
func (t *Recent[K, V]) Entry(a K, size int) *V {
	v := t.newer[a]
	if v != nil {
		return v
	}
	if v = t.older[a]; v == nil {
		v = new(V)
	}
	if t.newer == nil || len(t.newer) >= size {
		t.newer, t.older = map[K]*V{}, t.newer
	}
	t.newer[a] = v
	return v
}

// Len returns the number of entries in both generations.
func (t *Recent[K, V]) Len() int { return len(t.newer) + len(t.older) }
