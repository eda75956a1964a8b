package gdextension

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/overtime-server/overtime/cmd/overtime/internal/translate/csource"
)

// ErrNoCompiler says that Zig is missing, and how to get it.
var ErrNoCompiler = errors.New("building the extension for Godot needs the compiler zig in PATH (" + testedZig + "): " +
	"unpack that version from https://ziglang.org/download; a package manager may install a later one")

const testedZig = "Overtime is tested with Zig 0.15"

// FindCompiler returns ErrNoCompiler or nil.
func FindCompiler() error {
	if _, err := exec.LookPath("zig"); err != nil {
		return ErrNoCompiler
	}
	return nil
}

var (
	compileFlags = slices.Concat(csource.Flags,
		[]string{"-std=gnu11", "-w", "-fPIC", "-fvisibility=hidden", "-fno-stack-protector"})
	quickFlags     = []string{"-O0"}
	optimizedFlags = []string{"-O1"}
)

// Build returns the library for a platform. It uses all cores, at a low priority. It counts the files that it has
// compiled in done, up to Steps.
func (s *Source) Build(ctx context.Context, p Platform, optimized bool, done *atomic.Int32) ([]byte, error) {
	if err := FindCompiler(); err != nil {
		return nil, err
	}
	dir, err := os.MkdirTemp("", "overtime-extension-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	for name, content := range s.files {
		if err := os.WriteFile(filepath.Join(dir, name), content, 0o600); err != nil {
			return nil, err
		}
	}
	libraries := make([][]byte, len(p.archs))
	for i, arch := range p.archs {
		if libraries[i], err = s.buildIn(ctx, dir, p, arch, optimized, done); err != nil {
			return nil, err
		}
	}
	if len(libraries) > 1 {
		return universal(libraries), nil
	}
	return libraries[0], nil
}

// Steps returns the number of files that Build compiles for a platform.
func (s *Source) Steps(p Platform) int { return len(s.units()) * len(p.archs) }

// units returns the names of the files to compile.
func (s *Source) units() []string {
	names := slices.Sorted(maps.Keys(s.files))
	return slices.DeleteFunc(names, func(name string) bool { return filepath.Ext(name) != ".c" })
}

func (s *Source) buildIn(ctx context.Context, dir string, p Platform, arch string, optimized bool,
	done *atomic.Int32,
) ([]byte, error) {
	header := fmt.Appendf(nil, "#define GAME %q\n#define STAMP %q\n", identifier(s.game), s.stamp(arch, optimized))
	if err := os.WriteFile(filepath.Join(dir, "build.h"), header, 0o600); err != nil {
		return nil, err
	}
	arch = strings.Replace(arch, arm64, "aarch64", 1)
	system, library := systems[p.os], p.Library(s.game)
	link := append([]string{
		"build-lib", "-dynamic", "-OReleaseSmall", "-fstrip", "-fno-compiler-rt",
		"-target", arch + "-" + system.zigTarget,
		"--name", strings.TrimPrefix(strings.TrimSuffix(library, system.suffix), "lib"), "-femit-bin=" + library,
		"--cache-dir", "cache",
	}, system.link...)
	jobs, compiling := errgroup.WithContext(ctx)
	jobs.SetLimit(runtime.GOMAXPROCS(0))
	for _, name := range s.units() {
		level := quickFlags
		if optimized || name == "instance.c" { // which is small, and copies memory
			level = optimizedFlags
		}
		// Unlike "zig cc", this is one process, and fills no cache.
		args := []string{"clang", "-target", arch + "-" + system.clangTarget, "-c", name, "-o", name + ".o"}
		jobs.Go(func() error {
			defer done.Add(1)
			return zig(compiling, dir, slices.Concat(args, compileFlags, level))
		})
		link = append(link, name+".o")
	}
	if err := jobs.Wait(); err != nil {
		return nil, err
	}
	if err := zig(ctx, dir, link); err != nil {
		return nil, err
	}
	return os.ReadFile(filepath.Join(dir, library))
}

func zig(ctx context.Context, dir string, args []string) error {
	cmd := lowPriority(ctx, "zig", args)
	cmd.Dir, cmd.WaitDelay = dir, time.Second
	out, err := cmd.CombinedOutput()
	if err != nil && ctx.Err() == nil {
		return fmt.Errorf("zig %s: %w (%s)\n%.2000s", args[0], err, testedZig, out)
	}
	return ctx.Err()
}

// universal joins Mach-O files for several architectures.
func universal(libraries [][]byte) []byte {
	const magic, alignBits = 0xcafebabe, 14
	header, file := []uint32{magic, uint32(len(libraries))}, make([]byte, 1<<alignBits)
	for _, library := range libraries {
		file = append(file, make([]byte, -len(file)&(1<<alignBits-1))...)
		cpu, variant := binary.LittleEndian.Uint32(library[4:]), binary.LittleEndian.Uint32(library[8:])
		header = append(header, cpu, variant, uint32(len(file)), uint32(len(library)), alignBits)
		file = append(file, library...)
	}
	_, _ = binary.Encode(file, binary.BigEndian, header) // it fits
	return file
}
