package main

import (
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/cluster/server"
	"github.com/overtime-server/overtime/cmd/overtime/internal/project"
	"github.com/overtime-server/overtime/cmd/overtime/internal/starter"
)

// compiles skips a test that compiles whole servers, unless make new runs it.
func compiles(t *testing.T) {
	t.Helper()
	if os.Getenv("OVERTIME_TEST_NEW") == "" {
		t.Skip("make new runs it: it compiles whole servers")
	}
}

// shell runs programs with an environment.
type shell struct {
	t   *testing.T
	env []string
}

func newShell(t *testing.T, env ...string) shell {
	return shell{t, append(append(os.Environ(), asProgram+"=", "GOWORK=off", "GOTOOLCHAIN=local"), env...)}
}

// offlineShell returns a shell that cannot download modules. It first downloads the go.mod files of the whole module
// graph, which a new game needs and a build of Overtime does not.
func offlineShell(t *testing.T) shell {
	newShell(t).run(root, "go", "mod", "graph")
	return newShell(t, "GOPROXY=off")
}

// run returns the output of a program that must succeed.
func (s shell) run(dir, name string, args ...string) string {
	s.t.Helper()
	cmd := exec.Command(name, args...)
	cmd.Dir, cmd.Env = dir, s.env
	out, err := cmd.CombinedOutput()
	if err != nil {
		s.t.Fatalf("%s %s: %v\n%s", name, strings.Join(args, " "), err, out)
	}
	return strings.TrimSpace(string(out))
}

// overtime runs a command in this process, and returns its exit code and all its output.
func (s shell) overtime(args ...string) (int, string) {
	var out buffer
	code := overtime().Run(server.Process{Env: s.env, Stdout: &out, Stderr: &out}, args)
	return code, out.String()
}

func readFile(t *testing.T, elem ...string) string {
	t.Helper()
	b, err := os.ReadFile(filepath.Join(elem...))
	if err != nil {
		t.Fatal(err)
	}
	return string(b)
}

