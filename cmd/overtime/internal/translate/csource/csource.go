// Package csource writes a program as C for Clang or GCC, on little-endian machines. It needs no C library.
package csource

import (
	"bytes"
	_ "embed"
	"fmt"
	"strings"

	"github.com/overtime-server/overtime/cmd/overtime/internal/translate/ir"
)

// Flags are the compiler flags that the meaning of the source depends on.
var Flags = []string{
	"-ffreestanding", "-fno-strict-aliasing", "-ffp-contract=off", "-fno-math-errno",
	"-fno-optimize-sibling-calls", // or endless recursion would become an endless loop, and not trap
}

var (
	//go:embed c/rules.h
	rulesHeader []byte
	//go:embed c/types.h
	typesHeader []byte
	//go:embed c/instance.c
	instanceSource []byte
)

// partSize is the size in bytes from which functions go into the next file, so that all cores can compile.
const partSize = 400 << 10

const include = "#include \"program.h\"\n"

// Files returns the source by file name. The file rules.h declares what a host calls, and what it has to define.
func Files(p *ir.Program) (map[string][]byte, error) {
	files := map[string][]byte{"rules.h": rulesHeader, "types.h": typesHeader, "instance.c": instanceSource}
	header, part, parts := &writer{Program: p}, &writer{Program: p}, 0
	header.declarations()
	for i, f := range p.Funcs {
		if f.Pure {
			header.function(i)
		} else if f.Host == "" {
			part.function(i)
		}
		if part.Len() >= partSize || i == len(p.Funcs)-1 {
			files[fmt.Sprintf("code%d.c", parts)] = append([]byte(include), part.Bytes()...)
			part.Reset()
			parts++
		}
	}
	if part.err != nil {
		return nil, part.err
	}
	files["program.h"], files["data.c"] = header.Bytes(), data(p)
	return files, header.err
}

func (w *writer) declarations() {
	w.printf("#include \"types.h\"\nstruct Rules {\nu8 *memory;\n")
	for i, t := range w.Globals {
		w.printf("%s g%d;\n", typeNames[t], i)
	}
	w.printf("char log[%d];\n};\n#define enter F%d\n", ir.LogSize, w.Entry)
	for i := range w.Funcs {
		w.printf("%s;\n", w.head(i))
	}
}

func data(p *ir.Program) []byte {
	b := bytes.NewBufferString(include)
	fmt.Fprintf(b, "const char *const traps[] = {\"%s\"};\n", strings.Join(ir.Traps[:], `", "`))
	b.WriteString("u32 (*const table[])(Rules *, u32) = {\n")
	for _, f := range p.Table {
		fmt.Fprintf(b, "F%d,\n", f)
	}
	fmt.Fprintf(b, "};\nconst u32 image_size = %d;\nconst char image[] = \"", len(p.Image))
	for i, c := range p.Image {
		if i%1024 == 0 {
			b.WriteString("\"\n\"")
		}
		b.Write([]byte{'\\', '0' + c>>6, '0' + c>>3&7, '0' + c&7})
	}
	b.WriteString("\";\n")
	return b.Bytes()
}
