package client

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"net/url"
	"strings"
	"time"
)

// Server is a game server as a player's program knows it. One goroutine at a time may use it. Its calls wait out
// status 429 for up to a minute.
type Server struct {
	// URL is its address, as in http://127.0.0.1:8080.
	URL string
	// Token is who the player is there. The first call makes a guest and sets it, and later calls renew it. Store it
	// after each call, and the next start is the same player. An expired token is replaced by that of a new guest.
	Token string
	// SignedIn says that Token is an account's; store the two together. When that token has expired, one call fails
	// with status 401 and clears both.
	SignedIn bool
	// Name is shown to others.
	Name string
	// ClientVersion is the version of the game that this program was built for, as in Config. Places pass it on.
	ClientVersion uint32
	// HTTP makes the calls; nil means one that waits 10 s at most.
	HTTP *http.Client
}

// Place is a place in a match, and the right to it. Kept as JSON it leads back to the same seat after a restart (Server.Resume).
type Place struct {
	Server string `json:"server"`
	Match  string `json:"match_id"`
	URL    string `json:"url"`              // of the match's WebSocket
	Token  string `json:"token"`            // player token, good for 10 minutes
	Player string `json:"player_id"`        // the player's id, the same in every match
	Resume string `json:"resume,omitempty"` // newest resume token; "" before the first welcome
	Code   string `json:"code,omitempty"`   // if the match is a room
	Game   string `json:"game,omitempty"`   // known once a client has played there, or was transferred there

	// ClientVersion is that of the Server. It is not stored, because a later run may be a newer program.
	ClientVersion uint32 `json:"-"`
}

// ServerError is what a server has against a call.
type ServerError struct {
	Status int           // of HTTP
	Type   string        // a word that never changes, as in "not-found"; "" if there is none
	Detail string        // in words that a player may read
	Retry  time.Duration // when to ask again; 0: that is no use
}

func (e *ServerError) Error() string {
	return fmt.Sprintf("server: %s (HTTP status %d)", e.Detail, e.Status)
}

// Outdated reports whether the client is too old for the game; see Server.ClientVersion.
func (e *ServerError) Outdated() bool { return e.Type == "outdated" }

// Quickplay returns a place in a match that has room, or in a new one; game may be "" for the server's first.
func (s *Server) Quickplay(ctx context.Context, game string) (Place, error) {
	return s.place(ctx, "v1/quickplay", map[string]any{"game": game})
}

// Enter returns a place in the match that has a name, in a game with Def.Named. All who enter a name meet in one match.
// game may be "" for the server's first.
func (s *Server) Enter(ctx context.Context, game, matchName string) (Place, error) {
	return s.place(ctx, "v1/enter", map[string]any{"game": game, "match_name": matchName})
}

// Join returns a place in a room, in a match that quickplay made, or in one in which the player has a seat.
func (s *Server) Join(ctx context.Context, match string) (Place, error) {
	return s.place(ctx, "v1/join", map[string]any{"match_id": match})
}

// Fetch calls a route of the game's own (cluster.Config.Handler) as the player: with POST if body is not nil, else with
// GET. Body and answer are JSON. answer may be nil, and an empty response leaves it as it is.
func (s *Server) Fetch(ctx context.Context, path string, body, answer any) error {
	method := http.MethodPost
	if body == nil {
		method = http.MethodGet
	}
	var raw json.RawMessage
	if err := s.asPlayer(ctx, method, strings.TrimLeft(path, "/"), body, &raw); err != nil || raw == nil {
		return err
	}
	var renewed placeAnswer
	if json.Unmarshal(raw, &renewed) == nil {
		s.take(renewed)
	}
	if answer == nil {
		return nil
	}
	if err := json.Unmarshal(raw, answer); err != nil {
		return fmt.Errorf("server: the response of %s: %w", path, err)
	}
	return nil
}

// isOwnRoute reports whether a path is the game's, which may answer with any JSON, with nothing, or with plain text.
func isOwnRoute(path string) bool { return !strings.HasPrefix(path, "v1/") }

// maxRedirects is the limit of net/http, which applies only to a client without CheckRedirect.
const maxRedirects = 10

// withinOrigin returns a client that drops the token when it is redirected to another origin. Package net/http keeps
// it for other ports, schemes and subdomains.
func withinOrigin(c http.Client) *http.Client {
	check := c.CheckRedirect
	c.CheckRedirect = func(r *http.Request, via []*http.Request) error {
		if first := via[0].URL; r.URL.Scheme != first.Scheme || !strings.EqualFold(r.URL.Host, first.Host) {
			r.Header.Del("Authorization")
		}
		switch {
		case check != nil:
			return check(r, via)
		case len(via) >= maxRedirects:
			return fmt.Errorf("stopped after %d redirects", maxRedirects)
		}
		return nil
	}
	return &c
}

// Resume returns the place of before (Client.Place) if its match still runs, and where it is played now. Otherwise the error is a *ServerError
// with status 404.
func (s *Server) Resume(ctx context.Context, p Place) (Place, error) {
	at, err := s.route(ctx, p.Match)
	var refused *ServerError
	if errors.As(err, &refused) && refused.Status == http.StatusNotFound {
		return Place{}, err
	}
	if err == nil {
		p.URL = at
	}
	p.ClientVersion = s.ClientVersion
	return p, nil // whoever does not answer now may when the client asks
}

// Config returns what New needs to play there: the client finds the match wherever it goes, and asks for another token when its own are refused.
func (p Place) Config(h Handler) Config {
	s := Server{URL: p.Server}
	return Config{
		URL: p.URL, Token: p.Token, Resume: p.Resume, Handler: h, ClientVersion: p.ClientVersion, place: p,
		Locate: func(ctx context.Context, _ int) (string, error) { return s.route(ctx, p.Match) },
	}
}

