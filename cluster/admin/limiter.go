package admin

import (
	"net/http"
	"net/netip"
	"sync"
	"sync/atomic"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/address"
	"github.com/overtime-server/overtime/netcode"
)

// Limiter bounds how often one address may ask; the player listener has one too. Its memory is bounded: addresses are
// in two tables, and when the newer is full it becomes the older and the older is forgotten, which gives back a full
// bucket at worst. Any goroutine may call its methods.
type Limiter struct {
	// static after NewLimiter
	limit netcode.Limit
	began time.Time
	size  int
	sites *Limiter // of IPv6 /56 networks, which one customer of a provider may have whole; nil in that one

	refused atomic.Uint64 // requests refused

	mu      sync.Mutex // guards the following
	buckets address.Table[netcode.Bucket]
}

// NewLimiter makes a limiter for rate requests per second from each address, with a burst. A table holds size
// addresses.
func NewLimiter(rate, burst, size int) *Limiter {
	l := newLimiter(rate, burst, size)
	l.sites = newLimiter(siteShare*rate, siteShare*burst, size)
	return l
}

// siteShare is how many times as much an IPv6 /56 may ask as a /64.
const siteShare = 4

func newLimiter(rate, burst, size int) *Limiter {
	return &Limiter{limit: netcode.PerSecond(rate, burst), began: time.Now(), size: size}
}

// Allow takes one request of an address. Loopback is not limited: it is the operator, or a proxy that does not say for whom it asks.
func (l *Limiter) Allow(r *http.Request) bool {
	addr := address.Client(r)
	if addr.IsLoopback() {
		return true
	}
	ok := l.take(address.Network(addr, 64)) && (!addr.Is6() || l.sites.take(address.Network(addr, 56)))
	if !ok {
		l.refused.Add(1)
	}
	return ok
}

// Refused is how many requests were refused.
func (l *Limiter) Refused() uint64 { return l.refused.Load() }

func (l *Limiter) take(addr netip.Addr) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.buckets.Entry(addr, l.size).Take(l.limit, int64(time.Since(l.began)), 1)
}
