package sourcecheck

import (
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"slices"
)

const changeIsLost = "the change is lost, and the original keeps its old value"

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
		clear(c.followed)
		if o, ok := c.originOf(f, p.root); ok && o.implicit && !c.isStored(p.root, address) &&
			c.isOnlyWritten(address) {
			c.report(f, address, o.rule, fmt.Sprintf("takes the pointer %s, which is used for a change, but %s is %s",
				text(address), p.root.Name(), o.what), changeIsLost, o.fix)
		}
	}
}

// checkDiscarded reports a statement such as v.Add(w), whose method only returns a changed copy of its receiver.
func (c *checker) checkDiscarded() {
	for f, call := range each[*ast.CallExpr](c.logic) {
		g, receiver := c.callee(call), c.receiver(call)
		if g == nil || receiver == nil || !is[*ast.ExprStmt](c.parent[call]) || g.signature.Results().Len() != 1 {
			continue
		}
		acts := slices.ContainsFunc(c.changes(g), change.indirect) ||
			contains(g.body, func(*ast.ExprStmt) bool { return true })
		t := g.signature.Recv().Type()
		if !acts && !has[*types.Pointer](t) && types.Identical(t, g.signature.Results().At(0).Type()) {
			c.report(f, call, "copy", "discards the copy that "+text(call.Fun)+" returns", changeIsLost,
				"store it: "+text(receiver)+" = "+text(call))
		}
	}
}

// isLost reports whether a change to a copy has no effect, or none that lasts.
func (c *checker) isLost(f *function, ch change, o origin) bool {
	v := ch.root
	if is[*ast.Ident](ch.target) && ch.value != nil && !ch.adds && !c.replacesElement(ch) || c.isAliased(v) {
		return false
	}
	if isParameter(v) && slices.Contains(c.states, typeName(v.Type())) && !c.isQuery(f) && !c.isStored(v, nil) {
		return true
	}
	inState := c.stateFields[ch.field()] || isCollection(v.Type()) || isLocal(v) && o.implicit ||
		slices.ContainsFunc(c.sources[v], func(from source) bool { return c.stateFields[c.variable(from.Expr)] })
	if !inState && v.Kind() == types.ParamVar && o.implicit {
		return false // such as the rest of a buffer
	}
	together := slices.DeleteFunc(slices.Clone(c.changes(f)), func(other change) bool {
		return other.root != v || other.at != ch.at
	})
	result := unread
	for _, other := range together {
		result = max(result, c.track().variableFate(v, other.fields(), ch.at))
	}
	if call, ok := ch.at.(*ast.CallExpr); ok {
		if !inState || o.fresh && !c.isStored(v, call) {
			return false // the call is made for its other effects
		}
		result = max(result, c.track().fate(call, nil))
	}
	if result == unread {
		return true
	}
	return result != kept && o.implicit && ch.adds && inState &&
		!slices.ContainsFunc(together, func(ch change) bool { return c.isTrial(f, ch, result) })
}

// isTrial reports whether a change to a copy, whose outcome is read but not stored, needs no storing.
func (c *checker) isTrial(f *function, ch change, result fate) bool {
	field, inner, vector := ch.field(), c.functionAt(ch.at), isVector(ch.root.Type())
	motion := field != nil && (isBasic(field.Type(), types.IsFloat) || isVector(field.Type()))
	varies := c.isStored(ch.root, nil) || slices.ContainsFunc(c.sources[field], func(from source) bool {
		return from.Expr != ch.value && (c.constant(from.Expr) == "" || vector && c.constant(from.Expr) != "0")
	})
	counts := is[*ast.IncDecStmt](ch.at)
	call, _ := ch.at.(*ast.CallExpr)
	for g, other := range c.logic.changes() {
		if !other.adds || other.field() != field || other.root == ch.root || other.at == ch.at ||
			call != nil && c.callee(call) == g {
			continue
		}
		follows := g == f && other.at.Pos() > ch.at.Pos() && (!counts || ch.root.Parent().Contains(other.at.Pos()))
		asked := !counts && c.isQuery(inner) && slices.ContainsFunc(inner.calls, func(call *ast.CallExpr) bool {
			return c.receiver(call) != nil && repeats(other.target, c.receiver(call)) &&
				slices.ContainsFunc(c.guards(other.at, g.body), func(by guard) bool { return inside(call.Pos(), by) })
		})
		if other.indirect() && (follows || asked || motion) {
			return true // the original gets the change too
		}
		varies = varies || other.indirect() || c.isStored(other.root, nil)
	}
	succeeds := func(e ast.Expr) bool { return isBasic(c.typeOf(e), types.IsBoolean) || isError(c.typeOf(e)) }
	if !vector && ch.root.Kind() == types.RecvVar && !c.isStored(ch.root, nil) &&
		(counts || slices.ContainsFunc(c.results(inner), succeeds)) {
		return false // it reports on a change that it has not made
	}
	// There is nothing to try out for a field that no other code varies.
	vector = vector && (!counts || motion || len(fieldsOf(ch.root.Type())) <= 2)
	query := c.isQuery(inner) && (result == returned || !c.hasEffects(inner, ch.root))
	return c.endsRound(ch.at) || (vector || query) && (varies || !counts)
}

