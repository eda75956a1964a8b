package sourcecheck

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"strings"
)

// checkMapOrder reports results that depend on the order in which a map is read.
func (c *checker) checkMapOrder() {
	if !c.game.Exact {
		return
	}
	for f, n := range each[ast.Node](c.logic) {
		var m ast.Expr
		var effect string
		clear(c.followed)
		if loop, ok := n.(*ast.RangeStmt); ok && has[*types.Map](c.typeOf(loop.X)) {
			m, effect = loop.X, c.loopEffect(loop)
		} else if call, ok := n.(*ast.CallExpr); ok && among(c.called(n), "maps.Keys maps.Values maps.All") {
			m, effect = call.Args[0], c.sequenceEffect(call)
		}
		if effect == "" {
			continue
		}
		keys := "slices.Sorted(maps.Keys(" + text(m) + "))"
		if t, ok := c.typeOf(m).Underlying().(*types.Map); ok && !isBasic(t.Key(), types.IsOrdered) {
			keys = "slices.SortedFunc(maps.Keys(" + text(m) + "), compare)"
		}
		c.report(f, n, "maporder", "reads the map "+text(m)+" in random order, and "+effect,
			"the order differs in every run, "+diverges, "range over "+keys+", or use a slice or a structs.Collection")
	}
}

// sequenceEffect says how the order of the list or iterator e matters, or returns "".
func (c *checker) sequenceEffect(e ast.Expr) string {
	if !c.firstVisit(e) {
		return ""
	}
	if target := c.target(e); target != nil {
		return c.listEffect(target, c.parent[e])
	}
	switch p := c.parent[e].(type) {
	case *ast.RangeStmt:
		return c.loopEffect(p)
	case *ast.IndexExpr, *ast.SliceExpr:
		loop := enclosing[*ast.RangeStmt](c.Source, e)
		visitsAll := loop != nil && repeats(loop.X, e) || enclosing[*ast.ForStmt](c.Source, e) != nil
		isOnly := text(p.(ast.Expr)) == text(e)+"[0]" &&
			contains(c.functionAt(e).body, func(test *ast.BinaryExpr) bool {
				return text(test.X) == "len("+text(e)+")" && c.constant(test.Y) == "1"
			})
		if !visitsAll && !isOnly && !c.expectsOne(e) {
			return "picks " + text(p.(ast.Expr)) + " by its position"
		}
	case *ast.KeyValueExpr, *ast.CompositeLit:
		if !c.sortsAfter(e) {
			return "keeps that order in " + text(e)
		}
	case *ast.ReturnStmt:
		f := c.functionAt(p)
		if slices.Contains(c.handlers["Commands"], f) || slices.Contains(c.handlers["Save"], f) {
			return "returns " + text(e) + " in that order"
		}
		for _, call := range f.calls {
			if effect := c.sequenceEffect(call); effect != "" && p.Results[0] == e {
				return effect
			}
		}
	case *ast.CallExpr:
		switch name := c.called(p); {
		case among(name, "append slices.Collect slices.AppendSeq slices.Clone slices.Values strings.Join"):
			return c.sequenceEffect(p)
		case among(name, sendCalls+" "+endCalls):
			return "sends " + text(e) + " in that order"
		case c.leavesTies(p):
			return keepsTies
		}
	}
	return ""
}

const keepsTies = "then compares by a value that can be tied"

// listEffect says how the order matters that a statement has given to a variable or field, or returns "".
func (c *checker) listEffect(list ast.Expr, filled ast.Node) string {
	f := c.functionAt(filled)
	for call := range all[*ast.CallExpr](f.body) {
		if call.Pos() > filled.Pos() && c.sorts(call) && (repeats(call, list) || !is[*ast.Ident](list)) {
			if c.leavesTies(call) && !c.sortsAfter(call) {
				return keepsTies
			}
			return ""
		}
	}
	p := c.place(list)
	if p.field() != nil {
		if slices.ContainsFunc(f.calls, func(call *ast.CallExpr) bool { return c.sortsAfter(call) }) ||
			!p.field().Exported() && !c.stateFields[p.field()] {
			return ""
		}
		return "keeps that order in " + text(list)
	}
	for _, use := range c.uses[p.root] {
		if use.Pos() >= filled.End() && is[*ast.Ident](list) {
			if effect := c.sequenceEffect(use); effect != "" {
				return effect
			}
		}
	}
	return ""
}

