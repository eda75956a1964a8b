package develop

import (
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httputil"
	"os"
	"path/filepath"
	"time"
)

// defaultAdmin is where a node serves its admin API unless it is configured otherwise.
const defaultAdmin = "127.0.0.1:8081"

// console is the admin listener that lasts over reloads. The goroutine of Run owns it.
type console struct {
	wanted string // the configured address; "" while nothing listens
	server *http.Server
}

// serveAdmin serves the admin API of the newest program at the address that p has announced, and prints that address.
func (d *developer) serveAdmin(p *program) {
	wanted := defaultAdmin // programs of earlier versions announce none
	if b, err := os.ReadFile(filepath.Join(d.tmp, fmt.Sprint("admin-", p.build))); err == nil {
		wanted = string(b)
	}
	if wanted == d.console.wanted {
		return
	}
	d.console.close()
	l, err := net.Listen("tcp", wanted)
	if err != nil && wanted == defaultAdmin { // another game is being developed
		l, err = net.Listen("tcp", "127.0.0.1:0")
	}
	if err != nil {
		d.say("admin", "%v (--admin sets another address)", err)
		return
	}
	server := &http.Server{Handler: d.adminProxy(), ReadHeaderTimeout: 10 * time.Second}
	d.console = console{wanted, server}
	go func() { _ = server.Serve(l) }() // ends with close
	at := *l.Addr().(*net.TCPAddr)
	if at.IP.IsUnspecified() {
		at.IP = net.IPv4(127, 0, 0, 1)
	}
	d.say("", "http://%s serves the console and the admin API", &at)
}

// adminProxy keeps a request's Host and Origin, so that the program checks them, and the key, as any node does.
func (d *developer) adminProxy() http.Handler {
	return &httputil.ReverseProxy{
		Rewrite: func(r *httputil.ProxyRequest) {
			forward(r, d.playing().admin)
		},
		ErrorLog: log.New(io.Discard, "", 0),
	}
}

func (c *console) close() {
	if c.server != nil {
		c.server.Close()
	}
	*c = console{}
}
