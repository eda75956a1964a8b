package admin

import (
	"net/http"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
)

func TestNoKeyReachesPlayers(t *testing.T) {
	const lookalike = "o1k.aaaaaaaaaaaaaaaaaaaa" // a valid name of a player
	identify := func(r *http.Request, key string) (*Person, error) {
		if key == lookalike {
			return nil, nil
		}
		return knows(t.Context())(r, key)
	}
	s, n := newTest(t, func(c *Config) {
		c.Key, c.ReadKey = "shared/key", "reader"
		c.Identify = identify
	})
	n.matches = []vocab.Match{{ID: "m1", State: "running"}}
	for _, c := range []struct {
		path, body string
		isProse    bool
	}{
		{"/v1/matches/m1/kick", `{"player":"p1","reason":"TEXT"}`, true},
		{"/v1/messages", `{"text":"TEXT"}`, true},
		{"/v1/matches/m1/admin", `[1e999,{"TEXT":1}]`, false},
		{"/v1/matches/m1/tokens", `{"players":[{"id":"p1","name":"TEXT"}]}`, false},
		{"/v1/matches/m1/end", `{"result":{"why":["TEXT"]}}`, false},
	} {
		for text, want := range map[string]bool{
			"shared/key": true, `shared\/key`: true, "own-key": true, "o1k." + strings.Repeat("A", 52): true,
			"reader": c.isProse, lookalike: c.isProse, "o1r." + strings.Repeat("A", 52): false,
		} {
			w := call(s, "POST", c.path, strings.Replace(c.body, "TEXT", "see "+text, 1), "Authorization", "Bearer own-key")
			if refused := w.Code == 400 && strings.Contains(w.Body.String(), "operator's key"); refused != want {
				t.Errorf("%s with %s: %d %s", c.path, text, w.Code, w.Body)
			}
		}
	}
}