// sorts reports whether a call reaches a sorting function of the library, or swaps elements without drawing lots.
func (c *checker) sorts(call *ast.CallExpr) bool {
	library := func(n ast.Node) bool {
		return strings.HasPrefix(c.called(n), "sort.") || strings.Contains(c.called(n), "slices.Sort")
	}
	for _, n := range each[ast.Node](c.follow(c.callee(call))) {
		a, ok := n.(*ast.AssignStmt)
		if library(n) || ok && len(a.Rhs) == 2 && text(a.Lhs[0]) == text(a.Rhs[1]) && c.orderedCall(call, 2) == "" {
			return true
		}
	}
	return library(call)
}

func (c *checker) sortsAfter(n ast.Node) bool {
	f := c.functionAt(n)
	return f != nil && contains(f.body, func(call *ast.CallExpr) bool { return call.Pos() >= n.End() && c.sorts(call) })
}

// leavesTies reports whether a call sorts or selects by nothing but an amount, such as a score.
func (c *checker) leavesTies(call *ast.CallExpr) bool {
	if !among(c.called(call), "sort.Slice sort.SliceStable slices.SortFunc slices.SortStableFunc slices.SortedFunc "+
		"slices.SortedStableFunc slices.MaxFunc slices.MinFunc") {
		return false
	}
	readsAmount := func(e ast.Expr) bool {
		selector, ok := c.parent[e].(*ast.SelectorExpr)
		return ok && c.isAmount(selector)
	}
	v := c.variable(c.target(call))
	if readsAmount(call) ||
		isLocal(v) && !slices.ContainsFunc(c.uses[v], func(use *ast.Ident) bool { return !readsAmount(use) }) {
		return false
	}
	compare := c.functionOf(nth(call.Args, 1))
	return compare != nil && len(compare.body.List) == 1 && len(c.results(compare)) == 1 &&
		contains(compare.body, c.isAmount) && !c.callsAny(compare.body, "cmp.Or") &&
		!contains(compare.body, func(e *ast.BinaryExpr) bool { return !isOrdering(e.Op) && e.Op != token.SUB })
}

// isAmount reports whether e is a field or element that the logic adds to or subtracts from, so that two can be equal.
func (c *checker) isAmount(e ast.Expr) bool {
	p := c.place(e)
	if referent, ok := c.referent(c.variable(e)); ok {
		p = referent
	}
	if len(p.route) == 0 || !isBasic(c.typeOf(e), types.IsNumeric) {
		return false
	}
	for _, ch := range c.logic.changes() {
		if ch.adds && isBasic(c.typeOf(ch.target), types.IsNumeric) && ch.field() == p.field() &&
			(p.field() != nil || ch.root == p.root) {
			return true
		}
	}
	return false
}

// expectsOne reports whether n, or a call of its function, runs only if some count is at most one. A single element has
// no order.
func (c *checker) expectsOne(n ast.Node) bool {
	guarded := func(n ast.Node) bool {
		return slices.ContainsFunc(c.guards(n, nil), func(g guard) bool {
			return contains(g.Expr, func(e *ast.BinaryExpr) bool {
				test := e.Op.String() + text(e.Y)
				return (g.holds && among(test, "==1 <=1 <2") || !g.holds && among(test, "!=1 >1 >=2")) &&
					!contains(e.X, c.isTickNumber)
			})
		})
	}
	return guarded(n) || slices.ContainsFunc(c.functionAt(n).calls, func(e *ast.CallExpr) bool { return guarded(e) })
}
