package netcode

import (
	"encoding/base64"
	"fmt"
	"net/http"
	"strings"

	"github.com/overtime-server/overtime/netcode/internal/cohort"
	"github.com/overtime-server/overtime/schema"
)

// checkUpgrade checks the parts of a WebSocket handshake (RFC 6455 section 4.2.1) that gws does not, or only loosely,
// and returns the HTTP status to refuse it with, or 0. The Origin is checked by [Origins].
func checkUpgrade(r *http.Request) (status int, problem string) {
	h := r.Header
	switch {
	case r.Method != http.MethodGet:
		return http.StatusMethodNotAllowed, "a WebSocket handshake must use GET"
	case !r.ProtoAtLeast(1, 1) || r.ProtoMajor != 1:
		return http.StatusBadRequest, "a WebSocket handshake requires HTTP/1.1"
	case !strings.EqualFold(h.Get("Upgrade"), "websocket") || !hasToken(h.Values("Connection"), "upgrade"):
		return http.StatusUpgradeRequired, "this is a WebSocket endpoint: connect with a WebSocket client"
	case len(h.Values("Sec-WebSocket-Version")) != 1 || h.Get("Sec-WebSocket-Version") != "13":
		return http.StatusUpgradeRequired, "WebSocket version 13 is required"
	case len(h.Values("Sec-WebSocket-Key")) != 1 || !validKey(h.Get("Sec-WebSocket-Key")):
		return http.StatusBadRequest, "invalid Sec-WebSocket-Key"
	case r.ContentLength != 0:
		return http.StatusBadRequest, "a WebSocket handshake must not have a body"
	case !hasToken(h.Values("Sec-WebSocket-Protocol"), schema.Subprotocol) && !hasToken(h.Values("Sec-WebSocket-Protocol"), schema.SubprotocolMarked):
		return http.StatusBadRequest, "the subprotocol " + schema.Subprotocol + " is required"
	}
	return 0, ""
}

// validKey says whether k is the base64 of 16 bytes.
func validKey(k string) bool {
	if len(k) != 24 {
		return false
	}
	var b [18]byte
	n, err := base64.StdEncoding.Decode(b[:], []byte(k))
	return err == nil && n == 16
}

// hasToken says whether the comma-separated lists contain a token, in any case.
func hasToken(lists []string, token string) bool {
	for _, l := range lists {
		for t := range strings.SplitSeq(l, ",") {
			if strings.EqualFold(strings.TrimSpace(t), token) {
				return true
			}
		}
	}
	return false
}

// Hijack takes the connection of a handshake request away from net/http and prepares it for gws: compression is
// negotiated, r's extension offer is replaced by one that gws cannot misread, bytes that came along are kept, and
// writes stop blocking. Continue with
//
//	ws, err := upgrader.UpgradeFromConn(c, c.Reader(), r)
//
// which on failure answers and closes by itself, and then on one goroutine ws.ReadLoop and, whatever happens, c.Linger.
func Hijack(w http.ResponseWriter, r *http.Request, cfg *ConnConfig) (*Conn, error) {
	class, reply := negotiate(r, cfg)
	marked := chooseProtocol(r.Header, class)
	if marked {
		class, reply = cohort.Cohort, ""
	}
	// gws reads the first line of a repeated header only.
	r.Header.Set("Connection", "Upgrade")
	nc, rw, err := http.NewResponseController(w).Hijack()
	if err != nil {
		return nil, fmt.Errorf("netcode: hijack: %w", err)
	}
	var early []byte
	if n := rw.Reader.Buffered(); n > 0 {
		p, _ := rw.Reader.Peek(n)
		early = append(early, p...)
	}
	c := newConn(nc, early, class, reply, cfg)
	if c.marked = marked; marked {
		c.checker.deflate = false
	}
	return c, nil
}

// chooseProtocol leaves the subprotocol in h that gws shall see, and reports whether it is the marked one: that of a client that offers it, unless
// it has permessage-deflate and takes the usual one too.
func chooseProtocol(h http.Header, class cohort.Class) (marked bool) {
	offered := h.Values("Sec-WebSocket-Protocol")
	marked = hasToken(offered, schema.SubprotocolMarked) && (class == cohort.Plain || !hasToken(offered, schema.Subprotocol))
	if !marked {
		h.Set("Sec-WebSocket-Protocol", schema.Subprotocol)
		return false
	}
	h.Set("Sec-WebSocket-Protocol", schema.SubprotocolMarked)
	h.Del("Sec-WebSocket-Extensions")
	return true
}

// negotiate picks an offer of compression from r and leaves there what gws shall see. A page has no say in the headers of its WebSocket, so it
// declines compression by the parameter deflate=0 of the address.
func negotiate(r *http.Request, cfg *ConnConfig) (cohort.Class, string) {
	h, class, reply := r.Header, cohort.Plain, ""
	if !cfg.NoCompression && r.URL.Query().Get("deflate") != "0" {
		class, reply = cohort.Negotiate(h)
	}
	if class == cohort.Plain {
		h.Del("Sec-WebSocket-Extensions")
	} else {
		h.Set("Sec-WebSocket-Extensions", cohort.GWSOffer)
	}
	return class, reply
}
