package sourcecheck

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"strings"
)

// A mapLoop is a loop over elements in random order.
type mapLoop struct {
	*checker
	*ast.RangeStmt
	invariant map[*types.Var]bool // the variables of the body that do not depend on the element
	outer     []change            // of what outlasts an iteration and does not belong to its element
}

// loopEffect says how the order of a loop's iterations matters, or returns "".
func (c *checker) loopEffect(loop *ast.RangeStmt) string {
	l := mapLoop{checker: c, RangeStmt: loop, invariant: map[*types.Var]bool{}}
	for id := range all[*ast.Ident](loop.Body) {
		if v, ok := c.info.Defs[id].(*types.Var); ok && len(c.sources[v]) == 1 {
			l.invariant[v] = !l.varies(c.sources[v][0].Expr)
		}
	}
	for _, ch := range c.changes(c.functionAt(loop)) {
		if inside(ch.at.Pos(), loop.Body) && !l.varies(ch.target) && c.place(ch.target).root == ch.root &&
			ch.root != nil && !inside(ch.root.Pos(), loop) {
			l.outer = append(l.outer, ch)
		}
	}
	if !l.varies(loop.Body) {
		return ""
	}
	for n := range running[ast.Stmt](c.Source, loop.Body) {
		if l.exits(n) && l.picks(n) && !l.isUnique(n) {
			return "stops at the first element that fits"
		}
	}
	for call := range running[*ast.CallExpr](c.Source, loop.Body) {
		if among(c.called(call), endCalls) && l.varies(call) && !l.isUnique(call) {
			return "takes the result from any element that fits"
		}
		if name := c.orderedCall(call, 2); name != "" && !l.runsOnce(call) {
			return name + " in that order"
		}
	}
	for _, ch := range l.outer {
		if effect := l.changeEffect(ch); effect != "" && !l.runsOnce(ch.at) {
			return effect
		}
	}
	return ""
}

// varies reports whether n depends on the loop's element.
func (l mapLoop) varies(n ast.Node) bool {
	return contains(n, func(id *ast.Ident) bool {
		v := l.variable(id)
		return v != nil && inside(v.Pos(), l.RangeStmt) && !l.invariant[v]
	})
}

// exits reports whether n ends the loop.
func (l mapLoop) exits(n ast.Stmt) bool {
	if jump, ok := n.(*ast.BranchStmt); ok && jump.Tok == token.BREAK {
		if jump.Label != nil {
			return !inside(l.object(jump.Label).Pos(), l.Body)
		}
		p := l.parent[n]
		for is[*ast.BlockStmt](p) || is[*ast.IfStmt](p) {
			p = l.parent[p]
		}
		return p == l.RangeStmt
	}
	return is[*ast.ReturnStmt](n) && l.functionAt(n) == l.functionAt(l.RangeStmt)
}

// picks reports whether the element at which the loop exits is returned, stored or changed.
func (l mapLoop) picks(exit ast.Stmt) bool {
	if r, ok := exit.(*ast.ReturnStmt); ok {
		for _, e := range r.Results {
			if l.varies(e) && !isError(l.typeOf(e)) && !isBasic(l.typeOf(e), types.IsBoolean) {
				return true
			}
		}
	}
	return slices.ContainsFunc(l.changes(l.functionAt(exit)), func(ch change) bool {
		return inside(ch.at.Pos(), l.parent[exit]) && l.varies(ch.at) && !isError(l.typeOf(ch.target))
	})
}

// runsOnce reports whether n runs for at most one element.
func (l mapLoop) runsOnce(n ast.Node) bool {
	for p := n; p != l.RangeStmt; p = l.parent[p] {
		if block, ok := p.(*ast.BlockStmt); ok && slices.ContainsFunc(block.List, l.exits) {
			return true
		}
	}
	return slices.ContainsFunc(l.guards(n, l.Body), func(g guard) bool {
		return contains(g.Expr, func(e *ast.BinaryExpr) bool {
			return isEquality(e.Op) && (e.Op == token.EQL) == g.holds && (l.isKey(e.X) || l.isKey(e.Y))
		})
	})
}

// isKey reports whether e may differ for all elements: it is the key, or a field of a type for ids that is no amount.
func (l mapLoop) isKey(e ast.Expr) bool {
	t := l.typeOf(e)
	fits := isBasic(t, types.IsString|types.IsInteger)
	if m, ok := l.typeOf(l.X).Underlying().(*types.Map); ok {
		fits = isBasic(t, types.IsString) || types.Identical(t, m.Key())
	}
	return l.varies(e) &&
		(l.Key != nil && l.object(e) == l.object(l.Key) || is[*ast.SelectorExpr](e) && fits && !l.isAmount(e))
}

