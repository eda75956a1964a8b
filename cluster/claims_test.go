package cluster_test

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/testing/logtest"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/tag"
	"github.com/overtime-server/overtime/netcode/client"
)

// greeter tells each player who the rules take them for.
type greeter struct{ game.Match }

func (greeter) Step(t *game.Tick) {
	for _, e := range t.Events {
		for _, p := range t.Players {
			if e.Kind == game.EventJoin && p.Number == e.Player {
				t.Send(game.Own(p.Number), fmt.Appendf(nil, "%s, %s, %s", p.ID, p.Name, p.Claims))
			}
		}
	}
}

type messageHandler struct {
	client.Nop
	heard chan string
}

func (l messageHandler) Message(_ *client.Client, _ uint8, data []byte) { l.heard <- string(data) }

// Rules know who a player is and what their token claims, whoever made it; a name is as long as its characters look.
func TestRulesKnowThePlayer(t *testing.T) {
	def := tag.Game()
	inner := def.New
	def.New = func(s game.Setup) (game.Match, error) {
		m, err := inner(s)
		return greeter{m}, err
	}
	cfg := cluster.Config{Games: []game.Def{def}, Listen: "127.0.0.1:0", Admin: "127.0.0.1:0", Log: logtest.New(t).Logger()}
	const name = "สมชายผู้กล้าหาญจากเมืองเหนือ" // 28 runes, 21 characters, 84 bytes
	cfg.Handler = func(n *cluster.Node) http.Handler {
		return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			p, err := n.Place(r, r.FormValue("match"), cluster.Player{ID: "u1", Name: name, Claims: `{"vip":true}`})
			if err != nil {
				http.Error(w, err.Error(), http.StatusNotFound)
				return
			}
			_ = json.NewEncoder(w).Encode(p)
		})
	}
	node, err := cluster.Start(cfg)
	if err != nil {
		t.Fatal(err)
	}
	defer node.Stop(context.Background())
	match, err := node.Create(t.Context(), cluster.Match{Seats: 4, Rounds: 1})
	if err != nil {
		t.Fatal(err)
	}
	post := func(url, body string, into any) {
		a, err := http.Post(url, "application/json", strings.NewReader(body))
		if err != nil {
			t.Fatal(err)
		}
		defer a.Body.Close()
		b, _ := io.ReadAll(a.Body)
		if err := json.Unmarshal(b, into); err != nil || a.StatusCode >= 300 {
			t.Fatalf("%s: %d %s", url, a.StatusCode, b)
		}
	}
	hears := func(p cluster.Place, want string) {
		l := messageHandler{heard: make(chan string, 8)}
		c, err := client.New(client.Config{URL: p.URL, Token: p.Token, Handler: l})
		if err != nil {
			t.Fatal(err)
		}
		ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
		defer cancel()
		go func() { _ = c.Run(ctx); close(l.heard) }()
		if got := <-l.heard; got != want {
			t.Errorf("the rules know %q, want %q", got, want)
		}
	}
	var p cluster.Place
	post(node.URL()+"/place?match="+match, "", &p)
	hears(p, "u1, "+name+`, {"vip":true}`)
	var answer struct{ Tokens map[string]string }
	post(node.AdminURL()+"/v1/matches/"+match+"/tokens", `{"players":[{"id":"u2","name":"Ann","claims":{"wins": 3}}]}`, &answer)
	hears(cluster.Place{URL: p.URL, Token: answer.Tokens["u2"]}, `u2, Ann, {"wins":3}`)
}
