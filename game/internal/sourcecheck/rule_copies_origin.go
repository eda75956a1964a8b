package sourcecheck

import (
	"fmt"
	"go/ast"
	"go/types"
	"slices"
)

// An origin says how a variable came to be a copy.
type origin struct {
	rule, what, fix string
	implicit        bool // the syntax hides that a part of the state is copied
	deep            bool // its slices and maps are copies too
	fresh           bool // it may be a new value, which has no original
}

// originOf returns false unless v, a variable of f, is a copy whose changes could be meant to last.
func (c *checker) originOf(f *function, v *types.Var) (o origin, ok bool) {
	t := v.Type()
	if has[*types.Pointer](t) || types.IsInterface(t) {
		return o, false
	}
	pointer := v.Name() + " *" + c.typeText(f, t)
	switch {
	case v.Kind() == types.RecvVar:
		return origin{rule: "receiver", what: "a value receiver, and so a copy", implicit: true,
			fix: "declare the receiver as (" + pointer + "); to only try a value out, use a local variable"}, true
	case v.Kind() == types.ParamVar && c.logic.isHandler(f) && v == parameterFromEnd(f, 1):
		return origin{rule: "copy", what: "the handler's own copy",
			fix: "keep the value in the state, or call a method of the tick, such as t.SetTeam",
		}, fullName(typeName(t)) == "game.Player"
	case v.Kind() == types.ParamVar:
		return origin{rule: "copy", what: "passed by value, and so a copy", implicit: true,
				fix: "declare the parameter as " + pointer + ", or return the changed value and store it"},
			!has[*types.Basic](t)
	case !isLocal(v) || len(c.sources[v]) == 0:
		return o, false
	}
	from := c.sources[v][0]
	if other := c.variable(from.Expr); isLocal(other) && !from.ranged && len(c.sources[other]) > 0 {
		if first := c.sources[other][0]; first.ranged && !inside(v.Pos(), c.parent[first.Expr]) {
			from = first // the element that a loop has found
		}
	}
	e := ast.Unparen(from.Expr)
	o = origin{rule: "copy", what: "a copy of " + text(e)}
	if call, ok := e.(*ast.CallExpr); ok {
		return c.originOfResult(v, call, from.ranged)
	}
	switch index, indexed := e.(*ast.IndexExpr); {
	case from.ranged && has[*types.Map](c.typeOf(e)):
		o.what, o.fix = "a copy of a value of "+text(e),
			fmt.Sprintf("store it afterwards: %s[key] = %s", text(e), v.Name())
	case from.ranged:
		o.what = "a copy of an element of " + text(e)
		o.fix = fmt.Sprintf("point to the element: for i := range %s { %s := &%[1]s[i]; ... }", text(e), v.Name())
	case indexed && has[*types.Map](c.typeOf(index.X)):
		o.fix = fmt.Sprintf("store it afterwards: %s = %s", text(e), v.Name())
	case is[*ast.CompositeLit](e):
		o.what, o.fix = "not stored after that", "change it first, and then store it"
		o.fresh = true
		return o, has[*types.Struct](t)
	case is[*ast.StarExpr](e):
		o.fix = fmt.Sprintf("store it afterwards: %s = %s", text(e), v.Name())
	default:
		o.fix = fmt.Sprintf("point to the original: %s := &%s", v.Name(), text(e))
	}
	p := c.place(e)
	inState := c.stateFields[p.field()] && !isGlobal(p.root)
	o.implicit = inState && (from.ranged || is[*ast.IndexExpr](e) || isCollection(t))
	return o, inState || has[*types.Struct](t) && p.root != nil
}

func isCollection(t types.Type) bool { return fullName(typeName(t)) == "structs.Collection" }

func (c *checker) originOfResult(v *types.Var, call *ast.CallExpr, ranged bool) (o origin, ok bool) {
	o = origin{rule: "copy", what: "a copy that " + text(call.Fun) + " has returned"}
	switch name := c.called(call); {
	case !ranged && c.variable(c.target(call)) != v && !has[*types.Struct](v.Type()):
		return o, false
	case among(name, "structs.Collection.Get structs.Collection.All structs.Collection.From"):
		o.fix = fmt.Sprintf("change it in %s.Update, or store it afterwards with %[1]s.Set", text(c.receiver(call)))
		o.implicit, o.deep = true, true
		return o, true
	case name == "structs.Saved":
		o.fix = fmt.Sprintf("store it afterwards with structs.SetSaved(t, player, %s)", v.Name())
		o.implicit, o.deep = true, true
		return o, true
	case c.callee(call) != nil:
		o.fix = "have " + text(call.Fun) + " return a pointer into the state, or store the copy afterwards"
		o.implicit = !ranged && slices.ContainsFunc(c.results(c.callee(call)), func(e ast.Expr) bool {
			p, ok := c.referent(c.variable(e))
			if !ok {
				p = c.place(e)
			}
			return isParameter(p.root) && c.stateFields[p.field()] && p.route[len(p.route)-1] == nil
		})
		o.fresh = !o.implicit
	default:
		o.fix = "change the original, or store the copy afterwards"
	}
	return o, has[*types.Struct](v.Type()) && (c.callee(call) != nil ||
		among(c.called(call), "structs.Saw structs.Tick.Player game.Tick.Player slices.MinFunc slices.MaxFunc "+
			"slices.Backward slices.All slices.Values maps.All maps.Values"))
}
