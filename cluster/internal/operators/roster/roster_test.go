package roster

import (
	"crypto/sha256"
	"fmt"
	"log/slog"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"
	"unicode/utf16"

	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/cluster/internal/players/signin/signintest"
)

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func saved(t *testing.T, content string) string {
	path := filepath.Join(t.TempDir(), "operators.json")
	check(t, os.WriteFile(path, []byte(content), 0o640))
	return path
}

func open(t *testing.T, path string) *Roster {
	t.Helper()
	r, err := Open(path, slog.New(slog.DiscardHandler))
	check(t, err)
	return r
}

// keyed returns the entry of a person whose key is their name.
func keyed(name, role string) string {
	return fmt.Sprintf(`%q: {"role": %q, "key_sha256": "%x"}`, name, role, sha256.Sum256([]byte(name)))
}

func people(entries ...string) string { return `{"people": {` + strings.Join(entries, ",") + `}}` }

func withKey(r *Roster, key string) *admin.Person {
	p, _ := r.Identify(httptest.NewRequest("GET", "/", nil), key)
	return p
}

func TestInvalidFilesNameTheirMistake(t *testing.T) {
	const proxy = `{"proxy": {"header": "X-Token", "issuer": "https://example.com"`
	for content, want := range map[string]string{
		"":                                              "empty",
		`{"people": {"a": {"role": "read"`:              "line 1",
		`{"persons": {}}`:                               `unknown field "persons"`,
		people(keyed("a", "Admin")):                     "want read, moderator, support or admin",
		people(`"a": null`):                             "want read",
		people(keyed("a\nb", "read")):                   "visible characters",
		people(`"a": {"role": "read"}`):                 "needs key_sha256",
		people(`"a@b.c": {"role": "read"}`):             "needs the section proxy",
		proxy + `}}`:                                    "audience is missing",
		`{"proxy": {"header": "X: y"}}`:                 "header must name",
		people(keyed("a", "read"), keyed("a", "admin")): "duplicate key",
		people(keyed("a", "read"), keyed("A", "admin")): "has this name already",
		people(`"a": {"role": "read", "key_sha256": "` + NewKey() + `"}`):             "not the key itself",
		people(keyed("a", "read"), strings.Replace(keyed("a", "admin"), "a", "b", 1)): "the same key",
		people(`"a` + keyed("", "read")[1:]):                                          "empty key",
	} {
		_, err := Open(saved(t, content), nil)
		if err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "o1k.") {
			t.Errorf("%s: got %v, want %s", content, err, want)
		}
	}
}

func TestAddKeepsWhatPeopleHaveSaved(t *testing.T) {
	commented := "// staff\n{\n  \"People\": {\n    " + keyed("jörg", "read") + ", // nights\n  },\n}"
	wide := "\xff\xfe"
	for _, unit := range utf16.Encode([]rune(commented)) {
		wide += string([]byte{byte(unit), byte(unit >> 8)})
	}
	for _, content := range []string{
		commented, wide, "\xef\xbb\xbf" + strings.ReplaceAll(commented, "\n", "\r\n"),
		strings.Replace(commented, ", // nights", " // nights", 1) + " // end",
	} {
		path := saved(t, content)
		link := path + "-link"
		check(t, os.Symlink(path, link))
		check(t, Add(link, `new "one"`, admin.RoleSupport, "key"))
		r := open(t, path)
		after, _ := os.ReadFile(path)
		info, _ := os.Stat(path)
		if withKey(r, "jörg") == nil || withKey(r, "key").Role != admin.RoleSupport || info.Mode().Perm() != 0o640 ||
			!strings.Contains(string(after), "// nights\n    \"new") || !strings.HasPrefix(string(after), "// staff") {
			t.Errorf("%q has become %s, with mode %v", content, after, info.Mode())
		}
		if err := Add(path, `NEW "one"`, admin.RoleAdmin, "other"); err == nil {
			t.Error("a name is added twice")
		}
		if same, _ := os.ReadFile(path); string(same) != string(after) {
			t.Errorf("a refusal has left %s", same)
		}
	}
}

