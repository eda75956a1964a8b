package cluster_test

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"runtime"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/testing/logtest"
	"github.com/overtime-server/overtime/cluster/internal/testing/porttest"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/cards"
	"github.com/overtime-server/overtime/netcode/client"
	"github.com/overtime-server/overtime/schema"
)

// The example runs as it stands: a friend comes into the room that a player has made, and both play there. It ends as a server does, by a signal.
func TestRoomsExample(t *testing.T) {
	self, err := os.FindProcess(os.Getpid())
	if err != nil || runtime.GOOS == "windows" {
		t.Skip("no signals")
	}
	for _, name := range []string{"LISTEN", "ADMIN"} {
		t.Setenv(name, porttest.Address(t))
	}
	ended := make(chan struct{})
	go func() { defer close(ended); Example_rooms() }()
	url := "http://" + os.Getenv("LISTEN")
	for end := time.Now().Add(time.Minute); ; time.Sleep(5 * time.Millisecond) {
		if a, err := http.Get(url + "/readyz"); err == nil {
			if a.Body.Close(); a.StatusCode == http.StatusOK {
				break
			}
		}
		if time.Now().After(end) {
			t.Fatal("the example is not ready within a minute")
		}
	}
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	var players sync.WaitGroup
	room := ""
	for _, name := range []string{"Ann", "Ben"} {
		var p cluster.Place
		a, err := http.Post(url+"/rooms?name="+name+"&room="+room, "", nil)
		if err == nil {
			err = json.NewDecoder(a.Body).Decode(&p)
			a.Body.Close()
		}
		if err != nil {
			t.Fatal(err)
		}
		room = p.Match
		c, err := client.New(client.Config{URL: p.URL, Token: p.Token, Handler: waiter{cancel: cancel}})
		if err != nil {
			t.Fatal(err)
		}
		players.Go(func() { _ = c.Run(ctx) })
	}
	<-ctx.Done()
	players.Wait()
	if !errors.Is(context.Cause(ctx), context.Canceled) {
		t.Error("the two do not see each other")
	}
	if err := self.Signal(syscall.SIGTERM); err != nil {
		t.Fatal(err)
	}
	<-ended
}

// waiter is a player who plays until there are two.
type waiter struct {
	client.Nop
	cancel context.CancelFunc
}

// Roster implements client.Handler.
func (w waiter) Roster(_ *client.Client, all []schema.RosterEntry) {
	if len(all) == 2 {
		w.cancel()
	}
}

// Two friends meet in a room; the page, the client and the server's own routes are where they belong.
func TestRooms(t *testing.T) {
	node, err := cluster.Start(cluster.Config{
		Games: []game.Def{cards.Game()}, Page: page, Listen: "127.0.0.1:0", Admin: "127.0.0.1:0", Bots: 1,
		Handler: func(n *cluster.Node) http.Handler { // it may use all of the node
			if _, err := n.Create(t.Context(), cluster.Match{}); err != nil || n.AdminURL() == "" || n.URL() == "" {
				t.Errorf("%q, %q, %v", n.AdminURL(), n.URL(), err)
			}
			return rooms(n)
		},
		Log: logtest.New(t).Logger(),
	})
	if err != nil {
		t.Fatal(err)
	}
	defer node.Stop(context.Background())
	for _, m := range []cluster.Match{
		{Pause: 500 * time.Millisecond}, {Pause: 5000 * time.Hour}, {Seats: 256}, {Settings: []byte("{")}, {Labels: map[string]string{"": "x"}}, {Game: "chess"},
	} {
		if id, err := node.Create(t.Context(), m); err == nil || id != "" {
			t.Errorf("%+v: match %q, %v", m, id, err)
		}
	}
	if _, err := node.Create(t.Context(), cluster.Match{Settings: []byte{}, Pause: time.Second}); err != nil {
		t.Error(err)
	}
	bearer := ""
	ask := func(method, path string) (status int, header http.Header, body string) {
		r, _ := http.NewRequestWithContext(t.Context(), method, node.URL()+path, nil)
		r.Header.Set("Authorization", bearer)
		a, err := http.DefaultClient.Do(r)
		if err != nil {
			t.Fatal(err)
		}
		defer a.Body.Close()
		b, _ := io.ReadAll(a.Body)
		return a.StatusCode, a.Header, string(b)
	}
	enter := func(room string) (p cluster.Place) {
		status, _, body := ask("POST", "/rooms?name=Ann&room="+room)
		if err := json.Unmarshal([]byte(body), &p); err != nil || status != http.StatusOK {
			t.Fatalf("%d %s", status, body)
		}
		return p
	}
	a := enter("")
	b := enter(a.Match)
	if a.Match != b.Match || a.Player == b.Player || !strings.HasPrefix(a.URL, "ws://") || a.Token == b.Token {
		t.Errorf("%+v, %+v", a, b)
	}
	var guest struct {
		ID    string `json:"player_id"`
		Token string
	}
	_, _, body := ask("POST", "/v1/guest")
	if err := json.Unmarshal([]byte(body), &guest); err != nil {
		t.Fatal(err)
	}
	bearer = "Bearer " + guest.Token
	if c := enter(a.Match); c.Player != guest.ID { // so a reload comes back to the seat
		t.Errorf("guest %s came in as %s", guest.ID, c.Player)
	}
	bearer = "Bearer of something else"
	if c := enter(a.Match); c.Player == guest.ID {
		t.Error("without the guest's token somebody else is the guest")
	}
	bearer = ""
	for path, want := range map[string]struct {
		status int
		holds  string
	}{"/": {200, "<title>Cards"}, "/overtime.js": {200, "export"}, "/healthz": {200, "ok"}, "/v1/nothing": {404, "urn:overtime"}, "/nothing": {404, ""}} {
		status, header, body := ask("GET", path)
		if status != want.status || !strings.Contains(body, want.holds) {
			t.Errorf("%s: %d %.100s", path, status, body)
		}
		if path == "/" && header.Get("Content-Security-Policy") != "" {
			t.Error("the game's page has the policy of the arena's")
		}
	}
	if status, _, _ := ask("POST", "/rooms?room=unknown"); status != http.StatusNotFound {
		t.Errorf("an unknown room: %d", status)
	}
	w := httptest.NewRecorder()
	rooms(node).ServeHTTP(w, httptest.NewRequest("GET", "/rooms", nil))
	if w.Code != http.StatusMethodNotAllowed {
		t.Errorf("GET /rooms: %d", w.Code)
	}
}
