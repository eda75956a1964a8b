package sourcecheck

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"strings"
)

// A fate is the most that becomes of a value, or of what is computed from it.
type fate int

const (
	unread   fate = iota
	logged        // by Tick.Log
	observed      // tested in a condition, or told to players
	returned
	kept // stored, or used in a way that is not understood
)

// A tracker follows a value forwards, through local variables and into the author's functions.
type tracker struct {
	*checker
	active map[*types.Var]bool
	budget int // the number of variables that it may still visit
}

func (c *checker) track() *tracker { return &tracker{c, map[*types.Var]bool{}, 500} }

// variableFate returns the fate of some nested field of v, or of all of v. If after is not nil, earlier reads do not
// count.
func (t *tracker) variableFate(v *types.Var, fields route, after ast.Node) (result fate) {
	if t.active[v] {
		return unread
	}
	if t.budget--; t.budget < 0 {
		return kept
	}
	t.active[v] = true
	defer delete(t.active, v)
	for _, use := range t.uses[v] {
		if after == nil || t.mayFollow(use, after, v) {
			result = max(result, t.fate(use, fields))
		}
	}
	return result
}

// mayFollow reports whether a use of v can see what an earlier statement has written to v.
func (s *Source) mayFollow(use, earlier ast.Node, v *types.Var) bool {
	f := s.functionAt(use)
	if f != s.functionAt(earlier) || enclosing[*ast.DeferStmt](s, use) != nil {
		return true
	}
	if block, ok := s.parent[earlier].(*ast.BlockStmt); ok && !inside(use.Pos(), block) && s.leavesScope(block, v) {
		return false
	}
	if use.Pos() >= earlier.End() {
		return true
	}
	for n := s.parent[earlier]; n != nil; n = s.parent[n] {
		var body ast.Node
		switch n := n.(type) {
		case *ast.ForStmt:
			body = n.Body
		case *ast.RangeStmt:
			if !inside(use.Pos(), n.X) {
				body = n
			}
		case *ast.FuncLit:
			body = n
		}
		if body != nil && !inside(v.Pos(), body) && inside(use.Pos(), n) {
			return true
		}
	}
	return f != nil && contains(f.body, func(b *ast.BranchStmt) bool { return b.Tok == token.GOTO })
}

// leavesScope reports whether a block always ends the iteration of a range loop that declares v.
func (s *Source) leavesScope(block *ast.BlockStmt, v *types.Var) bool {
	loop, inner := enclosing[*ast.RangeStmt](s, block), enclosing[*ast.ForStmt](s, block)
	return loop != nil && inside(v.Pos(), loop) && (inner == nil || inner.Pos() < loop.Pos()) && jumps(block) &&
		!contains(block, func(b *ast.BranchStmt) bool { return b.Tok != token.CONTINUE }) &&
		s.functionAt(loop) == s.functionAt(block)
}

// fate returns that of some nested field of e, or of all of e.
func (t *tracker) fate(e ast.Expr, fields route) fate {
	switch p := t.parent[e].(type) {
	case *ast.SelectorExpr:
		selection := t.info.Selections[p]
		if selection == nil {
			return kept
		}
		steps := selected(place{}, selection).fields()
		if !steps.startsWith(fields) && !fields.startsWith(steps) {
			return unread
		}
		fields = fields[min(len(steps), len(fields)):]
		if selection.Kind() == types.FieldVal {
			return t.fate(p, fields)
		}
		if call, ok := t.parent[p].(*ast.CallExpr); ok && call.Fun == p {
			return t.argumentFate(call, e, fields)
		}
		if t.callbackIgnores(p, fields) {
			return unread
		}
	case *ast.CallExpr:
		return t.argumentFate(p, e, fields)
	case *ast.IndexExpr:
		if p.X == e {
			return t.fate(p, fields)
		}
	case *ast.ParenExpr, *ast.StarExpr, *ast.UnaryExpr:
		return t.fate(p.(ast.Expr), fields)
	case *ast.BinaryExpr:
		if isOrdering(p.Op) && (p.X == e && t.isRival(p.Y) || p.Y == e && t.isRival(p.X)) {
			return kept
		}
		return t.fate(p, nil)
	case *ast.KeyValueExpr, *ast.CompositeLit, *ast.SliceExpr:
		return t.fate(p.(ast.Expr), nil)
	case *ast.IfStmt:
		if p.Else == nil && len(p.Body.List) == 1 && is[*ast.ExprStmt](p.Body.List[0]) &&
			t.callsAny(p.Body, "game.Tick.Log") {
			return logged
		}
		return observed
	case *ast.SwitchStmt, *ast.CaseClause:
		return observed
	case *ast.ExprStmt, *ast.IncDecStmt:
		return unread
	case *ast.ReturnStmt:
		f := t.functionAt(p)
		if t.logic.isHandler(f) && len(p.Results) == 2 || isError(t.typeOf(e)) || t.isFilter(f) {
			return observed
		}
		if f != nil && is[*ast.FuncDecl](f.Node) {
			return returned
		}
	case *ast.AssignStmt:
		return t.assignedFate(p, e, fields)
	}
	return kept
}

