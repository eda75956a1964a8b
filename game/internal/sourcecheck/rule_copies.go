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
		if o, ok := c.originOf(f, p.root); ok && o.implicit && !c.isStored(p.root, address) &&
			c.isOnlyWritten(address, 3) {
			c.report(f, address, o.rule, fmt.Sprintf("takes the pointer %s, which is used for a change, but %s is %s",
				text(address), p.root.Name(), o.what), changeIsLost, o.fix)
		}
	}
}

// scratchName matches the names by which authors say that a copy is deliberate.
var scratchName = regexp.MustCompile(`(?i)^(next|ahead|after|future|ghost|probe|trial|try|test|te?mp` +
	`|scratch|sim|preview|predicted|candidate|moved|would)|copy|clone`)

// isLost reports whether a change to a copy has no effect, or none but on conditions and messages although it looks
// like progress of the game.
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
	deliberate := scratchName.MatchString(v.Name())
	result := unread
	for _, other := range c.changes(f) {
		if other.root == v && (other.at == ch.at || deliberate) {
			result = max(result, c.track().variableFate(v, other.fields(), other.at))
		}
	}
	if call, ok := ch.at.(*ast.CallExpr); ok {
		if !inState || deliberate && c.callee(call) != nil || o.fresh && !c.isStored(v, call) {
			return false // the call is made for its other effects
		}
		result = max(result, c.track().fate(call, nil))
	}
	if result == unread {
		return true
	}
	return result != kept && o.implicit && ch.adds && inState && !deliberate && !c.isCalculation(f, ch, result)
}

// isCalculation reports whether a copy seems to be changed in order to be read.
func (c *checker) isCalculation(f *function, ch change, result fate) bool {
	if isPoint(ch.root.Type()) || c.endsRound(ch.at) {
		return true
	}
	// Code that looks ahead makes the real change too: nearby, or anywhere for a query or a movement.
	inner := c.functionAt(ch.at)
	query := result == returned || c.isQuery(inner)
	for g, other := range c.logic.changes() {
		if other.adds && other.indirect() && other.root != ch.root && other.at != ch.at &&
			other.field() == ch.field() &&
			!c.isCalledAt(g, ch.at) && (g == f || query || isCoordinate(ch.field())) {
			return true
		}
	}
	return query && (isCoordinate(ch.field()) || c.isStored(ch.root, nil) || !c.onlyReports(inner, ch))
}

// endsRound reports whether the block around n always ends the round.
func (s *Source) endsRound(n ast.Node) bool {
	return slices.ContainsFunc(enclosing[*ast.BlockStmt](s, n).List, func(statement ast.Stmt) bool {
		return is[*ast.ExprStmt](statement) && s.callsAny(statement, endCalls)
	})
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
		return !inside(use.Pos(), except) && !is[*ast.BinaryExpr](c.parent[use]) &&
			c.track().fate(use, route{noField}) >= returned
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
	return !scratchName.MatchString(v.Name()) && !c.isStored(v, nil) &&
		slices.ContainsFunc(c.changes(f), func(ch change) bool {
			if ch.root != v || len(ch.route) == 0 || ch.route[1:].indirect() {
				return false
			}
			original := c.place(pointer).then(ch.route...)
			return c.track().variableFate(v, ch.fields(), ch.at) < returned &&
				c.track().variableFate(original.root, original.fields(), ch.at) < returned
		})
}
