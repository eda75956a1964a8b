package gdextension

import (
	"bytes"
	"debug/elf"
	"debug/macho"
	"debug/pe"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"testing"

	"github.com/overtime-server/overtime/cmd/overtime/internal/translate/ir"
	"github.com/overtime-server/overtime/cmd/overtime/internal/translate/wasmtest"
)

func TestParsePlatforms(t *testing.T) {
	for list, want := range map[string]string{
		"all":                  "[linux.x86_64 windows.x86_64 macos android.arm64]",
		"Android, linux.arm64": "[android.arm64 linux.arm64]",
		"ios":                  "[]", "linux,": "[]",
	} {
		if got, err := ParsePlatforms(list); fmt.Sprint(got) != want || (err == nil) != (got != nil) {
			t.Errorf("%q: got %v and %v, want %s", list, got, err, want)
		}
	}
}

func TestOptimizedBuildOnAMacIsUniversal(t *testing.T) {
	for optimized, want := range map[bool][]string{false: {arm64}, true: {amd64, arm64}} {
		if p, err := platformOf("darwin", "arm64", optimized); err != nil || !slices.Equal(p.archs, want) {
			t.Errorf("optimized %v: got %v and %v, want %v", optimized, p.archs, err, want)
		}
	}
}

func TestNoCompiler(t *testing.T) {
	t.Setenv("PATH", t.TempDir())
	if _, err := new(Source).Build(t.Context(), Platforms[0], false, nil); !errors.Is(err, ErrNoCompiler) {
		t.Errorf("got %v", err)
	}
}

func TestEveryPlatformLinks(t *testing.T) {
	if testing.Short() || FindCompiler() != nil {
		t.Skip("needs zig, and some seconds")
	}
	module, err := wasmtest.Probe()
	must(t, err)
	program, err := ir.Build(module)
	must(t, err)
	source, err := NewSource("my-game", program)
	must(t, err)
	for _, p := range Platforms {
		t.Run(p.String(), func(t *testing.T) {
			var done atomic.Int32
			library, err := source.Build(t.Context(), p, false, &done)
			must(t, err)
			if int(done.Load()) != source.Steps(p) {
				t.Errorf("%d of %d steps are done", done.Load(), source.Steps(p))
			}
			if !source.Matches(library, p, false) || source.Matches(library, p, true) {
				t.Error("the stamp is wrong")
			}
			switch file := bytes.NewReader(library); p.os {
			case "macos":
				checkMachO(t, file)
			case "windows":
				f, err := pe.NewFile(file)
				must(t, err)
				imports, _ := f.ImportedSymbols()
				if imports != nil || !bytes.Contains(library, []byte("overtime_rules")) {
					t.Errorf("it imports %q, or lacks its entry", imports)
				}
			default:
				checkELF(t, file)
			}
		})
	}
}

func checkMachO(t *testing.T, file *bytes.Reader) {
	f, err := macho.NewFatFile(file)
	must(t, err)
	for i, cpu := range []macho.Cpu{macho.CpuAmd64, macho.CpuArm64} {
		a := f.Arches[i]
		imports, _ := a.ImportedLibraries()
		if a.File.Cpu != cpu || fmt.Sprint(imports) != "[/usr/lib/libSystem.B.dylib]" { // which the loader demands
			t.Errorf("part %d is for %v, and imports %q", i, a.File.Cpu, imports)
		}
	}
}

func checkELF(t *testing.T, file *bytes.Reader) {
	f, err := elf.NewFile(file)
	must(t, err)
	symbols, _ := f.DynamicSymbols()
	if len(symbols) != 2 ||
		!slices.ContainsFunc(symbols, func(s elf.Symbol) bool { return s.Name == "overtime_rules" }) {
		t.Errorf("want only the entry and the stamp, got %v", symbols)
	}
	for _, segment := range f.Progs {
		if segment.Type == elf.PT_LOAD && segment.Align < 16<<10 {
			t.Errorf("a segment is aligned to %d bytes", segment.Align)
		}
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
