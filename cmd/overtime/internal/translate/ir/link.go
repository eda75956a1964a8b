package ir

import (
	_ "embed"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/overtime-server/overtime/cmd/overtime/internal/translate/wasm"
)

var (
	//go:embed numeric.wat
	numericText string
	//go:embed runtime.wat
	runtimeText string
)

// fileCalls are the system calls for files and sockets, of which a module has none.
var fileCalls = strings.Fields(`fd_close fd_fdstat_get fd_fdstat_set_flags fd_fdstat_set_rights fd_filestat_get
	fd_filestat_set_size fd_pread fd_prestat_dir_name fd_prestat_get fd_pwrite fd_read fd_readdir fd_seek fd_sync
	path_create_directory path_filestat_get path_filestat_set_times path_link path_open path_readlink
	path_remove_directory path_rename path_symlink path_unlink_file sock_accept sock_shutdown`)

const badFile = 8 // WASI's EBADF

// linker joins a module and the runtime. The module's functions come first, then the numeric ones, then the rest.
type linker struct {
	*wasm.Module
	firstNumeric, firstRuntime int
	ownGlobals                 int            // the number of the module's globals
	added                      map[string]int // the runtime's functions
	firstInTable               int
	program                    *Program
}

// Build translates a module in the binary format. The error names an instruction or import that is not supported.
// Equal modules give equal programs.
func Build(binary []byte) (*Program, error) {
	m, err := wasm.Decode(binary)
	if err != nil {
		return nil, err
	}
	l := &linker{Module: m, ownGlobals: len(m.Globals), added: map[string]int{}}
	if err := l.addRuntime(); err != nil {
		return nil, err
	}
	p := &Program{Entry: l.added["enter"], Image: m.Image, Globals: make([]wasm.Type, len(m.Globals))}
	l.program = p
	for i, g := range m.Globals {
		p.Globals[l.global(i).N] = g.Type
	}
	l.buildTable()
	for i := range m.Funcs {
		f, err := l.function(i)
		if err != nil {
			return nil, fmt.Errorf("function %d: %w", i, err)
		}
		p.Funcs = append(p.Funcs, f)
	}
	return p, nil
}

func (l *linker) addRuntime() error {
	for _, name := range []string{"_initialize", "room", "exchange", "result"} {
		if l.Func(name) < 0 {
			return fmt.Errorf("the module does not export %s: update the Overtime that the game depends on", name)
		}
	}
	if l.Pages == 0 || len(l.Image) > l.Pages*wasm.PageSize || l.ownGlobals == 0 ||
		l.Globals[stackPointer].Type != wasm.I32 {
		return errors.New("the module lacks Go's memory or stack pointer")
	}
	var setGlobals strings.Builder
	for i, g := range l.Globals {
		l.Globals[i].Name = fmt.Sprint("g", i)
		if g.Initial != 0 {
			fmt.Fprintf(&setGlobals, "(global.set $g%d (i%d.const %d))", i, g.Type.Bits(), g.Initial)
		}
	}
	l.firstNumeric = len(l.Funcs)
	if err := l.Extend(numericText); err != nil {
		return err
	}
	l.firstRuntime = len(l.Funcs)
	err := l.Extend(strings.NewReplacer(
		"MAX_PAGES", strconv.Itoa(wasm.MaxPages), "FIRST_PAGES", strconv.Itoa(l.Pages), "MARGIN", strconv.Itoa(margin),
		"LOG_SIZE", strconv.Itoa(LogSize), "SET_GLOBALS", setGlobals.String(), "EXITED", fmt.Sprint(exited),
		"OUT_OF_BOUNDS", fmt.Sprint(outOfBounds), "OUT_OF_MEMORY", fmt.Sprint(outOfMemory),
		"BAD_CALL", fmt.Sprint(badCall), "BAD_REQUEST", fmt.Sprint(badRequest),
	).Replace(runtimeText))
	for i := l.firstNumeric; i < len(l.Funcs); i++ {
		l.added[l.Funcs[i].Name] = i
	}
	if GlobalOffset(len(l.Globals)) > LogOffset {
		return fmt.Errorf("%d globals are too many", l.ownGlobals)
	}
	return err
}

// buildTable leaves out the empty start of the module's table, and fills its other gaps with a function that traps.
func (l *linker) buildTable() {
	l.firstInTable = max(0, slices.IndexFunc(l.Table, func(f int) bool { return f >= 0 }))
	for _, f := range append(l.Table[l.firstInTable:], -1) {
		if f < 0 || !l.Funcs[f].Equal(goSignature) {
			f = l.added["bad_call"]
		}
		l.program.Table = append(l.program.Table, f)
	}
}

// global returns a global of the module. In the program, those of the runtime come first.
func (l *linker) global(i int) *Expr {
	return &Expr{Kind: Global, Type: l.Globals[i].Type, N: (i + len(l.Globals) - l.ownGlobals) % len(l.Globals)}
}

func (l *linker) named(global string) *Expr { return l.global(l.Global(global)) }

func (l *linker) isPure(function int) bool {
	return function >= l.firstNumeric && function < l.firstRuntime
}

func (l *linker) function(i int) (*Func, error) {
	source := &l.Funcs[i]
	f := &Func{Signature: source.Signature, Pure: l.isPure(i), Vars: slices.Concat(source.Params, source.Locals)}
	if source.Code != nil {
		return f, lower(l, i, f)
	}
	name, isWASI := strings.CutPrefix(source.Name, "wasi_snapshot_preview1.")
	implementation, found := l.added["wasi."+name]
	switch {
	case i >= l.firstRuntime:
		f.Host = strings.TrimPrefix(name, "host.")
	case isWASI && found && l.Funcs[implementation].Equal(f.Signature):
		return l.function(implementation)
	case isWASI && slices.Contains(fileCalls, name) && f.Result == wasm.I32:
		f.Body = []Stmt{{Kind: Return, X: i32(badFile)}}
	default:
		return nil, fmt.Errorf("the import %s is not supported", source.Name)
	}
	return f, nil
}
