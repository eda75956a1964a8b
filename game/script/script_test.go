package script

import (
	"bytes"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
)

// logBuffer is a log that several goroutines write.
type logBuffer struct {
	mu   sync.Mutex
	text bytes.Buffer
}

func (b *logBuffer) Write(p []byte) (int, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.text.Write(p)
}

func (b *logBuffer) String() string {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.text.String()
}

func (b *logBuffer) logger() *slog.Logger { return slog.New(slog.NewTextHandler(b, nil)) }

func needTools(t testing.TB) {
	if _, err := os.Stat("node_modules/.bin/esbuild"); err != nil {
		t.Skip("needs Node.js and esbuild: make test")
	}
}

// tryFile builds and starts a game.
func tryFile(t testing.TB, entry string) (*Program, error) {
	needTools(t)
	out := t.TempDir()
	if err := Build(t.Context(), entry, out); err != nil {
		return nil, err
	}
	var log logBuffer
	p, err := Start(out, Options{Log: log.logger(), Stderr: &log})
	if err == nil {
		t.Cleanup(p.Close)
	}
	return p, err
}

// library is the first line of each game that a test writes.
const library = "import * as o from 'overtime/game';"

// try is tryFile for the result of writeGame.
func try(t testing.TB, source string, files ...string) (*Program, error) {
	return tryFile(t, writeGame(t, source, files...))
}

// writeGame returns a game.ts that consists of library and source. files has other names, each with its content.
func writeGame(t testing.TB, source string, files ...string) string {
	needTools(t)
	dir := t.TempDir()
	tools, _ := filepath.Abs("node_modules/esbuild")
	files = append(files, "game.ts", library+source, "node_modules/.keep", "")
	for i := 0; i < len(files); i += 2 {
		path := filepath.Join(dir, files[i])
		check(t, os.MkdirAll(filepath.Dir(path), 0o755))
		check(t, os.WriteFile(path, []byte(files[i+1]), 0o644))
	}
	check(t, os.Symlink(tools, filepath.Join(dir, "node_modules/esbuild")))
	return filepath.Join(dir, "game.ts")
}

func start(t testing.TB, source string, files ...string) *Program {
	t.Helper()
	p, err := try(t, source, files...)
	check(t, err)
	return p
}

