package roster

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/cluster/internal/base/text"
	"github.com/overtime-server/overtime/cluster/internal/players/signin"
)

// file is the format of --operators.
type file struct {
	People map[string]fileEntry `json:"people"`
	Proxy  *fileProxy           `json:"proxy"`
}

type fileEntry struct {
	Role string `json:"role"`
	Key  string `json:"key_sha256,omitempty"`
}

type fileProxy struct {
	Header   string          `json:"header"`
	Issuer   string          `json:"issuer"`
	Keys     string          `json:"keys"`
	Audience json.RawMessage `json:"audience"` // a string or a list
}

type digest = [sha256.Size]byte

// entry is one person. Any difference makes them another.
type entry struct {
	name string
	role admin.Role
	key  digest // zero: they have none
}

// list is the content of a valid file.
type list struct {
	byName map[string]entry // by their folded names
	byKey  map[digest]entry

	header string          // that has the proxy's token
	verify signin.Verifier // nil: there is no proxy
	proxy  string          // changes with the proxy's settings
}

// parse checks the text of a file. keys may be nil.
func parse(b []byte, keys *signin.KeyCache) (*list, error) {
	var f file
	if err := text.DecodeSettings(text.JSON(b), &f); err != nil {
		return nil, err
	}
	l := &list{byName: map[string]entry{}, byKey: map[digest]entry{}}
	if f.Proxy != nil {
		if err := l.setProxy(f.Proxy, keys); err != nil {
			return nil, fmt.Errorf("proxy: %w", err)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(f.People)) {
		if err := l.add(name, f.People[name]); err != nil {
			return nil, fmt.Errorf("%.64q: %w", name, err)
		}
	}
	return l, nil
}

var headerName = regexp.MustCompile(`^[A-Za-z0-9-]+$`)

func (l *list) setProxy(p *fileProxy, keys *signin.KeyCache) error {
	if !headerName.MatchString(p.Header) {
		return errors.New("header must name the header with the proxy's signed token, such as Cf-Access-Jwt-Assertion")
	}
	audience, err := text.Strings("audience", p.Audience)
	if err != nil {
		return err
	}
	l.header, l.proxy = p.Header, fmt.Sprintf("%q %q %q %q", p.Header, p.Issuer, p.Keys, audience)
	l.verify, err = signin.OIDC{Issuer: p.Issuer, Audience: audience, Keys: p.Keys, Cache: keys}.Verifier()
	return err
}

// maxName is the longest email address, in characters.
const maxName = 254

func (l *list) add(name string, x fileEntry) (err error) {
	invisible := func(r rune) bool { return !unicode.IsPrint(r) }
	if name == "" || name != strings.TrimSpace(name) || utf8.RuneCountInString(name) > maxName ||
		strings.ContainsFunc(name, invisible) {
		return fmt.Errorf("a name has 1 to %d visible characters, and no spaces around them", maxName)
	}
	e := entry{name: name}
	if e.role, err = admin.ParseRole(x.Role); err != nil {
		return err
	}
	if other, taken := l.byName[fold(name)]; taken {
		return fmt.Errorf("the file has this name already, as %.64q", other.name)
	}
	switch key, err := hex.DecodeString(text.Value(x.Key)); {
	case x.Key == "" && !strings.Contains(name, "@"):
		return errors.New("a person needs key_sha256, or an email address as their name")
	case x.Key == "" && l.verify == nil:
		return errors.New("a person without key_sha256 needs the section proxy")
	case x.Key == "":
	case err != nil || len(key) != sha256.Size:
		return errors.New("key_sha256 must be the SHA-256 of a key, as 64 hexadecimal digits, and not the key itself")
	case digest(key) == sha256.Sum256(nil):
		return errors.New("key_sha256 is that of an empty key")
	default:
		e.key = digest(key)
		if other, taken := l.byKey[e.key]; taken {
			return fmt.Errorf("%.64q has the same key", other.name)
		}
		l.byKey[e.key] = e
	}
	l.byName[fold(name)] = e
	return nil
}

// fold lowers only the letters of ASCII. Unicode would also turn the Kelvin sign into k, and so one address into
// another.
func fold(name string) string {
	return strings.Map(func(r rune) rune {
		if r < utf8.RuneSelf {
			return unicode.ToLower(r)
		}
		return r
	}, name)
}
