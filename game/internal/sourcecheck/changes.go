package sourcecheck

import (
	"go/ast"
	"go/token"
	"go/types"
	"iter"
	"regexp"
	"slices"
)

// A route leads from a variable to a part of its value. A step is a field, or nil where it follows a pointer, slice or
// map to other memory. The elements of a list or map are not told apart.
type route []*types.Var

func (r route) indirect() bool { return slices.Contains(r, nil) }

func (r route) startsWith(prefix route) bool {
	return len(r) >= len(prefix) && slices.Equal(r[:len(prefix)], prefix)
}

func (r route) fields() route {
	return slices.DeleteFunc(slices.Clone(r), func(v *types.Var) bool { return v == nil })
}

// field returns the last field, or nil.
func (r route) field() *types.Var {
	if fields := r.fields(); len(fields) > 0 {
		return fields[len(fields)-1]
	}
	return nil
}

// A place is the memory that an expression stands for.
type place struct {
	root *types.Var // nil if the expression does not begin with a variable
	route
	address bool // the expression is a pointer to that memory
}

func (p place) then(steps ...*types.Var) place {
	if p.address && len(steps) > 0 {
		p.address, steps = false, steps[1:]
	}
	p.route = slices.Concat(p.route, steps)
	return p
}

func (s *Source) place(e ast.Expr) (p place) {
	switch e := ast.Unparen(e).(type) {
	case *ast.Ident:
		p.root = s.variable(e)
	case *ast.SelectorExpr:
		if selection := s.info.Selections[e]; selection != nil {
			return selected(s.place(e.X), selection)
		}
		p.root = s.variable(e)
	case *ast.StarExpr:
		return s.place(e.X).then(nil)
	case *ast.IndexExpr:
		return s.elementOf(e.X)
	case *ast.SliceExpr:
		p = s.place(e.X)
		p.address = p.address || has[*types.Array](s.typeOf(e.X))
	case *ast.UnaryExpr:
		if e.Op == token.AND {
			p = s.place(e.X)
			p.address = true
		}
	}
	return p
}

func (s *Source) elementOf(list ast.Expr) place {
	if has[*types.Array](s.typeOf(list)) {
		return s.place(list)
	}
	return s.place(list).then(nil)
}

// selected returns the place of a field of p, or of the receiver that a method of p gets.
func selected(p place, selection *types.Selection) place {
	t, indexes := selection.Recv(), selection.Index()
	method, isMethod := selection.Obj().(*types.Func)
	if isMethod {
		indexes = indexes[:len(indexes)-1]
	}
	for _, i := range indexes {
		if has[*types.Pointer](t) {
			p = p.then(nil)
		}
		fields, ok := deref(t).Underlying().(*types.Struct)
		if !ok {
			return place{}
		}
		p, t = p.then(fields.Field(i).Origin()), fields.Field(i).Type()
	}
	if isMethod && method.Signature().Recv() != nil {
		switch wants, got := has[*types.Pointer](method.Signature().Recv().Type()), has[*types.Pointer](t); {
		case wants && !got:
			p.address = true
		case got && !wants:
			p = p.then(nil)
		}
	}
	return p
}

// A change is a write to a place.
type change struct {
	place
	at     ast.Node // the statement or call
	target ast.Expr // what that assigns to, or passes on
	value  ast.Expr // what an assignment assigns, or nil
	adds   bool     // the new value builds on the old one, other than by scaling it
	by     string   // the library function that makes the change, or ""
}

// mutators matches the library functions that change what their receiver, or else their first argument, refers to.
var mutators = regexp.MustCompile(`^(delete|clear|copy|maps\.(Copy|DeleteFunc|Insert)` +
	`|slices\.(Sort|SortFunc|SortStableFunc|Reverse|Delete|DeleteFunc|Compact|CompactFunc)` +
	`|sort\.(Slice|SliceStable|Ints|Strings|Float64s)|structs\.Collection\.(Set|Update|Delete|Clear)` +
	`|(game|math/rand|math/rand/v2)\.Rand\..*|(bytes\.Buffer|strings\.Builder)\.(Write.*|Reset)` +
	`|container/(list\.List|heap)\.(Push.*|Pop|Remove)` +
	`|(sync\.Map|sync/atomic(\.\w+)?)\.(Add|Store|Swap|CompareAnd|Delete|LoadOr|LoadAnd|Clear)\w*)$`)

// changes returns what f writes, also through the arguments of its calls. A write through a local pointer, slice or map
// is listed a second time, for the place that the variable refers to.
func (c *checker) changes(f *function) []change {
	if list, ok := c.changed[f]; ok {
		return list
	}
	c.changed[f] = nil // ends a recursion
	var list []change
	for n := range running[ast.Node](c.Source, f.body) {
		for _, ch := range c.changesAt(n) {
			for range 8 { // variables may refer to each other
				if slices.ContainsFunc(list, ch.coveredBy) {
					break
				}
				list = append(list, ch)
				referent, ok := c.referent(ch.root)
				if !ok || !ch.indirect() {
					break
				}
				ch.place = referent.then(ch.route...)
			}
		}
	}
	c.changed[f] = list
	return list
}

