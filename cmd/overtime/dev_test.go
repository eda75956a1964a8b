package main

import (
	"bytes"
	"context"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster/server"
	"github.com/overtime-server/overtime/netcode/client"
)

// A player stays in while their game gets another number, a field in a row, a field in the state, a mistake that does not compile, and rules that
// panic: with the same seat in the same match.
func TestDevKeepsPlayers(t *testing.T) {
	compiles(t)
	g := developGame(t)
	g.plays("before all")
	g.edit("speed = 10", "speed = 20")
	g.says("reloaded, ", 1)
	g.plays("a number")
	g.edit("type Player struct {", "type Player struct {\n\tRank uint8 `show:\"all\"`")
	g.says("reloaded, ", 2)
	g.plays("a field in a row")
	g.edit("type Match struct {", "type Match struct {\n\tWeather int32")
	g.says("Weather is new", 1)
	g.plays("a field in the state")
	g.says("reloaded, ", 3)
	g.edit("speed = 20", "speed = fast")
	g.says("undefined: fast", 1)
	g.plays("what does not compile")
	g.edit("speed = fast", "speed = 20", "for len(m.Coins) < coins {", "if len(m.Players) > 0 {\n\t\tpanic(\"at once\")\n\t}\n\tfor len(m.Coins) < coins {")
	g.says("panic: at once", 1)
	g.plays("rules that panic")

	// Rules that fail later than in the rehearsal hold the match still, and what led to it can be looked at.
	g.edit(`panic("at once")`, `if m.Weather++; m.Weather > 150 {
			panic("after five seconds")
		}`)
	g.says("Watch the recording that led to it: "+g.keyed("/_dev/replay"), 1)
	list := fetched(t, g.keyed("/_dev/replay"))
	at := regexp.MustCompile(`\?match=[^"]+`).FindString(list)
	replay := fetched(t, g.keyed("/_dev/replay")+"&"+strings.TrimPrefix(at, "?"))
	if !strings.Contains(replay, "/_replay/go") || !strings.Contains(replay, "<title>mygame</title>") {
		t.Errorf("the list is %s\nand the replay %.300s", list, replay)
	}
}

// Mistakes of each kind of check appear in the terminal while the game goes on, and no file is written.
func TestDevReportsMistakes(t *testing.T) {
	compiles(t)
	g := developGame(t)
	g.says("check: no mistakes found", 1)
	g.edit("other.Points = 0\n", "copied := *other\n\t\t\tcopied.Points = 0\n")
	g.says("check: game.go:", 1)
	g.plays("mistakes")
	dir := filepath.Dir(g.rules)
	if _, err := os.Stat(filepath.Join(dir, "testdata")); err == nil {
		t.Error("the check has recorded a version")
	}

	if err := os.Remove(filepath.Join(dir, "game_test.go")); err != nil {
		t.Fatal(err)
	}
	g.edit("p.Points--", "p.Points -= int32(math.Sin(p.X))")
	g.says("math.Sin", 1)
	g.edit("Exact: true", "Exact: false")
	g.says("check: note: game mygame is not declared deterministic", 1)
}

// The README's game is one file with a func main, and has no client.
func TestDevPlaysTheReadme(t *testing.T) {
	compiles(t)
	g := &developed{t: t, log: &buffer{}}
	g.start("internal/guess")
	g.says(g.keyed("/_dev/playground")+" plays a match", 1)
	g.says("check: the game is not checked: move its rules into a func Game", 1) // which follows the types
	if log := g.log.String(); strings.Contains(log, " types") {
		t.Errorf("Overtime's templates and test data are taken for the game's clients:\n%s", log)
	}
	var place struct{ Token string }
	if status := ask("POST", g.url+"/v1/quickplay", "", &place); status != http.StatusOK || place.Token == "" {
		t.Errorf("quickplay: %d", status)
	}
	if page := fetched(t, g.url); !strings.Contains(page, "It has no web page") {
		t.Errorf("a client that is no browser gets %.200q", page)
	}
	if page := fetched(t, g.keyed("/_dev/playground")); !strings.Contains(page, "playground.js") {
		t.Errorf("the playground is %.200q", page)
	}
}

// fetched returns what is at an address, after redirects.
func fetched(t *testing.T, url string) string {
	t.Helper()
	a, err := http.Get(url)
	if err != nil {
		t.Fatal(err)
	}
	defer a.Body.Close()
	b, _ := io.ReadAll(a.Body)
	return string(b)
}

// How long it takes from a save to new rules, and what the player sees of it: OVERTIME_DEV_TIMES=7 go test ./cmd/overtime -run TestDevTimes -v
func TestDevTimes(t *testing.T) {
	runs, _ := strconv.Atoi(os.Getenv("OVERTIME_DEV_TIMES"))
	if runs == 0 {
		t.Skip("it measures")
	}
	g := developGame(t)
	g.plays("before all")
	var gaps, seen []time.Duration
	points := "+= int32"
	for i := range runs {
		g.h.gap.Store(0)
		next := strconv.Itoa(1000 + i)
		g.edit("p.Points "+points, "p.Points = "+next+" + 0*int32") // the rest of the line uses a variable
		points = "= " + next + " + 0*int32"
		saved := time.Now()
		for end := saved.Add(time.Minute); strconv.Itoa(int(g.h.points.Load())) != next; time.Sleep(time.Millisecond) {
			if time.Now().After(end) {
				t.Fatal("the player does not see the new rules")
			}
		}
		seen = append(seen, time.Since(saved).Round(time.Millisecond))
		g.says("reloaded, ", i+1)
		g.plays("a number")
		gaps = append(gaps, g.longest)
	}
	t.Log(strings.Join(regexp.MustCompile(`reloaded, .*`).FindAllString(g.log.String(), -1), "\n"))
	slices.Sort(gaps)
	slices.Sort(seen)
	t.Logf("save until the player sees the new rules: median %v, longest %v; gap: median %v, longest %v", seen[runs/2], seen[runs-1], gaps[runs/2], gaps[runs-1])
}

