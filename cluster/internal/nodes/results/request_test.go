package results

import (
	"bytes"
	"crypto/x509"
	"errors"
	"io"
	"log/slog"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

func TestRetryAfter(t *testing.T) {
	now := time.Date(2026, 12, 22, 18, 0, 0, 0, time.UTC)
	for value, want := range map[string]time.Duration{
		"": 0, "7": 7 * time.Second, " 7 ": 7 * time.Second, "-1": 0, "99999999": time.Hour, "soon": 0,
		"Tue, 22 Dec 2026 18:01:00 GMT": time.Minute, "Tue, 22 Dec 2026 17:00:00 GMT": 0, "Tuesday, 22-Dec-26 18:01:00 GMT": time.Minute,
	} {
		if got := retryAfter(value, now); got != want {
			t.Errorf("%q: %v, want %v", value, got, want)
		}
	}
}

// roundTrip is a receiver as a function.
type roundTrip func(*http.Request) (*http.Response, error)

func (f roundTrip) RoundTrip(r *http.Request) (*http.Response, error) { return f(r) }

func reply(r *http.Request, status int, headers ...string) *http.Response {
	a := &http.Response{StatusCode: status, Status: http.StatusText(status), Header: http.Header{}, Body: io.NopCloser(bytes.NewReader(nil)), Request: r}
	for i := 0; i < len(headers); i += 2 {
		a.Header.Set(headers[i], headers[i+1])
	}
	return a
}

// openTo opens a webhook to a receiver, with a log.
func openTo(t *testing.T, dir, to string, f roundTrip) (*webhook, *bytes.Buffer) {
	t.Helper()
	secret := filepath.Join(dir, "secret")
	if err := os.WriteFile(secret, []byte(testSecret), 0o600); err != nil {
		t.Fatal(err)
	}
	log := &bytes.Buffer{}
	w, err := openWebhook(Webhook{URL: to, SecretFile: secret, Transport: f}, dir, nil, slog.New(slog.NewTextHandler(log, nil)))
	if err != nil {
		t.Fatal(err)
	}
	return w, log
}

// A result follows a redirect within the receiver's host, as a POST and signed; others are named in the log.
func TestRedirects(t *testing.T) {
	for name, c := range map[string]struct {
		from, to string
		status   int
		arrives  bool
	}{
		"a slash":           {"https://game.example/results", "/results/", 301, true},
		"to TLS":            {"http://game.example/results", "https://game.example/results", 308, true},
		"to www":            {"https://game.example/results", "https://www.game.example/results", 302, true},
		"another host":      {"https://game.example/results", "https://other.example/results", 307, false},
		"back to plain":     {"https://game.example/results", "http://game.example/results", 301, false},
		"another port":      {"https://game.example/results", "https://game.example:8081/results", 301, false},
		"taken, see there":  {"https://game.example/results", "/thanks", 303, false},
		"around for ever":   {"https://game.example/results", "/results", 302, false},
		"a file":            {"https://game.example/results", "file:///etc/passwd", 302, false},
		"a name that is in": {"https://game.example/results", "https://game.example.org/results", 302, false},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			synctest.Test(t, func(t *testing.T) {
				arrived := false
				w, log := openTo(t, dir, c.from, func(r *http.Request) (*http.Response, error) {
					body, err := io.ReadAll(r.Body)
					if r.URL.String() == c.from || err != nil {
						return reply(r, c.status, "Location", c.to), err
					}
					arrived = r.Method == "POST" && r.Header.Get("Overtime-Signature") == sign([]byte(testSecret), time.Now(), body)
					return reply(r, 200), nil
				})
				w.add(match("m1"), "")
				pass(time.Second / 4)
				w.close()
				if arrived != c.arrives || w.counters().Pending != map[bool]int{true: 0, false: 1}[c.arrives] {
					t.Errorf("arrives: %v, %+v", arrived, w.counters())
				}
				if said := strings.Contains(log.String(), "m1"); said == c.arrives {
					t.Errorf("the log: %s", log)
				}
			})
		})
	}
}

