package sourcecheck

import (
	"go/ast"
	"go/types"
	"iter"
	"maps"
	"slices"
	"strings"
)

// logic is the code that some handlers reach. A function counts as called wherever it is named. A call of an interface
// reaches the methods of those types that occur in the logic, or in the variables that it reads.
type logic struct {
	c         *checker
	functions []*function             // nearest first; a literal inside one of them is part of it
	caller    map[*function]*function // nil for a handler
	types     []types.Object
	dynamic   []dynamicCall
	seen      map[types.Object]bool
}

type dynamicCall struct {
	method *types.Func // of an interface
	caller *function
}

func (c *checker) follow(handlers ...*function) *logic {
	l := &logic{c: c, caller: map[*function]*function{}, seen: map[types.Object]bool{}}
	for _, f := range handlers {
		l.add(f, nil)
	}
	for i := 0; i < len(l.functions); i++ {
		l.scan(l.functions[i])
		if i == len(l.functions)-1 {
			l.dispatch()
		}
	}
	return l
}

// followAllBut follows the handlers of all roles that are not in a list of words.
func (c *checker) followAllBut(roles string) *logic {
	var handlers []*function
	for _, role := range slices.Sorted(maps.Keys(c.handlers)) {
		// A handler that is listed for its constructor is also listed for its field.
		if !among(role, roles) && !strings.HasPrefix(role, "structs.") {
			handlers = append(handlers, c.handlers[role]...)
		}
	}
	return c.follow(handlers...)
}

func (l *logic) add(f, caller *function) {
	if f != nil && l.around(f.body) == nil {
		l.functions, l.caller[f] = append(l.functions, f), caller
	}
}

// around returns the function of the logic that contains n, or nil.
func (l *logic) around(n ast.Node) *function {
	for f := l.c.functionAt(n); f != nil; f = l.c.functionAt(f.Node) {
		if _, ok := l.caller[f]; ok {
			return f
		}
	}
	return nil
}

func (l *logic) isHandler(f *function) bool {
	caller, ok := l.caller[f]
	return ok && caller == nil
}

// route returns the calls from a handler to f, or "" if f is one.
func (l *logic) route(f *function) string {
	if l.caller[f] == nil {
		return ""
	}
	var names []string
	for ; f != nil; f = l.caller[f] {
		names = append(names, f.name)
	}
	slices.Reverse(names)
	return strings.Join(names, " -> ")
}

func (l *logic) firstTime(o types.Object) bool {
	seen := l.seen[o]
	l.seen[o] = true
	return !seen
}

func (l *logic) scan(f *function) {
	c := l.c
	for e := range running[ast.Expr](c.Source, f.body) {
		l.addValue(e, f)
		v := c.variable(e)
		if v != nil && (v.IsField() || !inside(v.Pos(), f)) && c.isOwn(v) && holdsCode(v.Type()) && l.firstTime(v) {
			for _, value := range c.values(e) {
				l.addValue(value, f)
			}
		}
		if call, ok := e.(*ast.CallExpr); ok && c.callee(call) == nil {
			l.add(c.saveConverter(call), f)
			l.addCallbacks(call, f)
		}
	}
}

func (l *logic) addValue(e ast.Expr, f *function) {
	l.add(l.c.functionOf(e), f)
	if t := typeName(l.c.typeOf(e)); t != nil && l.c.isOwn(t) && l.firstTime(t) {
		l.types = append(l.types, t)
	}
	if m, ok := l.c.object(e).(*types.Func); ok && m.Signature().Recv() != nil && l.firstTime(m) {
		if types.IsInterface(m.Signature().Recv().Type()) {
			l.dynamic = append(l.dynamic, dynamicCall{m, f})
		}
	}
}

// addCallbacks adds the methods that a function such as sort.Sort calls on its arguments.
func (l *logic) addCallbacks(call *ast.CallExpr, f *function) {
	signature, ok := l.c.typeOf(call.Fun).(*types.Signature)
	for i := 0; ok && i < min(len(call.Args), signature.Params().Len()); i++ {
		if wanted, ok := signature.Params().At(i).Type().Underlying().(*types.Interface); ok {
			for m := range wanted.Methods() {
				l.add(l.c.method(l.c.typeOf(call.Args[i]), m.Pkg(), m.Name()), f)
			}
		}
	}
}

func (l *logic) dispatch() {
	for _, call := range l.dynamic {
		for _, t := range l.types {
			if hasMethods(t.Type(), call.method.Signature().Recv().Type().Underlying().(*types.Interface)) {
				l.add(l.c.method(t.Type(), call.method.Pkg(), call.method.Name()), call.caller)
			}
		}
	}
}

// hasMethods compares only names and numbers of parameters, so that it works for generic types too.
func hasMethods(t types.Type, i *types.Interface) bool {
	for want := range i.Methods() {
		o, _, _ := types.LookupFieldOrMethod(t, true, want.Pkg(), want.Name())
		if m, ok := o.(*types.Func); !ok || m.Signature().Params().Len() != want.Signature().Params().Len() {
			return false
		}
	}
	return true
}

func (s *Source) method(t types.Type, from *types.Package, name string) *function {
	o, _, _ := types.LookupFieldOrMethod(t, true, from, name)
	if m, ok := o.(*types.Func); ok {
		return s.declared[m.Origin()]
	}
	return nil
}

// functionOf returns the author's function that e is or names, or nil.
func (s *Source) functionOf(e ast.Expr) *function {
	if f := s.functions[e]; f != nil {
		return f
	}
	return s.declared[s.object(e)]
}

// running is like all, without what a constant disables and what runs once per process.
func running[T ast.Node](s *Source, root ast.Node) iter.Seq[T] {
	var nodes []T
	ast.Inspect(root, func(n ast.Node) bool {
		test, ok := s.parent[n].(*ast.IfStmt)
		if ok && n == test.Body && s.isFalse(test.Cond) || s.called(n) == "sync.Once.Do" {
			return false
		}
		if t, ok := n.(T); ok {
			nodes = append(nodes, t)
		}
		return true
	})
	return slices.Values(nodes)
}

func (s *Source) isFalse(e ast.Expr) bool {
	if both, ok := e.(*ast.BinaryExpr); ok && both.Op.String() == "&&" {
		return s.isFalse(both.X) || s.isFalse(both.Y)
	}
	return s.constant(e) == "false"
}

// each yields the running nodes of type T in l, with their functions.
func each[T ast.Node](l *logic) iter.Seq2[*function, T] {
	return func(yield func(*function, T) bool) {
		for _, f := range l.functions {
			for n := range running[T](l.c.Source, f.body) {
				if !yield(f, n) {
					return
				}
			}
		}
	}
}
