package main

import (
	"errors"
	"fmt"
	"go/constant"
	"go/format"
	"go/token"
	"go/types"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/tools/go/packages"
	"golang.org/x/tools/txtar"
)

const module = "github.com/overtime-server/overtime"

// goBreaks compares the exported Go API with that of the declarations in a file made by writeGo. Each break is a line of apidiff.
func goBreaks(root, released string) (breaks []string, err error) {
	dir, err := os.MkdirTemp("", "api")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	before, err := txtar.ParseFile(released)
	if err != nil {
		return nil, err
	}
	now, err := goDeclarations(root)
	if err != nil {
		return nil, err
	}
	beforeDir, nowDir := filepath.Join(dir, "released"), filepath.Join(dir, "now")
	if err := errors.Join(writeModule(root, beforeDir, before), writeModule(root, nowDir, now)); err != nil {
		return nil, err
	}
	old := filepath.Join(dir, "released.export")
	if _, err := apidiff(beforeDir, "-w", old, module); err != nil {
		return nil, err
	}
	out, err := apidiff(nowDir, "-incompatible", old, module)
	for line := range strings.Lines(out) {
		if text, ok := strings.CutPrefix(strings.TrimSpace(line), "- "); ok {
			breaks = append(breaks, "go "+text)
		}
	}
	return breaks, err
}

// writeModule makes a folder with declarations, and with the dependencies of the module in root.
func writeModule(root, dir string, a *txtar.Archive) error {
	files := slices.Clone(a.Files)
	for _, name := range []string{"go.mod", "go.sum"} { // what the API takes from other modules is compared by name
		data, err := os.ReadFile(filepath.Join(root, name))
		if err != nil {
			return err
		}
		files = append(files, txtar.File{Name: name, Data: data})
	}
	for _, f := range files {
		to := filepath.Join(dir, f.Name)
		if err := errors.Join(os.MkdirAll(filepath.Dir(to), 0o755), os.WriteFile(to, f.Data, 0o644)); err != nil {
			return err
		}
	}
	return nil
}

func apidiff(dir string, args ...string) (string, error) {
	tool, err := filepath.Abs("../bin/apidiff")
	if err != nil {
		return "", err
	}
	cmd := exec.Command(tool, append([]string{"-m"}, args...)...)
	cmd.Dir = dir
	out, err := cmd.Output()
	if exit := new(exec.ExitError); errors.As(err, &exit) {
		err = fmt.Errorf("apidiff: %w: %s", err, exit.Stderr)
	}
	return string(out), err
}

// writeGo replaces the last release's goDeclarations in a file by the module's.
func writeGo(root, file string) error {
	a, err := goDeclarations(root)
	if err != nil {
		return err
	}
	return os.WriteFile(file, txtar.Format(a), 0o644)
}

// goDeclarations returns what the manual promises of the module, and the types that those declarations name. It leaves
// out comments, bodies and unexported fields.
func goDeclarations(root string) (*txtar.Archive, error) {
	listed, err := listedGoNames(filepath.Join(root, manualIndex))
	if err != nil {
		return nil, err
	}
	list, err := load(root, slices.Sorted(maps.Keys(listed)))
	if err != nil {
		return nil, err
	}
	d := &declarations{added: map[string]bool{}, printers: map[string]*printer{}}
	for _, pkg := range list {
		if len(pkg.Errors) > 0 {
			return nil, pkg.Errors[0]
		}
		names := listed[pkg.PkgPath]
		if names == nil {
			names = slices.DeleteFunc(pkg.Types.Scope().Names(), func(name string) bool { return !token.IsExported(name) })
		}
		for _, name := range names {
			o := pkg.Types.Scope().Lookup(name)
			if o == nil {
				return nil, fmt.Errorf("%s lists %s.%s, which does not exist", manualIndex, pkg.PkgPath, name)
			}
			d.add(o)
		}
	}
	return d.archive()
}

