package admin

import (
	"bytes"
	"crypto/rand"
	"encoding/json"
	"net/http"
	"net/url"
	"regexp"
	"strings"

	"github.com/overtime-server/overtime/cluster/internal/base/address"
	"github.com/overtime-server/overtime/cluster/internal/base/httpapi"
)

type watchIn struct {
	ID   string    `path:"id" min:"1" max:"64" doc:"match id"`
	Body watchSpec `body:"optional"`
}

type watchSpec struct {
	Viewpoint *Viewpoint `json:"viewpoint,omitempty" doc:"set exactly one of its fields; default: the public state"`

	PreferOverview bool `json:"prefer_overview,omitempty" doc:"default to the overview, if the game has one"`
}

type watchLink struct {
	URL   string `json:"url" doc:"WebSocket URL for a client"`
	Token string `json:"token" doc:"of a spectator named Operator"`
	Page  string `json:"page_url" doc:"the game's web page, with the token in its fragment"`
}

// ownSpectator matches how a problem names the spectator, whose id the caller has not chosen.
var ownSpectator = regexp.MustCompile(`player "operator-[^"]*": `)

func (s *Server) watch(c *Call, in watchIn) (watchLink, error) {
	if in.Body.PreferOverview && in.Body.Viewpoint == nil {
		if link, err := s.signWatcher(c, in.ID, &Viewpoint{Overview: true}); err == nil {
			return link, nil
		} // any other cause than a game without an overview fails again
	}
	return s.signWatcher(c, in.ID, in.Body.Viewpoint)
}

// signWatcher is signTokens for one spectator, whose id the caller cannot choose. It calls that operation, because the
// match's owner may be of a release that lacks watchMatch.
func (s *Server) signWatcher(c *Call, match string, viewpoint *Viewpoint) (watchLink, error) {
	id := "operator-" + strings.ToLower(rand.Text())
	spectator := Player{ID: id, Name: "Operator", Spectator: true, Viewpoint: viewpoint}
	body, _ := json.Marshal(tokenSpec{[]Player{spectator}}) // it has only strings and numbers
	r, err := http.NewRequestWithContext(c, http.MethodPost, "/v1/matches/"+url.PathEscape(match)+"/tokens",
		bytes.NewReader(body))
	if err != nil {
		return watchLink{}, err
	}
	r.Host = c.Host
	r.Header.Set("Content-Type", "application/json")
	answer := s.answerAdmitted(r)
	var got struct {
		signedTokens
		Type, Detail string // of a problem
	}
	if err := json.Unmarshal(answer.Body, &got); err != nil {
		return watchLink{}, err
	}
	if answer.Status != http.StatusOK {
		c.Header["Retry-After"] = answer.Header["Retry-After"]
		detail := ownSpectator.ReplaceAllString(got.Detail, "")
		return watchLink{}, httpapi.NewProblem(answer.Status, strings.TrimPrefix(got.Type, httpapi.TypePrefix), detail)
	}
	signed := got.Tokens[id]
	return watchLink{got.URL, signed, address.Base(got.URL) + "/#watch=" + signed}, nil
}
