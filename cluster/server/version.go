package server

import (
	"cmp"
	"fmt"
	"runtime"
	"runtime/debug"
)

const modulePath = "github.com/overtime-server/overtime"

func version(c *Call) error {
	if _, err := c.Parse(0, 0); err != nil {
		return err
	}
	p := c.program
	line := fmt.Sprintf("%s %s %s %s/%s", p.name(), p.version(), runtime.Version(), runtime.GOOS, runtime.GOARCH)
	if info, ok := debug.ReadBuildInfo(); ok {
		for _, m := range info.Deps {
			if m.Path == modulePath {
				line += " overtime " + cmp.Or(m.Replace, m).Version
			}
		}
	}
	_, err := fmt.Fprintln(c.Stdout, line)
	return err
}

// version returns Config.Version, else the version of the main module, else the revision that it was built from.
func (p *Program) version() string {
	if p.Config.Version != "" {
		return p.Config.Version
	}
	name, revision := "(devel)", ""
	if info, ok := debug.ReadBuildInfo(); ok {
		name = cmp.Or(info.Main.Version, name)
		for _, s := range info.Settings {
			if s.Key == "vcs.revision" && name == "(devel)" {
				revision = " " + s.Value
			}
		}
	}
	return name + revision
}