// developed is a new game under overtime dev, with one player in it.
type developed struct {
	t       *testing.T
	url     string
	match   string
	rules   string // file
	log     *buffer
	h       *stayer
	longest time.Duration // between two frames, before the last call of plays
}

// developGame starts the default template. prepare may change it first.
func developGame(t *testing.T, prepare ...func(*developed)) *developed {
	t.Helper()
	source, err := filepath.Abs("../..")
	if err != nil {
		t.Fatal(err)
	}
	dir := filepath.Join(t.TempDir(), "mygame")
	var complaint bytes.Buffer
	if code := overtime().Run(server.Process{Stdout: io.Discard, Stderr: &complaint},
		[]string{"new", dir, "--overtime", source}); code != exitDone {
		t.Fatalf("exit code %d\n%s", code, &complaint)
	}
	g := &developed{t: t, rules: filepath.Join(dir, "game.go"), log: &buffer{}, h: &stayer{}}
	g.edit("goal = 20", "goal = 60000") // the match must outlast the test
	for _, f := range prepare {
		f(g)
	}
	g.start(dir)
	var place struct {
		URL, Token string
		Match      string `json:"match_id"`
	}
	if status := ask("POST", g.url+"/v1/quickplay", "", &place); status != http.StatusOK {
		t.Fatalf("quickplay: %d", status)
	}
	g.match = place.Match
	c, err := client.New(client.Config{URL: place.URL, Token: place.Token, Handler: g.h, Gap: func(d time.Duration) { g.h.gap.Store(max(g.h.gap.Load(), int64(d))) }})
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	left := make(chan error, 1)
	go func() { left <- c.Run(ctx) }()
	t.Cleanup(func() { cancel(); <-left })
	return g
}

// start runs overtime dev until the end of the test, and returns once it serves.
func (g *developed) start(dir string) {
	t := g.t
	signals, ended := make(chan os.Signal, 2), make(chan int, 1)
	go func() {
		ended <- overtime().Run(server.Process{Stdout: io.Discard, Stderr: g.log, Signals: signals},
			[]string{"dev", dir, "--listen", "127.0.0.1:0", "--admin", "127.0.0.1:0"})
	}()
	t.Cleanup(func() {
		signals <- os.Interrupt
		if code := <-ended; code != exitDone {
			t.Errorf("exit code %d", code)
		}
		if t.Failed() {
			t.Log(g.log.String())
		}
	})
	g.says("playing, ", 1)
	g.url = regexp.MustCompile(`http://\S+`).FindString(g.log.String())
}

// keyed returns the address of a path with the key that the command has printed.
func (g *developed) keyed(path string) string {
	return g.url + path + regexp.MustCompile(`\?key=\w+`).FindString(g.log.String())
}

// says waits until the command has said something so many times.
func (g *developed) says(text string, times int) {
	g.t.Helper()
	for end := time.Now().Add(4 * time.Minute); strings.Count(g.log.String(), text) < times; time.Sleep(20 * time.Millisecond) {
		if time.Now().After(end) {
			g.t.Fatalf("%q was not said %d times", text, times)
		}
	}
}

// edit saves the rules with parts replaced.
func (g *developed) edit(pairs ...string) {
	g.t.Helper()
	text, err := os.ReadFile(g.rules)
	if err != nil || !strings.Contains(string(text), pairs[0]) {
		g.t.Fatalf("%q is not in the rules: %v", pairs[0], err)
	}
	if err := os.WriteFile(g.rules, []byte(strings.NewReplacer(pairs...).Replace(string(text))), 0o600); err != nil {
		g.t.Fatal(err)
	}
}

// plays checks that the player is where they were.
func (g *developed) plays(what string) {
	g.t.Helper()
	from := g.h.tick.Load()
	within(g.t, what+": the match goes on", func() bool { return g.h.tick.Load() > from+5 })
	if g.h.seats.Load() != 1 || g.h.back.Load() {
		g.t.Errorf("%s: the player has another seat, or the match began anew", what)
	}
	g.longest = time.Duration(g.h.gap.Swap(0)).Round(time.Millisecond)
	g.t.Logf("%s: at most %v between two frames", what, g.longest)
}

// stayer notes whether its player stays in the same match.
type stayer struct {
	client.Nop
	player uint32       // number in the match
	gap    atomic.Int64 // longest between two frames, in ns
	seats  atomic.Int32 // how many numbers there were
	tick   atomic.Uint32
	back   atomic.Bool  // the match went back by a second or more
	points atomic.Int32 // of the player
}

// Frame implements client.Handler.
func (s *stayer) Frame(c *client.Client, tick uint32) {
	if c.Player() != s.player {
		s.player = c.Player()
		s.seats.Add(1)
	}
	c.View().Each(0, func(_ uint32, row []int32) {
		if uint32(row[1]) == s.player { // the columns are $at, number, x, y and points
			s.points.Store(row[4])
		}
	})
	if last := s.tick.Swap(tick); tick+30 < last {
		s.back.Store(true)
	}
}
