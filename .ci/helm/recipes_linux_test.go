package helm

import (
	"fmt"
	"maps"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"go.yaml.in/yaml/v3"
)

// A game is the default template in one language, built by its Dockerfile.
type game struct {
	language string
	image    *image
	source   string // its folder after the build
}

// Each recipe of the manual serves a new game, and keeps a player in their match through a deploy.
func TestRecipes(t *testing.T) {
	if testing.Short() {
		t.Skip("builds games and runs clusters: make helm")
	}
	checkout, err := filepath.Abs("../..")
	check(t, err)
	tool := filepath.Join(t.TempDir(), "overtime")
	output(t, exec.Command("go", "build", "-C", checkout, "-o", tool, "./cmd/overtime"))
	for language, user := range map[string]int{"Go": 65532, "TypeScript": nodeUser} {
		t.Run(language, func(t *testing.T) {
			dir, script := filepath.Join(t.TempDir(), "mygame"), language == "TypeScript"
			output(t, exec.Command(tool, "new", dir, "--overtime", checkout, fmt.Sprint("--typescript=", script)))
			// The bots would win during a deploy.
			shell(t, dir, `sed -i -E 's/(goal +=) 20\b/\1 20000/' game.*; grep -q '= 20000' game.*`)
			recipes := map[string]func(*testing.T, game){
				"Docker": withDocker, "Compose": withCompose, "Helm": withHelm, "systemd": withSystemd,
			}
			if script {
				addPackageWithInstallScript(t, dir)
				recipes["npm"] = withNpmStart
			}
			last, build := buildImage(t, dir)
			if last.user != user {
				t.Errorf("the image runs as %d, but existing volumes belong to %d", last.user, user)
			}
			for name, recipe := range recipes {
				t.Run(name, func(t *testing.T) {
					t.Parallel()
					recipe(t, game{language, last, build.workdir})
				})
			}
		})
	}
}

// addPackageWithInstallScript makes server.ts import a file that only an install script writes.
func addPackageWithInstallScript(t *testing.T, dir string) {
	native := t.TempDir()
	write(t, filepath.Join(native, "package.json"),
		[]byte(`{"name": "native", "version": "1.0.0", "scripts": {"install": "touch index.js index.d.ts"}}`))
	shell(t, dir, "npm pack "+native+"; npm pkg set dependencies.native=file:native-1.0.0.tgz; "+
		`echo "import 'native';" >>server.ts`)
}

// printed returns the first group of a pattern in a page on operations.
func printed(t *testing.T, page, pattern string) string {
	t.Helper()
	text, err := os.ReadFile("../../docs/operations/" + page)
	check(t, err)
	found := regexp.MustCompile(pattern).FindSubmatch(text)
	if found == nil {
		t.Fatalf("%s has no %s", page, pattern)
	}
	return string(found[1])
}

// The second container gets flags without a command.
func withDocker(t *testing.T, g game) {
	h := newHost(t)
	c := newContainer(t, g.image, h.env...)
	h.command = func() *exec.Cmd { return c.run() }
	h.before = func() {
		output(t, c.exec(g.image.health))
		output(t, c.run("check-matches"))
		if types := output(t, c.run("types")); !strings.Contains(string(types), "mygame") {
			t.Errorf("the types are those of another game: %.300s", types)
		}
		h.command = func() *exec.Cmd { return c.run("--bots", "2") }
	}
	deploy(t, "http://"+h.listen, 0, h)
}

func withCompose(t *testing.T, g game) {
	var file struct {
		Services map[string]struct {
			Ports, Command []string
			Environment    map[string]string
		}
	}
	check(t, yaml.Unmarshal([]byte(printed(t, "containers.md", "(?s)```yaml\n(x-node:.*?)```")), &file))
	project := t.TempDir()
	shell(t, project, printed(t, "containers.md", `(?m)^(\(umask .* > secret\))$`))
	owner := userOf(t, printed(t, "containers.md", `(?m)^sudo chown (\S+) secret +# .* `+g.language+`$`))
	check(t, os.Chown(filepath.Join(project, "secret"), local(owner), -1))
	names := slices.Sorted(maps.Keys(file.Services))
	var all []*host
	var seeds []string
	for range names {
		h := newHost(t)
		all, seeds = append(all, h), append(seeds, h.gossip)
	}
	for i, h := range all {
		service := file.Services[names[i]]
		published, _, _ := strings.Cut(service.Ports[0], ":")
		addresses := strings.NewReplacer("0.0.0.0:7946", h.gossip, "one,two,three", strings.Join(seeds, ","),
			"127.0.0.1:"+published, h.listen)
		c := newContainer(t, g.image, append(h.env, "OVERTIME_LINK=127.0.0.1:0")...)
		for name, value := range service.Environment {
			c.env = append(c.env, name+"="+addresses.Replace(value))
		}
		shell(t, c.mounts, "mkdir -p run/secrets; cp -a "+project+"/secret run/secrets/keys")
		args := strings.Fields(addresses.Replace(strings.Join(service.Command, " ")))
		h.command = func() *exec.Cmd { return c.run(args...) }
		h.before = func() { output(t, c.exec(g.image.health)) }
	}
	deploy(t, "http://"+all[0].listen, 10*time.Second, all...) // the interval of the health check
}

