package helm

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
)

// An image is a stage of a Dockerfile, built without a container runtime: its files are in a folder, and the programs
// of its base image are those of this machine.
type image struct {
	root, workdir           string
	env                     []string
	user                    int
	entrypoint, cmd, health []string
}

// nodeUser is the user node of Node's images.
const nodeUser = 1000

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// sharedDir returns a temporary folder that every user can read.
func sharedDir(t *testing.T) string {
	dir := t.TempDir()
	check(t, os.Chmod(dir, 0o755))
	check(t, os.Chmod(filepath.Dir(dir), 0o755))
	return dir
}

// local returns the user that stands for another. Only root can become one.
func local(user int) int {
	if os.Geteuid() != 0 {
		return os.Geteuid()
	}
	return user
}

func shell(t *testing.T, dir, line string) string {
	t.Helper()
	c := exec.Command("sh", "-ec", line)
	c.Dir = dir
	return string(output(t, c))
}

var absolutePath = regexp.MustCompile(`(^|[ =])(/[a-z])`)

// below moves the absolute paths of a text into a folder.
func below(root, text string) string { return absolutePath.ReplaceAllString(text, "${1}"+root+"$2") }

// buildImage follows the Dockerfile in a folder, and returns its last stage and the one called build.
func buildImage(t *testing.T, context string) (last, build *image) {
	text, err := os.ReadFile(filepath.Join(context, "Dockerfile"))
	check(t, err)
	stages := map[string]*image{}
	for line := range strings.Lines(strings.ReplaceAll(string(text), "\\\n", "")) {
		instruction, rest, _ := strings.Cut(strings.TrimSpace(line), " ")
		switch instruction {
		case "", "#", "EXPOSE":
		case "FROM":
			base, name, _ := strings.Cut(rest, " AS ")
			last = from(t, base)
			stages[name] = last
		case "COPY":
			last.copy(t, context, stages, strings.Fields(rest))
		default:
			last.apply(t, instruction, rest)
		}
	}
	return last, stages["build"]
}

func from(t *testing.T, base string) *image {
	m := &image{root: sharedDir(t)}
	m.workdir = m.root
	if strings.HasPrefix(base, "node:") {
		m.env = []string{"PATH=" + nodeFolder(t)}
	}
	return m
}

func nodeFolder(t *testing.T) string {
	return filepath.Dir(strings.TrimSpace(shell(t, "", "node -p process.execPath")))
}

func (m *image) copy(t *testing.T, context string, stages map[string]*image, words []string) {
	source, target := words[len(words)-2], words[len(words)-1]
	from, to := filepath.Join(context, source), filepath.Join(m.workdir, target)
	if filepath.IsAbs(target) {
		to = m.root + target
	}
	owner := 0
	for _, option := range words[:len(words)-2] {
		switch name, value, _ := strings.Cut(option, "="); name {
		case "--from":
			from = stages[value].root + source
		case "--chown":
			owner = userOf(t, value)
		}
	}
	info, err := os.Stat(from)
	if err != nil && strings.HasPrefix(source, "/etc/") { // of the base image
		from = source
		info, err = os.Stat(from)
	}
	check(t, err)
	if info.IsDir() {
		from += "/."
	}
	check(t, os.MkdirAll(filepath.Dir(to), 0o755))
	shell(t, "", fmt.Sprintf("cp -a %s %s; chown -R %d %[2]s", from, to, local(owner)))
}

func (m *image) apply(t *testing.T, instruction, rest string) {
	switch instruction {
	case "WORKDIR":
		m.workdir = m.root + rest
		check(t, os.MkdirAll(m.workdir, 0o755))
	case "RUN":
		shell(t, m.workdir, strings.ReplaceAll(below(m.root, rest), "node:node", strconv.Itoa(local(nodeUser))))
	case "ENV":
		m.env = append(m.env, strings.Fields(strings.ReplaceAll(rest, "$PATH", nodeFolder(t)))...)
	case "USER":
		m.user = userOf(t, rest)
	case "ENTRYPOINT":
		check(t, json.Unmarshal([]byte(rest), &m.entrypoint))
	case "CMD":
		check(t, json.Unmarshal([]byte(rest), &m.cmd))
	case "HEALTHCHECK":
		_, command, _ := strings.Cut(rest, " CMD ")
		check(t, json.Unmarshal([]byte(command), &m.health))
	default:
		t.Fatalf("%s is not imitated", instruction)
	}
}

// userOf returns the user in a text such as 65532:65532.
func userOf(t *testing.T, text string) int {
	name, _, _ := strings.Cut(text, ":")
	if name == "node" {
		return nodeUser
	}
	user, err := strconv.Atoi(name)
	check(t, err)
	return user
}

// A container has the mounts and settings with which an image runs. It has no other folder to write to.
type container struct {
	image  *image
	mounts string // stands for the root folder in arguments and variables
	user   int
	env    []string
}

// newContainer has a new volume at /data, which begins as a copy of the image's folder.
func newContainer(t *testing.T, m *image, env ...string) *container {
	c := &container{m, sharedDir(t), m.user, env}
	shell(t, m.root, "cp -a data "+c.mounts)
	return c
}

// run returns the command of the container, whose arguments replace the image's CMD.
func (c *container) run(args ...string) *exec.Cmd {
	if len(args) == 0 {
		args = c.image.cmd
	}
	return c.exec(slices.Concat(c.image.entrypoint, args))
}

func (c *container) exec(line []string) *exec.Cmd {
	cmd := exec.Command(c.image.root + line[0])
	for _, arg := range line[1:] {
		cmd.Args = append(cmd.Args, below(c.mounts, arg))
	}
	for _, v := range slices.Concat(c.image.env, c.env, []string{"HOME=/missing", "TMPDIR=/missing"}) {
		if !strings.HasPrefix(v, "PATH=") {
			v = below(c.mounts, v)
		}
		cmd.Env = append(cmd.Env, v)
	}
	cmd.Dir = c.image.workdir
	return as(c.user, cmd)
}

func as(user int, c *exec.Cmd) *exec.Cmd {
	if os.Geteuid() == 0 {
		c.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: uint32(user), Gid: uint32(user)}}
	}
	return c
}
