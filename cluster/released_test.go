package cluster_test

import (
	"bytes"
	"context"
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/testing/logtest"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/arena"
	"github.com/overtime-server/overtime/game/cards"
	"github.com/overtime-server/overtime/game/tag"
	"github.com/overtime-server/overtime/netcode/token"
)

// secondRelease holds files that v0.2.0 wrote: a data folder with one finished match, and two recordings.
const (
	secondRelease      = "testdata/7fcfe58"
	secondReleaseMatch = "mtki4fvp3vf5jdaci"
)

func readSecondRelease(t *testing.T, name string) []byte {
	t.Helper()
	b, err := os.ReadFile(filepath.Join(secondRelease, name))
	if err != nil {
		t.Fatal(err)
	}
	return b
}

// copySecondRelease copies the data folder. Its match is dated a minute ago, because idempotency keys expire.
func copySecondRelease(t *testing.T) (dir string) {
	t.Helper()
	dir = t.TempDir()
	if err := os.Mkdir(filepath.Join(dir, "webhook"), 0o700); err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"secret", "results.jsonl", "webhook/0000000000000001.json"} {
		b := readSecondRelease(t, "data/"+name)
		if name == "results.jsonl" {
			recent := time.Now().Add(-time.Minute).UTC().Format(time.RFC3339)
			b = regexp.MustCompile(`2026-12-25T[\d:.]+Z`).ReplaceAll(b, []byte(recent))
		}
		if err := os.WriteFile(filepath.Join(dir, name), b, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

// A node opens a data folder of v0.2.0: the result has its rounds, its key still names it, and its webhook is sent.
func TestOpensDataOfSecondRelease(t *testing.T) {
	t.Parallel()
	delivered := make(chan []byte, 8)
	receiver := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		delivered <- body
	}))
	defer receiver.Close()
	hookSecret := filepath.Join(t.TempDir(), "hook")
	if err := os.WriteFile(hookSecret, []byte("0123456789abcdef"), 0o600); err != nil {
		t.Fatal(err)
	}
	series := tag.Game()
	series.Name = "series"
	node, err := cluster.Start(cluster.Config{
		Games: []game.Def{series}, Listen: "127.0.0.1:0", Admin: "127.0.0.1:0", Data: copySecondRelease(t),
		Webhook: cluster.Webhook{URL: receiver.URL, SecretFile: hookSecret}, Log: logtest.New(t).Logger(),
	})
	if err != nil {
		t.Fatal(err)
	}
	defer node.Stop(context.Background())

	var match struct {
		ID     string `json:"match_id"`
		Rounds []struct{ Result struct{ Round int } }
	}
	call := func(method, path, body string) int {
		req, err := http.NewRequest(method, node.AdminURL()+path, strings.NewReader(body))
		if err != nil {
			t.Fatal(err)
		}
		if body != "" {
			req.Header.Set("Content-Type", "application/json")
			req.Header.Set("Idempotency-Key", "7f3a")
		}
		resp, err := http.DefaultClient.Do(req)
		if err != nil {
			t.Fatal(err)
		}
		defer resp.Body.Close()
		match.ID, match.Rounds = "", nil
		if err := json.NewDecoder(resp.Body).Decode(&match); err != nil {
			t.Fatal(err)
		}
		return resp.StatusCode
	}
	status := call("GET", "/v1/matches/"+secondReleaseMatch, "")
	if status != http.StatusOK || len(match.Rounds) != 3 || match.Rounds[1].Result.Round != 2 {
		t.Errorf("the result: status %d, %+v", status, match)
	}
	status = call("POST", "/v1/matches", `{"game":"series","pause_seconds":1,"labels":{"mode":"best of three"}}`)
	if status/100 != 2 || match.ID != secondReleaseMatch {
		t.Errorf("the key with the same body: status %d, %+v", status, match)
	}
	if status = call("POST", "/v1/matches", `{"game":"series"}`); status != http.StatusUnprocessableEntity {
		t.Errorf("the key with another body: status %d", status)
	}
	select {
	case got := <-delivered:
		spooled := readSecondRelease(t, "data/webhook/0000000000000001.json")
		public, _, _ := bytes.Cut(spooled, []byte(`,"key_hash"`)) // the hashes stay on the node
		if want := append(public, '}'); !bytes.Equal(got, want) {
			t.Errorf("delivered %s, want %s", got, want)
		}
	case <-time.After(time.Minute):
		t.Error("the spooled result was not delivered")
	}
}

func TestVerifiesTokensOfSecondRelease(t *testing.T) {
	const (
		guest  = "o1g.xN3f2QYRZzJkdHJxZGV1YW9nb2JpaXACQm8.-mVg4n7fVxoCWcIzfdc23NYsD_hf_uE6ioCUQusx8tA"
		player = "o1p.1IS72QYRbXRraTRmdnAzdmY1amRhY2kCcDEDQW5uAQQMeyJ2aXAiOnRydWV9." +
			"bjTzNVj_hMogUKp7v0vFSiY0TtE0VCHevrRhbCNJeQ4"
	)
	signed := time.Unix(1798222916, 0)
	keys, err := token.LoadOrCreate(filepath.Join(copySecondRelease(t), "secret"))
	if err != nil {
		t.Fatal(err)
	}
	ring, err := token.NewKeyring(keys)
	if err != nil {
		t.Fatal(err)
	}
	if g, err := ring.VerifyGuest(guest, signed); err != nil || g.ID != "g2dtrqdeuaogobiip" || g.Name != "Bo" {
		t.Errorf("guest %+v, error %v", g, err)
	}
	p, err := ring.VerifyPlayer(player, signed)
	if err != nil || p.Match != secondReleaseMatch || p.ID != "p1" || p.Team != 1 || p.Claims != `{"vip":true}` {
		t.Errorf("player %+v, error %v", p, err)
	}
}

// Recordings of v0.2.0 replay to the same states and checkpoints.
func TestReplaysSecondRelease(t *testing.T) {
	for _, def := range []game.Def{arena.Game(), cards.Game()} {
		file := readSecondRelease(t, def.Name+".otj")
		r, err := cluster.Replay(t.Context(), bytes.NewReader(file), []game.Def{def})
		if err != nil || !r.OK || r.Ticks == 0 || r.Players != 3 || r.End == "" {
			t.Errorf("%s: %+v, error %v", def.Name, r, err)
		} else if def.Name == "arena" && r.Checkpoints == 0 {
			t.Errorf("%s: no checkpoint was compared: %+v", def.Name, r)
		}
	}
}
