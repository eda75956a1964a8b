package main

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"runtime/debug"
	"strings"

	"github.com/overtime-server/overtime/cluster/server"
	"github.com/overtime-server/overtime/cmd/overtime/internal/project"
	"github.com/overtime-server/overtime/cmd/overtime/internal/starter"
)

// checkout is the folder that this program was built from, if the linker was told: -X main.checkout=...
var checkout string

var (
	moduleVersion = regexp.MustCompile(`^v\d+\.\d+\.\d+(-[0-9A-Za-z.-]+)?$`)
	gitDescribe   = regexp.MustCompile(`-\d+-g[0-9a-f]+$|-dirty$`) // looks like a version, but is none
	pseudoVersion = regexp.MustCompile(`[.-]\d{14}-[0-9a-f]{12}$`) // Go's name for a commit
	beforeNpm     = regexp.MustCompile(`^v0\.[0-8]\.\d+$`)
	gitURL        = regexp.MustCompile(`^[a-z+]+://|^[\w.-]+@[\w.-]+:|\.git[/\\]?(#.*)?$`)
	ourGoMod      = regexp.MustCompile(`(?m)^module\s+` + regexp.QuoteMeta(project.Overtime) + `\s*$`)
)

// findOvertime decides which Overtime a new game depends on, from the value of --overtime, and records that in g.
// cleanup removes temporary files once the game is written.
func findOvertime(c *server.Call, goTool project.Go, from string, g *starter.Game) (cleanup func(), err error) {
	cleanup = func() {}
	switch {
	case from == "":
		err = useOwnSource(c, goTool, g)
	case isCheckout(from):
		if g.Source, err = filepath.Abs(from); err == nil && !filepath.IsAbs(from) {
			g.Replace, _ = filepath.Rel(g.Dir, g.Source) // fails between drives
		}
		g.Replace = cmp.Or(g.Replace, g.Source)
	case moduleVersion.MatchString(from) || from == "latest":
		err = download(c, goTool, from, g)
	case gitURL.MatchString(from):
		return clone(c, from, g)
	default:
		err = fmt.Errorf("--overtime %s: want a version such as v1.2.3, a git URL or a clone of Overtime", from)
	}
	return cleanup, err
}

// useOwnSource picks the Overtime that this program was built from. A checkout is copied into the game, because its
// commit may not be published anywhere.
func useOwnSource(c *server.Call, goTool project.Go, g *starter.Game) error {
	var module debug.Module
	if info, ok := debug.ReadBuildInfo(); ok {
		module = info.Main
	}
	if module.Sum != "" { // go install PACKAGE@VERSION
		err := download(c, goTool, module.Version, g)
		if err == nil {
			return nil
		}
		// The module cache still has it, even where only the installing shell could reach a private repository.
		cache, _ := goTool.Run(c.Context, "env", "GOMODCACHE")
		if dir := filepath.Join(cache, project.Overtime+"@"+module.Version); isCheckout(dir) {
			g.Source, g.Copy = dir, true
			return nil
		}
		return err
	}
	if dir := ownCheckout(); dir != "" {
		g.Source, g.Copy = dir, true
		return nil
	}
	if v := cmp.Or(built, module.Version); moduleVersion.MatchString(v) && !gitDescribe.MatchString(v) {
		return download(c, goTool, v, g)
	}
	return errors.New("cannot find the source that this command was built from: " +
		"pass --overtime with the folder of your clone, a git URL or a version")
}

// publishedVersion returns the version of the npm packages for a value of --overtime, or "" if they have to be packed
// from the source that findOvertime finds.
func publishedVersion(from string) string {
	if from == "" {
		var module debug.Module
		if info, ok := debug.ReadBuildInfo(); ok {
			module = info.Main
		}
		from = cmp.Or(built, module.Version)
		if module.Sum == "" && ownCheckout() != "" || gitDescribe.MatchString(from) {
			return ""
		}
	}
	if from == "latest" || moduleVersion.MatchString(from) && !pseudoVersion.MatchString(from) {
		return from
	}
	return ""
}

// ownCheckout looks for the clone that this program was built from, and returns "" if there is none.
func ownCheckout() string {
	_, thisFile, _, _ := runtime.Caller(0) // not absolute after -trimpath
	exe, _ := os.Executable()
	exe, _ = filepath.EvalSymlinks(exe)
	wd, _ := os.Getwd()
	for _, start := range []string{checkout, thisFile, exe, wd} {
		if start = filepath.Clean(start); filepath.IsAbs(start) {
			if root := project.Root(start); root != "" && isCheckout(root) {
				return root
			}
		}
	}
	return ""
}

func isCheckout(dir string) bool {
	mod, err := os.ReadFile(filepath.Join(dir, "go.mod"))
	return err == nil && ourGoMod.Match(mod)
}

// download fetches a published version into the module cache.
func download(c *server.Call, goTool project.Go, version string, g *starter.Game) error {
	goTool.Dir = os.TempDir() // outside any module, whose replacements would apply
	out, err := goTool.Run(c.Context, "mod", "download", "-json", project.Overtime+"@"+version)
	var module struct{ Version, Dir, Error string }
	if jsonErr := json.Unmarshal([]byte(out), &module); module.Error != "" { // the reason is only in the JSON
		err = errors.New(module.Error)
	} else if err == nil {
		err = jsonErr
	}
	if err != nil {
		return fmt.Errorf("cannot download Overtime %s (--overtime also takes a folder or a git URL):\n%w",
			version, err)
	}
	g.Source, g.Version = module.Dir, module.Version
	return nil
}

// clone fetches URL or URL#BRANCH_OR_TAG into a temporary folder.
func clone(c *server.Call, from string, g *starter.Game) (cleanup func(), err error) {
	tmp, err := os.MkdirTemp("", "overtime-clone-")
	if err != nil {
		return nil, err
	}
	cleanup = func() { _ = os.RemoveAll(tmp) }
	args := []string{"clone", "--quiet", "--depth=1"}
	url, ref, _ := strings.Cut(from, "#")
	if ref != "" {
		args = append(args, "--branch="+ref)
	}
	cmd := exec.CommandContext(c.Context, "git", append(args, "--", url, tmp)...)
	cmd.Env = c.Env
	out, err := cmd.CombinedOutput()
	if err != nil {
		err = fmt.Errorf("git clone: %s", cmp.Or(strings.TrimSpace(string(out)), err.Error()))
	} else if !isCheckout(tmp) {
		err = errors.New("--overtime: that repository does not contain Overtime")
	}
	if err != nil {
		cleanup()
		return nil, err
	}
	g.Source, g.Copy = tmp, true
	return cleanup, nil
}

// invocation returns what the user types in a game's folder to run this command.
func invocation() string {
	exe, _ := os.Executable()
	inPath, _ := exec.LookPath("overtime")
	self, err1 := os.Stat(exe)
	found, err2 := os.Stat(inPath)
	if err1 == nil && err2 == nil && os.SameFile(self, found) {
		return "overtime"
	}
	return "go tool overtime" // the game's go.mod lists the command as a tool
}