// newService passes each request to a ready node.
func newService(t *testing.T, all []*host) string {
	service := httptest.NewServer(&httputil.ReverseProxy{Rewrite: func(r *httputil.ProxyRequest) {
		ready := slices.IndexFunc(all, func(h *host) bool { return h.answers("/readyz") })
		r.SetURL(&url.URL{Scheme: "http", Host: all[max(ready, 0)].listen})
		r.Out.Host = r.In.Host
	}})
	t.Cleanup(service.Close)
	return service.URL
}

func withHelm(t *testing.T, g game) {
	all := []*host{newHost(t), newHost(t), newHost(t)}
	service := newService(t, all)
	assignment := printed(t, "containers.md", `(?m)^(chart=.*) # .* `+g.language+`$`)
	own := shell(t, g.source, assignment+`; cd "$chart"; pwd`)
	objects := renderChart(t, strings.TrimSpace(own), "-f", manualValues(t), "--set", "publicURL="+service)
	pod := objects["StatefulSet mygame"].Spec.Template.Spec
	node := pod.Containers[0]
	for i, h := range all {
		c := newContainer(t, g.image, "OVERTIME_LINK=127.0.0.1:0")
		c.user = pod.SecurityContext.RunAsUser
		mount(t, objects, c.mounts)
		shell(t, c.mounts, fmt.Sprintf("chown -R %d .", local(c.user))) // as good as fsGroup
		for _, v := range node.Env {
			if v.ValueFrom.FieldRef.FieldPath != "" {
				v.Value = fmt.Sprint("host-", i)
			}
			c.env = append(c.env, v.Name+"="+v.Value)
		}
		addresses := strings.NewReplacer("0.0.0.0:7946", h.gossip, "0.0.0.0:8080", h.listen,
			"0.0.0.0:8081", "127.0.0.1:0",
			"mygame-nodes,mygame-0.mygame-nodes", all[0].gossip+","+all[1].gossip+","+all[2].gossip)
		args := strings.Fields(addresses.Replace(strings.Join(node.Args, " ")))
		h.command = func() *exec.Cmd { return c.run(args...) }
	}
	deploy(t, service, time.Duration(node.ReadinessProbe.InitialDelay)*time.Second, all...)
}

// The deploy installs a second copy. systemd signals all processes of a service.
func withSystemd(t *testing.T, g game) {
	const user = 65534
	h, root := newHost(t), sharedDir(t)
	shell(t, root, fmt.Sprintf("mkdir -p opt usr/local/bin var/lib/overtime; chown %d var/lib/overtime", local(user)))
	install := func(version string) {
		steps := "install " + g.image.root + g.image.entrypoint[0] + " " + root + "/usr/local/bin"
		if g.language == "TypeScript" {
			steps = below(root, printed(t, "one-server.md", `(?m)^( +sudo cp .*\n +sudo ln .*)$`))
		}
		shell(t, g.source, strings.NewReplacer("sudo ", "", "mygame-1", "mygame-"+version).Replace(steps))
	}
	install("1")
	line := strings.Fields(below(root, printed(t, "one-server.md", `(?m)^ExecStart=(.*)$`)))
	env := strings.Fields(below(root, printed(t, "one-server.md", `(?m)^Environment=(.*)$`)))
	h.command = func() *exec.Cmd {
		c := exec.Command(line[0], line[1:]...)
		c.Dir, c.Env = "/", slices.Concat(env, h.env, []string{"PATH=" + nodeFolder(t)})
		return as(user, c)
	}
	h.before = func() { install("2") }
	h.stop = func(c *exec.Cmd) {
		for _, pid := range family(c.Process.Pid) {
			_ = syscall.Kill(pid, syscall.SIGTERM) // it may have ended
		}
		check(t, c.Wait())
	}
	deploy(t, "http://"+h.listen, 0, h)
}

// A host for Node.js prunes the packages, signals only npm, and starts the next one as soon as that has exited.
func withNpmStart(t *testing.T, g game) {
	h, dir := newHost(t), t.TempDir()
	shell(t, dir, "cp -a "+g.source+"/. .; npm prune --omit=dev; test ! -e node_modules/typescript")
	h.command = func() *exec.Cmd {
		c := exec.Command("npm", "start")
		c.Dir, c.Env = dir, slices.Concat(os.Environ(), h.env, []string{"OVERTIME_DATA=" + dir + "/data"})
		c.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
		t.Cleanup(func() {
			if c.Process != nil {
				_ = syscall.Kill(-c.Process.Pid, syscall.SIGKILL)
			}
		})
		return c
	}
	h.stop = func(c *exec.Cmd) {
		check(t, c.Process.Signal(syscall.SIGTERM))
		_ = c.Wait() // npm ends by the signal
	}
	deploy(t, "http://"+h.listen, 0, h)
}
