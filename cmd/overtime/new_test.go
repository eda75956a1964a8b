package main

import (
	"bytes"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/cluster/server"
	"github.com/overtime-server/overtime/cmd/overtime/internal/starter"
)

func TestNewRefuses(t *testing.T) {
	t.Chdir(t.TempDir())
	if err := os.WriteFile("taken", nil, 0o600); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct{ args, want string }{
		{"MyGame", "lower-case"}, {"", "missing argument"}, {"x --template chess", "coins, cards, arena"}, {"taken", "taken is there already"}, {"x --overtime nowhere", "neither a version"},
		{"x", "--overtime DIR"},
	} {
		var complaint bytes.Buffer
		args := append([]string{"new"}, strings.Fields(c.args)...)
		if c.args != "x" {
			args = append(args, "--overtime", "v0.1.0")
		}
		if strings.Contains(c.args, "--overtime") {
			args = args[:len(args)-2]
		}
		code := overtime().Run(server.Process{Stdout: io.Discard, Stderr: &complaint}, args)
		if code != exitUsage || !strings.Contains(complaint.String(), c.want) {
			t.Errorf("new %s: exit code %d, %s", c.args, code, &complaint)
		}
	}
	if all, _ := os.ReadDir("."); len(all) != 1 {
		t.Errorf("refused commands left %v", all)
	}
}

// What is downloaded, tested and played is the last commit, as the Go command gets it from a proxy: a folder.
func TestNewGames(t *testing.T) {
	if os.Getenv("OVERTIME_TEST_NEW") == "" {
		t.Skip("make new runs it: it compiles all that the server needs")
	}
	dir := t.TempDir()
	versions := filepath.Join(dir, "proxy", starter.Module, "@v")
	if err := os.MkdirAll(versions, 0o755); err != nil {
		t.Fatal(err)
	}
	goMod, err := os.ReadFile("../../go.mod")
	if err != nil {
		t.Fatal(err)
	}
	for name, text := range map[string]string{"list": "v0.1.0\n", "v0.1.0.info": `{"Version":"v0.1.0"}`, "v0.1.0.mod": string(goMod)} {
		if err := os.WriteFile(filepath.Join(versions, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	environ := os.Environ()
	command := func(dir, name string, args ...string) string {
		cmd := exec.Command(name, args...)
		cmd.Dir, cmd.Env = dir, environ
		out, err := cmd.CombinedOutput()
		if err != nil {
			t.Fatalf("%s %s: %v\n%s", name, strings.Join(args, " "), err, out)
		}
		return strings.TrimSpace(string(out))
	}
	command("../..", "git", "archive", "--format=zip", "--prefix="+starter.Module+"@v0.1.0/", "-o", filepath.Join(versions, "v0.1.0.zip"), "HEAD", ":!.ci")
	cache := command(".", "go", "env", "GOMODCACHE")
	environ = append(environ, "GOPROXY=file://"+filepath.Join(dir, "proxy")+",file://"+filepath.Join(cache, "cache", "download"), "GONOSUMDB=*", "GOFLAGS=-trimpath -modcacherw "+os.Getenv("GOFLAGS"),
		"GOMODCACHE="+filepath.Join(dir, "modules"), "GOTOOLCHAIN=local", "GOWORK=off")

	for _, template := range starter.Templates {
		var complaint bytes.Buffer
		game := filepath.Join(dir, "my-"+template)
		code := overtime().Run(server.Process{Env: environ, Stdout: io.Discard, Stderr: &complaint}, []string{"new", game, "--template", template, "--overtime", "v0.1.0"})
		if code != exitDone {
			t.Fatalf("%s: exit code %d\n%s", template, code, &complaint)
		}
		command(game, "go", "vet", "./...")
		command(game, "go", "test", "./...")
		playNewGame(t, command, game)
	}
}

// playNewGame builds a game, on free ports, and asks it for its page and a place.
func playNewGame(t *testing.T, command func(dir, name string, args ...string) string, game string) {
	main, err := os.ReadFile(filepath.Join(game, "main.go"))
	if err != nil {
		t.Fatal(err)
	}
	ports := bytes.Replace(main, []byte("Bots:"), []byte(`Listen: "127.0.0.1:0", Admin: "127.0.0.1:0", Bots:`), 1)
	if err := os.WriteFile(filepath.Join(game, "main.go"), ports, 0o600); err != nil {
		t.Fatal(err)
	}
	command(game, "go", "build", "-o", "server", ".")
	var log buffer
	server := exec.Command(filepath.Join(game, "server"))
	server.Stderr = &log
	if err := server.Start(); err != nil {
		t.Fatal(err)
	}
	defer func() {
		_ = server.Process.Kill()
		_ = server.Wait()
	}()
	var url string
	within(t, "the server says where it is", func() bool {
		if m := regexp.MustCompile(`players=(\S+)`).FindStringSubmatch(log.String()); m != nil {
			url = m[1]
		}
		return url != ""
	})
	a, err := http.Get(url)
	if err != nil {
		t.Fatal(err)
	}
	defer a.Body.Close()
	page, _ := io.ReadAll(a.Body)
	var place struct {
		Match string `json:"match_id"`
	}
	if status := ask("POST", url+"/v1/quickplay", "", &place); status != http.StatusOK || place.Match == "" || !strings.Contains(string(page), "<title>") {
		t.Errorf("%s: quickplay %d, page %.200s", filepath.Base(game), status, fmt.Sprintf("%d %s", a.StatusCode, page))
	}
}
