package main

import (
	"cmp"
	"errors"
	"fmt"
	"go/ast"
	"go/constant"
	"go/types"
	"reflect"
	"slices"
	"strings"

	"golang.org/x/tools/go/packages"
)

// declare is the function that gives a call between nodes its name and its types.
const declare = module + "/cluster/internal/nodes/peers.Declare"

// calls notes each call between nodes, with the JSON of its request and its response:
//
//	call reserve takes.leaving[] | is string
//
// The names of Go types and fields are not noted, since they do not travel.
func (p promises) calls(root string) error {
	mode := packages.NeedName | packages.NeedTypes | packages.NeedSyntax | packages.NeedTypesInfo
	list, err := packages.Load(&packages.Config{Dir: root, Mode: mode}, "./cluster/...")
	if err != nil {
		return err
	}
	if packages.PrintErrors(list) > 0 {
		return errors.New("the packages of a node do not compile")
	}
	for _, pkg := range list {
		for _, file := range pkg.Syntax {
			if err := p.callsIn(file, pkg.TypesInfo); err != nil {
				return fmt.Errorf("%s: %w", pkg.Fset.File(file.Pos()).Name(), err)
			}
		}
	}
	return nil
}

func (p promises) callsIn(file *ast.File, info *types.Info) error {
	for node := range ast.Preorder(file) {
		call, ok := node.(*ast.CallExpr)
		if !ok {
			continue
		}
		args := declaredTypes(call, info)
		if args == nil {
			continue
		}
		value := info.Types[call.Args[0]].Value
		if value == nil {
			return fmt.Errorf("the name of a call must be a constant, not %s", types.ExprString(call.Args[0]))
		}
		name := "call " + constant.StringVal(value)
		if _, taken := p[name+" takes"]; taken {
			return fmt.Errorf("%s is declared twice; let its callers and its handler share one declaration", name)
		}
		p.jsonOf(name+" takes", args.At(0), nil)
		p.jsonOf(name+" answers", args.At(1), nil)
	}
	return nil
}

// declaredTypes returns the type arguments of a call of declare, and nil for any other call.
func declaredTypes(call *ast.CallExpr, info *types.Info) *types.TypeList {
	generic, ok := call.Fun.(*ast.IndexListExpr)
	if !ok {
		return nil
	}
	id, _ := generic.X.(*ast.Ident)
	if qualified, ok := generic.X.(*ast.SelectorExpr); ok {
		id = qualified.Sel
	}
	if f, ok := info.Uses[id].(*types.Func); !ok || f.FullName() != declare {
		return nil
	}
	return info.Instances[id].TypeArgs
}

// jsonOf notes how a type and all its parts travel. outer has the types that contain it.
func (p promises) jsonOf(path string, t types.Type, outer []types.Type) {
	var is string
	for {
		pointer, ok := t.Underlying().(*types.Pointer)
		if !ok {
			break
		}
		is += "*"
		t = pointer.Elem()
	}
	if i := slices.IndexFunc(outer, func(o types.Type) bool { return types.Identical(o, t) }); i >= 0 {
		p.add(path, "is", fmt.Sprint(is, "^", i))
		return
	}
	outer = append(outer, t)
	switch u := t.Underlying().(type) {
	case *types.Basic:
		is += types.Typ[u.Kind()].Name()
	case *types.Slice:
		if types.Identical(u.Elem(), types.Typ[types.Byte]) {
			is += "bytes"
			break
		}
		is += "list"
		p.jsonOf(path+"[]", u.Elem(), outer)
	case *types.Array:
		is += fmt.Sprint("list of ", u.Len())
		p.jsonOf(path+"[]", u.Elem(), outer)
	case *types.Map:
		is += "map"
		p.jsonOf(path+"[key]", u.Key(), outer)
		p.jsonOf(path+"[]", u.Elem(), outer)
	case *types.Struct:
		is += "object"
		for _, f := range jsonFields(u) {
			p.jsonOf(path+"."+f.name, f.Type(), outer)
			if f.quoted {
				p[path+"."+f.name]["is"] += " in a string"
			}
		}
	default:
		is += u.String()
	}
	p.add(path, "is", is+ownEncoding(t))
}

// ownEncoding names the method by which a type encodes itself, if it has one. What that writes is beyond this check.
func ownEncoding(t types.Type) string {
	for _, name := range []string{"MarshalJSON", "MarshalText"} {
		if types.NewMethodSet(types.NewPointer(t)).Lookup(nil, name) != nil {
			return " by " + name
		}
	}
	return ""
}

// jsonField is a field of a struct, or of a struct that it embeds.
type jsonField struct {
	*types.Var
	name   string
	quoted bool // it has the option "string"
	rank   int  // of the fields with one name, only the lowest travels, and none if two are the lowest
}

// jsonFields returns the fields that encoding/json writes.
func jsonFields(s *types.Struct) []jsonField {
	all := candidateFields(s, nil)
	return slices.DeleteFunc(slices.Clone(all), func(f jsonField) bool {
		return slices.ContainsFunc(all, func(o jsonField) bool {
			return o.Var != f.Var && o.name == f.name && o.rank <= f.rank
		})
	})
}

// candidateFields is jsonFields with the fields that others hide. outer has the structs that embed s.
func candidateFields(s *types.Struct, outer []*types.Struct) (list []jsonField) {
	if slices.Contains(outer, s) {
		return nil
	}
	for i := range s.NumFields() {
		field, tag := s.Field(i), reflect.StructTag(s.Tag(i)).Get("json")
		name, options, _ := strings.Cut(tag, ",")
		t := field.Type().Underlying()
		if pointer, ok := t.(*types.Pointer); ok {
			t = pointer.Elem().Underlying()
		}
		inner, isStruct := t.(*types.Struct)
		embedded := field.Embedded() && isStruct
		switch {
		case tag == "-", !field.Exported() && !embedded:
		case embedded && name == "":
			list = append(list, candidateFields(inner, append(outer, s))...)
		default:
			rank := 2 * len(outer)
			if name == "" {
				rank++
			}
			quoted := slices.Contains(strings.Split(options, ","), "string")
			list = append(list, jsonField{field, cmp.Or(name, field.Name()), quoted, rank})
		}
	}
	return list
}
