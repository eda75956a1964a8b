package gdextension

import (
	"fmt"
	"runtime"
	"slices"
	"strings"
)

// Platform is what one library runs on.
type Platform struct {
	os    string   // Godot's feature tag
	archs []string // likewise; only a library for macOS has several
}

const amd64, arm64 = "x86_64", "arm64"

// Platforms has all that there can be a library for. The first of each system is its usual one.
var Platforms = []Platform{
	{"linux", []string{amd64}}, {"linux", []string{arm64}},
	{"windows", []string{amd64}}, {"windows", []string{arm64}},
	{"macos", []string{amd64, arm64}},
	{"android", []string{arm64}}, {"android", []string{amd64}},
}

// systems says how to build for each operating system. The libraries import nothing, so they need no SDK.
var systems = map[string]struct {
	suffix, clangTarget, zigTarget string
	link                           []string
}{
	"linux":   {".so", "linux-gnu", "linux-gnu", elfFlags},
	"android": {".so", "linux-android21", "linux-android", elfFlags},
	"windows": {".dll", "windows-gnu", "windows-gnu", []string{"-fcompiler-rt"}},           // for large stack frames
	"macos":   {".dylib", "apple-macos11", "macos.11.0", []string{"-headerpad", "0x1000"}}, // room for a signature
}

// Pages have up to 16 KB on Android, and 64 KB on Linux.
var elfFlags = []string{"-z", "max-page-size=65536", "-z", "defs"}

// String returns the feature tags by which Godot chooses the library.
func (p Platform) String() string {
	if p.os == "macos" {
		return p.os
	}
	return p.os + "." + p.archs[0]
}

// Library returns the name of the file for a game. An export has those of all games in one folder.
func (p Platform) Library(game string) string {
	return "libovertime_" + identifier(game) + "." + p.String() + systems[p.os].suffix
}

// Host returns the platform of this machine. An optimized library may be exported, so only a quick one leaves out the
// platform's other architectures.
func Host(optimized bool) (Platform, error) {
	return platformOf(runtime.GOOS, runtime.GOARCH, optimized)
}

func platformOf(goos, goarch string, optimized bool) (Platform, error) {
	os, arch := strings.Replace(goos, "darwin", "macos", 1), strings.Replace(goarch, "amd64", amd64, 1)
	i := slices.IndexFunc(Platforms, func(p Platform) bool { return p.os == os && slices.Contains(p.archs, arch) })
	switch {
	case i < 0:
		return Platform{}, fmt.Errorf("the extension cannot be built for %s/%s", goos, goarch)
	case optimized:
		return Platforms[i], nil
	}
	return Platform{os, []string{arch}}, nil
}

// ParsePlatforms reads a list such as "windows,linux.arm64". In it, "all" is the usual platform of each system.
func ParsePlatforms(list string) (chosen []Platform, err error) {
	for name := range strings.SplitSeq(list, ",") {
		name = strings.ToLower(strings.TrimSpace(name))
		before := len(chosen)
		for i, p := range Platforms {
			usual := i == 0 || Platforms[i-1].os != p.os
			if name == p.String() || usual && (name == p.os || name == "all") {
				chosen = append(chosen, p)
			}
		}
		if len(chosen) == before {
			return nil, fmt.Errorf("there is no extension for %q: use all, none, or some of linux, windows, macos, "+
				"android, linux.arm64, windows.arm64 and android.x86_64", name)
		}
	}
	return chosen, nil
}