// route asks where a match is played.
func (s *Server) route(ctx context.Context, match string) (string, error) {
	var a struct{ URL string }
	err := s.call(ctx, http.MethodGet, "v1/route?match="+url.QueryEscape(match), nil, &a)
	return a.URL, err
}

// place asks for one as the player of the token, or as a new guest.
func (s *Server) place(ctx context.Context, path string, body map[string]any) (Place, error) {
	if s.Name != "" {
		body["name"] = s.Name
	}
	if body["game"] == "" {
		delete(body, "game")
	}
	var answer placeAnswer
	err := s.asPlayer(ctx, http.MethodPost, path, body, &answer)
	return s.take(answer), err
}

type placeAnswer struct {
	Place
	Bearer string `json:"guest_token"`
}

// take keeps the renewed token that comes with a place.
func (s *Server) take(a placeAnswer) Place {
	if a.Server, a.ClientVersion = s.URL, s.ClientVersion; a.Bearer != "" {
		s.Token = a.Bearer
	}
	return a.Place
}

// asPlayer makes a call as the player of the token, or as a new guest.
func (s *Server) asPlayer(ctx context.Context, method, path string, body, answer any) error {
	if s.ClientVersion != 0 && !isOwnRoute(path) {
		separator := "?"
		if strings.Contains(path, "?") {
			separator = "&"
		}
		path += fmt.Sprint(separator, "client_version=", s.ClientVersion)
	}
	for known := s.Token != ""; ; known = false {
		if s.Token == "" {
			var guest struct{ Token string }
			if err := s.call(ctx, http.MethodPost, "v1/guest", map[string]string{"name": s.Name}, &guest); err != nil {
				return err
			}
			s.Token = guest.Token
		}
		err := s.call(ctx, method, path, body, answer)
		var refused *ServerError
		if !known || !errors.As(err, &refused) || refused.Status != http.StatusUnauthorized {
			return err
		}
		if isOwnRoute(path) && refused.Type != "unauthorized" { // it objects to something else than the token
			return err
		}
		if s.Token = ""; s.SignedIn { // the token has expired; an account must not turn into a guest unnoticed
			s.SignedIn = false
			return err
		}
	}
}

// answerMost is how long an answer may be, in bytes.
const answerMost = 1 << 20

// limitedPatience is how long a call waits out rate limits.
const limitedPatience = time.Minute

// call makes a request, and repeats it after status 429.
func (s *Server) call(ctx context.Context, method, path string, body, answer any) error {
	for waited := time.Duration(0); ; {
		err := s.attempt(ctx, method, path, body, answer)
		refused, _ := errors.AsType[*ServerError](err)
		if refused == nil || refused.Status != http.StatusTooManyRequests || refused.Retry > limitedPatience {
			return err
		}
		pause := max(0, refused.Retry) + rand.N(time.Second+waited/4) // so that a crowd does not return all at once
		if waited += pause; waited > limitedPatience {
			return err
		}
		select {
		case <-ctx.Done():
			return errors.Join(ctx.Err(), err)
		case <-time.After(pause):
		}
	}
}

func (s *Server) attempt(ctx context.Context, method, path string, body, answer any) error {
	c := s.HTTP
	if c == nil {
		c = &http.Client{Timeout: 10 * time.Second}
	}
	if isOwnRoute(path) {
		c = withinOrigin(*c)
	}
	var b bytes.Buffer
	if body != nil {
		if err := json.NewEncoder(&b).Encode(body); err != nil {
			return fmt.Errorf("server: %w", err)
		}
	}
	r, err := http.NewRequestWithContext(ctx, method, strings.TrimSuffix(s.URL, "/")+"/"+path, &b)
	if err != nil {
		return fmt.Errorf("server: %w", err)
	}
	if body != nil {
		r.Header.Set("Content-Type", "application/json")
	}
	if s.Token != "" {
		r.Header.Set("Authorization", "Bearer "+s.Token)
	}
	resp, err := c.Do(r)
	if err != nil {
		return fmt.Errorf("server: %w", err)
	}
	defer resp.Body.Close()
	text, err := io.ReadAll(io.LimitReader(resp.Body, answerMost))
	if err != nil {
		return fmt.Errorf("server: %w", err)
	}
	if resp.StatusCode >= 300 {
		e := refusal(resp, text)
		if isOwnRoute(path) && len(text) > 0 && strings.HasPrefix(resp.Header.Get("Content-Type"), "text/plain") {
			e.Detail = fmt.Sprintf("%.300s", bytes.TrimSpace(text))
		}
		return e
	}
	if answer == nil || isOwnRoute(path) && len(text) == 0 {
		return nil
	}
	if err := json.Unmarshal(text, answer); err != nil && isOwnRoute(path) {
		return fmt.Errorf("server: the response of %s is not JSON: %w", path, err)
	} else if err != nil {
		return fmt.Errorf("server: %s is not an Overtime server: %w", s.URL, err)
	}
	return nil
}

func refusal(resp *http.Response, text []byte) *ServerError {
	e := &ServerError{Status: resp.StatusCode, Detail: resp.Status}
	var p struct{ Type, Detail string }
	if json.Unmarshal(text, &p) == nil {
		e.Type = p.Type[strings.LastIndexByte(p.Type, ':')+1:]
		if p.Detail != "" {
			e.Detail = p.Detail
		}
	}
	if d, err := time.ParseDuration(resp.Header.Get("Retry-After") + "s"); err == nil {
		e.Retry = d
	} else if e.Status >= 500 || e.Status == http.StatusTooManyRequests {
		e.Retry = time.Second
	}
	return e
}
