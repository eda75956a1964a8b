package bots

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/overtime-server/overtime/schema"
)

const (
	callTimeout = 10 * time.Second // of any HTTP call
	maxAnswer   = 4 << 20          // bytes of any answer
)

// caller makes HTTP calls with bounds on everything. For many goroutines.
type caller struct {
	http        *http.Client
	key         string // of the admin listener
	idempotency string // header Idempotency-Key of the next calls, "" for none
}

func newCaller(key string) *caller {
	return &caller{
		http: &http.Client{Timeout: callTimeout, Transport: &http.Transport{MaxIdleConnsPerHost: 32, IdleConnTimeout: 30 * time.Second}},
		key:  key,
	}
}

func (c *caller) close() { c.http.CloseIdleConnections() }

// call makes one call. in, if it is not nil, is sent as JSON; the answer is decoded into out, if that is not nil, as JSON or, into a
// *[]byte, as it is.
func (c *caller) call(ctx context.Context, method, address string, in, out any) error {
	var body io.Reader
	if in != nil {
		b, err := json.Marshal(in)
		if err != nil {
			return err
		}
		body = bytes.NewReader(b)
	}
	req, err := http.NewRequestWithContext(ctx, method, address, body)
	if err != nil {
		return err
	}
	if in != nil {
		req.Header.Set("Content-Type", "application/json")
	}
	if c.key != "" {
		req.Header.Set("Authorization", "Bearer "+c.key)
	}
	if c.idempotency != "" {
		req.Header.Set("Idempotency-Key", c.idempotency)
	}
	resp, err := c.http.Do(req)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	b, err := io.ReadAll(io.LimitReader(resp.Body, maxAnswer))
	if err != nil {
		return fmt.Errorf("%s %s: %w", method, address, err)
	}
	if resp.StatusCode/100 != 2 {
		return newStatusError(req, resp.StatusCode, b)
	}
	switch x := out.(type) {
	case nil:
	case *[]byte:
		*x = b
	default:
		if err := json.Unmarshal(b, out); err != nil {
			return fmt.Errorf("%s %s: %w", method, address, err)
		}
	}
	return nil
}

// statusError is an answer that is not 2xx.
type statusError struct {
	status  int
	text    string
	problem string // the last part of its type, such as "full"; may be empty
}

func (e *statusError) Error() string { return e.text }

// temporary reports whether the same request may succeed later.
func (e *statusError) temporary() bool {
	return e.status == http.StatusServiceUnavailable || e.status == http.StatusTooManyRequests
}

// newStatusError describes a response whose body is application/problem+json or a line of text.
func newStatusError(req *http.Request, status int, body []byte) *statusError {
	var p struct{ Type, Title, Detail string }
	if json.Unmarshal(body, &p) != nil && !bytes.ContainsRune(body, '<') {
		p.Detail, _, _ = strings.Cut(string(body), "\n")
	}
	text := fmt.Sprintf("%s %s: status %d %.200s", req.Method, req.URL, status, cmp.Or(p.Detail, p.Title))
	return &statusError{status, strings.TrimSpace(text), p.Type[strings.LastIndexAny(p.Type, "/:#")+1:]}
}

// handshake opens a WebSocket and closes it again.
func (c *caller) handshake(ctx context.Context, address string) error {
	req, err := http.NewRequestWithContext(ctx, "GET", "http"+strings.TrimPrefix(address, "ws"), nil)
	if err != nil {
		return err
	}
	req.Header = http.Header{
		"Connection": {"Upgrade"}, "Upgrade": {"websocket"}, "Sec-Websocket-Version": {"13"},
		"Sec-Websocket-Key": {"b3ZlcnRpbWUgYm90cyAhIQ=="}, "Sec-Websocket-Protocol": {schema.Subprotocol},
	}
	resp, err := c.http.Do(req)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	if resp.StatusCode == http.StatusSwitchingProtocols {
		return nil
	}
	body, _ := io.ReadAll(io.LimitReader(resp.Body, maxAnswer)) // the status says enough without it
	return newStatusError(req, resp.StatusCode, body)
}

type newMatch struct {
	Game   string `json:"game"`
	Seats  int    `json:"seats,omitempty"`
	TickHz int    `json:"tick_hz,omitempty"`
	Seed   uint64 `json:"seed,omitempty"`
	Rounds int    `json:"rounds,omitempty"`

	Settings json.RawMessage   `json:"settings,omitempty"`
	Labels   map[string]string `json:"labels,omitempty"`
}

// createMatch makes a match; again with the same idempotency key it answers with the one that was made.
func (c *caller) createMatch(ctx context.Context, admin, key string, m newMatch) (id string, err error) {
	var out struct {
		ID string `json:"match_id"`
	}
	keyed := *c
	keyed.idempotency = key
	err = keyed.call(ctx, "POST", admin+"/v1/matches", m, &out)
	if err == nil && out.ID == "" {
		err = fmt.Errorf("POST %s/v1/matches: the response has no match_id; is --admin the admin listener?", admin)
	}
	return out.ID, err
}

// deleteMatch succeeds if the match has already ended.
func (c *caller) deleteMatch(ctx context.Context, admin, id string) error {
	err := c.call(ctx, "DELETE", admin+"/v1/matches/"+url.PathEscape(id), nil, nil)
	if s := (*statusError)(nil); errors.As(err, &s) && s.status == http.StatusNotFound {
		return nil
	}
	return err
}

type newPlayer struct {
	ID   string `json:"id"`
	Name string `json:"name"`
	Bot  bool   `json:"bot"`
}

func (c *caller) tokens(ctx context.Context, admin, match string, players []newPlayer) (map[string]string, error) {
	in := map[string][]newPlayer{"players": players}
	var out struct {
		Tokens map[string]string `json:"tokens"`
	}
	err := c.call(ctx, "POST", admin+"/v1/matches/"+url.PathEscape(match)+"/tokens", in, &out)
	return out.Tokens, err
}

// route is where a match is played.
type route struct {
	URL     string `json:"url"`
	Standby string `json:"standby_url"`
	Epoch   uint32 `json:"epoch"`
}

func (c *caller) route(ctx context.Context, base, match string) (r route, err error) {
	if err = c.call(ctx, "GET", base+"/v1/route?match="+url.QueryEscape(match), nil, &r); err != nil {
		return r, err
	}
	r.URL, err = playURL(r.URL)
	return r, err
}

// nodeURLs returns the ids and the public addresses of all nodes of a cluster; some addresses may be empty.
func (c *caller) nodeURLs(ctx context.Context, admin string) (ids, urls []string, err error) {
	var out struct {
		Nodes []struct {
			ID  string
			URL string `json:"public_url"`
		}
	}
	err = c.call(ctx, "GET", admin+"/v1/nodes", nil, &out)
	for _, n := range out.Nodes {
		ids, urls = append(ids, n.ID), append(urls, n.URL)
	}
	return ids, urls, err
}

// static fetches the part of a world that never changes and checks that it is the one asked for.
func (c *caller) static(ctx context.Context, base, hash string) (b []byte, err error) {
	if err = c.call(ctx, "GET", base+"/v1/maps/"+url.PathEscape(hash), nil, &b); err != nil {
		return nil, err
	}
	sum := sha256.Sum256(b)
	if full := hex.EncodeToString(sum[:]); len(hash) < 16 || len(hash) > len(full) || full[:len(hash)] != hash {
		return nil, fmt.Errorf("map %s: the content does not match the hash", hash)
	}
	return b, nil
}
