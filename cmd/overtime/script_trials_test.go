package main

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/overtime-server/overtime/netcode/client"
	"github.com/overtime-server/overtime/schema"
)

// twin is a game in TypeScript that also exists in Go. It is edited so that it never ends, and counts a player's moves.
type twin struct {
	name, file string   // within game/script/testdata
	edits      []string // pairs
	server     string   // likewise: its server.ts, if it has one

	move        func(done int32) string // the next command
	field       string                  // the counting field, as the welcome names it
	first, each int32                   // its value at first, and its change by each move
}

// coinsDir is the default template in TypeScript, from game/script/testdata.
const coinsDir = "../../../cmd/overtime/internal/starter/mygame-ts/"

var twins = []twin{
	{
		name: "guess", file: "guess/game.ts", field: "low", first: 1, each: 1,
		edits: []string{"high: 100, secret: t.shuffle(numbers)[0]", "high: 1e6, secret: t.rand.range(9e5, 1e6)"},
		move:  func(done int32) string { return fmt.Sprint("guess ", done+1) },
	},
	{
		name: "mygame", file: coinsDir + "game.ts", field: "points", first: 1e6, each: -1,
		edits:  []string{"goal = 20", "goal = 2e6", "reach = 35", "reach = 0", "Player({ ", "Player({ points: 1e6, "},
		server: coinsDir + "server.ts",
		move:   func(int32) string { return "shuffle {}" },
	},
	{ // A move draws from the secret deck, and sets a timer that pays into the save.
		name: "vault", file: "twins/vault.ts", field: "purse.gold:l", first: 5, each: 1,
		edits: []string{
			"{ goal: 40 }", "{ goal: 1e6 }", "3 - m.thieves.length", "2",
			"const Spring", "const Pay = struct('Pay', { to: uint32 });\nconst Spring",
			"  commands: {", `  commands: {
				work: command(nothing, (m, t, to) => {
					thiefOf(m, to)!.hand = [draw(m, t)];
					t.after(0.1, Pay, { to });
				}),`,
			"playerSave(Purse),", "playerSave(Purse), timer(Pay, (m, _, { to }) => void thiefOf(m, to)!.purse.gold++),",
		},
		server: "twins/vault.server.ts",
		move:   func(int32) string { return "work {}" },
	},
}

// build builds the twin in a folder of guessFolder, and returns the built folder. Version 2 adds a field, a value of
// a oneOf, and a migration that sets both.
func (w *twin) build(t *testing.T, dir string, version int) string {
	t.Helper()
	const testdata = "../../game/script/testdata/"
	source := readFile(t, testdata+w.file)
	putFiles(t, dir, "game.ts", "import * as o from 'overtime/game';\n"+source)
	if w.server != "" {
		putFiles(t, dir, "server.ts", strings.ReplaceAll(readFile(t, testdata+w.server), w.name+".ts", "game.ts"))
	}
	d := &developed{t: t, rules: filepath.Join(dir, "game.ts")}
	for pair := range slices.Chunk(w.edits, 2) {
		d.edit(pair...)
	}
	d.edit("struct('Match', {", "struct('Match', { weather: o.oneOf('sun', 'rain').show('all'),")
	if version == 2 {
		if !strings.Contains(source, "handlers: [") {
			d.edit("  def: {", "  handlers: [],\n  def: {")
		}
		d.edit("version: 1", "version: 2, loads: [1]")
		d.edit("'rain').show('all'),", "'rain', 'snow').show('all'), migrations: o.int32.show('all'),")
		d.edit("handlers: [", "handlers: [o.migration(2, (m) => { m.migrations++; m.weather = 'snow'; }),")
	}
	out := filepath.Join(dir, fmt.Sprint("v", version))
	runIn(t, dir, exitDone, "", "build", "--prediction=false", "--out", out)
	return out
}

// mover plays a twin. They make a move as soon as they see the last one, so one is underway at nearly any time.
type mover struct {
	stayer
	twin  *twin
	kinds []schema.Kind
	sent  int32 // moves

	done       atomic.Int32 // moves, as the match shows them
	wrong      atomic.Bool  // a move has counted twice, or was undone
	migrations atomic.Int32 // that field, or -1 if the game has none

	// While mayLose is set, the match may go back, but not below kept moves.
	mayLose atomic.Bool
	kept    atomic.Int32
}

// Welcome implements client.Handler.
func (m *mover) Welcome(_ *client.Client, w *schema.Welcome, _ bool) { m.kinds = w.Kinds }

// shown returns the value of a field of the match or of this player, or -1.
func (m *mover) shown(c *client.Client, name string) int32 {
	value := int32(-1)
	for kind, k := range m.kinds {
		field := slices.IndexFunc(k.Fields, func(f schema.Field) bool { return f.Name == name })
		owner := slices.IndexFunc(k.Fields, func(f schema.Field) bool { return f.Name == "number" })
		c.View().Each(uint8(kind), func(_ uint32, row []int32) {
			if field >= 0 && (owner < 0 || uint32(row[owner]) == m.player) {
				value = row[field]
			}
		})
	}
	return value
}

