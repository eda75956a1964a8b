package address

import (
	"bufio"
	"net"
	"os"
	"strings"
)

// Advertised returns the address at which other nodes reach a listener of this machine. If the listener is on all
// addresses, that is the address from which this machine reaches the seeds (HOST:PORT, or HOST with defaultPort).
// Without usable seeds it is that of the interface with the default route: container bridges have private addresses
// too. It may take a few seconds to resolve and probe the seeds.
func Advertised(hostport string, seeds []string, defaultPort int) string {
	host, port, _ := net.SplitHostPort(hostport) // checked before
	if ip := net.ParseIP(host); host != "" && (ip == nil || !ip.IsUnspecified()) {
		return hostport
	}
	if source, ok := sourceTowards(seeds, defaultPort); ok {
		return net.JoinHostPort(source.String(), port)
	}
	var list []networkInterface
	all, _ := net.Interfaces() // none: loopback it is
	for _, i := range all {
		addrs, err := i.Addrs()
		if err != nil || i.Flags&net.FlagUp == 0 || i.Flags&net.FlagLoopback != 0 {
			continue
		}
		list = append(list, networkInterface{i.Name, addrs})
	}
	route4 := defaultRoute("/proc/net/route", 0, 1, "00000000")
	route6 := defaultRoute("/proc/net/ipv6_route", 9, 0, strings.Repeat("0", 32))
	if private := privateIPv6(list); host == "::" && len(private) > 0 { // the operator has asked for IPv6
		list = private
	}
	return net.JoinHostPort(ownAddress(list, route4, route6), port)
}

// privateIPv6 returns the interfaces with their unique local IPv6 addresses only.
func privateIPv6(list []networkInterface) (private []networkInterface) {
	for _, i := range list {
		for _, a := range i.addrs {
			if n, ok := a.(*net.IPNet); ok && n.IP.To4() == nil && n.IP.IsPrivate() {
				private = append(private, networkInterface{i.name, []net.Addr{a}})
			}
		}
	}
	return private
}

// networkInterface is one that is up, and not loopback.
type networkInterface struct {
	name  string
	addrs []net.Addr
}

// ownAddress chooses among the addresses of this machine: on the interface of the default route for IPv4, then for IPv6, before others; there
// a private one before others, and IPv4 before IPv6.
func ownAddress(list []networkInterface, route4, route6 string) string {
	best, most := "127.0.0.1", 0
	for _, i := range list {
		for _, a := range i.addrs {
			n, ok := a.(*net.IPNet)
			if !ok || n.IP.IsLoopback() || n.IP.IsLinkLocalUnicast() {
				continue
			}
			score := 1
			if four := n.IP.To4() != nil; four && i.name == route4 || !four && i.name == route6 {
				score += 8
			}
			if n.IP.To4() != nil {
				score += 4
			}
			if n.IP.IsPrivate() {
				score += 2
			}
			if score > most {
				best, most = n.IP.String(), score
			}
		}
	}
	return best
}

// defaultRoute returns the interface of the default route in a table of Linux, whose lines name it and the destination in these fields; "" where
// there is none.
func defaultRoute(path string, name, destination int, zero string) string {
	f, err := os.Open(path)
	if err != nil {
		return ""
	}
	defer f.Close()
	for lines := bufio.NewScanner(f); lines.Scan(); {
		fields := strings.Fields(lines.Text())
		if len(fields) <= max(name, destination) || fields[destination] != zero || fields[name] == "lo" {
			continue
		}
		if destination == 0 && fields[1] != "00" { // IPv6: how long the prefix is
			continue
		}
		return fields[name]
	}
	return ""
}
