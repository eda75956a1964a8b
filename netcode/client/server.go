package client

import (
	"bytes"
	"cmp"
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

// A Server is a client for a game server's player API, acting as one player. Only URL is required. A Server is not safe
// for concurrent use.
//
// Its methods return a [*ServerError] if the server responds with an error. After status 429, they wait and retry for
// up to a minute.
//
// While the servers are full, Quickplay, Enter, EnterWith and CreateRoom wait in line until their context is done. The
// error then wraps both that of the context and the server's. [WithQueueStatus] reports the position. Without it, and
// with a context that cannot be cancelled, they return the server's error of the type full after 15 seconds.
// Join and JoinCode wait only with WithQueueStatus.
//
// If URL gives no answer within two seconds, Join, Watch, Resume, Report, ReplayLink and Rating ask the nodes at which
// the player has recently been in that match. So do JoinCode, WatchCode and a party's Queue.
type Server struct {
	// URL is the base URL of the server, such as http://127.0.0.1:8080.
	URL string

	// Token identifies the player. If it is empty, the first call that needs a player creates a guest and sets it.
	// Later calls renew it. Store it after each call to remain the same player across restarts. An expired guest token
	// is replaced with that of a new guest.
	Token string

	// SignedIn is true if Token belongs to an account; store the two together. When such a token has expired, one call
	// fails with status 401 and clears both fields.
	SignedIn bool

	// Name is the player's display name.
	Name string

	// Options are the player's options, such as a character or a room's password: a value of the type that the game
	// declares, of up to 256 bytes as JSON. Each call for a place sends them, so change them before you go to a game
	// with other options. Queue sends them once it has found a match. A return to a held seat keeps the first ones.
	Options any

	// ClientVersion is as in Config. It is sent with requests, and copied to the places that they return.
	ClientVersion uint32

	// HTTP is the client for requests. If it is nil, a client with a timeout of 10 seconds is used. For a long
	// poll, the time for which the server may hold it is added to the timeout.
	HTTP *http.Client

	// Region is the player's choice among [Server.Regions], for quickplay, rooms, named matches and queues. If it is
	// empty, those calls measure the regions when the server has several, and remember the result for ten minutes.
	Region string

	// LineToken proves the player's place in line for half an hour. A call that waits sets it before each status, and
	// clears it when it gets a place or is cancelled. Store it with Token to keep the place across restarts.
	LineToken string
	dated     datedToken

	// Pointers, so that a Server stays comparable.
	measured *measurement
	visits   *visits
}

// A Place holds the address of a match and the tokens for joining it. It can be stored as JSON, and passed to
// [Server.Resume] to return to the same seat after the program restarts.
type Place struct {
	Server string `json:"server"` // the base URL of the server
	Match  string `json:"match_id"`
	URL    string `json:"url"`              // the match's WebSocket URL
	Token  string `json:"token"`            // the player token, valid for 10 minutes
	Player string `json:"player_id"`        // the player's id, the same in every match
	Resume string `json:"resume,omitempty"` // newest resume token; "" before the first welcome
	Code   string `json:"code,omitempty"`   // if the match is a room
	Game   string `json:"game,omitempty"`   // known once a client has played there, or was transferred there

	Spectator bool `json:"spectator,omitempty"` // see Server.Watch

	// ClientVersion is copied from the Server. It is not stored, because the program may be updated before it resumes.
	ClientVersion uint32 `json:"-"`

	StableID string `json:"stable_id,omitempty"` // see Profile.StableID

	Region string `json:"region,omitempty"` // of the match's node when the place was issued; "" if it has none

	Role    string `json:"role,omitempty"` // that a queue with roles has given the player
	choices string // JSON, so that a Place stays comparable
}

// A ServerError is an error response from the player API.
type ServerError struct {
	Status int           // the HTTP status code
	Type   string        // a stable identifier such as "not-found", or ""
	Detail string        // a description that can be shown to the player
	Retry  time.Duration // how long to wait before retrying; 0 if retrying will not help
	Reason string        // for the type "ticket-expired", a stable code such as "timeout" or "declined"

	line *linePlace
}

func (e *ServerError) Error() string {
	return fmt.Sprintf("server: %s (HTTP status %d)", e.Detail, e.Status)
}

// Outdated reports whether the client is too old for the game; see Server.ClientVersion.
func (e *ServerError) Outdated() bool { return e.Type == "outdated" }

// Quickplay returns a place in an open match of a game, creating a match if none has a free seat. If game is "", it
// uses the server's first game. [Server.EnterWith] also takes settings.
func (s *Server) Quickplay(ctx context.Context, game string) (Place, error) {
	return s.place(ctx, "v1/quickplay", map[string]any{"game": game})
}

// Enter returns a place in the match with the given name, creating the match if necessary. The game must set Def.Named.
// If game is "", Enter uses the server's first game. [Server.EnterWith] has more options.
func (s *Server) Enter(ctx context.Context, game, matchName string) (Place, error) {
	return s.place(ctx, "v1/enter", map[string]any{"game": game, "match_name": matchName})
}

// Join returns a place in the match with the given id. It must be a room, a quickplay match, a named match, or a match
// in which the player already has a seat.
func (s *Server) Join(ctx context.Context, match string) (Place, error) {
	return s.place(about(ctx, match), "v1/join", map[string]any{"match_id": match})
}

// Fetch calls one of the game's own routes (cluster.Config.Handler) with the player's token. It sends body as JSON in a
// POST request, or makes a GET request if body is nil. It decodes the JSON response into answer, unless answer is nil
// or the response is empty.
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

// Resume updates a place from [Client.Place] with the match's current URL. If the match no longer exists, it returns a
// [*ServerError] with status 404. After any other failure it returns the place with its old URL, because the client may
// still be able to connect.
func (s *Server) Resume(ctx context.Context, p Place) (Place, error) {
	s.visit(p)
	at, err := s.route(ctx, p.Match)
	var refused *ServerError
	if errors.As(err, &refused) && refused.Status == http.StatusNotFound {
		return Place{}, err
	}
	if err == nil {
		p.URL = at
		s.visits.note(p.Match, at)
	}
	p.ClientVersion = s.ClientVersion
	return p, nil // whoever does not answer now may when the client asks
}

// Config returns a configuration for [New] that joins the place with the handler h. The client looks the match up again
// if it migrates to another node. Renew is not set.
func (p Place) Config(h Handler) Config {
	s := Server{URL: p.Server, visits: issued.find(p.Token)}
	return Config{
		URL: p.URL, Token: p.Token, Resume: p.Resume, Handler: h, ClientVersion: p.ClientVersion, place: p,
		Locate: func(ctx context.Context, _ int) (string, error) { return s.route(ctx, p.Match) },
	}
}

// route asks where a match is played.
func (s *Server) route(ctx context.Context, match string) (string, error) {
	var a struct{ URL string }
	err := s.call(about(ctx, match), http.MethodGet, "v1/route?match="+url.QueryEscape(match), nil, &a)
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
	if err := addJSON(body, "options", s.Options); err != nil {
		return Place{}, err
	}
	var answer placeAnswer
	var err error
	switch {
	case path == "v1/quickplay", path == "v1/rooms", path == "v1/enter":
		err = s.waitInLine(ctx, func(ctx context.Context, query string) error {
			return s.nearby(ctx, false, body, func(body map[string]any) error {
				return s.asPlayer(ctx, http.MethodPost, path+query, body, &answer)
			})
		})
	case path == "v1/join" && statusFunc(ctx) != nil:
		err = s.waitInLine(ctx, func(ctx context.Context, query string) error {
			return s.asPlayer(ctx, http.MethodPost, path+query, body, &answer)
		})
	default:
		err = s.asPlayer(ctx, http.MethodPost, path, body, &answer)
	}
	return s.take(answer), err
}

// encodeUnlessEmpty returns a value as JSON, or nil if that is null or an object without members.
func encodeUnlessEmpty(name string, value any) (json.RawMessage, error) {
	b, err := json.Marshal(value)
	if err != nil {
		return nil, fmt.Errorf("server: %s: %w", name, err)
	}
	if string(b) == "null" || string(b) == "{}" {
		return nil, nil
	}
	return b, nil
}

// addJSON adds a member to the body of a request, unless it is empty.
func addJSON(body map[string]any, name string, value any) error {
	b, err := encodeUnlessEmpty(name, value)
	if b != nil {
		body[name] = b
	}
	return err
}

type placeAnswer struct {
	Place
	Bearer string `json:"guest_token"`
}

// take keeps the tokens that come with a place. The line token is set aside until the player is in the match: if that
// ends first, the token gets them their place in line back.
func (s *Server) take(a placeAnswer) Place {
	if a.Server, a.ClientVersion = s.URL, s.ClientVersion; a.Bearer != "" {
		s.Token = a.Bearer
	}
	a.StableID = cmp.Or(a.StableID, a.Player)
	if a.Match != "" {
		s.visit(a.Place)
	}
	if a.Match != "" && !a.Spectator && s.LineToken != "" {
		s.visits.swapTurn(s.LineToken)
		s.LineToken = ""
	}
	return a.Place
}

// visit notes the node of a place, and lets the client that plays there add to s.visits.
func (s *Server) visit(p Place) {
	if s.visits == nil {
		s.visits = new(visits)
	}
	s.visits.note(p.Match, p.URL)
	issued.add(p.Token, s.visits)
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
			route := "v1/guest"
			if strings.Contains(path, pendingQuery) {
				route += "?" + pendingQuery
			}
			if err := s.call(ctx, http.MethodPost, route, map[string]string{"name": s.Name}, &guest); err != nil {
				return err
			}
			s.Token = guest.Token
		}
		err := s.call(ctx, method, path, body, answer)
		var refused *ServerError
		if !known || !errors.As(err, &refused) || refused.Status != http.StatusUnauthorized {
			return err
		}
		if isForeign(err) || isOwnRoute(path) && refused.Type != "unauthorized" {
			return err // it objects to something else than the token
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

type onceKey struct{}

// once makes call return status 429 at once, for a caller that retries by itself.
func once(ctx context.Context) context.Context { return context.WithValue(ctx, onceKey{}, true) }

// call makes a request, and repeats it after status 429.
func (s *Server) call(ctx context.Context, method, path string, body, answer any) error {
	if ctx.Value(onceKey{}) != nil {
		return s.attempt(ctx, method, path, body, answer)
	}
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

// heldFor returns how long a node may hold a request, which is a long poll if that is above 0.
func heldFor(path string) time.Duration {
	_, query, _ := strings.Cut(path, "?")
	values, _ := url.ParseQuery(query)
	if wait, err := time.ParseDuration(values.Get("wait")); err == nil && !isOwnRoute(path) {
		return wait
	}
	return 0
}

// send makes one request to the node at a base URL.
func (s *Server) send(ctx context.Context, base, method, path string, body, answer any) error {
	if !hasNetwork {
		return errNoNetwork
	}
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
	r, err := http.NewRequestWithContext(ctx, method, base+"/"+path, &b)
	if err != nil {
		return fmt.Errorf("server: %w", err)
	}
	if body != nil {
		r.Header.Set("Content-Type", "application/json")
	}
	if s.Token != "" {
		r.Header.Set("Authorization", "Bearer "+s.Token)
	}
	if wait := heldFor(path); wait > 0 && c.Timeout > 0 {
		held := *c
		held.Timeout += wait
		c = &held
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
		unexplained := notResponding
		if isOwnRoute(path) {
			unexplained = resp.Status
		}
		e := refusal(resp, text, unexplained)
		if isOwnRoute(path) && len(text) > 0 && strings.HasPrefix(resp.Header.Get("Content-Type"), "text/plain") {
			e.Detail = fmt.Sprintf("%.300s", bytes.TrimSpace(text))
		}
		return e
	}
	if e := stillWaiting(resp, text); e != nil && !isOwnRoute(path) {
		return e
	}
	if answer == nil || isOwnRoute(path) && len(text) == 0 {
		return nil
	}
	if err := json.Unmarshal(text, answer); err != nil && isOwnRoute(path) {
		return fmt.Errorf("server: the response of %s is not JSON: %w", path, err)
	} else if err != nil {
		return fmt.Errorf("server: %s is not an Overtime server: %w", base, err)
	}
	return nil
}

// notResponding is what a player reads if no node has answered.
const notResponding = "the server is not responding"

// refusal returns the error of a response. Its detail is unexplained if the response gives none.
func refusal(resp *http.Response, text []byte, unexplained string) *ServerError {
	e := &ServerError{Status: resp.StatusCode, Detail: unexplained}
	var p struct{ Type, Detail string }
	if json.Unmarshal(text, &p) == nil {
		e.Type = p.Type[strings.LastIndexByte(p.Type, ':')+1:]
		if p.Detail != "" {
			e.Detail = p.Detail
		}
	}
	var full struct{ Line *linePlace }
	if e.isCrowded() && json.Unmarshal(text, &full) == nil {
		e.line = full.Line
	}
	if d, err := time.ParseDuration(resp.Header.Get("Retry-After") + "s"); err == nil {
		e.Retry = d
	} else if e.Status >= 500 && e.Type != "start-failed" || e.Status == http.StatusTooManyRequests {
		e.Retry = time.Second
	}
	return e
}
