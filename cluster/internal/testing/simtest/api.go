package simtest

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/testing/simnet"
	"github.com/overtime-server/overtime/netcode/token"
)

// End ends a match through a node, at its owner.
func (w *World) End(at *Node, match, result string) error {
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
	defer cancel()
	owner, err := at.Operator.Owner(ctx, match)
	if err != nil {
		return err
	}
	if x := w.ByID(cmp.Or(owner, at.ID)); x != nil {
		_, err = x.Operator.End(ctx, match, []byte(result))
		w.Mu.Lock()
		defer w.Mu.Unlock()
		if x.Dead {
			return errors.New("the node was killed before it answered")
		}
	}
	return err
}

// Call makes a request of a node's admin API.
func (w *World) Call(n *Node, method, path, key, body string) (status int, answer map[string]any) {
	w.T.Helper()
	r, _ := http.NewRequest(method, "http://"+n.Machine.Addr(8081)+path, strings.NewReader(body))
	r.Header.Set("Authorization", "Bearer key")
	r.Header.Set("Content-Type", "application/json")
	if key != "" {
		r.Header.Set("Idempotency-Key", key)
	}
	resp, err := (&http.Client{Transport: &http.Transport{DialContext: n.Machine.Dial, DisableKeepAlives: true}}).Do(r)
	if err != nil {
		w.T.Fatal(err)
	}
	defer resp.Body.Close()
	b, _ := io.ReadAll(resp.Body)
	_ = json.Unmarshal(b, &answer) // some answers are empty
	return resp.StatusCode, answer
}

// Shown returns what a node's admin API says of a match: nothing if it cannot say.
func (w *World) Shown(n *Node, match string) (m vocab.Match) {
	if status, answer := w.Call(n, "GET", "/v1/matches/"+match, "", ""); status == http.StatusOK {
		b, _ := json.Marshal(answer) // it was decoded
		_ = json.Unmarshal(b, &m)
	}
	return m
}

// Operate makes a request of the admin API that must get a status.
func (w *World) Operate(want int, method, path string, body any) map[string]any {
	w.T.Helper()
	var text []byte
	if body != nil {
		text, _ = json.Marshal(body)
	}
	status, got := w.Call(w.AnyNode(w.Rand), method, path, "", string(text))
	if status != want {
		w.T.Fatalf("%s %s: %d %v, want %d", method, path, status, got, want)
	}
	return got
}

// Call makes a request of the admin API of a node.
func (n *Node) Call(ctx context.Context, method, uri, body, key string) *httptest.ResponseRecorder {
	r := httptest.NewRequestWithContext(ctx, method, uri, strings.NewReader(body))
	r.Header.Set("Content-Type", "application/json")
	r.Header.Set("Authorization", "Bearer key")
	r.Header.Set("Idempotency-Key", key)
	w := httptest.NewRecorder()
	n.API.ServeHTTP(w, r)
	return w
}

// Seat reserves a seat as quickplay does, and returns its match.
func (w *World) Seat(n *Node, player string) string {
	match, err := n.Players.Seat(context.Background(), n.Config.Games[0], player)
	if err != nil {
		w.Fail("no seat for %s: %v", player, err)
	}
	return match
}

// TakeSeat lets a player enter a match through a node, and waits until they are in it.
func (w *World) TakeSeat(n *Node, match, player string) *Player {
	signed, err := w.Keys.SignPlayer(token.Player{Match: match, ID: player, Expiry: time.Now().Add(time.Hour)})
	if err != nil {
		w.T.Fatal(err)
	}
	w.Enter(&Match{ID: match}, player, n.PlayURL(), signed)
	time.Sleep(time.Second)
	return w.Players[len(w.Players)-1]
}

// EnterAs asks a node for a place in a named match.
func (w *World) EnterAs(from *simnet.Host, n *Node, player, game, name string) (place cluster.Place, err error) {
	bearer, _ := w.Keys.SignGuest(token.Guest{ID: player, Name: player, Expiry: time.Now().Add(time.Hour)})
	body, _ := json.Marshal(map[string]string{"game": game, "match_name": name})
	r, _ := http.NewRequest(http.MethodPost, "http://"+n.Machine.Addr(8080)+"/v1/enter", bytes.NewReader(body))
	r.Header.Set("Authorization", "Bearer "+bearer)
	r.Header.Set("Content-Type", "application/json")
	c := http.Client{Transport: &http.Transport{DialContext: from.Dial, DisableKeepAlives: true},
		Timeout: 12 * time.Second}
	resp, err := c.Do(r)
	if err != nil {
		return place, err
	}
	defer resp.Body.Close()
	var answer struct {
		cluster.Place
		Detail string
	}
	if err = json.NewDecoder(resp.Body).Decode(&answer); resp.StatusCode != http.StatusOK {
		err = fmt.Errorf("%d: %s", resp.StatusCode, answer.Detail)
	}
	return answer.Place, err
}

// CreatedTicket is the response to POST /v1/tickets.
type CreatedTicket struct {
	ID string `json:"ticket_id"`
}

// AddTickets adds ten tickets through some nodes, which wait for more players than there are.
func (w *World) AddTickets(prefix string, through ...*Node) (ids []string) {
	w.T.Helper()
	for i := range 10 {
		var x CreatedTicket
		body := fmt.Sprintf(`{"queue":"q","game":"ledger","size":255,"players":[{"id":"%s%d"}]}`, prefix, i)
		a := through[i%len(through)].Call(context.Background(), "POST", "/v1/tickets", body, fmt.Sprint(prefix, i))
		if a.Code != 201 || json.Unmarshal(a.Body.Bytes(), &x) != nil {
			w.T.Fatalf("%d %s", a.Code, a.Body)
		}
		ids = append(ids, x.ID)
	}
	return ids
}

// A Problem is an entry of GET /v1/problems.
type Problem struct{ Node, Kind, Text string }

// Problems returns the problems that a node reports about itself.
func (w *World) Problems(n *Node) []Problem {
	w.T.Helper()
	var got struct{ Problems []Problem }
	a := n.Call(w.T.Context(), "GET", "/v1/problems", "", "")
	if a.Code != http.StatusOK || json.Unmarshal(a.Body.Bytes(), &got) != nil {
		w.T.Fatalf("GET /v1/problems: %d %s", a.Code, a.Body)
	}
	return slices.DeleteFunc(got.Problems, func(p Problem) bool { return p.Node != n.ID })
}
