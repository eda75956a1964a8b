package sourcecheck

import (
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"strings"
)

// checkGlobals reports changes to memory that all matches share.
func (c *checker) checkGlobals() {
	for f, ch := range c.logic.changes() {
		if !c.isShared(f, ch.root) || c.isSynchronized(f, ch) && (!c.isRead(ch.root) || c.isCache(f, ch)) {
			continue
		}
		rule, fix := "global", "make it a field of the state; share data between matches through a structs.Service"
		if strings.Contains(ch.by, ".Rand.") {
			rule, fix = "random", "use t.Rand"
		} else if c.place(ch.target).root != ch.root {
			fix = "change a copy, such as one from slices.Clone or maps.Clone, or make it a field of the state"
		}
		what := "the global variable " + ch.root.Name()
		if !isGlobal(ch.root) {
			what = "the variable " + ch.root.Name() + ", which is declared outside the handler"
		}
		c.report(f, ch.at, rule, "changes "+what,
			"all matches of a server share it while they run in parallel, and a failover or a restart loses it", fix)
	}
	for f, e := range each[ast.Expr](c.logic) {
		if c.target(e) != nil || is[*ast.KeyValueExpr](c.parent[e]) || c.called(c.parent[e]) == "append" {
			c.checkSharing(f, e)
		}
	}
}

// checkOutsideWrites reports where the logic reads a global variable that other code changes while matches run.
func (c *checker) checkOutsideWrites() {
	if !c.game.Exact {
		return
	}
	for g, ch := range c.follow(c.lateCode()...).changes() {
		call, _ := ch.at.(*ast.CallExpr)
		if !isGlobal(ch.root) || c.logic.around(ch.at) != nil ||
			call != nil && c.callee(call) != nil && c.logic.around(c.callee(call).body) != nil || !c.isRead(ch.root) {
			continue
		}
		for _, use := range c.uses[ch.root] {
			if f := c.logic.around(use); f != nil && c.track().fate(c.qualified(use), ch.fields()) > logged {
				c.report(f, use, "global",
					"reads the global variable "+use.Name+", which "+g.name+" changes while matches run",
					"the change is not recorded, "+diverges,
					"keep the value in the state; get it from the match's settings or from a structs.Service")
			}
		}
	}
}

// lateCode returns what runs after start-up: services, HTTP handlers, and the bodies of periodic loops.
func (c *checker) lateCode() (late []*function) {
	for _, f := range c.functions {
		if c.inTest(f.Pos()) {
			continue
		}
		if contains(f.Node, func(e *ast.SelectorExpr) bool { // by syntax, because package cluster is not loaded
			p, ok := c.object(e.X).(*types.PkgName)
			return ok && e.Pos() < f.body.Pos() &&
				among(p.Imported().Path()+"."+e.Sel.Name, "net/http.ResponseWriter "+overtime+"/cluster.Call")
		}) {
			late = append(late, f)
		}
		for body := range running[*ast.BlockStmt](c.Source, f.body) {
			if c.functionAt(body) == f && c.isPeriodic(c.parent[body]) {
				late = append(late, &function{Node: body, name: f.name, body: body, signature: f.signature})
			}
		}
	}
	slices.SortFunc(late, func(a, b *function) int { return int(a.Pos() - b.Pos()) })
	return late
}

// isPeriodic reports whether n is an endless loop that sleeps or reads a ticker.
func (s *Source) isPeriodic(n ast.Node) bool {
	waits := false
	switch loop := n.(type) {
	case *ast.RangeStmt:
		waits = s.typeOf(loop.X).String() == "<-chan time.Time"
	case *ast.ForStmt:
		waits = loop.Cond == nil && s.callsAny(loop, "time.Sleep")
	}
	return waits && !contains(n, func(n ast.Stmt) bool {
		jump, ok := n.(*ast.BranchStmt)
		return is[*ast.ReturnStmt](n) || ok && jump.Tok != token.CONTINUE
	})
}

// isShared reports whether v is global, or captured from the function that defines the game. Tests observe their games
// through captured variables.
func (c *checker) isShared(f *function, v *types.Var) bool {
	if v == nil || isGlobal(v) {
		return v != nil
	}
	return !inside(v.Pos(), f) && !c.inTest(v.Pos()) &&
		!slices.ContainsFunc(c.logic.functions, func(g *function) bool { return inside(v.Pos(), g) })
}

