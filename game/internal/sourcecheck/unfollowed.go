package sourcecheck

import (
	"go/ast"
	"go/types"
	"slices"
	"strings"

	"github.com/overtime-server/overtime/game/internal/finding"
)

// findUnfollowed notes the handlers of a game on structs that are not part of its logic, so that no rule reads them.
func (c *checker) findUnfollowed() {
	if !c.game.OnStructs {
		return
	}
	note := func(e ast.Expr, field, why string) {
		name := text(e)
		if is[*ast.FuncLit](e) {
			name = c.functionOf(e).name
		} else if call, ok := e.(*ast.CallExpr); ok {
			name = text(call.Fun) + "(...)"
		}
		at := c.position(e.Pos())
		f := finding.Finding{
			Problem: "the source of " + name + " in Rules." + field + " is not checked, because " + why,
			File:    at.Filename, Line: at.Line,
		}
		if !slices.Contains(c.unfollowed, f) {
			c.unfollowed = append(c.unfollowed, f)
		}
	}
	for _, s := range c.settings(structsPath, "Rules") {
		generic := c.isGenericFor(s.owner)
		if among(s.field, notLogic) || !generic && !slices.Contains(c.rules, s) {
			continue
		}
		for _, e := range c.values(s.value) {
			switch f := c.functionOf(e); {
			case f == nil && !generic && c.isForeignHandler(e):
				note(e, s.field, "it is in another module, or its value is not known before the program runs")
			case f != nil && generic && c.logic.around(f.body) == nil && !c.takesAnotherState(f):
				note(e, s.field, "a generic function makes those Rules")
			}
		}
	}
	if c.rules == nil && c.unfollowed == nil {
		c.unfollowed = []finding.Finding{
			{Problem: "the source of its handlers is not checked, because its structs.Rules is made in another module"},
		}
	}
}

// isGenericFor reports whether the state of some Rules is a type parameter that may stand for the game's.
func (c *checker) isGenericFor(rules ast.Expr) bool {
	t, ok := deref(c.typeOf(rules)).(*types.Named)
	if !ok || t.TypeArgs().Len() != 1 || !is[*types.TypeParam](t.TypeArgs().At(0)) {
		return false
	}
	f := enclosing[*ast.FuncDecl](c.Source, rules)
	return f == nil || f.Recv != nil || slices.ContainsFunc(c.uses[c.info.Defs[f.Name]], func(use *ast.Ident) bool {
		return slices.ContainsFunc(slices.Collect(c.info.Instances[use].TypeArgs.Types()), func(t types.Type) bool {
			return is[*types.TypeParam](t) || slices.Contains(c.states, typeName(t))
		})
	})
}

// isForeignHandler reports whether e, which is none of the author's functions, is a handler or a list of them.
func (c *checker) isForeignHandler(e ast.Expr) bool {
	t := c.typeOf(e)
	if list, ok := t.Underlying().(*types.Slice); ok {
		t = list.Elem()
	}
	name := fullName(typeName(t))
	isHandler := has[*types.Signature](t) || strings.HasPrefix(name, "structs.") && strings.HasSuffix(name, "Handler")
	return isHandler && !strings.HasPrefix(c.called(e), "structs.") && c.sources[c.variable(e)] == nil &&
		!is[*ast.CompositeLit](e) && !c.info.Types[e].IsType()
}

// takesAnotherState reports whether f is a handler of a game with another type of state.
func (c *checker) takesAnotherState(f *function) bool {
	first := f.signature.Recv()
	if first == nil && f.signature.Params().Len() > 0 {
		first = f.signature.Params().At(0)
	}
	return first != nil && isConcrete(first.Type()) && !slices.Contains(c.states, typeName(first.Type()))
}
