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
		if loop, ok := n.(*ast.RangeStmt); ok && has[*types.Map](c.typeOf(loop.X)) {
			m, effect = loop.X, c.loopEffect(loop, 0)
		} else if call, ok := n.(*ast.CallExpr); ok && among(c.called(n), "maps.Keys maps.Values maps.All") {
			m, effect = call.Args[0], c.sequenceEffect(call, 0)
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

// maxDepth limits how many variables, loops and calls an unordered list is followed through.
const maxDepth = 6

// sequenceEffect says how the order of the list or iterator e matters, or returns "".
func (c *checker) sequenceEffect(e ast.Expr, depth int) string {
	if depth > maxDepth || c.logic.around(e) == nil {
		return ""
	}
	if target := c.target(e); target != nil {
		return c.listEffect(target, c.parent[e], depth+1)
	}
	switch p := c.parent[e].(type) {
	case *ast.RangeStmt:
		return c.loopEffect(p, depth+1)
	case *ast.IndexExpr, *ast.SliceExpr:
		loop := enclosing[*ast.RangeStmt](c.Source, e)
		visitsAll := loop != nil && repeats(loop.X, e) || enclosing[*ast.ForStmt](c.Source, e) != nil
		if !visitsAll && !c.expectsOne(e) {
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
			if effect := c.sequenceEffect(call, depth+1); effect != "" && p.Results[0] == e {
				return effect
			}
		}
	case *ast.CallExpr:
		switch name := c.called(p); {
		case among(name, "append slices.Collect slices.AppendSeq slices.Clone slices.Values strings.Join"):
			return c.sequenceEffect(p, depth+1)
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
func (c *checker) listEffect(list ast.Expr, filled ast.Node, depth int) string {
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
			if effect := c.sequenceEffect(use, depth); effect != "" {
				return effect
			}
		}
	}
	return ""
}

func (c *checker) sorts(call *ast.CallExpr) bool {
	named := func(call *ast.CallExpr) bool { return strings.Contains(strings.ToLower(text(call.Fun)), "sort") }
	return named(call) || c.callee(call) != nil && contains(c.callee(call).body, named)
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
	if selector, ok := c.parent[call].(*ast.SelectorExpr); ok && c.isAmount(selector) {
		return false
	}
	compare := c.functionOf(nth(call.Args, 1))
	return compare != nil && len(compare.body.List) == 1 && len(c.results(compare)) == 1 &&
		contains(compare.body, c.isAmount) && !c.callsAny(compare.body, "cmp.Or") &&
		!contains(compare.body, func(e *ast.BinaryExpr) bool { return !isOrdering(e.Op) && e.Op != token.SUB })
}

func (c *checker) isAmount(e ast.Expr) bool {
	return among(strings.TrimSuffix(c.lastName(e), "s"),
		"score point kill vote gold coin health hp win count bid level")
}

// expectsOne reports whether the function around n, or a caller, compares a count with one. A single match has no
// order.
func (c *checker) expectsOne(n ast.Node) bool {
	tests := func(n ast.Node) bool {
		f := c.functionAt(n)
		return f != nil && contains(f.body, func(e ast.Expr) bool {
			if test, ok := e.(*ast.BinaryExpr); ok {
				return among(test.Op.String()+c.constant(test.Y), "==1 !=1 <=1 >1") && !is[*ast.BinaryExpr](test.X) &&
					!c.isTickNumber(test.X) && isBasic(c.typeOf(test.X), types.IsInteger) && is[*ast.BasicLit](test.Y)
			}
			return is[*ast.CaseClause](c.parent[e]) && text(e) == "1"
		})
	}
	return tests(n) || slices.ContainsFunc(c.functionAt(n).calls, func(call *ast.CallExpr) bool { return tests(call) })
}
