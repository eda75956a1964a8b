package main

import (
	"bytes"
	"errors"
	"fmt"
	"go/constant"
	"go/format"
	"go/types"
	"maps"
	"os"
	"os/exec"
	"path"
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
	now, err := goDeclarations(root, before)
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
	released, err := txtar.ParseFile(file)
	if err != nil {
		return err
	}
	a, err := goDeclarations(root, released)
	if err != nil {
		return err
	}
	return os.WriteFile(file, txtar.Format(a), 0o644)
}

// goDeclarations returns all that the module exports, without comments, bodies and unexported fields. So that it
// compiles, it includes the internal packages whose types those declarations name. A type that has moved to an internal
// package stands where the released declarations have it; see movedTypes.
func goDeclarations(root string, released *txtar.Archive) (*txtar.Archive, error) {
	cfg := &packages.Config{Dir: root, Mode: packages.NeedName | packages.NeedTypes | packages.NeedImports | packages.NeedDeps}
	list, err := packages.Load(cfg, "./...")
	if err != nil {
		return nil, err
	}
	var a txtar.Archive
	var internal []txtar.File
	for _, p := range list {
		if len(p.Errors) > 0 {
			return nil, p.Errors[0]
		}
		path := strings.TrimPrefix(p.PkgPath, module+"/")
		if p.Name == "main" {
			continue
		}
		file := txtar.File{Name: path + "/" + p.Name + ".go"}
		file.Data, err = declarations(p.Types, movedTypes(p.Types, file.Name, released))
		if err != nil {
			return nil, fmt.Errorf("%s: %w", path, err)
		}
		if isInternal(file) {
			internal = append(internal, file)
		} else {
			a.Files = append(a.Files, file)
		}
	}
	for i := 0; i < len(a.Files); i++ { // it grows meanwhile
		internal = slices.DeleteFunc(internal, func(f txtar.File) bool {
			imported := bytes.Contains(a.Files[i].Data, []byte(strconv.Quote(module+"/"+path.Dir(f.Name))))
			if imported {
				a.Files = append(a.Files, f)
			}
			return imported
		})
	}
	return &a, nil
}

func isInternal(f txtar.File) bool { return strings.Contains("/"+f.Name, "/internal/") }

// movedTypes returns the aliases of a package for which a released file defines a type, if they stand for an internal
// type of the same name. Programs cannot name that, so to them nothing has changed, but apidiff would see another type.
// A new alias counts too if its package has such a type, because printer.name no longer qualifies that package.
func movedTypes(pkg *types.Package, file string, released *txtar.Archive) map[string]*types.Named {
	i := slices.IndexFunc(released.Files, func(f txtar.File) bool { return f.Name == file })
	if i < 0 || isInternal(released.Files[i]) {
		return nil
	}
	has := func(text string) bool { return bytes.Contains(released.Files[i].Data, []byte(text)) }
	moved, from := map[string]*types.Named{}, map[*types.Package]bool{}
	for _, name := range pkg.Scope().Names() {
		o, isType := pkg.Scope().Lookup(name).(*types.TypeName)
		if !isType || !o.IsAlias() || has("\ntype "+name+" =") {
			continue
		}
		n, named := types.Unalias(o.Type()).(*types.Named)
		if named && n.Obj().Name() == name && n.Obj().Pkg() != nil &&
			strings.Contains(n.Obj().Pkg().Path(), "/internal/") {
			moved[name] = n
			from[n.Obj().Pkg()] = from[n.Obj().Pkg()] || has("\ntype "+name+" ")
		}
	}
	maps.DeleteFunc(moved, func(_ string, n *types.Named) bool { return !from[n.Obj().Pkg()] })
	return moved
}

// printer writes the declarations of one package.
type printer struct {
	strings.Builder
	pkg     *types.Package
	imports map[string]string       // path by name
	hidden  []*types.TypeName       // unexported types that exported ones need
	moved   map[string]*types.Named // see movedTypes
}

func declarations(pkg *types.Package, moved map[string]*types.Named) ([]byte, error) {
	p := &printer{pkg: pkg, imports: map[string]string{}, moved: moved}
	for _, name := range pkg.Scope().Names() {
		if o := pkg.Scope().Lookup(name); o.Exported() {
			p.object(o)
		}
	}
	for i := 0; i < len(p.hidden); i++ { // it grows meanwhile
		p.object(p.hidden[i])
	}
	head := "package " + pkg.Name() + "\n"
	for _, name := range slices.Sorted(func(yield func(string) bool) {
		for name := range p.imports {
			if !yield(name) {
				return
			}
		}
	}) {
		head += fmt.Sprintf("import %s %q\n", name, p.imports[name])
	}
	return format.Source([]byte(head + p.String()))
}

// name qualifies what is from other packages. All that a moved type names in its package must have moved with it.
func (p *printer) name(other *types.Package) string {
	if other == p.pkg {
		return ""
	}
	for _, n := range p.moved {
		if n.Obj().Pkg() == other {
			return ""
		}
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

// need finds the unexported types of the package that a type is made from.
func (p *printer) need(t types.Type, seen map[types.Type]bool) {
	if t == nil || seen[t] {
		return
	}
	seen[t] = true
	also := func(o *types.TypeName) {
		if o.Pkg() == p.pkg && !o.Exported() && !slices.Contains(p.hidden, o) && o.Parent() == p.pkg.Scope() {
			p.hidden = append(p.hidden, o)
		}
	}
	switch t := t.(type) {
	case *types.Alias:
		also(t.Obj())
	case *types.Named:
		also(t.Obj())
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
	if a, ok := o.Type().(*types.Alias); ok && p.moved[o.Name()] == nil {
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
