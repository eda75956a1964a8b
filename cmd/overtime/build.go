package main

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"

	"github.com/overtime-server/overtime/cluster/server"
	"github.com/overtime-server/overtime/cmd/overtime/internal/modules"
	"github.com/overtime-server/overtime/cmd/overtime/internal/project"
	"github.com/overtime-server/overtime/cmd/overtime/internal/scripted"
)

// embedSource is added to the main package to embed the prediction modules in the folder embedDir.
const (
	embedDir    = "overtime-build"
	embedSource = `package main

import (
	overtimeEmbed "embed"
	overtimeFS "io/fs"

	overtimeServer "github.com/overtime-server/overtime/cluster/server"
)

//go:embed all:` + embedDir + `
var overtimeBuiltRules overtimeEmbed.FS

func init() {
	rules, _ := overtimeFS.Sub(overtimeBuiltRules, "` + embedDir + `")
	overtimeServer.SetBuiltRules(rules)
}
`
)

// build runs overtime build: it compiles a game into one executable that contains its prediction modules.
func build(c *server.Call) error {
	out := c.Flags.String("out", "",
		"`PATH` to write; by default the module's name in the current folder, or dist for a game in TypeScript")
	goos := c.Flags.String("os", "",
		"target `SYSTEM`, such as linux, windows or darwin; by default GOOS or this machine's")
	goarch := c.Flags.String("arch", "", "target `CPU`, such as amd64 or arm64; by default GOARCH or this machine's")
	prediction := c.Flags.Bool("prediction", true, "compile and embed the prediction modules")
	withLocal := localFlag(c)
	release := c.Flags.Bool("release", false,
		"leave this machine's paths out, as builds for other platforms do; the first such build compiles everything")
	args, err := c.Parse(0, 1)
	if err != nil {
		return err
	}
	p, err := findProject(c, cmp.Or(strings.Join(args, ""), "."))
	if err != nil {
		return err
	}
	if p.Script {
		warnOfPages(c, p, filepath.Join(p.Root, scripted.PageDir))
		return buildScript(c, p, *out, *prediction, *withLocal)
	}
	if p.Go, *goos, *goarch, err = forTarget(c, p.Go, *goos, *goarch); err != nil {
		return err
	}
	packages, err := p.Packages(c.Context)
	if err != nil {
		return err
	}
	warnOfPages(c, p, embeddedPages(p, packages)...)
	main := &packages[len(packages)-1]
	var overlay map[string][]byte
	if *prediction {
		if overlay, err = predictionOverlay(c, p, packages); err != nil {
			return server.Failure(err)
		}
	}
	if *withLocal {
		if overlay, err = addLocalOverlay(c, p, packages, overlay); err != nil {
			return server.Failure(err)
		}
	}
	if *out == "" {
		*out = defaultOutput(main.Module.Path, *goos)
	} else if isDir(*out) || os.IsPathSeparator((*out)[len(*out)-1]) {
		*out = filepath.Join(*out, defaultOutput(main.Module.Path, *goos))
	}
	file, err := filepath.Abs(*out)
	if err != nil {
		return err
	}
	fmt.Fprintf(c.Stderr, "compiling the server for %s/%s\n", *goos, *goarch)
	var flags []string
	if *release || *goos != runtime.GOOS || *goarch != runtime.GOARCH {
		flags = []string{"-trimpath"} // with which no package of overtime dev's builds can be used again
	}
	if err := p.Build(c.Context, overlay, append(flags, "-o", file, p.Main)...); err != nil {
		return server.Failure(err)
	}
	_, err = fmt.Fprintln(c.Stdout, *out)
	return err
}

// forTarget sets g to build a static executable for a platform, and fills in the platform's defaults.
func forTarget(c *server.Call, g project.Go, goos, goarch string) (_ project.Go, os, arch string, err error) {
	defaults, err := g.Run(c.Context, "env", "GOOS", "GOARCH")
	if err != nil {
		return g, "", "", err
	}
	os, arch, _ = strings.Cut(defaults, "\n")
	aliases := strings.NewReplacer("macos", "darwin", "x86_64", "amd64", "x64", "amd64", "aarch64", "arm64")
	os = aliases.Replace(strings.ToLower(strings.TrimSpace(cmp.Or(goos, os))))
	arch = aliases.Replace(strings.ToLower(strings.TrimSpace(cmp.Or(goarch, arch))))
	if goos != "" || goarch != "" {
		known, err := g.Run(c.Context, "tool", "dist", "list")
		if err == nil && !slices.Contains(strings.Fields(known), os+"/"+arch) {
			return g, "", "", fmt.Errorf("unknown platform %s/%s (go tool dist list prints all of them)", os, arch)
		}
	}
	return g.With("GOOS="+os, "GOARCH="+arch, "CGO_ENABLED="+cmp.Or(c.Getenv("CGO_ENABLED"), "0")), os, arch, nil
}

// predictionOverlay compiles the program's prediction modules and returns the files that embed them.
func predictionOverlay(c *server.Call, p *project.Project, packages []project.Package) (map[string][]byte, error) {
	main := &packages[len(packages)-1]
	games := modules.Games(packages)
	if len(games) == 0 {
		fmt.Fprintln(c.Stderr, "no client-side prediction: no package has a func Game() game.Def")
	}
	b, files := modules.Builder{Go: p.Go}, map[string][]byte{}
	for _, pkg := range games {
		name, err := b.Name(c.Context, &pkg)
		if errors.Is(err, modules.ErrNoSee) {
			fmt.Fprintf(c.Stderr, "%s: no client-side prediction: nothing is tagged predict, "+
				"and the match has no See method\n", pkg.ImportPath)
			continue
		}
		var module map[string][]byte
		if err == nil {
			module, err = compileModule(c, b, &pkg, name)
		}
		if err != nil {
			const format = "prediction module of %s (--prediction=false builds without it):\n%w"
			return nil, fmt.Errorf(format, pkg.ImportPath, err)
		}
		maps.Copy(files, module)
	}
	if len(files) == 0 {
		return nil, nil
	}
	overlay, dir := map[string][]byte{}, embedDir
	if slices.Contains(main.Deps, project.ServerPackage) {
		overlay[filepath.Join(p.Main, "overtime_build.go")] = []byte(embedSource)
	} else if dir = "rules"; !slices.ContainsFunc(main.EmbedPatterns, embedsRules.MatchString) {
		return nil, errors.New(
			"the program cannot take the prediction module: call server.Main instead of cluster.Run, " +
				"or embed the folder rules as Config.Rules (--prediction=false builds without the module)")
	}
	for name, content := range files {
		overlay[filepath.Join(p.Main, dir, name)] = content
	}
	return overlay, nil
}

var (
	embedsRules  = regexp.MustCompile(`^(all:)?rules(/\*)?$`)
	majorVersion = regexp.MustCompile(`/v\d+$`)
)

// defaultOutput names the executable after its module.
func defaultOutput(module, goos string) string {
	name := path.Base(majorVersion.ReplaceAllString(module, ""))
	if isDir(project.Executable(name, goos)) { // a package of the same name
		name += "-server"
	}
	return project.Executable(name, goos)
}

func isDir(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.IsDir()
}
