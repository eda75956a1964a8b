package sourcecheck

import (
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"regexp"
	"slices"
)

const changeIsLost = "the change is lost, and the original keeps its old value"

// An origin says how a variable came to be a copy.
type origin struct {
	rule, what, fix string
	implicit        bool // the syntax hides that a part of the state is copied
	deep            bool // its slices and maps are copies too
}

// checkCopies reports changes to a copy that is never stored.
func (c *checker) checkCopies() {
	reported := map[*types.Var]bool{}
	for f, ch := range c.logic.changes() {
		v := ch.root
		if v == nil || reported[v] || !inside(v.Pos(), f) || c.place(ch.target).root != v {
			continue
		}
		o, ok := c.originOf(f, v)
		if !ok || ch.indirect() && !o.deep || !c.isLost(f, ch, o) {
			continue
		}
		reported[v] = true
		action := "changes " + text(ch.target)
		if call, ok := ch.at.(*ast.CallExpr); ok {
			action = fmt.Sprintf("changes %s by calling %s", v.Name(), text(call.Fun))
		}
		c.report(f, ch.at, o.rule, fmt.Sprintf("%s, but %s is %s", action, v.Name(), o.what), changeIsLost, o.fix)
	}
	for f, address := range each[*ast.UnaryExpr](c.logic) {
		p := c.place(address)
		if !p.address || p.root == nil || p.indirect() || reported[p.root] {
			continue
		}
		if o, ok := c.originOf(f, p.root); ok && o.implicit && !c.isStored(p.root, address) && c.isOnlyWritten(address, 3) {
			c.report(f, address, o.rule, fmt.Sprintf("takes the pointer %s, which is used for a change, but %s is %s",
				text(address), p.root.Name(), o.what), changeIsLost, o.fix)
		}
	}
}

