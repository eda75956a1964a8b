package main

import (
	"errors"
	"fmt"
	"go/types"
	"slices"
	"strings"

	"golang.org/x/tools/go/packages"
)

// layouts notes the layout of each type that game logic imports and can keep in its state. Saved states and their
// hashes follow the names, order, types and tags of all fields, also unexported ones, so any change breaks stored
// matches and recordings.
func (p promises) layouts(root string) error {
	cfg := &packages.Config{Dir: root, Mode: packages.NeedName | packages.NeedTypes}
	list, err := packages.Load(cfg, "./game", "./game/structs")
	if err != nil {
		return err
	}
	if packages.PrintErrors(list) > 0 {
		return errors.New("the packages for game logic do not compile")
	}
	for _, pkg := range list {
		p.layoutsOf(pkg.Types)
	}
	return nil
}

func (p promises) layoutsOf(pkg *types.Package) {
	for _, name := range pkg.Scope().Names() {
		o, ok := pkg.Scope().Lookup(name).(*types.TypeName)
		if !ok || !o.Exported() || isHandle(o.Type()) {
			continue
		}
		if text, ok := layout(o.Type(), nil); ok {
			p.add("stored layout of "+pkg.Name()+"."+name, "is", text)
		}
	}
}

// isHandle reports whether a type is a struct without exported fields, such as game.Rows, which the server owns.
func isHandle(t types.Type) bool {
	s, ok := t.Underlying().(*types.Struct)
	return ok && !slices.ContainsFunc(slices.Collect(s.Fields()), (*types.Var).Exported)
}

// layout describes a type down to its basic types. ok is false if it has a part that cannot be saved, such as a
// function. outer has the types that contain it.
func layout(t types.Type, outer []types.Type) (text string, ok bool) {
	if i := slices.Index(outer, t); i >= 0 {
		return fmt.Sprint("^", i), true
	}
	ok = true
	part := func(inner types.Type) string {
		text, storable := layout(inner, append(outer, t))
		ok = ok && storable
		return text
	}
	switch t := t.Underlying().(type) {
	case *types.Basic:
		text = types.Typ[t.Kind()].Name()
	case *types.Pointer:
		text = "*" + part(t.Elem())
	case *types.Slice:
		text = "[]" + part(t.Elem())
	case *types.Array:
		text = fmt.Sprintf("[%d]%s", t.Len(), part(t.Elem()))
	case *types.Map:
		text = "map[" + part(t.Key()) + "]" + part(t.Elem())
	case *types.Struct:
		var fields []string
		for i := range t.NumFields() {
			fields = append(fields, strings.TrimSpace(t.Field(i).Name()+" "+part(t.Field(i).Type())+" "+t.Tag(i)))
		}
		text = "{" + strings.Join(fields, "; ") + "}"
	default:
		ok = false
	}
	return text, ok
}
