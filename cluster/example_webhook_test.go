package cluster_test

import (
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/tag"
)

// result returns the body of a webhook request, if its signature is valid and at most five minutes old.
func result(r *http.Request, secret []byte) ([]byte, error) {
	body, err := io.ReadAll(http.MaxBytesReader(nil, r.Body, 4<<20))
	if err != nil {
		return nil, err
	}
	header := r.Header.Get("Overtime-Signature")
	timestamp, signature, _ := strings.Cut(strings.TrimPrefix(header, "t="), ",v1=")

	mac := hmac.New(sha256.New, secret)
	fmt.Fprintf(mac, "%s.%s", timestamp, body)
	expected := hex.EncodeToString(mac.Sum(nil))
	if !hmac.Equal([]byte(signature), []byte(expected)) {
		return nil, errors.New("invalid signature")
	}

	sent, err := strconv.ParseInt(timestamp, 10, 64)
	if err != nil || time.Since(time.Unix(sent, 0)).Abs() > 5*time.Minute {
		return nil, errors.New("invalid or expired timestamp")
	}
	return body, nil
}

// A game's backend makes a match, ends it, and gets the result from the webhook.
func ExampleWebhook() {
	const secret = "at least 16 bytes"
	results := make(chan string, 1)
	backend := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, err := result(r, []byte(secret))
		if err != nil {
			http.Error(w, err.Error(), http.StatusForbidden)
			return
		}
		var match struct{ Result json.RawMessage }
		if err := json.Unmarshal(body, &match); err == nil {
			results <- string(match.Result)
		}
	}))
	defer backend.Close()

	dir, err := os.MkdirTemp("", "overtime")
	if err != nil {
		fmt.Println(err)
		return
	}
	defer os.RemoveAll(dir)
	file := filepath.Join(dir, "webhook-secret")
	if err := os.WriteFile(file, []byte(secret), 0o600); err != nil {
		fmt.Println(err)
		return
	}
	node, err := cluster.Start(cluster.Config{
		Games:   []game.Def{tag.Game()},
		Listen:  "127.0.0.1:0",
		Admin:   "127.0.0.1:0",
		Data:    dir,
		Webhook: cluster.Webhook{URL: backend.URL, SecretFile: file},
		Log:     slog.New(slog.DiscardHandler),
	})
	if err != nil {
		fmt.Println(err)
		return
	}
	defer node.Stop(context.Background())

	var made struct {
		ID string `json:"match_id"`
	}
	if err := post(node.AdminURL()+"/v1/matches", `{"game":"tag"}`, &made); err != nil {
		fmt.Println(err)
		return
	}
	if err := post(node.AdminURL()+"/v1/matches/"+made.ID+"/end", `{"result":{"winner":"p1"}}`, nil); err != nil {
		fmt.Println(err)
		return
	}
	fmt.Println(<-results)
	// Output: {"winner":"p1"}
}

func post(url, body string, answer any) error {
	resp, err := http.Post(url, "application/json", strings.NewReader(body))
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	if resp.StatusCode/100 != 2 {
		return errors.New(resp.Status)
	}
	if answer == nil {
		return nil
	}
	return json.NewDecoder(resp.Body).Decode(answer)
}