func writeFiles(t *testing.T, dir string, files map[string]string) {
	t.Helper()
	for name, text := range files {
		path := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
}

func TestNewRefuses(t *testing.T) {
	t.Chdir(t.TempDir())
	writeFiles(t, ".", map[string]string{"taken": ""})
	sh := newShell(t, "GOPROXY=off")
	for args, want := range map[string]string{
		"MyGame":                           "lower-case",
		"con":                              "reserved",
		"":                                 "missing argument",
		"x --template chess":               "cards (turn-based",
		"x --template cards --typescript":  "only in Go",
		"x --typescript --overtime v0.8.0": "too old",
		"taken":                            "taken already exists",
		"x --overtime nowhere":             "want a version",
		"x --overtime v0.0.99":             "GOPROXY=off", // the reason that the go command gives
		"x --overtime ./missing.git/":      "git clone",
	} {
		if code, out := sh.overtime(strings.Fields("new " + args)...); code != exitUsage ||
			!strings.Contains(out, want) {
			t.Errorf("new %s: exit code %d, %s", args, code, out)
		}
	}
	if all, _ := os.ReadDir("."); len(all) != 1 {
		t.Errorf("refused commands left %v", all)
	}
}

// A command that was built from a clone creates a game that needs neither the clone nor a published version.
func TestNewFromAClone(t *testing.T) {
	game, sh := filepath.Join(t.TempDir(), "with space", "space-race"), offlineShell(t)
	if code, out := sh.overtime("new", game); code != exitDone || !strings.HasSuffix(out, "overtime dev\n") {
		t.Fatalf("exit code %d\n%s", code, out)
	}
	if mod := readFile(t, game, "go.mod"); !strings.Contains(mod, " => ./third_party/overtime\n") {
		t.Errorf("go.mod:\n%s", mod)
	}
	if !isDir(filepath.Join(game, starter.CopyDir, "docs")) {
		t.Error("the copy of Overtime lacks the manual, to which AGENTS.md points")
	}
	sh.run(game, "go", "list", "-deps", "-test", "./...", "tool") // fails if a package or an embedded file is missing
	for _, module := range []string{"github.com/mattn/go-isatty ", "github.com/ncruces/go-strftime "} {
		if !strings.Contains(readFile(t, game, "go.mod"), module) {
			t.Errorf("go.mod lacks %s, which other platforms and go mod vendor need", module)
		}
	}
	for _, name := range []string{"Dockerfile", "README.md", "AGENTS.md", ".gitignore", ".dockerignore", "game.go",
		"page/index.html"} {
		if text := readFile(t, game, name); strings.Contains(text, "mygame") || !strings.Contains(text, "space-race") {
			t.Errorf("%s does not have the game's name:\n%s", name, text)
		}
	}
}

func TestNewInTypeScriptFromARelease(t *testing.T) {
	for _, template := range starter.Templates {
		if template.ScriptDir == "" {
			continue
		}
		game := filepath.Join(t.TempDir(), "space-race")
		code, out := newShell(t).overtime("new", game, "--template", template.Name, "--typescript", "--overtime",
			"v1.2.3")
		if code != exitDone || isDir(filepath.Join(game, starter.TarballDir)) {
			t.Fatalf("%s: exit code %d\n%s", template.Name, code, out)
		}
		manifest := readFile(t, game, "package.json")
		if !strings.Contains(manifest, `"overtime": "1.2.3"`) || strings.Contains(manifest, `"*"`) {
			t.Errorf("%s: package.json:\n%s", template.Name, manifest)
		}
		for _, name := range []string{"Dockerfile", "README.md", "AGENTS.md", "game.ts", "package.json"} {
			text := readFile(t, game, name)
			if strings.Contains(text, "mygame") || !strings.Contains(text, "space-race") {
				t.Errorf("%s: %s does not have the game's name:\n%s", template.Name, name, text)
			}
			for _, m := range regexp.MustCompile(`npm (?:run (\w+)|(test|start))`).FindAllStringSubmatch(text, -1) {
				if !strings.Contains(manifest, `"`+m[1]+m[2]+`":`) {
					t.Errorf("%s: %s has %q, but package.json has no such script", template.Name, name, m[0])
				}
			}
		}
	}
}

func TestNewInAnEmptyRepository(t *testing.T) {
	if testing.Short() {
		t.Skip("takes seconds: make test-long")
	}
	game := filepath.Join(t.TempDir(), "mygame")
	writeFiles(t, game, map[string]string{".git/HEAD": "mine"})
	if code, out := newShell(t, "GOPROXY=off", "GOMODCACHE="+t.TempDir()).overtime("new", game); code == exitDone ||
		!strings.Contains(out, "cannot download") {
		t.Fatalf("without its dependencies: exit code %d\n%s", code, out)
	}
	sh := offlineShell(t)
	sh.env = append(sh.env, "GOFLAGS=-buildvcs=auto") // the default, with which Go fails on a repository like this one
	if code, out := sh.overtime("new", game); code != exitDone {
		t.Fatalf("exit code %d\n%s", code, out)
	}
	if head := readFile(t, game, ".git", "HEAD"); head != "mine" {
		t.Errorf("HEAD is %q", head)
	}
	if isDir(filepath.Join(game, "third_party", "overtime", "cluster", "testdata")) {
		t.Error("the game has Overtime's test data")
	}
}

func TestGameThatItsWorkspaceLacks(t *testing.T) {
	dir := t.TempDir()
	writeFiles(t, dir, map[string]string{
		"go.work": "go 1.27.0\nuse ./other\n", "other/go.mod": "module other\n", "game/go.mod": "module game\n",
		"game/main.go": "package main\n",
	})
	code, out := newShell(t, "GOWORK="+filepath.Join(dir, "go.work")).overtime("build", filepath.Join(dir, "game"))
	if code == exitDone || !strings.Contains(out, `"go work use ."`) {
		t.Errorf("exit code %d\n%s", code, out)
	}
}

func TestNewWithTheNameOfAStandardPackage(t *testing.T) {
	game, sh := filepath.Join(t.TempDir(), "arena"), offlineShell(t)
	if code, out := sh.overtime("new", game, "--template", "arena"); code != exitDone {
		t.Fatalf("exit code %d\n%s", code, out)
	}
	if got := sh.run(game, "go", "list", "./..."); got != "example.com/arena\nexample.com/arena/arena" {
		t.Errorf("packages:\n%s", got)
	}
}

func TestNewFromAFolderOrGit(t *testing.T) {
	if testing.Short() {
		t.Skip("takes seconds: make test-long")
	}
	source, err := filepath.Abs(root)
	if err != nil {
		t.Fatal(err)
	}
	dir, sh := t.TempDir(), offlineShell(t)
	t.Chdir(dir)
	checkout = source // as make build sets it
	defer func() { checkout = "" }()
	if code, out := sh.overtime("new", "copy"); code != exitDone {
		t.Fatalf("exit code %d\n%s", code, out)
	}
	if code, out := sh.overtime("new", "linked", "--overtime", "copy/"+starter.CopyDir); code != exitDone ||
		!strings.Contains(readFile(t, "linked/go.mod"), " => ../copy/third_party/overtime\n") {
		t.Errorf("from a folder: exit code %d\n%s", code, out)
	}

	repository := filepath.Join(dir, "copy", starter.CopyDir)
	sh.run(repository, "git", "init", "--quiet", "--initial-branch=stable")
	sh.run(repository, "git", "add", ".")
	sh.run(repository, "git", "-c", "user.name=test", "-c", "user.email=test@example.com", "commit", "-qm", "test")
	url := "file://" + filepath.ToSlash(repository) + "#stable"
	if code, out := sh.overtime("new", "cloned", "--overtime", url); code != exitDone ||
		!strings.Contains(readFile(t, "cloned/go.mod"), " => ./third_party/overtime\n") {
		t.Errorf("from git: exit code %d\n%s", code, out)
	}
}

// The work tree is published through a module proxy in a folder and installed with go install. Every template that
// this command creates passes its test, builds and serves, and so does its next release.
func TestNewGames(t *testing.T) {
	compiles(t)
	dir := t.TempDir()
	versions := filepath.Join(dir, "proxy", project.Overtime, "@v")
	writeFiles(t, versions, map[string]string{
		"list": "v0.9.0\n", "v0.9.0.info": `{"Version":"v0.9.0"}`, "v0.9.0.mod": readFile(t, root, "go.mod"),
	})
	sh := newShell(t, "GIT_INDEX_FILE="+filepath.Join(dir, "index"))
	sh.run(root, "git", "read-tree", "HEAD")
	sh.run(root, "git", "add", "--all")
	sh.run(root, "git", "archive", "--format=zip", "--prefix="+project.Overtime+"@v0.9.0/",
		"-o", filepath.Join(versions, "v0.9.0.zip"), sh.run(root, "git", "write-tree"), ":!.ci")
	cache := filepath.Join(sh.run(".", "go", "env", "GOMODCACHE"), "cache", "download")
	sh = newShell(t,
		"GOPROXY=file://"+filepath.Join(dir, "proxy")+",file://"+cache+","+sh.run(".", "go", "env", "GOPROXY"),
		"GONOSUMDB=*", "GOFLAGS=-trimpath -modcacherw "+os.Getenv("GOFLAGS"),
		"GOMODCACHE="+filepath.Join(dir, "modules"),
		"GOBIN="+dir)
	sh.run(dir, "go", "install", project.Overtime+"/cmd/overtime@v0.9.0")
	installed := filepath.Join(dir, project.Executable("overtime", runtime.GOOS))

	for i, template := range starter.Templates {
		if template.Dir == "" { // make test-npm has the games in TypeScript
			continue
		}
		t.Run(template.Name, func(t *testing.T) {
			if i > 0 { // the first one fills the build cache
				t.Parallel()
			}
			sh, game := shell{t, sh.env}, filepath.Join(dir, template.Name)
			sh.run(dir, installed, "new", template.Name, "--template", template.Name)
			if mod := readFile(t, game, "go.mod"); !strings.Contains(mod, "overtime v0.9.0") ||
				strings.Contains(mod, "=>") {
				t.Errorf("go.mod:\n%s", mod)
			}
			if i == 0 {
				writeFiles(t, game, map[string]string{"bots_test.go": readFile(t, "testdata", "coins_test.go")})
			}
			sh.run(game, "go", "vet", "./...")
			sh.run(game, "go", "test", "./...")
			switch {
			case i > 0:
				sh.run(game, installed, "build", "--out", "server")
			case testing.Short(): // go tool ignores the build flags in GOFLAGS, so it compiles everything again
				sh.run(game, "go", "run", sh.run(game, "go", "list", "tool"), "build", "--release", "--out", "server")
			default: // as the Dockerfile does
				sh.run(game, "go", "tool", "overtime", "build", "--release", "--out", "server")
			}
			releaseAgain(sh, installed, game, template)
		})
	}
}

// A game with its program in cmd/server and its logic in an internal package, which still calls cluster.Run, is known
// to the commands in any of its folders.
func TestNewLayout(t *testing.T) {
	compiles(t)
	source, err := filepath.Abs(root)
	if err != nil {
		t.Fatal(err)
	}
	game, sh := filepath.Join(t.TempDir(), "chase"), newShell(t)
	if code, out := sh.overtime("new", game, "--overtime", source); code != exitDone {
		t.Fatalf("exit code %d\n%s", code, out)
	}
	for _, name := range []string{"main.go", "game.go", "game_test.go"} {
		if err := os.Remove(filepath.Join(game, name)); err != nil {
			t.Fatal(err)
		}
	}
	rules := strings.Replace(readFile(t, source, "game/tag/tag.go"), `"tag"`, `"chase"`, 1)
	writeFiles(t, game, map[string]string{
		"cmd/server/internal/tag/tag.go":   rules,
		"cmd/server/internal/tag/brain.go": readFile(t, source, "game/tag/brain.go"),
		"cmd/server/rules/README":          "",
		"cmd/server/main.go": `package main

import (
	"context"
	"embed"
	"log"

	"chase/cmd/server/internal/tag"
	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/game"
)

//go:embed rules
var rules embed.FS

func main() {
	cfg := cluster.Config{Games: []game.Def{tag.Game()}, Rules: rules, Listen: "127.0.0.1:0", Admin: "127.0.0.1:0"}
	log.Fatal(cluster.Run(context.Background(), cfg))
}
`,
	})
	t.Chdir(filepath.Join(game, "page"))
	for args, want := range map[string]string{"types": "interface Chase", "types arena": "interface Arena"} {
		if code, out := sh.overtime(strings.Fields(args)...); code != exitDone || !strings.Contains(out, want) {
			t.Errorf("%s: exit code %d\n%s", args, code, out)
		}
	}
	if code, out := sh.overtime("build", "--out", "server"); code != exitDone {
		t.Fatalf("build: exit code %d\n%s", code, out)
	}
	if !strings.Contains(readFile(t, "server"), "rules/chase-1.wasm.br") {
		t.Error("the executable has no prediction module")
	}

	var log buffer
	cmd := exec.Command("./server")
	cmd.Stdout, cmd.Stderr = io.Discard, &log
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	defer func() {
		_ = cmd.Process.Kill()
		_ = cmd.Wait()
	}()
	var listens []string
	within(t, "the server runs", func() bool {
		listens = regexp.MustCompile(`players=(\S+) admin=(\S+)`).FindStringSubmatch(log.String())
		return listens != nil
	})
	code, out := sh.overtime("bots", "--target", listens[1], "--admin", listens[2], "--players", "2",
		"--duration", "4s", "--json")
	if code != exitDone || !strings.Contains(out, `"players":2`) {
		t.Errorf("bots: exit code %d\n%s", code, out)
	}
}
