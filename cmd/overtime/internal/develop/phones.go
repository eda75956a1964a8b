package develop

import (
	"fmt"
	"net"
	"strings"

	"rsc.io/qr"
)

// addresses returns where others in the same network find a listener; nothing if it is for this machine only.
func addresses(scheme string, at *net.TCPAddr) (urls []string) {
	if !at.IP.IsUnspecified() {
		return nil
	}
	var own []net.IP
	all, _ := net.Interfaces()
	for _, card := range all {
		if inside(card.Name) {
			continue
		}
		list, _ := card.Addrs()
		for _, a := range list {
			if n, ok := a.(*net.IPNet); ok {
				own = append(own, n.IP)
			}
		}
	}
	for _, ip := range near(own) {
		urls = append(urls, fmt.Sprintf("%s://%s:%d", scheme, ip, at.Port))
	}
	return urls
}

// near returns the addresses under which phones find this machine: the private ones, and where it has none, as at some universities and providers, the
// others.
func near(own []net.IP) []net.IP {
	var private, public []net.IP
	for _, ip := range own {
		switch {
		case ip.To4() == nil || !ip.IsGlobalUnicast():
		case ip.IsPrivate():
			private = append(private, ip)
		default:
			public = append(public, ip)
		}
	}
	if len(private) > 0 {
		return private
	}
	return public
}

// inside reports whether a network is between programs of this machine: no phone is in it.
func inside(name string) bool {
	for _, prefix := range []string{"docker", "br-", "veth", "virbr", "vmnet", "vboxnet"} {
		if strings.HasPrefix(name, prefix) {
			return true
		}
	}
	return false
}

// quietZone is the margin of a QR code that readers need, in modules (ISO/IEC 18004).
const quietZone = 4

// qrCode draws a QR code for a terminal, two rows of it in each line, black on white whatever the colours of the terminal are; "" for a text that
// is too long.
func qrCode(text string) string {
	code, err := qr.Encode(text, qr.L)
	if err != nil {
		return ""
	}
	var b strings.Builder
	for y := -quietZone; y < code.Size+quietZone; y += 2 {
		b.WriteString("\x1b[30;107m")
		for x := -quietZone; x < code.Size+quietZone; x++ {
			upper, lower := 0, 0
			if code.Black(x, y) {
				upper = 1
			}
			if code.Black(x, y+1) {
				lower = 2
			}
			b.WriteString([...]string{" ", "▀", "▄", "█"}[upper+lower])
		}
		b.WriteString("\x1b[0m\n")
	}
	return b.String()
}
