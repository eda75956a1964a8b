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
	p := &Person{Name: "one", Role: "admin", May: func(string) bool { return true }, Rights: RoleOperate, Valid: valid}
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
	const pasted = "shared-key own-key o1p.SECRETSECRETSECRET.SECRET eyJSECRETSECRET.SECRET.SECRET"
	as := []string{"Authorization", "Bearer own-key", "Overtime-Reason", "a%0Ab%00%ff " + pasted}
	call(s, "POST", "/v1/matches/m1/kick", "{\n"+`"player":"p1","reason":"`+pasted+`"}`, as...)
	call(s, "POST", "/v1/matches/own-key/kick", `{"player":"shared-key"}`, as...)
	call(s, "POST", "/v1/matches/m1/admin", `{"player":"p2","x":"`+strings.Repeat("é", 500)+pasted+`"}`, as...)
	if len(changes) != 6 || changes[0].Status != 0 || changes[1].Status == 0 || changes[0].ID != changes[1].ID {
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
	if strings.Count(all, "\n") != 3 || !strings.Contains(all, want) {
		t.Errorf("the log lacks %s: %s", want, &log)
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
			if err != nil {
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
