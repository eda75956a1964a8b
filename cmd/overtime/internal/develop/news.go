package develop

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"time"
	"unicode"

	"github.com/lxzan/gws"
)

// overlay is added to the game's pages. It shows errors in a bar over the game, and reloads the page when that has
// changed. It uses a WebSocket, because browsers allow only six HTTP/1.1 connections to a server for all tabs.
// A page can tell by the element overtime-dev that it runs under overtime dev, as the templates do.
const overlay = `<script type="module">
const bar = document.createElement('pre');
bar.style = 'position:fixed;z-index:2147483647;left:0;right:0;bottom:0;margin:0;padding:12px;max-height:50vh;' +
  'overflow:auto;background:#a00d;color:#fff;font:14px monospace;white-space:pre-wrap;text-align:left';
const link = (text) => Object.assign(document.createElement('a'),
  { href: '/_dev/replay', target: '_blank', textContent: text, style: 'color:#fff' });
let page = PAGE;
let build;
(function listen() {
  const socket = new WebSocket(location.origin.replace('http', 'ws') + '/_dev/news');
  socket.onclose = () => setTimeout(listen, 1000);
  socket.onmessage = (event) => {
    const news = JSON.parse(event.data);
    if (news.page !== page) {
      page = news.page;
      return location.reload();
    }
    if (build !== undefined && news.build !== build) dispatchEvent(new Event('overtime-dev-reloaded'));
    build = news.build;
    bar.replaceChildren(...news.text.split(/(http:\S+\/_dev\/replay\S*)/).map((s, i) => i % 2 ? link(s) : s));
    if (news.text) document.body.append(bar);
    else bar.remove();
  };
})();
</script>
<script type="module" src="/_dev/prediction.js"></script>
<meta id="overtime-dev">
`

// update is what open pages are told.
type update struct {
	Text string `json:"text"` // the current error; "" if there is none
	Page int64  `json:"page"` // identifies the embedded files; a page that was loaded with another number reloads

	Build uint32 `json:"build"` // the number of the program that runs, for the client's local matches
}

// news holds the latest update. Any goroutine may use it.
type news struct {
	mu      sync.Mutex // guards the following
	latest  update
	changed chan struct{} // closed by the next change; nil if nobody waits for one
}

func (n *news) setText(text string) { n.set(func(u *update) { u.Text = text }) }

// withdraw removes a text, unless another has replaced it.
func (n *news) withdraw(text string) {
	n.set(func(u *update) {
		if u.Text == text {
			u.Text = ""
		}
	})
}

func (n *news) reloadPages() {
	n.set(func(u *update) { u.Page = max(u.Page+1, time.Now().UnixMilli()) }) // differs between runs too
}

func (n *news) set(change func(*update)) {
	n.mu.Lock()
	defer n.mu.Unlock()
	change(&n.latest)
	if n.changed != nil {
		close(n.changed)
		n.changed = nil
	}
}

// read returns the latest update and a channel that is closed when there is a newer one.
func (n *news) read() (update, <-chan struct{}) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.changed == nil {
		n.changed = make(chan struct{})
	}
	return n.latest, n.changed
}

// overlay returns the overlay for a page that is served now.
func (n *news) overlay() string {
	u, _ := n.read()
	return strings.Replace(overlay, "PAGE", fmt.Sprint(u.Page), 1)
}

// serve answers GET /_dev/news with a WebSocket of updates. Only the developer gets the text of errors, which may
// quote source code.
func (n *news) serve(w http.ResponseWriter, r *http.Request, developer bool) {
	if !isSameOrigin(r) {
		http.Error(w, "cross-origin request refused", http.StatusForbidden)
		return
	}
	if !strings.EqualFold(r.Header.Get("Upgrade"), "websocket") {
		http.Error(w, "this is a WebSocket endpoint", http.StatusUpgradeRequired)
		return
	}
	socket, err := gws.NewUpgrader(gws.BuiltinEventHandler{}, nil).Upgrade(w, r)
	if err != nil {
		return // Upgrade has answered
	}
	defer socket.NetConn().Close()
	closed := make(chan struct{})
	go func() { // a browser sends nothing but its close frame, so no frame is ever parsed
		defer close(closed)
		_, _ = socket.NetConn().Read(make([]byte, 1))
	}()
	for {
		u, changed := n.read()
		if u.Text != "" && !developer {
			u.Text = "The game has an error. The terminal of overtime dev has the details. " +
				"To see them here, open the playground's address from there once, and reload this page."
		}
		message, _ := json.Marshal(u) // a string and a number
		_ = socket.SetWriteDeadline(time.Now().Add(10 * time.Second))
		if socket.WriteMessage(gws.OpcodeText, message) != nil {
			return
		}
		select {
		case <-changed:
		case <-closed:
			return
		case <-r.Context().Done():
			return
		}
	}
}

// printable escapes the characters with which text could take over a terminal. A panic may quote what a player sent.
func printable(text string) string {
	var b strings.Builder
	for _, r := range strings.ReplaceAll(text, "\r\n", "\n") {
		if r != '\n' && r != '\t' && (unicode.IsControl(r) || unicode.Is(unicode.Bidi_Control, r)) {
			fmt.Fprintf(&b, `\u%04x`, r)
		} else {
			b.WriteRune(r)
		}
	}
	return b.String()
}