// wasmOnly is the package that has its API only in WebAssembly.
const wasmOnly = module + "/game/page"

func load(root string, paths []string) ([]*packages.Package, error) {
	mode := packages.NeedName | packages.NeedTypes | packages.NeedImports | packages.NeedDeps
	cfg := &packages.Config{Dir: root, Mode: mode}
	native := slices.DeleteFunc(slices.Clone(paths), func(path string) bool { return path == wasmOnly })
	list, err := packages.Load(cfg, native...)
	if err != nil || len(native) == len(paths) {
		return list, err
	}
	cfg.Env = append(os.Environ(), "GOOS=wasip1", "GOARCH=wasm")
	wasm, err := packages.Load(cfg, wasmOnly)
	return append(list, wasm...), err
}

// declarations are the promised objects of all packages.
type declarations struct {
	objects  []types.Object
	added    map[string]bool     // by import path and name
	printers map[string]*printer // by import path
}

// add promises an object of the module. A type comes with its constants.
func (d *declarations) add(o types.Object) {
	if o.Pkg() == nil || !strings.HasPrefix(o.Pkg().Path(), module) || d.added[o.Pkg().Path()+"."+o.Name()] {
		return
	}
	d.added[o.Pkg().Path()+"."+o.Name()] = true
	d.objects = append(d.objects, o)
	for _, name := range o.Pkg().Scope().Names() {
		if c, ok := o.Pkg().Scope().Lookup(name).(*types.Const); ok && c.Exported() && isTypeOf(o, c) {
			d.add(c)
		}
	}
}

func isTypeOf(o types.Object, c *types.Const) bool {
	n, named := c.Type().(*types.Named)
	return named && n.Obj() == o
}

// archive has a file for each package.
func (d *declarations) archive() (*txtar.Archive, error) {
	for i := 0; i < len(d.objects); i++ { // it grows meanwhile
		o := d.objects[i]
		if d.printers[o.Pkg().Path()] == nil {
			d.printers[o.Pkg().Path()] = &printer{pkg: o.Pkg(), imports: map[string]string{}, all: d}
		}
		d.printers[o.Pkg().Path()].object(o)
	}
	var a txtar.Archive
	for _, path := range slices.Sorted(maps.Keys(d.printers)) {
		p := d.printers[path]
		head := "package " + p.pkg.Name() + "\n"
		for _, name := range slices.Sorted(maps.Keys(p.imports)) {
			head += fmt.Sprintf("import %s %q\n", name, p.imports[name])
		}
		data, err := format.Source([]byte(head + p.String()))
		if err != nil {
			return nil, fmt.Errorf("%s: %w", path, err)
		}
		name := strings.TrimPrefix(path, module+"/") + "/" + p.pkg.Name() + ".go"
		a.Files = append(a.Files, txtar.File{Name: name, Data: data})
	}
	return &a, nil
}

// printer writes the declarations of one package.
type printer struct {
	strings.Builder
	pkg     *types.Package
	imports map[string]string // path by name
	all     *declarations
}

// name qualifies what is from other packages.
func (p *printer) name(other *types.Package) string {
	if other.Path() == p.pkg.Path() {
		return ""
	}
	name := other.Name()
	for n := 2; p.imports[name] != "" && p.imports[name] != other.Path(); n++ {
		name = other.Name() + strconv.Itoa(n)
	}
	p.imports[name] = other.Path()
	return name
}

// text writes a type, and remembers what it needs.
func (p *printer) text(t types.Type) string {
	p.need(t, map[types.Type]bool{})
	return types.TypeString(t, p.name)
}