func (c *checker) isSynchronized(f *function, ch change) bool {
	const locks = "sync.Mutex.Lock sync.RWMutex.Lock"
	if call, ok := ch.at.(*ast.CallExpr); ok && c.callee(call) != nil && c.callsAny(c.callee(call).body, locks) {
		return true
	}
	return strings.HasPrefix(ch.by, "sync") || c.callsAny(f.body, locks)
}

// isRead reports whether the logic uses v other than to update it, as it would a metric.
func (c *checker) isRead(v *types.Var) bool {
	return slices.ContainsFunc(c.uses[v], func(use *ast.Ident) bool {
		f, statement := c.logic.around(use), enclosing[ast.Stmt](c.Source, use)
		return f != nil && !c.callsAny(statement,
			"sync.Mutex.Lock sync.Mutex.Unlock sync.RWMutex.Lock sync.RWMutex.Unlock") &&
			!slices.ContainsFunc(c.changes(f), func(ch change) bool {
				return ch.root == v &&
					(ch.at == statement || is[*ast.ExprStmt](statement) && c.parent[ch.at] == statement)
			})
	})
}

// isCache reports whether a change remembers a result of a function that knows nothing of the match.
func (c *checker) isCache(f *function, ch change) bool {
	if call, ok := ch.at.(*ast.CallExpr); ok && c.callee(call) != nil {
		f = c.callee(call)
	}
	return f.signature.Results().Len() > 0 && !c.logic.isHandler(f) &&
		(!ch.adds || strings.HasSuffix(ch.by, "Store")) &&
		!contains(f.Node, func(id *ast.Ident) bool { return slices.Contains(c.states, c.object(id)) })
}

// checkSharing reports e if it puts a global map, slice or pointer into the state, through which the logic then writes.
func (c *checker) checkSharing(f *function, e ast.Expr) {
	p := c.place(e)
	if referent, ok := c.referent(p.root); ok {
		p = referent
	}
	if !isGlobal(p.root) || has[*types.Basic](c.typeOf(e)) {
		return
	}
	var holder route // from the last field to the value
	switch parent := c.parent[e].(type) {
	case *ast.KeyValueExpr:
		holder = route{c.variable(parent.Key)}
	case *ast.CallExpr:
		if e != parent.Args[0] && !parent.Ellipsis.IsValid() {
			holder = c.place(c.target(parent)).then(nil).route
		}
	default:
		holder = c.place(c.target(e)).route
	}
	field := holder.field()
	if !c.stateFields[field] {
		return
	}
	holder = holder[slices.Index(holder, field):]
	for g, ch := range c.logic.changes() {
		i := slices.Index(ch.route, field)
		if i < 0 || !ch.route[i:].startsWith(holder) {
			continue
		}
		rest := ch.route[i+len(holder):]
		if !rest.indirect() || len(holder) == 1 && c.isReplaced(field) {
			continue
		}
		if inner := rest[:slices.Index(rest, nil)].field(); inner == nil || !c.isReplaced(inner) && c.isPreset(inner) {
			c.report(f, e, "global",
				fmt.Sprintf("puts memory of the global variable %s into the state, where %s changes the field %s",
					p.root.Name(), g.name, ch.field().Name()),
				"the change reaches the global variable, and so every other match and round that uses it",
				"store a copy: use slices.Clone or maps.Clone, also for nested lists, or build the value in a function")
			return
		}
	}
}

// isReplaced reports whether the logic gives a field memory of its own somewhere, as by cloning it before a write.
func (c *checker) isReplaced(field *types.Var) bool {
	return slices.ContainsFunc(c.sources[field], func(from source) bool {
		target, e := c.target(from.Expr), from.Expr
		if local, ok := c.onlySource(c.variable(e)); ok {
			e = local.Expr
		}
		return c.logic.around(e) != nil && !from.part && !isGlobal(c.place(e).root) && !c.info.Types[e].IsNil() &&
			(target == nil || !c.addsTo(e, target))
	})
}

// isPreset reports whether a field gets a value outside the logic.
func (c *checker) isPreset(field *types.Var) bool {
	return slices.ContainsFunc(c.sources[field], func(from source) bool {
		return c.applies(from.Expr) && c.logic.around(from.Expr) == nil
	})
}