// endsRound reports whether the block around n always ends the round.
func (s *Source) endsRound(n ast.Node) bool {
	return slices.ContainsFunc(enclosing[*ast.BlockStmt](s, n).List, func(statement ast.Stmt) bool {
		return is[*ast.ExprStmt](statement) && s.callsAny(statement, endCalls)
	})
}

// replacesElement reports whether a change assigns to a receiver, or to the value of a range loop.
func (c *checker) replacesElement(ch change) bool {
	return ch.root.Kind() == types.RecvVar || isLocal(ch.root) && c.sources[ch.root][0].ranged
}

// isQuery reports whether f has a result that the logic may use.
func (c *checker) isQuery(f *function) bool {
	uses := func(call *ast.CallExpr) bool { return !is[*ast.ExprStmt](c.parent[call]) }
	return f.signature.Results().Len() > 0 && !c.logic.isHandler(f) && !c.isFilter(f) &&
		(len(f.calls) == 0 || slices.ContainsFunc(f.calls, uses))
}

// isFilter reports whether f is a literal that selects the elements to delete.
func (c *checker) isFilter(f *function) bool {
	return f != nil && among(c.called(c.parent[f.Node]), "slices.DeleteFunc maps.DeleteFunc")
}

// hasEffects reports whether f sends, ends the round, or changes the state other than through the given variable.
func (c *checker) hasEffects(f *function, except *types.Var) bool {
	return c.callsAny(f.body, sendCalls+" "+endCalls) || slices.ContainsFunc(c.changes(f), func(ch change) bool {
		return ch.root != except && isParameter(ch.root) && ch.indirect() && c.stateFields[ch.field()]
	})
}

// isVector reports whether t is an array, or has two to four fields, all of the same signed number type.
func isVector(t types.Type) bool {
	fields := fieldsOf(t)
	return has[*types.Array](t) || len(fields) >= 2 && len(fields) <= 4 &&
		!slices.ContainsFunc(fields, func(f *types.Var) bool {
			t := f.Type()
			return !types.Identical(t, fields[0].Type()) ||
				!isBasic(t, types.IsNumeric) || isBasic(t, types.IsUnsigned)
		})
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
		return !inside(use.Pos(), except) && !is[*ast.BinaryExpr](c.parent[use]) &&
			c.track().fate(use, route{noField}) >= returned
	})
}

// isOnlyWritten reports whether something is changed through a pointer, and then not stored. It follows the pointer
// through variables and results.
func (c *checker) isOnlyWritten(pointer ast.Expr) bool {
	f := c.functionAt(pointer)
	if !c.firstVisit(pointer) {
		return false
	}
	if is[*ast.ReturnStmt](c.parent[pointer]) {
		return slices.Contains(c.handlers["structs.PlayerSave"], f) || !isParameter(c.place(pointer).root) &&
			slices.ContainsFunc(f.calls, func(call *ast.CallExpr) bool { return c.isOnlyWritten(call) })
	}
	v := c.variable(c.target(pointer))
	if !isLocal(v) {
		return is[*ast.CallExpr](pointer) && slices.ContainsFunc(c.changes(f), func(ch change) bool {
			return ch.target.Pos() == pointer.Pos() && len(ch.route) > 0 && !ch.route[1:].indirect()
		})
	}
	for _, use := range c.uses[v] {
		if is[*ast.ReturnStmt](c.parent[use]) && c.isOnlyWritten(use) {
			return true
		}
	}
	return !c.isStored(v, nil) &&
		slices.ContainsFunc(c.changes(f), func(ch change) bool {
			if ch.root != v || len(ch.route) == 0 || ch.route[1:].indirect() {
				return false
			}
			original := c.place(pointer).then(ch.route...)
			result := max(c.track().variableFate(v, ch.fields(), ch.at),
				c.track().variableFate(original.root, original.fields(), ch.at))
			return result == unread || result < returned && !c.isTrial(f, ch, result)
		})
}
