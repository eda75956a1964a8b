package results

import (
	"encoding/base64"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	standardwebhooks "github.com/standard-webhooks/standard-webhooks/libraries/go"

	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
)

func encoded(letter string, n int) string {
	return base64.StdEncoding.EncodeToString([]byte(strings.Repeat(letter, n)))
}

func TestSecretFiles(t *testing.T) {
	a, b := "whsec_"+encoded("a", 32), "whsec_"+encoded("b", 24)
	plain := base64.StdEncoding.EncodeToString([]byte(testSecret))
	wrapped := encoded("c", 48) + "\n" + encoded("d", 16)
	for name, c := range map[string]struct {
		file     string
		overtime string   // key of Overtime-Signature
		verify   []string // secrets as a receiver gives them to the library
		err      string
	}{
		"plain":             {file: testSecret + "\n", overtime: testSecret, verify: []string{plain}},
		"standard":          {file: "\ufeff" + a + "\r\n", overtime: a, verify: []string{a}},
		"rotation":          {file: a + "\r\n\r\n" + b + "\r\n", overtime: a, verify: []string{a, b}},
		"plain to standard": {file: testSecret + "\n" + b, overtime: testSecret, verify: []string{plain, b}},
		"wrapped base64":    {file: wrapped + "\n", overtime: wrapped, verify: []string{wrapped}},
		"only the prefix":   {file: "whsec_this is no base64", overtime: "whsec_this is no base64"},
		"broken line":       {file: a + "\nwhsec_oops", err: "line 2"},
		"empty":             {file: "\n", err: "0 bytes"},
	} {
		t.Run(name, func(t *testing.T) {
			path := filepath.Join(t.TempDir(), "secret")
			if err := os.WriteFile(path, []byte(c.file), 0o600); err != nil {
				t.Fatal(err)
			}
			s, err := readSigner(path)
			if err != nil || c.err != "" {
				if err == nil || c.err == "" || !strings.Contains(err.Error(), c.err) {
					t.Fatalf("error %v, want %q", err, c.err)
				}
				return
			}
			h, now, body := http.Header{}, time.Now(), []byte(`{"id":"result-m1"}`)
			s.setHeaders(h, "result-m1", now, body)
			if h.Get("Overtime-Signature") != sign([]byte(c.overtime), now, body) {
				t.Errorf("Overtime-Signature is not signed with %q", c.overtime)
			}
			for _, secret := range append(c.verify, encoded("z", 32)) {
				verifier, err := standardwebhooks.NewWebhook(secret)
				if err != nil {
					t.Fatal(err)
				}
				if err := verifier.Verify(body, h); (err == nil) != (secret != encoded("z", 32)) {
					t.Errorf("verifying with %q: %v", secret, err)
				}
			}
		})
	}
}

// Every attempt passes the reference verifier and carries the id of its body, by which receivers drop duplicates.
func TestDeliveriesFollowStandardWebhooks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		verifier, err := standardwebhooks.NewWebhookRaw([]byte(testSecret))
		if err != nil {
			t.Fatal(err)
		}
		attempts := 0
		w, _ := openTo(t, t.TempDir(), "https://game.example/", func(r *http.Request) (*http.Response, error) {
			body, _ := io.ReadAll(r.Body)
			if err := verifier.Verify(body, r.Header); err != nil || r.Header.Get("webhook-id") != "result-m1" {
				t.Errorf("id %q: %v", r.Header.Get("webhook-id"), err)
			}
			status := http.StatusServiceUnavailable
			if attempts++; attempts == 2 {
				status = http.StatusOK
			}
			return &http.Response{StatusCode: status, Body: http.NoBody}, nil
		})
		w.add(Result{Match: vocab.Match{ID: "m1"}}, "")
		time.Sleep(time.Hour)
		w.close()
		if attempts != 2 {
			t.Errorf("%d attempts, want 2", attempts)
		}
	})
}
