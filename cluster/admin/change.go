package admin

import (
	"bytes"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/overtime-server/overtime/netcode/token"
)

// A Change is a request that was to change something. Its texts are valid UTF-8, and have no key or token.
type Change struct {
	ID   string // random
	Time time.Time

	Who  string // the person's name; empty for a shared key
	Role string
	From string // the client's address

	Console bool // the console has sent it, and so a person, even with a shared key

	Operation string // its id
	Path      string
	Match     string   // that it concerns, if any
	Players   []string // likewise
	Reason    string   // from the header Overtime-Reason
	Body      string   // up to 1 KiB of it

	Status int // of the answer; 0 before the operation
}

// Limits of a Change.
const (
	maxPath    = 160 // characters, which have room for a player's id and the name of a save
	maxReason  = 500 // characters
	maxExcerpt = 1 << 10
	maxPlayers = 2000
)

// newChange returns what the head of a request says of its change.
func (s *Server) newChange(r *http.Request, route *Route, id string, who *caller) *Change {
	c := &Change{ID: rand.Text(), Time: time.Now(), From: r.RemoteAddr, Operation: route.name}
	c.Who, c.Role = who.names()
	c.Console = r.Header.Get("Overtime-Console") != ""
	c.Path = fmt.Sprintf("%.*s", maxPath, s.censor(who.key, r.URL.Path))
	c.Reason = fmt.Sprintf("%.*s", maxReason, s.censor(who.key, reasonOf(r)))
	if s.censor(who.key, id) == id {
		switch route.tag() {
		case "players":
			c.concerns("", id)
		case "matches", "worlds":
			c.concerns(id)
		}
	}
	return c
}

// concerns notes a match and some players, unless the change has others already.
func (c *Change) concerns(match string, players ...string) {
	if c.Match == "" && token.ValidID(match) {
		c.Match = match
	}
	if len(c.Players) == 0 {
		players = slices.DeleteFunc(slices.Clone(players), func(id string) bool { return !token.ValidID(id) })
		c.Players = slices.Compact(players[:min(len(players), maxPlayers)])
	}
}

// Concerns tells the audit trail of a match and a player that the request does not name. Either may be empty. It has no
// effect in a route with [Route.At]. Call it from the operation's goroutine.
func (c *Call) Concerns(match, player string) {
	if c.who != nil && c.who.change != nil {
		c.who.change.concerns(match, player)
	}
}

// addBody completes a caller's change with the request's body. It names players only if the operation takes that body.
func (s *Server) addBody(who *caller, route *Route, body []byte, bind func(in any) error) {
	c, compact := who.change, new(bytes.Buffer)
	if json.Compact(compact, body) == nil { // else white space could fill the excerpt
		body = compact.Bytes()
	}
	excerpt := s.censor(who.key, string(body[:min(len(body), 8*maxExcerpt)])) // cutting first could hide a key from it
	c.Body = strings.ToValidUTF8(excerpt[:min(len(excerpt), maxExcerpt)], "")
	if route.opaque || len(body) == 0 {
		return
	}
	var named struct {
		Match     string
		Player    string
		PlayerID  string `json:"player_id"`
		Viewpoint struct{ Player string }
		Players   []listedPlayer
	}
	_ = json.Unmarshal(body, &named) // the operation refuses a malformed body
	players := []string{named.Player, named.PlayerID, named.Viewpoint.Player}
	if who.person != nil { // a backend lists players all day
		if bind(reflect.New(route.in).Interface()) != nil {
			return
		}
		for _, p := range named.Players {
			players = append(players, p.ID)
		}
	}
	isSecret := func(id string) bool { return s.censor(who.key, id) != id }
	if isSecret(named.Match) {
		named.Match = ""
	}
	c.concerns(named.Match, slices.DeleteFunc(players, isSecret)...)
}

// listedPlayer is an element of a request's players: an id, or an object with one.
type listedPlayer struct{ ID string }

func (p *listedPlayer) UnmarshalJSON(b []byte) error {
	if json.Unmarshal(b, &p.ID) == nil {
		return nil
	}
	return json.Unmarshal(b, (*struct{ ID string })(p))
}

// secrets matches Overtime's tokens and personal keys, and JSON Web Tokens.
var secrets = regexp.MustCompile(`o1[a-z]\.[\w.-]{40,}|eyJ[\w-]{8,}\.[\w.-]+`)

// minKey is the length from which a key is told from an ordinary word.
const minKey = 6

// censor returns a text of a request as one line of valid UTF-8, without tokens, the shared keys and own.
func (s *Server) censor(own, text string) string {
	const mark = "[secret]"
	keys := s.keys.Load()
	for _, key := range []string{keys.operate, keys.read, own} {
		if len(key) >= minKey {
			text = strings.ReplaceAll(text, key, mark)
		}
	}
	return strings.Map(func(r rune) rune {
		if unicode.IsControl(r) || unicode.IsSpace(r) {
			return ' '
		}
		return r
	}, secrets.ReplaceAllLiteralString(text, mark))
}

// reasonOf returns why a request is made, as one line. Browsers send only Latin-1, so it may be percent-encoded.
func reasonOf(r *http.Request) string {
	reason := r.Header.Get("Overtime-Reason")
	if decoded, err := url.PathUnescape(reason); err == nil {
		reason = decoded
	}
	words := strings.FieldsFunc(strings.ToValidUTF8(reason, "\uFFFD"), func(r rune) bool {
		return unicode.IsSpace(r) || unicode.IsControl(r)
	})
	return strings.Join(words, " ")
}

// record passes a change on to Config.Record.
func (s *Server) record(c *Change) {
	if s.cfg.Record != nil {
		s.cfg.Record(*c)
	}
}
