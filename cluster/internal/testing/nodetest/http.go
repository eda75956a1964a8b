package nodetest

import (
	"bytes"
	"crypto/rand"
	"encoding/json"
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"
)

// Answer is what an HTTP call gave.
type Answer struct {
	Status int
	Header http.Header
	Body   []byte
}

// Field returns a string of a JSON object.
func (a Answer) Field(t *testing.T, name string) string {
	t.Helper()
	var m map[string]any
	if err := json.Unmarshal(a.Body, &m); err != nil {
		t.Fatalf("answer %q: %v", a.Body, err)
	}
	s, ok := m[name].(string)
	if !ok {
		t.Fatalf("answer %s has no string %q", a.Body, name)
	}
	return s
}

// Do makes one call; headers are pairs of names and values.
func Do(t *testing.T, method, url, body string, headers ...string) Answer {
	t.Helper()
	r, err := http.NewRequest(method, url, strings.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	if body != "" {
		r.Header.Set("Content-Type", "application/json")
	}
	for i := 0; i < len(headers); i += 2 {
		if headers[i] == "Host" {
			r.Host = headers[i+1]
			continue
		}
		r.Header.Set(headers[i], headers[i+1])
	}
	c := &http.Client{Transport: &http.Transport{DialContext: Net.Dial, DisableKeepAlives: true}, Timeout: Patience}
	resp, err := c.Do(r)
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	b, err := io.ReadAll(resp.Body)
	if err != nil {
		t.Fatal(err)
	}
	return Answer{resp.StatusCode, resp.Header, bytes.TrimSpace(b)}
}

// Insist makes a call as do does, again while the answer is that another node has not answered in time: on a busy
// machine that is so. A match that is to be made gets a key, so that there is one.
func Insist(t *testing.T, method, url, body string, headers ...string) (a Answer) {
	t.Helper()
	if method == "POST" && strings.HasSuffix(url, "/v1/matches") && !slices.Contains(headers, "Idempotency-Key") {
		headers = append(headers, "Idempotency-Key", rand.Text())
	}
	Eventually(t, method+" "+url+" is answered", func() bool {
		a = Do(t, method, url, body, headers...)
		return a.Status != http.StatusServiceUnavailable
	})
	return a
}

// WantProblem checks that an answer is a problem document with a status.
func WantProblem(t *testing.T, a Answer, status int) {
	t.Helper()
	var p struct {
		Status        int
		Title, Detail string
	}
	if err := json.Unmarshal(a.Body, &p); err != nil {
		t.Fatalf("status %d, answer %q: %v", a.Status, a.Body, err)
	}
	if a.Status != status || p.Status != status || p.Title == "" || p.Detail == "" ||
		a.Header.Get("Content-Type") != "application/problem+json" {
		t.Errorf("status %d, content type %s, problem %+v; want a problem %d", a.Status, a.Header.Get("Content-Type"),
			p, status)
	}
}

// HookSecret is a valid secret for a webhook.
const HookSecret = "0123456789abcdef-secret"

// Transport is a function as an http.RoundTripper.
type Transport func(*http.Request) (*http.Response, error)

func (f Transport) RoundTrip(r *http.Request) (*http.Response, error) { return f(r) }