func TestConcurrentAddsLoseNobody(t *testing.T) {
	for _, path := range []string{filepath.Join(t.TempDir(), "new"), saved(t, ""), saved(t, `{"people": null}`)} {
		var adds sync.WaitGroup
		for _, name := range strings.Fields("a b c d") {
			adds.Go(func() {
				if err := Add(path, name, admin.RoleRead, name); err != nil {
					t.Error(err)
				}
			})
		}
		adds.Wait()
		if n := len(open(t, path).list.byKey); n != 4 {
			t.Errorf("%d people, want 4", n)
		}
	}
}

func TestTheListFollowsAValidFile(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		path := saved(t, people(keyed("gone", "admin"), keyed("demoted", "admin"), keyed("kept", "read")))
		r := open(t, path)
		go r.Watch(t.Context())
		gone, demoted := withKey(r, "gone"), withKey(r, "demoted")
		kept := withKey(r, "kept")
		check(t, os.WriteFile(path, []byte(`{"people": `), 0))
		time.Sleep(watchEvery + time.Second)
		if !strings.Contains(r.Problem(), "line 1") || withKey(r, "gone") == nil {
			t.Errorf("after a mistake, the problem is %q", r.Problem())
		}
		check(t, os.WriteFile(path, []byte(people(keyed("demoted", "read"), keyed("kept", "read"))), 0))
		time.Sleep(watchEvery)
		if r.Problem() != "" || withKey(r, "gone") != nil || withKey(r, "demoted").Role != admin.RoleRead {
			t.Errorf("the old list holds, and the problem is %q", r.Problem())
		}
		if gone.Valid.Err() == nil || demoted.Valid.Err() == nil || kept.Valid.Err() != nil {
			t.Errorf("open requests: %v, %v, %v", gone.Valid.Err(), demoted.Valid.Err(), kept.Valid.Err())
		}
	})
}

func TestAnEarlierReadingDoesNotUndoARevocation(t *testing.T) {
	path := saved(t, people(keyed("a", "admin")))
	r := open(t, path)
	earlier, err := r.Reload()
	check(t, err)
	check(t, os.WriteFile(path, []byte(people()), 0))
	later, err := r.Reload()
	check(t, err)
	check(t, later())
	check(t, earlier())
	if withKey(r, "a") != nil {
		t.Error("they are back")
	}
}

func TestTheProxyVouchesForAnAddress(t *testing.T) {
	issuer := signintest.New("")
	server := httptest.NewServer(issuer)
	defer server.Close()
	issuer.URL = server.URL
	proxy := fmt.Sprintf(`"proxy": {"header": "Cf-Access-Jwt-Assertion", "issuer": %q, "keys": %q, "audience": "tag"}`,
		server.URL, server.URL+"/keys")
	path := saved(t, `{`+proxy+`, "people": {`+keyed("local", "admin")+`}}`)
	check(t, Add(path, "Kim@example.com", admin.RoleSupport, ""))
	r := open(t, path)
	identify := func(from *signintest.Issuer, claim string, value any) (*admin.Person, error) {
		claims := map[string]any{"aud": []string{"tag"}, "email": "kim@Example.com", "type": "app"}
		claims[claim] = value
		req := httptest.NewRequest("GET", "/", nil)
		req.Header.Set("Cf-Access-Jwt-Assertion", from.Token("7335", claims))
		return r.Identify(req, "")
	}
	kim, err := identify(issuer, "country", "US")
	if err != nil || kim.Name != "Kim@example.com" || kim.Role != admin.RoleSupport {
		t.Fatalf("got %+v, %v", kim, err)
	}
	for _, c := range []struct {
		claim string
		value any
	}{
		{"aud", "other"}, {"iss", "https://example.com"}, {"exp", 1}, {"email_verified", false}, {"email", nil},
		{"email", "stranger@example.com"}, {"email", "local"}, {"email", "\u212aim@example.com"},
	} {
		if p, err := identify(issuer, c.claim, c.value); p != nil || err == nil {
			t.Errorf("%s %v: got %+v, %v", c.claim, c.value, p, err)
		}
	}
	if p, _ := identify(signintest.New(server.URL), "country", "US"); p != nil {
		t.Error("another key's signature is accepted")
	}
	content, _ := os.ReadFile(path)
	check(t, os.WriteFile(path, []byte(strings.Replace(string(content), `"tag"`, `"other"`, 1)), 0))
	use, err := r.Reload()
	check(t, err)
	check(t, use())
	if kim.Valid.Err() == nil {
		t.Error("open requests outlast the proxy's settings")
	}
}
