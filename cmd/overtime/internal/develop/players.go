package develop

import (
	"cmp"
	"context"
	_ "embed"
	"errors"
	"fmt"
	"html/template"
	"math"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"
)

const (
	maxPlayers  = 255 // game.MaxSeats, and about as many WebSockets as a browser opens
	portOffset  = 100 // from the page's port to the first player's
	singleStall = 3 * time.Second
)

// What the page offers, in milliseconds.
var (
	latencies = []int64{0, 30, 60, 100, 150, 250, 400, 800}
	stalls    = []int64{0, 100, 250, 500, 1000, 2000}
)

//go:embed players.html
var playersHTML string

var playersPage = template.Must(template.New("").Parse(playersHTML))

// players are those of /_dev/players, or of the playground. Each has a port of its own, which makes it another origin
// with its own storage in the browser, and delays its TCP connections whatever the client is. Any goroutine may use it.
type players struct {
	delays [maxPlayers]delay
	work   sync.WaitGroup

	mu        sync.Mutex // guards the following
	listeners []net.Listener
	target    string          // HOST:PORT of the web client
	life      context.Context // of the connections to target
	cancel    context.CancelFunc
	closed    bool
}

// open makes sure that n players have a port that leads to target, and returns their ports. It prefers the same ports
// in every run, so that the browser finds the same players in its storage.
func (p *players) open(n, firstPort int, target string) (ports []int, err error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.closed {
		return nil, errors.New("overtime dev has ended")
	}
	if target != p.target {
		p.disconnectLocked()
		p.target = target
		p.life, p.cancel = context.WithCancel(context.Background())
	}
	for i := len(p.listeners); i < n; i++ {
		l, err := net.Listen("tcp", fmt.Sprint("127.0.0.1:", firstPort+i))
		if err != nil {
			if l, err = net.Listen("tcp", "127.0.0.1:0"); err != nil {
				return nil, err
			}
		}
		p.listeners = append(p.listeners, l)
		p.work.Go(func() {
			for c, err := l.Accept(); err == nil; c, err = l.Accept() {
				p.work.Go(func() { p.forward(c, &p.delays[i]) })
			}
		})
	}
	for _, l := range p.listeners[:n] {
		ports = append(ports, l.Addr().(*net.TCPAddr).Port)
	}
	return ports, nil
}

// forward connects a player's connection to the web client, until either side closes it.
func (p *players) forward(browser net.Conn, d *delay) {
	defer browser.Close()
	p.mu.Lock()
	target, life := p.target, p.life
	p.mu.Unlock()
	ctx, cancel := context.WithCancel(life)
	defer cancel()
	server, err := new(net.Dialer).DialContext(ctx, "tcp", target)
	if err != nil {
		return
	}
	context.AfterFunc(ctx, func() { _, _ = browser.Close(), server.Close() })
	p.work.Go(func() { d.copy(ctx, server, browser); cancel() })
	d.copy(ctx, browser, server)
}

// owns reports whether a port is a player's.
func (p *players) owns(port int) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.ContainsFunc(p.listeners, func(l net.Listener) bool { return l.Addr().(*net.TCPAddr).Port == port })
}

func (p *players) disconnectLocked() {
	if p.cancel != nil {
		p.cancel()
	}
}

func (p *players) close() {
	p.mu.Lock()
	p.closed = true
	p.disconnectLocked()
	for _, l := range p.listeners {
		l.Close()
	}
	p.mu.Unlock()
	p.work.Wait()
}

// showPlayers answers GET /_dev/players?n=PLAYERS&client=URL.
func (d *developer) showPlayers(w http.ResponseWriter, r *http.Request) {
	n, err := strconv.Atoi(cmp.Or(r.FormValue("n"), "2"))
	if err != nil || n < 1 || n > maxPlayers {
		http.Error(w, fmt.Sprintf("n must be 1 to %d", maxPlayers), http.StatusBadRequest)
		return
	}
	own, _ := url.Parse(d.pageURL()) // Run has made it
	client, err := clientURL(own, strings.TrimSpace(r.FormValue("client")))
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	ownPort, _ := strconv.Atoi(own.Port())
	ports, err := d.players.open(n, ownPort+portOffset, client.Host)
	if port, _ := strconv.Atoi(client.Port()); err == nil && d.players.owns(port) { // it would connect to itself
		_, _ = d.players.open(n, ownPort+portOffset, own.Host)
		err = fmt.Errorf("port %d belongs to one of these players, not to a web client", port)
	}
	if err != nil {
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
		return
	}
	type frame struct {
		Number         int
		URL            string
		Latency, Stall int64
	}
	host := "127.0.0.1"
	if hostname(r.Host) == "localhost" { // frames of another site may be denied storage
		host = "localhost"
	}
	var frames []frame
	for i, port := range ports {
		u, network := *client, d.players.delays[i].get()
		u.Host = fmt.Sprint(host, ":", port)
		frames = append(frames, frame{i + 1, u.String(), network.Latency.Milliseconds(), network.Stall.Milliseconds()})
	}
	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	w.Header().Set("Cache-Control", "no-store")
	_ = playersPage.Execute(w, map[string]any{
		"Frames": frames, "Client": client.String(), "Most": maxPlayers,
		"Columns":   int(math.Ceil(math.Sqrt(float64(n)))),
		"Latencies": latencies, "Stalls": stalls, "Period": stallPeriod, "Single": singleStall,
	})
}

// clientURL returns the address of the web client: text, which may be relative to own and must be on this machine.
func clientURL(own *url.URL, text string) (*url.URL, error) {
	u, err := own.Parse(cmp.Or(text, "/"))
	if err != nil || u.Scheme != "http" || u.Port() == "" || u.Host != own.Host && !isLoopback(u.Hostname()) {
		return nil, fmt.Errorf("web client %.100q: want an address on this machine, such as http://localhost:5173",
			text)
	}
	return u, nil
}

// setNetwork answers POST /_dev/players/{number}, a form with latency and stall in milliseconds. With the field now,
// it stalls the player once instead.
func (p *players) setNetwork(w http.ResponseWriter, r *http.Request) {
	number, err := strconv.Atoi(r.PathValue("number"))
	if err != nil || number < 1 || number > maxPlayers {
		http.NotFound(w, r)
		return
	}
	latency, errLatency := strconv.ParseInt(r.FormValue("latency"), 10, 64)
	stall, errStall := strconv.ParseInt(r.FormValue("stall"), 10, 64)
	switch delay := &p.delays[number-1]; {
	case r.FormValue("now") != "":
		delay.stall(singleStall)
	case errLatency != nil || errStall != nil,
		!slices.Contains(latencies, latency) || !slices.Contains(stalls, stall):
		http.Error(w, fmt.Sprintf("latency must be one of %v, and stall one of %v", latencies, stalls),
			http.StatusBadRequest)
		return
	default:
		delay.set(network{time.Duration(latency) * time.Millisecond, time.Duration(stall) * time.Millisecond})
	}
	w.WriteHeader(http.StatusNoContent) // the browser stays on the page
}
