package address

import (
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"unicode/utf8"
)

const PlayPath = "/v1/play"

// Listen makes HOST:PORT of an address to listen on, given as such or as a URL.
func Listen(s string) (string, error) {
	hostport := s
	if strings.Contains(s, "://") {
		u, err := url.Parse(s)
		if err != nil || u.Host == "" || u.Path != "" && u.Path != "/" {
			return "", fmt.Errorf("%q is not HOST:PORT or a URL without a path", s)
		}
		hostport = u.Host
		if u.Port() == "" {
			hostport = net.JoinHostPort(u.Hostname(), schemePort(u.Scheme))
		}
	}
	_, port, err := net.SplitHostPort(hostport)
	if err != nil {
		return "", fmt.Errorf("%q is not HOST:PORT or a URL%s", s, brackets(hostport))
	}
	if _, err := strconv.ParseUint(port, 10, 16); err != nil {
		return "", fmt.Errorf("%q: the port must be a number from 0 to 65535", s)
	}
	return hostport, nil
}

// brackets says what is missing around an IPv6 address.
func brackets(host string) string {
	if strings.Count(host, ":") < 2 || strings.HasPrefix(host, "[") {
		return ""
	}
	return ": put an IPv6 address in brackets, as in [::1]:8080"
}

func schemePort(scheme string) string {
	if scheme == "https" || scheme == "wss" {
		return "443"
	}
	return "80"
}

// checkTold checks HOST:PORT, or a host alone, that is told to others: they must be able to go there.
func checkTold(host, port string) error {
	if ip := net.ParseIP(host); ip != nil {
		if ip.IsUnspecified() || ip.IsMulticast() {
			return fmt.Errorf("%s is not an address that other machines can reach", host)
		}
	} else if strings.ContainsFunc(host, func(r rune) bool { return r >= utf8.RuneSelf }) {
		return fmt.Errorf("%q is not a valid host name: use its ASCII form, which begins with xn--", host)
	} else if host == "" || len(host) > 253 || strings.Trim(strings.ToLower(host), "abcdefghijklmnopqrstuvwxyz0123456789.-_") != "" {
		return fmt.Errorf("%q is not a valid host name", host)
	}
	return CheckPort(port)
}

// CheckPort checks the port of an address that somebody goes to; "" is the usual one.
func CheckPort(port string) error {
	if n, err := strconv.ParseUint(port, 10, 16); port != "" && (err != nil || n == 0) {
		return fmt.Errorf("port %q must be a number from 1 to 65535", port)
	}
	return nil
}

// PlayURL makes the URL of the WebSocket of a public address, given as HOST:PORT, as the URL of the page, which may be below a path, or as that of
// the WebSocket itself. Nothing stays nothing.
func PlayURL(s string, tls bool) (string, error) {
	if s == "" {
		return "", nil
	}
	full := s
	if ip := net.ParseIP(s); ip != nil && ip.To4() == nil {
		full = "[" + s + "]"
	}
	if !strings.Contains(s, "://") {
		full = HTTPScheme(tls) + "://" + full
	}
	u, err := url.Parse(full)
	if err != nil || u.Host == "" || u.User != nil || u.RawQuery != "" || u.Fragment != "" || strings.HasPrefix(u.Path, "//") || strings.HasSuffix(u.Host, ":") {
		return "", fmt.Errorf("%q is not HOST:PORT or a URL like https://play.example.com", s)
	}
	if err := checkTold(u.Hostname(), u.Port()); err != nil {
		return "", fmt.Errorf("%q: %w", s, err)
	}
	page := strings.TrimSuffix(u.Path, "/")
	switch u.Scheme {
	case "http", "https":
		u.Scheme = WSScheme(u.Scheme == "https")
		u.Path = strings.TrimSuffix(page, PlayPath) + PlayPath
	case "ws", "wss":
		if page == "" {
			u.Path = PlayPath
		}
	default:
		return "", fmt.Errorf("%q: the scheme must be http, https, ws or wss", s)
	}
	return u.String(), nil
}

func HTTPScheme(tls bool) string {
	if tls {
		return "https"
	}
	return "http"
}

func WSScheme(tls bool) string {
	if tls {
		return "wss"
	}
	return "ws"
}

// errHost says that a request names no host that an answer could name.
var errHost = errors.New("the Host header is missing or invalid")

// OfRequest is the URL of the WebSocket under the name that a request names. A proxy that ends TLS says so in
// X-Forwarded-Proto; a client that forges it misleads only itself.
func OfRequest(r *http.Request) (string, error) {
	u, err := url.Parse("http://" + r.Host + "/")
	if err != nil || u.Host == "" || u.Host != r.Host || u.User != nil || u.Path != "/" || u.Hostname() == "" {
		return "", errHost
	}
	tls := r.TLS != nil || strings.EqualFold(r.Header.Get("X-Forwarded-Proto"), "https")
	return WSScheme(tls) + "://" + u.Host + PlayPath, nil
}

// Reachable returns the address that others use for a listener: a listener on all addresses is reached under host, or on
// loopback where that is "".
func Reachable(addr net.Addr, host string) string {
	t, ok := addr.(*net.TCPAddr)
	if !ok {
		return addr.String()
	}
	if !t.IP.IsUnspecified() {
		return t.String()
	}
	if host == "" {
		host = "127.0.0.1"
	}
	return net.JoinHostPort(host, strconv.Itoa(t.Port))
}

// CheckHostPort checks HOST:PORT that other nodes are told, see checkTold. Port 0 is replaced by the one that is taken.
func CheckHostPort(addr string) error {
	host, port, err := net.SplitHostPort(addr)
	if err != nil {
		return fmt.Errorf("%q is not HOST:PORT", addr)
	}
	if port == "0" {
		port = ""
	}
	return checkTold(host, port)
}

// NextPort is the address with the port after; port 0 stays.
func NextPort(hostport string) string {
	host, port, _ := net.SplitHostPort(hostport) // checked before
	p, _ := strconv.Atoi(port)
	if p > 0 && p < 65535 {
		p++
	}
	return net.JoinHostPort(host, strconv.Itoa(p))
}

// Host is the host of HOST:PORT; "" of anything else.
func Host(addr string) string {
	h, _, err := net.SplitHostPort(addr)
	if err != nil {
		return ""
	}
	return h
}

// Known is an address that can be told to others; "" while its port is chosen only when it is bound.
func Known(addr string) string {
	if strings.HasSuffix(addr, ":0") {
		return ""
	}
	return addr
}

// DefaultMatches is how many matches one client address may have started, where a node's limit follows the machine. It
// does not grow with the cores, because the number of players behind an address does not.
const DefaultMatches = 334

// Base returns the URL of the player listener that has a WebSocket URL.
func Base(playURL string) string {
	return "http" + strings.TrimPrefix(strings.TrimSuffix(playURL, PlayPath), "ws")
}