// isCounted reports whether a variable counts how often n runs, so that later code can tell if only one element fits.
func (l mapLoop) isCounted(n ast.Node) bool {
	return slices.ContainsFunc(l.outer, func(ch change) bool {
		return ch.adds && !ch.indirect() && l.parent[ch.at] == l.parent[n] && !l.varies(ch.value) && !l.isTemporary(ch)
	})
}

// isUnique reports whether the conditions for n may well hold for only one element, as those of a lookup do.
func (l mapLoop) isUnique(n ast.Node) bool {
	guards := slices.DeleteFunc(l.guards(n, l.Body), func(g guard) bool { return !l.varies(g.Expr) })
	if len(guards) == 1 {
		if e, ok := guards[0].Expr.(*ast.BinaryExpr); ok && isEquality(e.Op) && (l.isKey(e.X) || l.isKey(e.Y)) {
			return true // also the other one of two players
		}
	}
	return l.expectsOne(l.RangeStmt) ||
		slices.ContainsFunc(guards, func(g guard) bool { return l.identifies(g.Expr, g.holds, 2) })
}

// identifies reports whether it may single out an element that a condition has the given value.
func (l mapLoop) identifies(condition ast.Expr, value bool, depth int) bool {
	switch e := ast.Unparen(condition).(type) {
	case *ast.UnaryExpr:
		return l.identifies(e.X, !value, depth)
	case *ast.BinaryExpr:
		if e.Op == token.LAND || e.Op == token.LOR {
			return l.identifies(e.X, value, depth) || l.identifies(e.Y, value, depth) || isLocation(e, value)
		}
		own, other := e.X, e.Y
		if l.varies(other) {
			own, other = other, own
		}
		if half, ok := other.(*ast.BinaryExpr); ok && e.Op == token.GTR && half.Op == token.QUO &&
			l.constant(half.Y) == "2" {
			return value // a majority
		}
		return isEquality(e.Op) && (e.Op == token.EQL) == value &&
			(l.isKey(own) || !among(l.constant(other), `0 ""`) && !l.isAmount(own))
	case *ast.CallExpr:
		if f := l.callee(e); f != nil && depth > 0 {
			return slices.ContainsFunc(l.results(f), func(e ast.Expr) bool { return l.identifies(e, value, depth-1) })
		}
	}
	return value
}

// isLocation reports whether e has a form such as "lo <= x && x < hi" or "p.X == x && p.Y == y".
func isLocation(e *ast.BinaryExpr, value bool) bool {
	a, ok := e.X.(*ast.BinaryExpr)
	b, ok2 := e.Y.(*ast.BinaryExpr)
	return ok && ok2 && (isEquality(a.Op) && a.Op == b.Op && (a.Op == token.EQL) == value ||
		isOrdering(a.Op) && isOrdering(b.Op) && (text(a.X) == text(b.X) || text(a.Y) == text(b.X)))
}

// orderedCall says what a call does, within depth further calls, whose order can be observed, or returns "".
func (c *checker) orderedCall(call *ast.CallExpr, depth int) string {
	switch name := c.called(call); {
	case name == "game.Tick.Shuffle", strings.HasPrefix(name, "game.Rand.") &&
		fullName(c.object(c.receiver(call))) == "game.Rand":
		return "draws random numbers"
	case name == "game.Tick.NewID":
		return "takes new ids"
	case among(name, timerCalls):
		return "starts timers"
	case among(name, sendCalls+" game.Tick.Send") && fullName(c.object(call.Args[0])) == "game.All":
		return "sends messages"
	}
	if f := c.callee(call); f != nil && depth > 0 {
		for inner := range running[*ast.CallExpr](c.Source, f.body) {
			if effect := c.orderedCall(inner, depth-1); effect != "" {
				return effect
			}
		}
	}
	return ""
}

var appenders = names(`append|(encoding/binary|fmt|slices|strconv)\.(\w+\.)?Append\w*`)