// coveredBy reports whether ch repeats an earlier change, or writes to memory that this has put in place, such as a
// clone.
func (ch change) coveredBy(earlier change) bool {
	if ch.root != earlier.root || !ch.startsWith(earlier.route) {
		return false
	}
	rest := ch.route[len(earlier.route):]
	if len(rest) == 0 {
		return ch.at == earlier.at && ch.target == earlier.target && ch.adds == earlier.adds
	}
	fresh := is[*ast.CallExpr](earlier.value) || is[*ast.CompositeLit](earlier.value) || is[*ast.CallExpr](earlier.at)
	return fresh && !earlier.adds && rest.indirect() && earlier.at.End() <= ch.at.Pos()
}

// referent returns the place from which a local variable has its only value.
func (c *checker) referent(v *types.Var) (p place, ok bool) {
	from, ok := c.onlySource(v)
	if !ok {
		return p, false
	}
	if from.ranged {
		return c.elementOf(from.Expr), true
	}
	return c.place(from.Expr), true
}

func (c *checker) changesAt(n ast.Node) (list []change) {
	switch n := n.(type) {
	case *ast.IncDecStmt:
		return []change{{place: c.place(n.X), at: n, target: n.X, adds: true}}
	case *ast.AssignStmt:
		for i, target := range n.Lhs {
			if value := nth(n.Rhs, i); n.Tok != token.DEFINE {
				adds := n.Tok == token.ADD_ASSIGN || n.Tok == token.SUB_ASSIGN || c.addsTo(value, target)
				list = append(list, change{place: c.place(target), at: n, target: target, value: value, adds: adds})
			}
		}
	case *ast.CallExpr:
		return c.changesByCall(n)
	}
	return list
}

// addsTo reports whether value has a form such as x+1, x[1:], append(x, y), or x.f(y) with a y of the type of x.
func (c *checker) addsTo(value, x ast.Expr) bool {
	return contains(value, func(e ast.Expr) bool {
		switch e := e.(type) {
		case *ast.BinaryExpr:
			return (e.Op == token.ADD || e.Op == token.SUB) && text(e.X) == text(x)
		case *ast.SliceExpr:
			return !e.Slice3 && text(e.X) == text(x)
		case *ast.CallExpr:
			if receiver := c.receiver(e); receiver != nil {
				return text(receiver) == text(x) && len(e.Args) == 1 &&
					types.Identical(c.typeOf(e.Args[0]), c.typeOf(x))
			}
			return among(c.called(e), "append slices.Insert slices.Delete slices.DeleteFunc") &&
				text(e.Args[0]) == text(x)
		}
		return false
	})
}

// maxChanges limits the changes to one argument of a call. Their number can double with each level of calls.
const maxChanges = 32

func (c *checker) changesByCall(call *ast.CallExpr) (list []change) {
	receiver := c.receiver(call)
	passed := func(argument ast.Expr) place {
		if argument == receiver {
			return c.place(call.Fun)
		}
		return c.place(argument)
	}
	if f := c.callee(call); f != nil {
		for parameter, argument := range c.bindings(f, call) {
			if !is[*types.TypeParam](parameter.Type()) && has[*types.Slice](parameter.Type()) !=
				has[*types.Slice](c.typeOf(argument)) {
				continue // a variadic parameter gets a new slice
			}
			first := len(list)
			for _, ch := range c.changes(f) {
				if ch.root == parameter && ch.indirect() && len(list)-first < maxChanges {
					ch.place, ch.at, ch.target, ch.value = passed(argument).then(ch.route...), call, argument, nil
					if !slices.ContainsFunc(list, ch.coveredBy) {
						list = append(list, ch)
					}
				}
			}
		}
		return list
	}
	name, target := c.called(call), receiver
	switch {
	case among(name, "encoding/json.Unmarshal structs.Unmarshal"):
		target = nth(call.Args, 1)
	case !mutators.MatchString(name):
		return nil
	case target == nil:
		target = call.Args[0]
	}
	return []change{{place: passed(target).then(nil), at: call, target: target, adds: true, by: name}}
}

// changes yields those of all functions.
func (l *logic) changes() iter.Seq2[*function, change] {
	return func(yield func(*function, change) bool) {
		for _, f := range l.functions {
			for _, ch := range l.c.changes(f) {
				if !yield(f, ch) {
					return
				}
			}
		}
	}
}

// assigns reports whether the logic changes a field, or a part of it.
func (l *logic) assigns(field *types.Var) bool {
	for _, ch := range l.changes() {
		if slices.Contains(ch.route, field) {
			return true
		}
	}
	return false
}