func check(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func newSim(t testing.TB, def game.Def, players int) *gametest.Sim {
	t.Helper()
	sim, err := gametest.New(def, game.Setup{Seed: 7})
	check(t, err)
	for range players {
		sim.Join(game.Player{Name: "Zoë"})
	}
	return sim
}

// call runs a tick with a command of player 1, and returns its reply.
func call(sim *gametest.Sim, name, argument string) string {
	sim.Command(1, []byte(name+"#1 "+argument))
	sim.Step()
	for _, m := range sim.Sent {
		if reply, ok := strings.CutPrefix(string(m.Data), `{"id":"1",`); ok {
			return strings.TrimSuffix(reply, "}")
		}
	}
	return ""
}

func TestMissingTools(t *testing.T) {
	dir := t.TempDir()
	if err := Build(t.Context(), filepath.Join(dir, "game.ts"), dir); err == nil ||
		!strings.Contains(err.Error(), "npm install --save-dev esbuild") {
		t.Errorf("without esbuild: %v", err)
	}
	t.Setenv("PATH", dir)
	_, err := Start(dir, Options{Log: slog.Default()})
	if err == nil || !strings.Contains(err.Error(), "Node.js 26 or later") {
		t.Errorf("without Node.js: %v", err)
	}
}

func TestMistakesInTheDeclaration(t *testing.T) {
	const state, def = "o.struct('Match', { n: o.int32.show('all') })", "def: { name: 'g', version: 1 }"
	const near = "a: o.list(o.struct('P', { x: o.float.show('all'), y: o.float.show('all'), id: o.uint32.show('id') }))" +
		".show('near')"
	rules := func(more string) string { return "\nexport default o.rules(" + state + ", { " + more + " });" }
	fields := func(fields string) string {
		return "\nexport default o.rules(o.struct('Match', { " + fields + " }), { " + def + " });"
	}
	for source, want := range map[string]string{
		"\nlet = 1 +;":                                     "game.ts:2",
		"import 'node:fs';" + rules(def):                   "move that code to a service in server.ts",
		"for (;;);" + rules(def):                           "top level of the game's modules does not end",
		"export default 1;":                                "the default export",
		"\n\nsetInterval(() => {}, 1);" + rules(def):       "game.ts:3: TypeError: setInterval is not for game logic",
		rules(def + ", look() {}"):                         "game.ts:2: look is not available in TypeScript",
		rules(def + ", setp() {}"):                         "game.ts:2: the rules have no field setp",
		rules(def + ", commands: { go() {} }"):             "commands.go must be made with command(...)",
		rules("def: { name: 'g', version: 1, pinned: 1 }"): "def.pinned: that is not available in TypeScript",
		rules("def: { name: 'g', version: 1, seat: 2 }"):   `def has no field "seat"`,
		rules("def: { name: 'g', version: 1, hz: 'x' }"):   `def.hz cannot be "x"`,
		rules("def: { name: 'G!', version: 1 }"):           "G!",
		rules("def: { name: 'g', version: 1, saves: true }, handlers: [o.playerSave(o.nothing)]"): "0 places",

		rules("def: { name: 'g', version: 1, minClient: 2 }"): "def.minClient is 2, must be at most def.version, 1",
		rules("def: { name: 'Def.Hz', version: 1 }"):          `game "Def.Hz": def.name must consist`,
		rules(def + ", inputDelay: 50"):                       "to prediction; add .show('predict') to a list",
		fields("myGold: o.int32.show('own')"):                 "myGold: own needs an owner; add a field like number:",

		fields("n: o.int32.show('al')"):                   `Match.n: unknown word "al"`,
		fields(strings.Replace(near, "'id'", "'all'", 1)): "like id: uint32.show('id') or number: uint32.show('player')",
		fields(near):                                     "def.near is unset; set it like { cell: 800, reach: 600 }",
		fields("n: o.int32"):                             "no field of Match is shown",
		fields("n: () => o.int32"):                       "a recursive type needs Go",
		fields("'a b': o.int32"):                         `Match has the field "a b"`,
		fields("hp: o.int32.show('all'), HP: o.int32"):   "only in case",
		fields("n: o.map(o.float, o.int32).show('all')"): "the keys of a map are integers or strings",
	} {
		t.Run(want, func(t *testing.T) {
			t.Parallel()
			if _, err := try(t, source); err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("%s\ngot: %v", source, err)
			}
		})
	}
}

func TestARefusalMustBeReturned(t *testing.T) {
	if testing.Short() {
		t.Skip("takes seconds: make test-long")
	}
	t.Parallel()
	const mistake = ": refuse(...) has no effect without return: "
	build := func(body string, files ...string) error {
		return Build(t.Context(), writeGame(t, `export default o.rules(o.struct('Match', { n: o.int32 }), {
			door(m) { `+body+` } });`, files...), t.TempDir())
	}
	for body, wrong := range map[string]bool{
		`o.refuse('no');`:                                                       true,
		`if (m.n > 1) o.refuse('no'); m.n++;`:                                   true,
		`if (m.n > 1) m.n++; else o.refuse('no');`:                              true,
		`if (m.n > 1) { m.n++; o.refuse('no ' + m.n) }`:                         true,
		`m.n > 1 && o.refuse('no');`:                                            true,
		`console.log('; refuse(1);'); return { refuse() {} }.refuse();`:         false,
		`if (m.n > 1) return o.refuse('no');`:                                   false,
		`const no = () => o.refuse('no'); if (!no()) m.n++;`:                    false,
		"const all = [\no.refuse('a'),\no.refuse('b')\n]; return all[m.n];":     false,
		`const no = o.refuse(''); { const refuse = (n) => m.n++; refuse(no); }`: false,
	} {
		if err := build(body); (err != nil) != wrong || wrong && !strings.Contains(err.Error(), "game.ts:2"+mistake) {
			t.Errorf("%s: %v", body, err)
		}
	}
	err := build("", "server.ts", `import { refuse as no, server } from 'overtime/server';
		export default server({ onAuth(visit) { if (!visit.account) no('sign in'); } });`)
	if err == nil || !strings.Contains(err.Error(), "server.ts:2"+mistake+`if (!visit.account) refuse("sign in");`) {
		t.Errorf("server.ts: %v", err)
	}
}