func (l mapLoop) changeEffect(ch change) string {
	t, name := l.typeOf(ch.target), text(ch.target)
	a, ok := ch.at.(*ast.AssignStmt)
	switch index, indexed := ch.target.(*ast.IndexExpr); {
	case (is[*ast.IncDecStmt](ch.at) || ch.adds && is[*ast.SliceExpr](ch.value) && !l.varies(ch.value)) &&
		l.numbersElements(ch):
		return "gives each element the next value of " + name
	case ch.adds && isBasic(t, types.IsInteger) && l.rations(ch):
		return "changes only the first elements, as long as " + name + " allows"
	case !ok || t == types.Typ[types.Invalid] || !l.varies(ch.value) || l.isTemporary(ch):
		return ""
	case has[*types.Slice](t) && appenders.MatchString(l.called(ch.value)):
		if contains(ch.value, func(*ast.SliceExpr) bool { return true }) { // a deletion, or a buffer
			return ""
		}
		return l.listEffect(ch.target, l.RangeStmt)
	case indexed && l.isOuter(index.Index):
		return l.listEffect(index.X, l.RangeStmt)
	case ch.adds && isBasic(t, types.IsString):
		return l.listEffect(ch.target, l.RangeStmt)
	case ch.adds && isBasic(t, types.IsFloat) && !l.isWhole(ch.value):
		return "adds floats to " + name + ", whose rounding depends on the order"
	case a.Tok != token.ASSIGN || repeats(ch.value, ch.target) || isError(t) || isBasic(t, types.IsBoolean):
		return ""
	case l.isExtreme(ch) || l.handlesTies() || (l.isUnique(a) || l.isCounted(a)) && !l.comparesWithOuter(a):
		return ""
	}
	return "that order decides " + name + " if several elements fit or are tied"
}

// isOuter reports whether n reads something that the loop carries from one iteration to the next.
func (l mapLoop) isOuter(n ast.Node) bool {
	return slices.ContainsFunc(l.outer, func(ch change) bool {
		return !is[*ast.CallExpr](ch.at) && repeats(n, ch.target)
	})
}

// isTemporary reports whether a change is to a local variable that nothing reads after the loop.
func (l mapLoop) isTemporary(ch change) bool {
	return isLocal(ch.root) && !ch.indirect() &&
		!slices.ContainsFunc(l.uses[ch.root], func(use *ast.Ident) bool { return use.Pos() > l.End() })
}

// numbersElements reports whether the value of a counter or queue is assigned to something of the element.
func (l mapLoop) numbersElements(counter change) bool {
	resets := slices.ContainsFunc(l.outer, func(ch change) bool {
		return !ch.adds && text(ch.target) == text(counter.target)
	})
	return !resets && contains(l.Body, func(a *ast.AssignStmt) bool {
		return !is[*ast.Ident](a.Lhs[0]) && l.varies(a.Lhs[0]) && repeats(a.Rhs[0], counter.target)
	})
}

// isExtreme reports whether a change keeps a maximum or minimum itself, which is the same whoever has it.
func (l mapLoop) isExtreme(ch change) bool {
	return contains(l.Body, func(e *ast.BinaryExpr) bool {
		pair := func(a, b ast.Expr) bool {
			return repeats(a, ch.target) && (repeats(ch.value, b) || l.isOnlyReadAs(ch.root, a))
		}
		return isOrdering(e.Op) && (pair(e.X, e.Y) || pair(e.Y, e.X))
	})
}

// isOnlyReadAs reports whether the local variable v occurs after the loop only in e, and in comparisons with nil.
func (l mapLoop) isOnlyReadAs(v *types.Var, e ast.Expr) bool {
	return isLocal(v) && !slices.ContainsFunc(l.uses[v], func(use *ast.Ident) bool {
		p, ok := l.parent[use].(ast.Expr)
		return use.Pos() > l.End() &&
			(!ok || text(p) != text(e) && !strings.HasSuffix(text(p), "= nil") || l.track().fate(p, nil) == unread)
	})
}

// rations reports whether a counter decides how many elements are changed.
func (l mapLoop) rations(counter change) bool {
	tested := slices.ContainsFunc(l.guards(counter.at, l.Body), func(g guard) bool {
		return repeats(g.Expr, counter.target)
	})
	return tested && slices.ContainsFunc(l.changes(l.functionAt(counter.at)), func(ch change) bool {
		return inside(ch.at.Pos(), l.parent[counter.at]) && ch.indirect() && l.varies(ch.target)
	})
}

func (l mapLoop) comparesWithOuter(n ast.Node) bool {
	return slices.ContainsFunc(l.guards(n, l.Body), func(g guard) bool {
		return contains(g.Expr, func(e *ast.BinaryExpr) bool { return isOrdering(e.Op) && l.isOuter(e) })
	})
}

// handlesTies reports whether the loop compares an element with the best one for equality, by key, or in a function.
func (l mapLoop) handlesTies() bool {
	return contains(l.Body, func(e ast.Expr) bool {
		switch e := e.(type) {
		case *ast.BinaryExpr:
			return (isEquality(e.Op) || isOrdering(e.Op) && (l.isKey(e.X) || l.isKey(e.Y))) && l.varies(e) &&
				l.isOuter(e)
		case *ast.CallExpr:
			return !is[*types.Builtin](l.object(e.Fun)) && l.varies(e) && l.isOuter(e)
		}
		return false
	})
}
