package client

import (
	"io"
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
)

// scriptedAPI answers with bodies, or with a status, and notes the paths and bodies of the requests.
type scriptedAPI struct {
	answers, asked []string
}

func (s *scriptedAPI) RoundTrip(r *http.Request) (*http.Response, error) {
	var body []byte
	if r.Body != nil {
		body, _ = io.ReadAll(r.Body)
	}
	s.asked = append(s.asked, strings.TrimPrefix(r.URL.Path, "/v1/")+strings.TrimSpace(string(body)))
	w := httptest.NewRecorder()
	if status, err := strconv.Atoi(s.answers[0]); err == nil {
		w.WriteHeader(status)
	}
	w.WriteString(s.answers[0])
	s.answers = s.answers[1:]
	return w.Result(), nil
}

func (s *scriptedAPI) server() *Server {
	return &Server{URL: "http://one", Token: "guest", HTTP: &http.Client{Transport: s}}
}

func TestEnterWith(t *testing.T) {
	const (
		place = `{"match_id":"m"}`
		seats = `{"matches":[{"match_id":"c","game":"chess"},{"match_id":"t","game":"town"},` +
			`{"match_id":"d","game":"dungeon"}]}`
		partial = `{"matches":[],"partial":true}`
		enter   = `enter{"can_measure":true,"existing":true,"match_name":"harbor"}`
	)
	for _, c := range []struct {
		answers []string
		asked   string
		fails   bool
	}{
		{[]string{seats, place}, `me/matches join{"match_id":"d"}`, false},
		{[]string{seats, "409", "404", place}, `me/matches join{"match_id":"d"} join{"match_id":"t"} ` + enter, false},
		{[]string{partial, seats, place}, `me/matches me/matches join{"match_id":"d"}`, false},
		{[]string{partial, partial, partial, partial, place}, strings.Repeat("me/matches ", 4) + enter, false},
		{[]string{"503"}, "me/matches", true},
		{[]string{seats, "503"}, `me/matches join{"match_id":"d"}`, true},
	} {
		synctest.Test(t, func(t *testing.T) {
			api := &scriptedAPI{answers: c.answers}
			o := EnterOptions{MatchName: "harbor", Existing: true, Rejoin: []string{"dungeon", "town"}}
			p, err := api.server().EnterWith(t.Context(), o)
			asked := strings.Join(api.asked, " ")
			if asked != c.asked || (err != nil) != c.fails || (p.Match == "") != c.fails {
				t.Errorf("asked %s and got %+v, %v; want %s", asked, p, err, c.asked)
			}
		})
	}
}

func TestStableID(t *testing.T) {
	for answer, want := range map[string]string{`{"player_id":"u","stable_id":"g"}`: "g", `{"player_id":"u"}`: "u"} {
		s := (&scriptedAPI{answers: []string{answer, answer, answer}}).server()
		place, _ := s.Quickplay(t.Context(), "")
		profile, _ := s.Profile(t.Context())
		account, _ := s.SignIn(t.Context(), "test", "token")
		got := [...]string{place.StableID, profile.StableID, account.StableID}
		if got != [...]string{want, want, want} {
			t.Errorf("%s gives %q", answer, got)
		}
	}
}