// Whatever is wrong with a receiver is in the log once a minute, and counted; addresses with what they may hold are not in it.
func TestFailuresAreExplained(t *testing.T) {
	for want, f := range map[string]roundTrip{
		"404 Not Found": func(r *http.Request) (*http.Response, error) { return reply(r, 404), nil },
		"503 Service":   func(r *http.Request) (*http.Response, error) { return reply(r, 503), nil },
		"no response within 30s": func(r *http.Request) (*http.Response, error) {
			<-r.Context().Done()
			return nil,
				r.Context().Err()
		},
		"install CA":         func(*http.Request) (*http.Response, error) { return nil, x509.UnknownAuthorityError{} },
		"connection refused": func(*http.Request) (*http.Response, error) { return nil, errors.New("connection refused") },
		"no such host or so on": func(*http.Request) (*http.Response, error) {
			return nil, &url.Error{Op: "Post", URL: "x?k=hidden", Err: errors.New("no such host or so on")}
		},
	} {
		dir := t.TempDir()
		synctest.Test(t, func(t *testing.T) {
			w, log := openTo(t, dir, "https://game.example/results?k=hidden", f)
			w.add(match("m1"), "")
			pass(troublesEvery - time.Second)
			if n := strings.Count(log.String(), "webhook delivery failed"); n != 1 ||
				!strings.Contains(log.String(), want) || strings.Contains(log.String(), "hidden") {
				t.Errorf("want %q once: %s", want, log)
			}
			var all uint64
			for _, n := range w.reasons() {
				all += n
			}
			if all == 0 || all != w.counters().Attempts {
				t.Errorf("counted %v, %+v", w.reasons(), w.counters())
			}
			w.close()
		})
	}
}

// A receiver that needs minutes gets a result as soon as it was given as long; one that asks for peace gets none of the others meanwhile.
func TestSlowReceivers(t *testing.T) {
	dir := t.TempDir()
	synctest.Test(t, func(t *testing.T) {
		var taken atomic.Int32
		var busy atomic.Bool
		busy.Store(true)
		w, _ := openTo(t, dir, "https://game.example/", func(r *http.Request) (*http.Response, error) {
			if busy.Load() {
				taken.Add(1)
				return reply(r, 503, "Retry-After", time.Now().Add(time.Minute).UTC().Format(http.TimeFormat)), nil
			}
			select {
			case <-time.After(100 * time.Second):
				taken.Add(1)
				return reply(r, 200), nil
			case <-r.Context().Done():
				return nil, r.Context().Err()
			}
		})
		for _, id := range []string{"m1", "m2", "m3"} {
			w.add(match(id), "")
			pass(time.Second)
		}
		pass(50 * time.Second)
		if taken.Load() != 1 {
			t.Errorf("a receiver that asks to be left alone got %d requests", taken.Load())
		}
		busy.Store(false)
		taken.Store(0)
		pass(20 * time.Minute)
		if taken.Load() != 3 || w.counters().Pending != 0 {
			t.Errorf("taken %d times, %+v", taken.Load(), w.counters())
		}
		w.close()
	})
}

// While the disk takes nothing results are delivered from memory; what is left is on it when it takes them again.
func TestDeliversFromMemory(t *testing.T) {
	dir := t.TempDir()
	synctest.Test(t, func(t *testing.T) {
		var up atomic.Bool
		up.Store(true)
		w, log := openTo(t, dir, "https://game.example/", func(r *http.Request) (*http.Response, error) {
			if up.Load() {
				return reply(r, 204), nil
			}
			return reply(r, 500), nil
		})
		folder := filepath.Join(dir, webhookDir)
		block := func() {
			if err := errors.Join(os.RemoveAll(folder), os.WriteFile(folder, nil, 0o600)); err != nil { // where a folder should be
				t.Fatal(err)
			}
		}
		block()
		w.add(match("m1"), "")
		pass(time.Second)
		if k := w.counters(); k.Delivered != 1 || k.Dropped != 0 {
			t.Errorf("%+v", k)
		}
		up.Store(false)
		w.add(match("m2"), "")
		pass(time.Second)
		held, _ := w.save()
		if k := w.counters(); k.Pending != 1 || k.Dropped != 0 || held != 1 {
			t.Errorf("%+v, %d in memory", k, held)
		}
		if err := os.Remove(folder); err != nil {
			t.Fatal(err)
		}
		held, _ = w.save()
		if held != 0 || spooled(t, dir) != 1 || strings.Count(log.String(), "written to disk again") != 1 {
			t.Errorf("%d in memory, %d files; %s", held, spooled(t, dir), log)
		}
		up.Store(true)
		pass(time.Minute)
		w.close()
		if k := w.counters(); k.Delivered != 2 || spooled(t, dir) != 0 {
			t.Errorf("%+v, %d files", k, spooled(t, dir))
		}
	})
}
