package ir_test

import (
	"bytes"
	"math/rand/v2"
	"reflect"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/cmd/overtime/internal/translate/cil"
	"github.com/overtime-server/overtime/cmd/overtime/internal/translate/csource"
	"github.com/overtime-server/overtime/cmd/overtime/internal/translate/ir"
	"github.com/overtime-server/overtime/cmd/overtime/internal/translate/wasmtest"
)

// .ci/engines-rules runs the translations. These tests need no compiler.

func translate(module []byte) (map[string][]byte, error) {
	p, err := ir.Build(module)
	if err != nil {
		return nil, err
	}
	files, err := csource.Files(p)
	if err == nil {
		files["library"], err = cil.Library(p, "Test")
	}
	return files, err
}

func module(t *testing.T, text string) []byte {
	t.Helper()
	m, err := wasmtest.Module(text)
	if err != nil {
		t.Fatal(err)
	}
	return m
}

func TestEveryInstructionTranslatesTheSameTwice(t *testing.T) {
	probe, err := wasmtest.Probe()
	if err != nil {
		t.Fatal(err)
	}
	first, err := translate(probe)
	if err != nil {
		t.Fatal(err)
	}
	if second, _ := translate(probe); !reflect.DeepEqual(first, second) {
		t.Error("the translations differ")
	}
}

func TestErrorsNameTheCause(t *testing.T) {
	patched := func(from, to string) []byte {
		return bytes.Replace(module(t, `(func $f (nop) (nop) (nop))`), []byte(from), []byte(to), 1)
	}
	for want, m := range map[string][]byte{
		"not a WebAssembly module":                 []byte("MZ"),
		"opcode 0xfd 0x6e":                         patched("\x01\x01\x01\x0b", "\xfd\x6e\x01\x0b"),
		"import wasi_snapshot_preview1.proc_fork":  patched("proc_exit", "proc_fork"),
		"import wasi_snapshot_preview2.clock_time": patched("preview1", "preview2"),
		"does not export exchange":                 patched("exchange", "exchangf"),
		"index 6 is out of range":                  patched("\x01\x01\x01\x0b", "\x23\x06\x1a\x0b"), // the runtime's
		"instruction i32.trunc_f64_s":              module(t, `(func $f (drop (i32.trunc_f64_s 1)))`),
		"wrong type":                               module(t, `(func $f (drop (i32.load (i64.const 1))))`),
	} {
		if _, err := translate(m); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want an error with %q", err, want)
		}
	}
}

func TestDamagedModulesDoNotPanic(t *testing.T) {
	whole, random, refused := module(t, ""), rand.New(rand.NewPCG(1, 2)), 0
	for i := range whole {
		if _, err := translate(whole[:i]); err == nil {
			t.Errorf("the first %d bytes were accepted", i)
		}
		damaged := bytes.Clone(whole)
		damaged[i] = byte(random.Uint32())
		if _, err := translate(damaged); err != nil {
			refused++
		}
	}
	if refused < len(whole)/2 {
		t.Errorf("only %d of %d were refused", refused, len(whole))
	}
}

func TestOnlyRedundantChecksAreLeftOut(t *testing.T) {
	for code, want := range map[string]int{
		`(i32.store $p 0) (i32.store offset=8 $p 0) (call $f 0) (i32.store $p 0)`: 1,
		`(i32.store 8 0) (i32.store $sp 0)`:                                       0,
		`(i32.store 0x40000 0)`:                                                   1,
		`(i32.store offset=65536 $p 0)`:                                           2,
		`(if $p (i32.store $p 0)) (i32.store $p 0)`:                               2,
		`(i32.store $p 0) (loop (local.set $p (i32.load $p)) (br 0))`:             2,
	} {
		p, err := ir.Build(module(t, `(func $f (param $p i32) `+code+`) (func $next (param $p i32) (result i32) 0)`))
		if err != nil {
			t.Fatal(err)
		}
		checks, next := 0, p.Table[len(p.Table)-2]
		for _, s := range p.Funcs[next-1].Body {
			if s.Kind == ir.JumpIf && s.X.Is("ge_u") {
				checks++
			}
		}
		if checks != want {
			t.Errorf("%s has %d checks, want %d", code, checks, want)
		}
	}
}