// Frame implements client.Handler.
func (m *mover) Frame(c *client.Client, tick uint32) {
	if c.Player() != m.player {
		m.player = c.Player()
		m.seats.Add(1)
	}
	m.migrations.Store(m.shown(c, "migrations"))
	value := m.shown(c, m.twin.field)
	if value <= 0 && m.sent == 0 { // the game has not begun
		return
	}
	done := (value - m.twin.first) / m.twin.each
	isDue, isWrong := done == m.sent, done > m.sent || done < m.sent-1
	if m.mayLose.Load() {
		isDue, isWrong = tick%5 == 0, done < m.kept.Load()
	}
	if isWrong {
		m.wrong.Store(true)
	}
	m.done.Store(done)
	if isDue && c.Command([]byte(m.twin.move(done))) == nil {
		m.sent++
	}
}

// playsOn waits for more moves, which a lost one would prevent.
func (m *mover) playsOn(t *testing.T, when string) {
	t.Helper()
	from := m.done.Load()
	within(t, when+": the moves count", func() bool { return m.done.Load() >= from+3 || m.wrong.Load() })
	if m.wrong.Load() || m.seats.Load() != 1 {
		t.Fatalf("%s: the player has had %d seats; a move was undone or repeated: %t", when, m.seats.Load(),
			m.wrong.Load())
	}
}

// join starts a match of the twin on the nodes.
func (w *twin) join(u *upgrade) *mover {
	var place struct {
		URL, Token string
		Match      string `json:"match_id"`
	}
	within(u.T, "quickplay", func() bool {
		return ask("POST", "http://"+u.nodes[0].player+"/v1/quickplay", "", &place) == http.StatusOK
	})
	u.matches = append(u.matches, place.Match)
	m := &mover{twin: w}
	c, err := client.New(client.Config{URL: place.URL, Token: place.Token, Handler: m})
	if err != nil {
		u.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	left := make(chan error, 1)
	go func() { left <- c.Run(ctx) }()
	u.Cleanup(func() { cancel(); <-left })
	m.playsOn(u.T, "at first")
	return m
}

// serveFolder makes the nodes that start from now on run a built folder, however busy the machine is.
func (u *upgrade) serveFolder(built string, flags ...string) {
	u.adjust = func(_ int, cmd *exec.Cmd) {
		cmd.Args = append(append(cmd.Args, built, "--reserved-cores", "2", "--seat-hold", "1h"), flags...)
	}
}

// tryTwins runs a trial for all twins at once, since it mostly waits. dir is a folder of guessFolder.
func tryTwins(t *testing.T, trial func(t *testing.T, w *twin, dir, exe string)) {
	if testing.Short() {
		t.Skip("kills and restarts processes: make test-long")
	}
	exe, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	var dirs []string
	for range twins {
		dirs = append(dirs, guessFolder(t))
	}
	var trials sync.WaitGroup
	for i, w := range twins {
		trials.Go(func() { t.Run(w.name, func(t *testing.T) { trial(t, &w, dirs[i], exe) }) })
	}
	trials.Wait()
}

// On three nodes, a player keeps their seat and loses no command through a kill, a rolling deploy and its rollback.
func TestScriptTwinsOutliveKillsAndDeploys(t *testing.T) {
	tryTwins(t, func(t *testing.T, w *twin, dir, exe string) {
		first, second := w.build(t, dir, 1), w.build(t, dir, 2)
		r := &rollback{upgrade: newUpgrade(t, 3)}
		r.serveFolder(first, "--store", "off")
		for i := range r.nodes {
			r.start(i, exe)
		}
		r.settle()
		m := w.join(r.upgrade)

		r.awaitProtection()
		owner, _ := whose(t, r.nodes, r.matches[0])
		killed := slices.Index(r.nodes, owner)
		r.kill(killed)
		m.playsOn(t, "after the kill")
		r.start(killed, exe)

		deploy := func(what, built string, migrations int32) {
			r.serveFolder(built, "--store", "off")
			for i := range r.nodes {
				r.awaitProtection()
				r.replace(i, exe)
				m.playsOn(t, fmt.Sprint(what, " of node ", i))
			}
			within(t, what+": the player sees that release", func() bool { return m.migrations.Load() == migrations })
		}
		deploy("the deploy", second, 1)
		deploy("the rollback", first, -1)
	})
}

// A single durable node loses nothing when it stops, and only the last moments when it is killed.
func TestScriptTwinsSurviveRestarts(t *testing.T) {
	if testing.Short() {
		t.Skip("takes seconds: make test-long")
	}
	tryTwins(t, func(t *testing.T, w *twin, dir, exe string) {
		u := newUpgrade(t, 1)
		u.serveFolder(w.build(t, dir, 1), "--data", filepath.Join(dir, "data"), "--durable", "--gossip=", "--link=")
		u.start(0, exe)
		m := w.join(u)
		m.kept.Store(m.done.Load())
		u.replace(0, exe)
		m.playsOn(t, "after the restart")

		m.mayLose.Store(true)
		u.kill(0)
		u.start(0, exe)
		m.playsOn(t, "after the kill")
	})
}