func (c *checker) originOf(f *function, v *types.Var) (o origin, ok bool) {
	t := v.Type()
	if has[*types.Pointer](t) || types.IsInterface(t) {
		return o, false
	}
	pointer := v.Name() + " *" + c.typeText(f, t)
	switch {
	case v.Kind() == types.RecvVar:
		return origin{rule: "receiver", what: "a value receiver, and so a copy", implicit: true,
			fix: "declare the receiver as (" + pointer + ")"}, true
	case v.Kind() == types.ParamVar && c.logic.isHandler(f) && c.isParameterOf(f, v):
		return origin{rule: "copy", what: "the handler's own copy",
			fix: "keep the value in the state, or call a method of the tick, such as t.SetTeam",
		}, fullName(typeName(t)) == "game.Player"
	case v.Kind() == types.ParamVar:
		return origin{rule: "copy", what: "passed by value, and so a copy", implicit: true,
			fix: "declare the parameter as " + pointer + ", or return the changed value and store it"}, !has[*types.Basic](t)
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
		o.what, o.fix = "a copy of a value of "+text(e), fmt.Sprintf("store it afterwards: %s[key] = %s", text(e), v.Name())
	case from.ranged:
		o.what = "a copy of an element of " + text(e)
		o.fix = fmt.Sprintf("point to the element: for i := range %s { %s := &%[1]s[i]; ... }", text(e), v.Name())
	case indexed && has[*types.Map](c.typeOf(index.X)):
		o.fix = fmt.Sprintf("store it afterwards: %s = %s", text(e), v.Name())
	case is[*ast.CompositeLit](e):
		o.what, o.fix = "not stored after that", "change it first, and then store it"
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

func (c *checker) isParameterOf(f *function, v *types.Var) bool {
	return slices.Contains(slices.Collect(f.signature.Params().Variables()), v)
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
	default:
		o.fix = "change the original, or store the copy afterwards"
	}
	return o, has[*types.Struct](v.Type()) && (c.callee(call) != nil ||
		among(c.called(call), "structs.Saw structs.Tick.Player game.Tick.Player slices.MinFunc slices.MaxFunc "+
			"slices.Backward slices.All slices.Values maps.All maps.Values"))
}

// scratchName matches the names by which authors say that a copy is deliberate.
var scratchName = regexp.MustCompile(`(?i)^(next|ahead|after|future|ghost|probe|trial|try|test|te?mp|scratch|sim|preview` +
	`|predicted|candidate|moved|would)|copy|clone`)

// isLost reports whether a change to a copy has no effect, or none but on conditions and messages although it looks like
// progress of the game.
func (c *checker) isLost(f *function, ch change, o origin) bool {
	v := ch.root
	whole := len(ch.route) == 0 && is[*ast.Ident](ch.target) && ch.value != nil
	if whole && !ch.adds && !c.replacesElement(ch) || c.isAliased(v) {
		return false
	}
	deliberate := scratchName.MatchString(v.Name())
	result := unread
	for _, other := range c.changes(f) {
		if other.root == v && (other.at == ch.at || deliberate) {
			result = max(result, c.track().variableFate(v, other.fields(), other.at))
		}
	}
	if call, ok := ch.at.(*ast.CallExpr); ok {
		if !o.implicit && !c.stateFields[ch.field()] && ch.by == "" || deliberate && c.callee(call) != nil {
			return false // a helper object, whose methods have other effects
		}
		result = max(result, c.track().fate(call, nil))
	}
	if result == unread {
		return true
	}
	inState := c.stateFields[ch.field()] || o.deep || isCollection(v.Type()) || isLocal(v) && is[*ast.IncDecStmt](ch.at)
	if result == kept || !o.implicit || !ch.adds || !inState || deliberate || isPoint(v.Type()) {
		return false
	}
	// Code that looks ahead makes the real change too: nearby, or anywhere for a movement.
	inner := c.functionAt(ch.at)
	query := result == returned || c.isQuery(inner)
	for g, other := range c.logic.changes() {
		if other.adds && other.indirect() && other.root != v && other.at != ch.at && other.field() == ch.field() &&
			!c.isCalledAt(g, ch.at) && (g == f || query || isCoordinate(ch.field())) {
			return false
		}
	}
	return !query || !isCoordinate(ch.field()) && !c.isStored(v, nil) && c.onlyReports(inner, ch)
}

func (c *checker) isCalledAt(f *function, n ast.Node) bool {
	call, ok := n.(*ast.CallExpr)
	return ok && c.callee(call) == f
}

// replacesElement reports whether a change assigns to a receiver, or to the value of a range loop.
func (c *checker) replacesElement(ch change) bool {
	return ch.root.Kind() == types.RecvVar || isLocal(ch.root) && c.sources[ch.root][0].ranged
}

// queryName matches the names of functions that ask what a change would do.
var queryName = regexp.MustCompile(`(?i)(^|\.)(can|could|would|will|is|has|check|valid|preview|quote)|after|with`)

// isQuery reports whether f seems to be called for its result alone.
func (c *checker) isQuery(f *function) bool {
	results := f.signature.Results()
	if results.Len() == 0 {
		return false
	}
	return queryName.MatchString(f.name) || !isError(results.At(results.Len()-1).Type())
}

// onlyReports reports whether f returns the outcome of a change, as in "p.Health -= n; return p.Health <= 0".
func (c *checker) onlyReports(f *function, ch change) bool {
	return !queryName.MatchString(f.name) && !slices.ContainsFunc(c.results(f), func(e ast.Expr) bool {
		if test, ok := e.(*ast.BinaryExpr); ok && isBasic(c.typeOf(e), types.IsBoolean) {
			return text(test.X) != text(ch.target) || c.constant(test.Y) == ""
		}
		return c.constant(e) == "" && (text(e) != text(ch.target) || !is[*ast.IncDecStmt](ch.at))
	})
}

func isCoordinate(field *types.Var) bool {
	return field != nil && among(field.Name(), "X Y Z x y z Row Col row col Pos Position")
}

// isPoint reports whether t is a vector or rectangle. Those are changed in calculations, like numbers.
func isPoint(t types.Type) bool {
	fields := fieldsOf(t)
	return has[*types.Array](t) || slices.ContainsFunc(fields, isCoordinate) && len(fields) <= 4 &&
		!slices.ContainsFunc(fields, func(f *types.Var) bool { return !isCoordinate(f) && len(f.Name()) > 1 })
}

// isAliased reports whether a pointer into v may outlive a call, so that v can be read without its name.
func (c *checker) isAliased(v *types.Var) bool {
	for _, use := range c.uses[v] {
		for e := ast.Expr(use); e != nil && c.place(e).root == v; e, _ = c.parent[e].(ast.Expr) {
			if p := c.place(e); p.address && !p.indirect() {
				if !is[*ast.CallExpr](c.parent[e]) || c.track().fate(use, append(p.fields(), noField)) == kept {
					return true
				}
			}
		}
	}
	return false
}

// noField is a field that no code names, so only the uses of a whole struct read it.
var noField = types.NewField(token.NoPos, nil, "_", types.Typ[types.Invalid], false)

// isStored reports whether v is kept or returned as a whole, other than in the given expression.
func (c *checker) isStored(v *types.Var, except ast.Node) bool {
	return slices.ContainsFunc(c.uses[v], func(use *ast.Ident) bool {
		return !inside(use.Pos(), except) && !is[*ast.BinaryExpr](c.parent[use]) && c.track().fate(use, route{noField}) >= returned
	})
}

// isOnlyWritten reports whether something is changed through a pointer, and then not stored. It follows the pointer
// through up to depth variables and results.
func (c *checker) isOnlyWritten(pointer ast.Expr, depth int) bool {
	f := c.functionAt(pointer)
	if depth < 0 || c.logic.around(pointer) == nil {
		return false
	}
	if is[*ast.ReturnStmt](c.parent[pointer]) {
		return slices.Contains(c.handlers["structs.PlayerSave"], f) || !scratchName.MatchString(f.name) &&
			!isParameter(c.place(pointer).root) &&
			slices.ContainsFunc(f.calls, func(call *ast.CallExpr) bool { return c.isOnlyWritten(call, depth-1) })
	}
	v := c.variable(c.target(pointer))
	if !isLocal(v) {
		return is[*ast.CallExpr](pointer) && slices.ContainsFunc(c.changes(f), func(ch change) bool {
			return ch.target.Pos() == pointer.Pos() && len(ch.route) > 0 && !ch.route[1:].indirect()
		})
	}
	for _, use := range c.uses[v] {
		if is[*ast.ReturnStmt](c.parent[use]) && c.isOnlyWritten(use, depth-1) {
			return true
		}
	}
	return !scratchName.MatchString(v.Name()) && !c.isStored(v, nil) && slices.ContainsFunc(c.changes(f), func(ch change) bool {
		if ch.root != v || len(ch.route) == 0 || ch.route[1:].indirect() {
			return false
		}
		original := c.place(pointer).then(ch.route...)
		return c.track().variableFate(v, ch.fields(), ch.at) < returned &&
			c.track().variableFate(original.root, original.fields(), ch.at) < returned
	})
}
