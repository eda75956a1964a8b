package address

import (
	"context"
	"errors"
	"net"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"
)

const (
	lookupTime = 2 * time.Second // for the names of all seeds
	probeTime  = time.Second     // for a connection to a seed
	maxProbes  = 32
)

// route is the way from this machine to a seed.
type route struct {
	from netip.Addr
	to   netip.AddrPort
}

// sourceTowards returns the address of this machine from which seeds are reached; false if that is not known.
func sourceTowards(seeds []string, defaultPort int) (netip.Addr, bool) {
	var routes []route
	for _, to := range resolve(seeds, defaultPort) {
		// Connecting a UDP socket consults the routing table and sends nothing.
		if c, err := net.DialUDP("udp", nil, net.UDPAddrFromAddrPort(to)); err == nil {
			routes = append(routes, route{c.LocalAddr().(*net.UDPAddr).AddrPort().Addr().Unmap(), to})
			_ = c.Close()
		}
	}
	return chooseSource(routes, answers)
}

// chooseSource picks the source address of a route. Where routes have different ones, as with a name that has IPv4 and
// IPv6 addresses, it prefers a route on which another host answers, then an address of this machine that is a seed
// itself.
func chooseSource(routes []route, answers func(netip.AddrPort) bool) (netip.Addr, bool) {
	routes = slices.DeleteFunc(routes, func(r route) bool { return r.from.IsLoopback() || r.from.IsLinkLocalUnicast() })
	if len(routes) == 0 {
		return netip.Addr{}, false
	}
	if !slices.ContainsFunc(routes, func(r route) bool { return r.from != routes[0].from }) {
		return routes[0].from, true
	}
	ranks := make([]int, len(routes))
	var probes sync.WaitGroup
	for i, r := range routes {
		if r.from == r.to.Addr() {
			ranks[i] = 1
		} else if i < maxProbes {
			probes.Go(func() {
				if answers(r.to) {
					ranks[i] = 2
				}
			})
		}
	}
	probes.Wait()
	return routes[slices.Index(ranks, slices.Max(ranks))].from, true
}

// answers reports whether a host is reachable. A refusal counts: its node may not have started yet.
func answers(to netip.AddrPort) bool {
	c, err := net.DialTimeout("tcp", to.String(), probeTime)
	if err == nil {
		_ = c.Close()
	}
	return err == nil || errors.Is(err, syscall.ECONNREFUSED)
}

// resolve returns the addresses of seeds, each HOST or HOST:PORT, in their order. It skips those that do not resolve.
func resolve(seeds []string, defaultPort int) []netip.AddrPort {
	ctx, cancel := context.WithTimeout(context.Background(), lookupTime)
	defer cancel()
	found := make([][]netip.AddrPort, len(seeds))
	var lookups sync.WaitGroup
	for i, seed := range seeds {
		host, port := strings.Trim(seed, "[]"), defaultPort
		if h, p, err := net.SplitHostPort(seed); err == nil {
			host = h
			port, _ = strconv.Atoi(p) // membership reports a malformed seed
		}
		lookups.Go(func() {
			ips, _ := net.DefaultResolver.LookupNetIP(ctx, "ip", host)
			for _, ip := range ips {
				found[i] = append(found[i], netip.AddrPortFrom(ip.Unmap(), uint16(port)))
			}
		})
	}
	lookups.Wait()
	return slices.Concat(found...)
}
