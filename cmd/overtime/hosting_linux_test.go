package main

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"

	"github.com/overtime-server/overtime/cmd/overtime/internal/launch"
)

const imageUser = 65532

// platforms write the headers that their proxies add for a client. They append to the X-Forwarded-For that it sent.
var platforms = map[string]func(h http.Header, client, forged string){
	"Fly.io": func(h http.Header, client, forged string) {
		h.Set("Fly-Client-IP", client)
		h.Set("X-Forwarded-For", forged+", "+client+", 192.0.2.66")
	},
	"Railway": func(h http.Header, client, forged string) {
		h.Set("X-Real-IP", client)
		h.Set("X-Forwarded-For", forged)
	},
	"Render": func(h http.Header, client, forged string) {
		h.Set("CF-Connecting-IP", client)
		h.Set("X-Forwarded-For", forged+", "+client+", 192.0.2.70, 10.19.6.53")
	},
}

// recipe returns the variables that the manual sets for a platform.
func recipe(t *testing.T, platform string) (env []string) {
	page, err := os.ReadFile(root + "/docs/operations/one-server.md")
	if err != nil {
		t.Fatal(err)
	}
	_, section, _ := strings.Cut(string(page), "\n## "+platform+"\n")
	section, _, _ = strings.Cut(section, "\n## ")
	variable := regexp.MustCompile(`((?:OVERTIME|RAILWAY)_\w+)(?: = |=|, value: )"?([^"}\n]+)`)
	for _, m := range variable.FindAllStringSubmatch(section, -1) {
		env = append(env, m[1]+"="+m[2])
	}
	return env
}

// container returns a command that runs the server as the image does, on a volume. Only root can choose its user.
func container(exe, volume string, env []string) *exec.Cmd {
	cmd := exec.Command(exe, "serve", "--listen", "127.0.0.1:0", "--admin", "127.0.0.1:0", "--durable")
	cmd.Env, cmd.Dir = append(env, asProgram+"=1", "OVERTIME_DATA="+volume), "/"
	if os.Geteuid() == 0 && !strings.Contains(strings.Join(env, " "), "RAILWAY_RUN_UID=0") {
		cmd.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: imageUser, Gid: imageUser}}
	}
	return cmd
}

// image returns a copy of the program that every user can run, and an empty volume that belongs to this user.
func image(t *testing.T) (exe, volume string) {
	dir := t.TempDir()
	exe, volume = filepath.Join(dir, "mygame"), filepath.Join(dir, "data")
	own, err := os.Executable()
	for _, step := range []error{
		err, exec.Command("install", "-m", "755", own, exe).Run(), os.Mkdir(volume, 0o755),
		os.Chmod(dir, 0o755), os.Chmod(filepath.Dir(dir), 0o755),
	} {
		if step != nil {
			t.Fatal(step)
		}
	}
	return exe, volume
}

// With each recipe, players are limited by their own address, get wss addresses, and keep their identity and their
// match through a deploy.
func TestHostingRecipes(t *testing.T) {
	if testing.Short() {
		t.Skip("runs processes: make test-long")
	}
	t.Parallel()
	for name, addHeaders := range platforms {
		exe, volume := image(t)
		if name != "Railway" && os.Geteuid() == 0 {
			if err := os.Chown(volume, imageUser, imageUser); err != nil {
				t.Fatal(err)
			}
		}
		var log buffer
		deploy := func() (n *launch.Node, edge string) {
			env := append(recipe(t, name), "OVERTIME_PLAYER_RATE=2")
			n, err := launch.StartNode(container(exe, volume, env), func(line string) { fmt.Fprintln(&log, line) })
			if err != nil {
				t.Fatal(err)
			}
			t.Cleanup(func() { n.Stop(0) })
			at, err := n.Await(t.Context())
			if err != nil {
				t.Fatalf("%s: %v\n%s", name, err, log.String())
			}
			to, _ := url.Parse(at.Players)
			proxy := httptest.NewServer(&httputil.ReverseProxy{Rewrite: func(r *httputil.ProxyRequest) {
				r.SetURL(to)
				r.Out.Host = "mygame.example.com"
				r.Out.Header.Set("X-Forwarded-Proto", "https")
				addHeaders(r.Out.Header, r.In.Header.Get("Test-Client"), r.In.Header.Get("X-Forwarded-For"))
			}, Transport: &http.Transport{DisableKeepAlives: true}})
			t.Cleanup(proxy.Close)
			return n, proxy.URL
		}
		n, edge := deploy()
		var guest struct{ Token string }
		newGuest := func(client string, i int) int {
			return ask("POST", edge+"/v1/guest", "{}", &guest,
				"Test-Client", client, "X-Forwarded-For", fmt.Sprint("198.51.100.", i%250))
		}
		for i := 0; newGuest("203.0.113.1", i) != http.StatusTooManyRequests; i++ {
			if i == 2000 {
				t.Fatalf("%s: a client that forges its address is not limited", name)
			}
		}
		for i := range 40 {
			if status := newGuest(fmt.Sprint("203.0.113.", 2+i), 0); status/100 != 2 {
				t.Fatalf("%s: the next player gets status %d", name, status)
			}
		}
		var before, after struct {
			URL   string
			Match string `json:"match_id"`
		}
		as := []string{"Test-Client", "203.0.113.2", "Authorization", "Bearer " + guest.Token}
		ask("POST", edge+"/v1/rooms", "{}", &before, as...)
		n.Stop(patience)
		_, edge = deploy()
		status := ask("POST", edge+"/v1/join", fmt.Sprintf(`{"match_id":%q}`, before.Match), &after, as...)
		if before.URL != "wss://mygame.example.com/v1/play" || after != before {
			t.Errorf("%s: before the deploy %+v, after it %d %+v", name, before, status, after)
		}
		if strings.Contains(log.String(), "--prox") {
			t.Errorf("%s: the node gives advice on proxies:\n%s", name, log.String())
		}
	}
}

func TestVolumeOfAnotherUser(t *testing.T) {
	if testing.Short() || os.Geteuid() != 0 {
		t.Skip("runs a process as another user: make test-long, as root")
	}
	t.Parallel()
	exe, volume := image(t)
	out, err := container(exe, volume, nil).CombinedOutput()
	if want := "runs as user 65532, but " + volume + " belongs to user 0"; !strings.Contains(string(out), want) {
		t.Errorf("%v: %s", err, out)
	}
}
