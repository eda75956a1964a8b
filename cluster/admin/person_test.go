package admin

import (
	"bufio"
	"bytes"
	"context"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

// knows returns an Identify that takes every request with a key for one admin's.
func knows(valid context.Context) func(*http.Request, string) (*Person, error) {
	p := &Person{Name: "one", Role: RoleAdmin, Valid: valid}
	p.HasKey = true
	return func(_ *http.Request, key string) (*Person, error) {
		if key == "" {
			return nil, nil
		}
		return p, nil
	}
}

func TestAChangeHasNoSecretAndStaysOneLine(t *testing.T) {
	var log bytes.Buffer
	var changes []Change
	s, _ := newTest(t, func(c *Config) {
		c.Key, c.Identify = "shared-key", knows(t.Context())
		c.Log, c.Record = slog.New(slog.NewTextHandler(&log, nil)), func(c Change) { changes = append(changes, c) }
	})
	pasted := "shared-key own-key o1p.SECRET." + strings.Repeat("SECRET", 7) + " eyJSECRETSECRET.SECRET.SECRET"
	as := []string{"Authorization", "Bearer own-key", "Overtime-Reason", "a%0Ab%00%ff " + pasted}
	call(s, "POST", "/v1/matches/m1/kick", "{\n"+`"player":"p1"}`, as...)
	call(s, "POST", "/v1/matches/own-key/kick", `{"player":"shared-key"}`, as...)
	call(s, "POST", "/v1/matches/m1/admin", `{"player":"p2","x":"`+strings.Repeat("é", 500)+pasted+`"}`, as...)
	call(s, "POST", "/v1/messages", "{\n"+`"text":"`+pasted, as...)
	if len(changes) != 8 || changes[0].Status != 0 || changes[1].Status == 0 || changes[0].ID != changes[1].ID {
		t.Fatalf("recorded %+v", changes)
	}
	if c := changes[5]; len(c.Body) > 1024 || len(c.Players) != 0 {
		t.Errorf("an event for the game: %+v", c)
	}
	all := fmt.Sprint(changes) + log.String()
	for _, secret := range []string{"shared-key", "own-key", "SECRET", "\x00", "\xff"} {
		if strings.Contains(all, secret) {
			t.Errorf("%q is in %s", secret, all)
		}
	}
	want := `who=one role=admin reason="a b ` + "\uFFFD" + strings.Repeat(" [secret]", 4) + `" match=m1 player=p1 body=`
	if strings.Count(all, "\n") != 8 || !strings.Contains(all, want) {
		t.Errorf("the log lacks %s: %s", want, &log)
	}
}

func TestAChangeNamesItsTargetWhateverThePersonSends(t *testing.T) {
	var last Change
	s, _ := newTest(t, func(c *Config) {
		c.Key, c.Record = "shared-key", func(c Change) { last = c }
		c.Identify = func(r *http.Request, _ string) (*Person, error) {
			p, err := knows(t.Context())(r, "by a proxy")
			p.HasKey = false
			return p, err
		}
		type answers struct {
			Body struct {
				Players []string `json:"players"`
			} `body:"required"`
		}
		accept := func(*Call, answers) (string, error) { return "", nil }
		c.Routes = []Route{Op("accept", "POST /accept", http.StatusOK, "Accept", accept)}
	})
	const kick, tokens = "/v1/matches/m1/kick", "/v1/matches/m1/tokens"
	for _, c := range []struct{ key, path, body, players string }{
		{"victim-1", kick, `{"player":"victim-1"}`, "victim-1"},
		{"", kick, `{"player":"marco1a.fernandez.gonzalez"}`, "marco1a.fernandez.gonzalez"},
		{"", kick, strings.Repeat(" ", 20_000) + `{"player":"p1"}`, "p1"},
		{"", kick, `{"player":"p1","players":[{"id":"p2"}]}`, ""},
		{"", "/accept", `{"players":["p1","p2"]}`, "p1 p2"},
		{"", tokens, `{"players":[{"id":"p1"},{"id":"p2"}]}`, "p1 p2"},
		{"shared-key", tokens, `{"players":[{"id":"p1"},{"id":"p2"}]}`, ""},
		{"shared-key", kick, `{"player":"p1"}`, "p1"},
	} {
		call(s, "POST", c.path, c.body, "Authorization", "Bearer "+c.key)
		if strings.Join(last.Players, " ") != c.players || last.Body != strings.TrimSpace(c.body) {
			t.Errorf("%s %s with the key %q: %+v", c.path, strings.TrimSpace(c.body), c.key, last)
		}
	}
}

func TestARevocationAbortsAnAnswerThatHasBegun(t *testing.T) {
	valid, revoke := context.WithCancel(t.Context())
	defer revoke()
	s, _ := newTest(t, func(c *Config) {
		c.Identify = knows(valid)
		c.Routes = []Route{Raw("stream", "GET /stream", "text/plain", "Stream",
			http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				fmt.Fprint(w, "a part")
				_ = http.NewResponseController(w).Flush()
				<-r.Context().Done()
			}))}
	})
	server := httptest.NewServer(s)
	defer server.Close()
	r, _ := http.NewRequest("GET", server.URL+"/stream", nil)
	r.Header.Set("Authorization", "Bearer key")
	answer, err := server.Client().Do(r)
	if err != nil {
		t.Fatal(err)
	}
	defer answer.Body.Close()
	revoke()
	if body, err := io.ReadAll(answer.Body); err == nil {
		t.Errorf("%q has ended like a whole answer, on a connection that stays open", body)
	}
}

func TestARevocationEndsOpenRequests(t *testing.T) {
	for name, request := range map[string]string{
		"a profile":      "GET /debug/pprof/trace?seconds=600 HTTP/1.1\r\n",
		"a long poll":    "GET /wait HTTP/1.1\r\n",
		"a stalled body": "POST /v1/messages HTTP/1.1\r\nContent-Type: application/json\r\nContent-Length: 99\r\n",
	} {
		t.Run(name, func(t *testing.T) {
			valid, revoke := context.WithCancel(t.Context())
			defer revoke()
			admitted := make(chan struct{})
			s, _ := newTest(t, func(c *Config) {
				c.Identify = func(r *http.Request, key string) (*Person, error) {
					defer close(admitted)
					return knows(valid)(r, key)
				}
				wait := func(c *Call, _ struct{}) (string, error) { <-c.Done(); return "private", nil }
				c.Routes = []Route{Op("wait", "GET /wait", http.StatusOK, "Wait", wait)}
			})
			server := httptest.NewServer(s)
			defer server.Close()
			conn, err := net.Dial("tcp", server.Listener.Addr().String())
			if err != nil {
				t.Fatal(err)
			}
			defer conn.Close()
			fmt.Fprint(conn, request, "Host: node\r\nAuthorization: Bearer key\r\n\r\n")
			<-admitted
			revoke()
			answer, err := http.ReadResponse(bufio.NewReader(conn), nil)
			if name == "a profile" && err == io.ErrUnexpectedEOF { // it had begun, but was still in the server's buffer
				return
			} else if err != nil {
				t.Fatal(err)
			}
			defer answer.Body.Close()
			body, _ := io.ReadAll(answer.Body)
			hasBegun := name == "a profile" && answer.StatusCode == http.StatusOK
			if !hasBegun && (answer.StatusCode != 401 || bytes.Contains(body, []byte("private"))) {
				t.Errorf("%d %s", answer.StatusCode, body)
			}
		})
	}
}