// need promises the types that a type is made from.
func (p *printer) need(t types.Type, seen map[types.Type]bool) {
	if t == nil || seen[t] {
		return
	}
	seen[t] = true
	switch t := t.(type) {
	case *types.Alias:
		p.all.add(t.Obj())
	case *types.Named:
		p.all.add(t.Obj())
		for a := range t.TypeArgs().Types() {
			p.need(a, seen)
		}
	case interface{ Elem() types.Type }: // pointers, slices, arrays, channels, maps
		p.need(t.Elem(), seen)
		if m, ok := t.(*types.Map); ok {
			p.need(m.Key(), seen)
		}
	case *types.Signature:
		p.need(t.Params(), seen)
		p.need(t.Results(), seen)
	case *types.Tuple:
		for v := range t.Variables() {
			p.need(v.Type(), seen)
		}
	case *types.Struct:
		for f := range t.Fields() {
			p.need(f.Type(), seen)
		}
	case *types.Interface:
		for m := range t.ExplicitMethods() {
			p.need(m.Type(), seen)
		}
		for e := range t.EmbeddedTypes() {
			p.need(e, seen)
		}
	}
}

func (p *printer) object(o types.Object) {
	switch o := o.(type) {
	case *types.Const:
		kind := ""
		if b, ok := o.Type().(*types.Basic); !ok || b.Info()&types.IsUntyped == 0 {
			kind = p.text(o.Type())
		}
		fmt.Fprintf(p, "const %s %s = %s\n", o.Name(), kind, value(o))
	case *types.Var:
		fmt.Fprintf(p, "var %s %s\n", o.Name(), p.text(o.Type()))
	case *types.Func:
		p.function("", o)
	case *types.TypeName:
		p.typeName(o)
	}
}

func (p *printer) function(receiver string, f *types.Func) {
	fmt.Fprintf(p, "func %s %s%s { panic(0) }\n", receiver, f.Name(), strings.TrimPrefix(p.text(f.Type()), "func"))
}

func (p *printer) typeName(o *types.TypeName) {
	if a, ok := o.Type().(*types.Alias); ok {
		fmt.Fprintf(p, "type %s = %s\n", o.Name(), p.text(a.Rhs()))
		return
	}
	n := types.Unalias(o.Type()).(*types.Named)
	params := ""
	for t := range n.TypeParams().TypeParams() {
		params += t.Obj().Name() + " " + p.text(t.Constraint()) + ","
	}
	if params != "" {
		params = "[" + params + "]"
	}
	if strings.Contains(p.pkg.Path(), "/internal/") { // no program can name it, and apidiff skips its package
		fmt.Fprintf(p, "type %s%s int\n", o.Name(), params)
		return
	}
	fmt.Fprintf(p, "type %s%s %s\n", o.Name(), params, p.underlying(n.Underlying()))
	for m := range n.Methods() {
		if m.Exported() {
			p.function("("+p.text(m.Signature().Recv().Type())+")", m)
		}
	}
}

// underlying writes a type. Unexported fields of a struct become one, which can be compared if they can.
func (p *printer) underlying(t types.Type) string {
	s, ok := t.(*types.Struct)
	if !ok {
		return p.text(t)
	}
	var b strings.Builder
	rest := ""
	for f := range s.Fields() {
		switch {
		case f.Embedded():
			fmt.Fprintf(&b, "%s\n", p.text(f.Type()))
		case f.Exported():
			fmt.Fprintf(&b, "%s %s\n", f.Name(), p.text(f.Type()))
		case !types.Comparable(f.Type()):
			rest = "_ []int\n"
		case rest == "":
			rest = "_ int\n"
		}
	}
	return "struct {\n" + b.String() + rest + "}"
}

// value writes a constant such that its type stays the same without being named.
func value(c *types.Const) string {
	v := c.Val()
	if b, ok := c.Type().(*types.Basic); ok && b.Kind() == types.UntypedRune {
		n, _ := constant.Int64Val(v)
		return strconv.QuoteRune(rune(n))
	}
	if t, ok := c.Type().Underlying().(*types.Basic); ok && t.Info()&types.IsFloat != 0 {
		if num, denom := constant.Num(v), constant.Denom(v); num.Kind() == constant.Int {
			return fmt.Sprintf("%s.0 / %s", num.ExactString(), denom.ExactString())
		}
	}
	return v.ExactString()
}
