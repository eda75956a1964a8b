package client

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"
)

const (
	maxMatchNodes = 16              // beyond, the oldest is forgotten
	codeLength    = 6               // of a room's code
	fallbackAfter = 2 * time.Second // without an answer from a node, on top of a long poll's time
)

// visits is what a Server knows of the places that it has issued. Their clients add to it from their own goroutines.
// A nil *visits knows nothing.
type visits struct {
	mu    sync.Mutex
	turn  string      // the line token of a place at which the player has not been welcomed yet
	nodes []matchNode // the newest first
}

// A matchNode is the base URL of a node that has had a match, or its standby.
type matchNode struct{ match, base string }

// has reports whether the node's match has an id, or is the room with a code. A room's id begins with that.
func (n matchNode) has(match string) bool {
	return n.match == match || len(match) == codeLength && strings.HasPrefix(n.match, "r"+strings.ToLower(match))
}

// issued leads from a player token to the Server that has issued it. A Place cannot: it must equal its copy from JSON,
// and a program may put its token into a Config of its own.
var issued issuers

// issuers holds the latest places of all Servers. A client that starts after its place has been overwritten plays as
// usual, but tells its Server nothing.
type issuers struct {
	mu     sync.Mutex
	next   int
	places [1024]issuedPlace
}

type issuedPlace struct {
	token  string
	visits *visits
}

func (t *issuers) add(token string, v *visits) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.places[t.next] = issuedPlace{token, v}
	t.next = (t.next + 1) % len(t.places)
}

// find returns the visits of the Server that has issued a token last, or nil.
func (t *issuers) find(token string) *visits {
	t.mu.Lock()
	defer t.mu.Unlock()
	for age := range t.places {
		if p := t.places[(t.next+len(t.places)-1-age)%len(t.places)]; p.token == token && token != "" {
			return p.visits
		}
	}
	return nil
}

// swapTurn replaces the token of the turn, and returns the previous one.
func (v *visits) swapTurn(token string) string {
	if v != nil {
		v.mu.Lock()
		defer v.mu.Unlock()
		token, v.turn = v.turn, token
		return token
	}
	return ""
}

// note remembers the node at a WebSocket URL.
func (v *visits) note(match, playURL string) {
	u, err := parse(playURL)
	if v == nil || err != nil {
		return
	}
	path := strings.TrimSuffix(strings.TrimSuffix(u.EscapedPath(), "/"), "/v1/play")
	node := matchNode{match, "http" + strings.TrimPrefix(u.Scheme, "ws") + "://" + u.Host + path}
	v.mu.Lock()
	defer v.mu.Unlock()
	v.nodes = slices.Insert(slices.DeleteFunc(v.nodes, func(n matchNode) bool { return n == node }), 0, node)
	v.nodes = v.nodes[:min(len(v.nodes), maxMatchNodes)]
}

// fallbacks returns the nodes of a match other than first. A token for an HTTPS server is never sent without TLS.
func (v *visits) fallbacks(match, first string) (bases []string) {
	if v == nil {
		return nil
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	for _, n := range v.nodes {
		secure := strings.HasPrefix(n.base, "https:") || strings.HasPrefix(first, "http:")
		if n.has(match) && n.base != first && secure {
			bases = append(bases, n.base)
		}
	}
	return bases
}

type matchKey struct{}

// about marks requests that concern a match, given by its id or code, and are safe to repeat.
func about(ctx context.Context, match string) context.Context {
	return context.WithValue(ctx, matchKey{}, match)
}

// attempt makes a request. One about a match goes to that match's nodes if the server's own address gives no answer
// soon. If they give none either, that address gets its full time: it may only be slow.
func (s *Server) attempt(ctx context.Context, method, path string, body, answer any) error {
	first := strings.TrimSuffix(s.URL, "/")
	match, _ := ctx.Value(matchKey{}).(string)
	if others := s.visits.fallbacks(match, first); match != "" && len(others) > 0 {
		for _, base := range slices.Insert(others, 0, first) {
			brief, cancel := context.WithTimeout(ctx, fallbackAfter+heldFor(path))
			err := s.send(brief, base, method, path, body, answer)
			cancel()
			if !isNodeFailure(err) || ctx.Err() != nil {
				return err
			}
		}
	}
	return s.send(ctx, first, method, path, body, answer)
}

// isNodeFailure reports whether another node may do better.
func isNodeFailure(err error) bool {
	e, _ := errors.AsType[*ServerError](err)
	return isForeign(err) || e != nil && e.Status >= http.StatusInternalServerError && !e.isCrowded()
}

// isForeign reports whether a request has failed without an answer from a node: there was none, or that of a proxy.
func isForeign(err error) bool {
	e, ok := errors.AsType[*ServerError](err)
	return err != nil && (!ok || e.Type == "")
}
