package admin

import (
	"bytes"
	"encoding/json"
	"net/http"
	"regexp"
	"slices"
	"strings"

	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
)

var errPastedKey = vocab.Invalid("the request has an admin key or an operator's key in a text that players could get")

var (
	// personalKey matches what looks like the key of a named operator.
	personalKey = regexp.MustCompile(`o1k\.\w{20,}`)

	// plainWord matches a key so weak that a game's data may have the same word or number by chance.
	plainWord = regexp.MustCompile(`^(\pL{1,15}|\d{1,15})$`)

	// prose are the operations that tell players a text. Even a weak or unknown key is looked for there. The
	// others carry what players have written, with which nobody must be able to make a request fail.
	prose = []string{"kickPlayer", "banPlayer", "sendMessage"}
)

// hasKey reports whether a string in a body has a personal key, a shared one, or own. Players can get what is in almost
// any body: reasons, messages, results, events, grants, names and settings. Tokens may be meant for them.
func (s *Server) hasKey(own string, route *Route, body []byte) bool {
	if route.large { // an export, which no person has written
		return false
	}
	shared, isProse := s.keys.Load(), slices.Contains(prose, route.name)
	keys := slices.DeleteFunc([]string{shared.operate, shared.read, own}, func(key string) bool {
		return len(key) < minKey || plainWord.MatchString(key) && !isProse
	})
	counts := func(key string) bool { return isProse || s.isPersonalKey(key) }
	d := json.NewDecoder(bytes.NewReader(body))
	d.UseNumber() // so that no large number ends the search
	for {
		next, err := d.Token()
		if err != nil {
			return false
		}
		text, _ := next.(string)
		has := func(key string) bool { return strings.Contains(text, key) }
		if slices.ContainsFunc(personalKey.FindAllString(text, -1), counts) || slices.ContainsFunc(keys, has) {
			return true
		}
	}
}

// isPersonalKey reports whether a named operator gets in with a key.
func (s *Server) isPersonalKey(key string) bool {
	if s.cfg.Identify == nil {
		return false
	}
	p, err := s.cfg.Identify(&http.Request{Header: http.Header{}}, key)
	return err == nil && p != nil
}
