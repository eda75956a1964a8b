package develop

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/overtime-server/overtime/cmd/overtime/internal/project"
	"github.com/overtime-server/overtime/cmd/overtime/internal/scripted"
	"github.com/overtime-server/overtime/game/script"
)

// The program of a game in TypeScript is a folder that scripted.Compile has written. Another process of the overtime
// command runs it, and takes the same orders as a game in Go.

// ScriptCommand is the first argument of that process. The compiled folder, the game's folder, the path of Node.js, the
// port for a debugger or 0, launchConfig.earlier, and the arguments of the program follow.
const ScriptCommand = "run-for-overtime-dev"

// findNode saves each reload a start of Node.js.
var findNode = sync.OnceValues(script.FindNode)

// commandLine returns the executable and the arguments that run a program.
func (c *launchConfig) commandLine() (exe string, args []string, err error) {
	if !c.project.Script {
		return c.exe, nil, nil
	}
	node, _ := findNode() // without it, the process searches by itself and says what is wrong
	self, err := os.Executable()
	return self, []string{ScriptCommand, c.exe, c.project.Root, node, fmt.Sprint(c.debugPort), c.earlier}, err
}

// chooseDebugPort returns the port at which debuggers look for Node.js by default, or a free one if that is taken.
func chooseDebugPort() (int, error) {
	l, err := net.Listen("tcp", "127.0.0.1:9229")
	if err != nil {
		l, err = net.Listen("tcp", "127.0.0.1:0")
	}
	if err != nil {
		return 0, err
	}
	return l.Addr().(*net.TCPAddr).Port, l.Close()
}

var findingStart = regexp.MustCompile(`(?m)^(?:warning: |error: |(note: ))`)

// checkScript is runChecks for a game in TypeScript: the checks of overtime test, without the author's tests.
func checkScript(ctx context.Context, p *project.Project, tmp string) (findings []string, err error) {
	self, err := os.Executable()
	if err != nil {
		return nil, err
	}
	var out, complaint strings.Builder
	cmd := exec.CommandContext(ctx, self, "test", "--log-level", "error")
	cmd.Env = p.With("TMPDIR="+tmp, "TMP="+tmp, reportVariable+"="+filepath.Join(tmp, "report")).Env
	cmd.Dir, cmd.WaitDelay = p.Root, time.Second
	cmd.Stdout, cmd.Stderr = &out, &complaint
	if err := project.RunInBackground(cmd); err != nil {
		return nil, errors.New(describeFailure("", fmt.Errorf("%w: %s", err, complaint.String())))
	}
	for _, text := range strings.Split(findingStart.ReplaceAllString(out.String(), "\x00$1"), "\x00")[1:] {
		findings = append(findings, strings.TrimSpace(text))
	}
	return findings, nil
}

// scriptBuilds is what the goroutine of watch keeps between the builds of a game in TypeScript.
type scriptBuilds struct {
	compiler script.Compiler
	sources  sources
	warnings []string // of the last build
}

func newScriptBuilds(p *project.Project) scriptBuilds {
	entry, page := filepath.Join(p.Root, project.ScriptEntry), filepath.Join(literal(p.Root), scripted.PageDir)
	return scriptBuilds{
		compiler: script.Compiler{Entry: entry, Node: findNode, Link: true},
		sources:  sources{root: p.Root, script: true, embeds: []string{page}},
	}
}

// compileScript writes the program to the folder out, and notes its files.
func (d *developer) compileScript(ctx context.Context, out string) error {
	s, began := &d.script.sources, time.Now()
	result, err := d.script.compiler.Write(ctx, out)
	s.broken, s.read = err != nil, began
	if err == nil {
		s.imports, s.dirs = nil, nil
	}
	for _, path := range result.Files {
		if path = filepath.FromSlash(path); !filepath.IsAbs(path) {
			path = filepath.Join(s.root, path)
		}
		s.imports, s.dirs = append(s.imports, path), append(s.dirs, filepath.Dir(path))
	}
	for _, warning := range result.Warnings {
		if !slices.Contains(d.script.warnings, warning) {
			d.say("", "%s", warning)
		}
	}
	d.script.warnings = result.Warnings
	return err
}

var (
	scriptExtensions = strings.Fields(".ts .mts .cts .tsx .js .mjs .cjs .jsx")
	dataExtensions   = strings.Fields(".json .txt")
	npmFiles         = strings.Fields("package.json package-lock.json pnpm-lock.yaml yarn.lock bun.lock tsconfig.json")
)

// scriptRole is role for a file outside the web client. Modules that are not imported yet count too, and after a failed
// build so does data, but not those of another npm project or of a built folder.
func (s *sources) scriptRole(path string) role {
	dir, name := filepath.Dir(path), filepath.Base(path)
	if slices.Contains(s.imports, path) || dir == s.root && slices.Contains(npmFiles, name) {
		return code
	}
	ext := filepath.Ext(name)
	importable := slices.Contains(scriptExtensions, ext) || s.broken && slices.Contains(dataExtensions, ext)
	if !importable || name[0] == '.' || strings.Contains(name, ".test.") || strings.Contains(name, ".gen.") {
		return unused
	}
	if s.broken && slices.Contains(s.dirs, dir) { // also in another package of the workspace
		return code
	}
	if !project.Within(s.root, dir) {
		return unused
	}
	for ; dir != s.root; dir = filepath.Dir(dir) {
		_, err := os.Stat(filepath.Join(dir, "package.json"))
		if err == nil || isIgnoredDir(filepath.Base(dir)) || scripted.IsBuilt(dir) {
			return unused
		}
	}
	return code
}
