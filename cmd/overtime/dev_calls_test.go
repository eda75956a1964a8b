package main

import (
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// shopMain replaces main.go. Its route /do calls a method of the match. The service answers once /do has been told
// "open" in the same build.
const shopMain = `package main

import (
	"context"
	"fmt"
	"net/http"
	"sync"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/server"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
	_ "modernc.org/sqlite"
)

var (
	shop = structs.Service[string, string]{Name: "shop"}
	do   = structs.Method[string, string]{Name: "do"}
)

type Alarm struct{}

var handlers = []structs.Handler[Match]{
	structs.Handle(do, func(m *Match, t *structs.Tick, what string) (string, error) {
		fmt.Println("asked to", what)
		switch what {
		case "buy":
			m.Kept += "ordered;"
			shop.Call(t, "sword")
			t.After(3, Alarm{})
			t.Log("ordered")
		case "end":
			t.End(nil)
		}
		return m.Kept, nil
	}),
	structs.Answer(shop, func(m *Match, t *structs.Tick, _, reply string, _ error) error {
		if broken && reply == "a real sword" {
			panic("in the handler")
		}
		m.Kept += reply + ";"
		t.Log("delivered", "item", reply)
		return nil
	}),
	structs.Timer(func(m *Match, t *structs.Tick, _ Alarm) { t.Log("alarm") }),
}

func main() {
	opened := make(chan struct{})
	open := sync.OnceFunc(func() { close(opened) })
	server.Main(cluster.Config{
		Games: []game.Def{Game()},
		Services: []cluster.Service{cluster.Serve(shop, func(ctx context.Context, _ cluster.Call,
			item string) (string, error) {
			select {
			case <-opened:
				fmt.Println("charged for", item)
				return "a real " + item, nil
			case <-ctx.Done():
				return "", ctx.Err()
			}
		})},
		Handler: func(n *cluster.Node) http.Handler {
			return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				if r.FormValue("what") == "open" {
					open()
					return
				}
				reply, err := cluster.Invoke(r.Context(), n, r.FormValue("match"), do, r.FormValue("what"))
				fmt.Fprint(w, reply, err)
			})
		},
	})
}
`

// A call waits through a reload, its handler panics, and the fix gets the answer. Timers, kept fields, the log and the
// admin API last through it all.
func TestDevRunsCalls(t *testing.T) {
	compiles(t)
	g := developGame(t, func(g *developed) {
		if err := os.WriteFile(filepath.Join(filepath.Dir(g.rules), "main.go"), []byte(shopMain), 0o600); err != nil {
			t.Fatal(err)
		}
		g.edit("type Match struct {", "const broken = true\n\ntype Match struct {\nKept string `round:\"keep\"`",
			"structs.Rules[Match]{", "structs.Rules[Match]{\nHandlers: handlers,")
	})
	do := func(what string) string { return fetched(t, g.url+"/do?match="+g.match+"&what="+what) }
	g.says("only stored until overtime dev ends", 1)
	console := regexp.MustCompile(`(http://\S+) serves the console`).FindStringSubmatch(g.log.String())[1]
	g.plays("before all")
	do("buy")
	g.edit("speed = 10", "speed = 20")
	g.says("reloaded, ", 1)
	do("open")
	g.says("panic: in the handler", 1)
	if reply := do("look"); !strings.Contains(reply, "waits for a fix") {
		t.Errorf("a method of the paused match returns %q", reply)
	}
	g.edit("broken = true", "broken = false")
	g.says("reloaded, ", 2)
	g.says("msg=alarm", 1)
	do("end")
	g.edit("speed = 20", "speed = 30")
	g.says("reloaded, ", 3)
	if kept := do("look"); kept != "ordered;a real sword;<nil>" {
		t.Errorf("the match has %q", kept)
	}

	var created struct{ URL string }
	status := ask("POST", console+"/v1/matches", `{}`, &created)
	want := "ws" + strings.TrimPrefix(g.url, "http") + "/v1/play"
	if status != http.StatusCreated || created.URL != want {
		t.Errorf("the admin API answers %d with the URL %q, want %q", status, created.URL, want)
	}
	log := g.log.String() // no timer is late, because none comes nearer while the match waits for the fix
	for text, want := range map[string]int{
		"charged for": 1, "msg=ordered": 1, "msg=delivered": 1, "msg=alarm": 1, "asked to": 3,
		"event ran late": 0, "level=INFO": 3, "standby": 0, "level=ERROR": 0,
	} {
		if got := strings.Count(log, text); got != want {
			t.Errorf("%q is printed %d times, want %d", text, got, want)
		}
	}
}