// callbackIgnores reports whether a method value only serves one call, as in slices.DeleteFunc(coins, p.reaches), and
// does not read some nested field of its receiver.
func (t *tracker) callbackIgnores(method *ast.SelectorExpr, fields route) bool {
	f := t.declared[t.object(method)]
	library, _, _ := strings.Cut(t.called(t.parent[method]), ".")
	return f != nil && among(library, "slices maps sort") && t.variableFate(f.signature.Recv(), fields, nil) == unread
}

// isRival reports whether e is a property of another element. A value that competes with that, such as an attack with
// a bonus, has served its purpose.
func (t *tracker) isRival(e ast.Expr) bool {
	p := t.place(e)
	return t.stateFields[p.field()] && p.root != nil && !t.active[p.root] && !isBasic(t.typeOf(e), types.IsFloat) &&
		!isGlobal(p.root) && (!slices.Contains(t.states, typeName(p.root.Type())) || t.writesThrough(e))
}

func (t *tracker) assignedFate(a *ast.AssignStmt, e ast.Expr, fields route) (result fate) {
	if slices.Contains(a.Lhs, e) {
		if p := t.place(e); len(fields) == 0 && len(p.route) > 0 && t.writesThrough(e) {
			return kept
		}
		return unread
	}
	for i, target := range a.Lhs {
		switch p := t.place(target); {
		case nth(a.Rhs, i) != e || text(target) == "_":
		case t.active[p.root] && !t.writesThrough(target):
			if !repeats(e, target) && a.Tok == token.ASSIGN && !is[*ast.Ident](target) {
				return kept
			}
			if !repeats(e, target) {
				result = max(result, t.siblingFate(p, a))
			}
		case !isLocal(p.root) || a.Tok != token.DEFINE:
			return kept
		default:
			result = max(result, t.variableFate(p.root, fields, nil))
		}
	}
	return result
}

// siblingFate follows a value from one field of a variable into another one, as from a velocity into a position.
func (t *tracker) siblingFate(p place, after ast.Node) fate {
	delete(t.active, p.root)
	defer func() { t.active[p.root] = true }()
	return t.variableFate(p.root, p.fields(), after)
}

// writesThrough reports whether an assignment to e leaves the memory of its variable, or of what that points to.
func (t *tracker) writesThrough(e ast.Expr) bool {
	p := t.place(e)
	if p.root != nil && has[*types.Pointer](p.root.Type()) && len(p.route) > 0 {
		p.route = p.route[1:]
	}
	return p.indirect()
}

func (t *tracker) argumentFate(call *ast.CallExpr, e ast.Expr, fields route) fate {
	if f := t.callee(call); f != nil {
		for parameter, argument := range t.bindings(f, call) {
			if argument != e {
				continue
			}
			inner := t.variableFate(parameter, fields, nil)
			if inner == returned || inner == observed {
				return max(observed, t.fate(call, nil))
			}
			return inner
		}
	}
	name := t.called(call)
	library, _, _ := strings.Cut(name, ".")
	switch {
	case name == "game.Tick.Log":
		return logged
	case among(name, sendCalls+" "+endCalls):
		return observed
	case t.info.Types[call.Fun].IsType(), among(library, "len min max append math strconv time"),
		among(name, "fmt.Sprint fmt.Sprintf fmt.Errorf slices.Delete slices.DeleteFunc"),
		strings.HasPrefix(name, "structs.Collection.") && e == t.receiver(call):
		return t.fate(call, nil)
	}
	return kept
}
