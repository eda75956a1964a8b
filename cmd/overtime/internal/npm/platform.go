package npm

import (
	"fmt"
	"runtime"
	"slices"
	"strings"
)

// A Platform is a system that the overtime command is built for, in the terms of Go.
type Platform struct{ OS, Arch string }

// Platforms lists those of a release.
var Platforms = []Platform{
	{"linux", "amd64"}, {"linux", "arm64"}, {"darwin", "amd64"}, {"darwin", "arm64"},
	{"windows", "amd64"}, {"windows", "arm64"},
}

// Host is the platform of this process. It need not be one of Platforms.
var Host = Platform{runtime.GOOS, runtime.GOARCH}

// nodeNames translates the names that differ in Node.js.
var nodeNames = strings.NewReplacer("windows", "win32", "amd64", "x64", "386", "ia32", "ppc64le", "ppc64")

// String returns process.platform and process.arch of Node.js, such as win32-x64.
func (p Platform) String() string { return nodeNames.Replace(p.OS + "-" + p.Arch) }

// Package returns the name of the package with the platform's program. The launcher computes the same name.
func (p Platform) Package() string { return "@overtime-server/" + p.String() }

// ParsePlatforms parses "all", or names as String returns them with commas or spaces between them. "" is Host.
func ParsePlatforms(list string) (platforms []Platform, err error) {
	if list == "all" {
		return Platforms, nil
	}
	for name := range strings.FieldsSeq(strings.ReplaceAll(list, ",", " ")) {
		i := slices.IndexFunc(Platforms, func(p Platform) bool { return p.String() == name })
		if i < 0 {
			return nil, fmt.Errorf("unknown platform %q: want all, or some of %v", name, Platforms)
		}
		if !slices.Contains(platforms, Platforms[i]) {
			platforms = append(platforms, Platforms[i])
		}
	}
	if platforms == nil {
		return []Platform{Host}, nil
	}
	return platforms, nil
}
