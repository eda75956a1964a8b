package sourcecheck

import (
	"go/ast"
	"go/types"
	"strings"
)

// values returns the expressions from which e, or its elements if it is a list or map, may get their values. It looks
// through variables, fields and the author's functions, regardless of the order of statements. A call of another
// function is returned itself; for a constructor of handlers, so are the values of its arguments.
func (c *checker) values(e ast.Expr) []ast.Expr {
	t := tracer{checker: c, seen: map[ast.Expr]bool{}}
	t.trace(e)
	return t.found
}

type tracer struct {
	*checker
	seen  map[ast.Expr]bool
	found []ast.Expr
}

func (t *tracer) trace(list ...ast.Expr) {
	for _, e := range list {
		if e = ast.Unparen(e); e != nil && !t.seen[e] && t.applies(e) {
			if t.seen[e] = true; !t.lookThrough(e) {
				t.found = append(t.found, e)
			}
		}
	}
}

func (t *tracer) lookThrough(e ast.Expr) bool {
	if v := t.variable(e); v != nil {
		sources := t.arguments[v] // other games may call the same function with other arguments
		if sources == nil {
			sources = t.sources[v]
		}
		for _, from := range sources {
			t.trace(from.Expr)
		}
		return len(sources) > 0 && !has[*types.Struct](deref(v.Type()))
	}
	switch e := e.(type) {
	case *ast.KeyValueExpr:
		t.trace(e.Value)
	case *ast.IndexExpr:
		t.trace(e.X)
	case *ast.SliceExpr:
		t.trace(e.X)
	case *ast.CompositeLit:
		if has[*types.Struct](deref(t.typeOf(e))) {
			return false
		}
		t.trace(e.Elts...)
		return typeName(t.typeOf(e)) == nil
	case *ast.CallExpr:
		return t.lookThroughCall(e)
	default:
		return t.info.Types[e].IsNil()
	}
	return true
}

func (t *tracer) lookThroughCall(call *ast.CallExpr) bool {
	if f := t.callee(call); f != nil {
		for parameter, argument := range t.bindings(f, call) {
			t.arguments[parameter] = append(t.arguments[parameter], source{Expr: argument})
			if holdsCode(parameter.Type()) {
				t.trace(argument)
			}
		}
		t.trace(t.results(f)...)
		return true
	}
	switch name := t.called(call); {
	case among(name, "append slices.Concat slices.Clone maps.Clone"):
		t.trace(call.Args...)
		return true
	case strings.HasPrefix(name, "structs.") || t.info.Types[call.Fun].IsType():
		t.trace(t.receiver(call))
		t.trace(call.Args...)
	}
	return t.called(call) == "make"
}

// holdsCode reports whether t is a function, interface or handler, or a list or map of them.
func holdsCode(t types.Type) bool {
	for range 4 { // a type can be its own element
		if container, ok := t.Underlying().(interface{ Elem() types.Type }); ok {
			t = container.Elem()
		}
	}
	return has[*types.Signature](t) || types.IsInterface(t) || fullName(typeName(t)) == "structs.Handler"
}
