package sourcecheck

import (
	"go/ast"
	"go/constant"
	"go/token"
	"go/types"
	"iter"
	"slices"
	"strings"
)

func is[T any](v any) bool {
	_, ok := v.(T)
	return ok
}

// has reports whether the underlying type of t is a T.
func has[T types.Type](t types.Type) bool { return is[T](t.Underlying()) }

func isBasic(t types.Type, info types.BasicInfo) bool {
	basic, ok := t.Underlying().(*types.Basic)
	return ok && basic.Info()&info != 0
}

func isError(t types.Type) bool { return t == types.Universe.Lookup("error").Type() }

// among reports whether a list of words has the word.
func among(word, list string) bool { return word != "" && strings.Contains(" "+list+" ", " "+word+" ") }

// nth returns the expression that gives value i, where the last one may give several.
func nth(list []ast.Expr, i int) ast.Expr { return list[min(i, len(list)-1)] }

func text(e ast.Expr) string { return strings.Join(strings.Fields(types.ExprString(e)), " ") }

func inside(p token.Pos, n ast.Node) bool { return n != nil && n.Pos() <= p && p < n.End() }

func isOrdering(op token.Token) bool { return among(op.String(), "< <= > >=") }
func isEquality(op token.Token) bool { return op == token.EQL || op == token.NEQ }

// all yields the nodes of type T in root, which may be nil.
func all[T ast.Node](root ast.Node) iter.Seq[T] {
	return func(yield func(T) bool) {
		if root == nil {
			return
		}
		for n := range ast.Preorder(root) {
			if t, ok := n.(T); ok && !yield(t) {
				return
			}
		}
	}
}

// contains reports whether root has a node of type T that passes the test.
func contains[T ast.Node](root ast.Node, test func(T) bool) bool {
	for n := range all[T](root) {
		if test(n) {
			return true
		}
	}
	return false
}

// repeats reports whether root contains an expression that is written like e.
func repeats(root ast.Node, e ast.Expr) bool {
	want := text(e)
	return contains(root, func(e ast.Expr) bool { return text(e) == want })
}

// enclosing returns the innermost T around n, or nil.
func enclosing[T ast.Node](s *Source, n ast.Node) T {
	for n = s.parent[n]; n != nil && !is[T](n); {
		n = s.parent[n]
	}
	t, _ := n.(T)
	return t
}

func (s *Source) mentions(root ast.Node, o types.Object) bool {
	return slices.ContainsFunc(s.uses[o], func(id *ast.Ident) bool { return inside(id.Pos(), root) })
}

// qualified returns x.id if id is selected from x, and otherwise id.
func (s *Source) qualified(id *ast.Ident) ast.Expr {
	if selector, ok := s.parent[id].(*ast.SelectorExpr); ok && selector.Sel == id {
		return selector
	}
	return id
}

// target returns what e is assigned to, or nil. Of several results, the first counts.
func (s *Source) target(e ast.Expr) ast.Expr {
	switch p := s.parent[e].(type) {
	case *ast.AssignStmt:
		if i := slices.Index(p.Rhs, e); i >= 0 {
			return nth(p.Lhs, i)
		}
	case *ast.ValueSpec:
		if i := slices.Index(p.Values, e); i >= 0 && i < len(p.Names) {
			return p.Names[i]
		}
	}
	return nil
}

// typeOf never returns nil.
func (s *Source) typeOf(e ast.Expr) types.Type {
	if t := s.info.TypeOf(e); t != nil {
		return t
	}
	return types.Typ[types.Invalid]
}

// constant returns the value of a constant as Go writes it, or "".
func (s *Source) constant(e ast.Expr) string {
	if v := s.info.Types[e].Value; v != nil && v.Kind() != constant.Unknown {
		return v.ExactString()
	}
	return ""
}

// identifier returns the last name of x, x.y or x.y[T], or nil.
func (s *Source) identifier(e ast.Expr) *ast.Ident {
	switch e := ast.Unparen(e).(type) {
	case *ast.Ident:
		return e
	case *ast.SelectorExpr:
		return e.Sel
	case *ast.IndexListExpr:
		return s.identifier(e.X)
	case *ast.IndexExpr:
		if s.info.Types[e.Index].IsType() {
			return s.identifier(e.X)
		}
	}
	return nil
}

// object returns what e names, without type arguments, or nil.
func (s *Source) object(e ast.Expr) types.Object {
	switch o := s.info.ObjectOf(s.identifier(e)).(type) {
	case *types.Func:
		return o.Origin()
	case *types.Var:
		return o.Origin()
	default:
		return o
	}
}

func (s *Source) variable(e ast.Expr) *types.Var {
	v, _ := s.object(e).(*types.Var)
	return v
}

func isGlobal(v *types.Var) bool { return v != nil && v.Kind() == types.PackageVar }
func isLocal(v *types.Var) bool  { return v != nil && v.Kind() == types.LocalVar }

func isParameter(v *types.Var) bool {
	return v != nil && (v.Kind() == types.ParamVar || v.Kind() == types.RecvVar)
}

func (s *Source) isOwn(o types.Object) bool {
	return o.Pkg() != nil && s.packages[o.Pkg().Path()] != nil && s.packages[o.Pkg().Path()].own
}

// memberName returns "Type.Method" for a method, and otherwise the name.
func memberName(o types.Object) string {
	if f, ok := o.(*types.Func); ok && f.Signature().Recv() != nil {
		if t := typeName(f.Signature().Recv().Type()); t != nil {
			return t.Name() + "." + o.Name()
		}
	}
	return o.Name()
}

// fullName returns names such as "append", "math/rand.Intn" and "structs.Tick.Send", or "" for nil.
func fullName(o types.Object) string {
	switch {
	case o == nil:
		return ""
	case o.Pkg() == nil:
		return o.Name()
	case o.Pkg().Path() == gamePath || o.Pkg().Path() == structsPath:
		return o.Pkg().Name() + "." + memberName(o)
	}
	return o.Pkg().Path() + "." + memberName(o)
}

// called returns the full name of what n calls, or "".
func (s *Source) called(n ast.Node) string {
	if call, ok := n.(*ast.CallExpr); ok {
		return fullName(s.object(call.Fun))
	}
	return ""
}

// callsAny reports whether root calls one of the listed functions.
func (s *Source) callsAny(root ast.Node, names string) bool {
	return contains(root, func(call *ast.CallExpr) bool { return among(s.called(call), names) })
}

// receiver returns the x of a method call x.f(), or nil.
func (s *Source) receiver(call *ast.CallExpr) ast.Expr {
	selector, _ := ast.Unparen(call.Fun).(*ast.SelectorExpr)
	if selection := s.info.Selections[selector]; selection != nil && selection.Kind() == types.MethodVal {
		return selector.X
	}
	return nil
}

// bindings yields the receiver and the parameters of f with their arguments.
func (s *Source) bindings(f *function, call *ast.CallExpr) iter.Seq2[*types.Var, ast.Expr] {
	return func(yield func(*types.Var, ast.Expr) bool) {
		parameters, arguments := slices.Collect(f.signature.Params().Variables()), call.Args
		if v := f.signature.Recv(); v != nil {
			parameters = slices.Insert(parameters, 0, v)
		}
		if x := s.receiver(call); x != nil {
			arguments = append([]ast.Expr{x}, arguments...)
		}
		for i, argument := range arguments {
			if len(parameters) == 0 || !yield(parameters[min(i, len(parameters)-1)], argument) {
				return
			}
		}
	}
}

// lastTypeArgument returns that of a call of a generic function. It is invalid if it is unknown.
func (s *Source) lastTypeArgument(call *ast.CallExpr) types.Type {
	if list := s.info.Instances[s.identifier(call.Fun)].TypeArgs; list.Len() > 0 {
		return list.At(list.Len() - 1)
	}
	return types.Typ[types.Invalid]
}

func deref(t types.Type) types.Type {
	if p, ok := t.Underlying().(*types.Pointer); ok {
		t = p.Elem()
	}
	return types.Unalias(t)
}

// typeName returns the declaration of T for a T or *T, or nil.
func typeName(t types.Type) types.Object {
	if named, ok := deref(t).(*types.Named); ok {
		return named.Obj()
	}
	return nil
}

// typeText writes a type as the package of f does.
func (s *Source) typeText(f *function, t types.Type) string {
	return types.TypeString(t, func(p *types.Package) string {
		if p.Name() == enclosing[*ast.File](s, f.Node).Name.Name {
			return ""
		}
		return p.Name()
	})
}

// fieldsOf returns the fields of t if it is a struct.
func fieldsOf(t types.Type) (fields []*types.Var) {
	if s, ok := t.Underlying().(*types.Struct); ok {
		for f := range s.Fields() {
			fields = append(fields, f.Origin())
		}
	}
	return fields
}

// A guard is a condition that decides whether a statement runs.
type guard struct {
	ast.Expr
	holds bool // it is true when the statement runs
}

// guards returns the conditions between outer and n, including those of earlier statements that jump away.
func (s *Source) guards(n, outer ast.Node) (guards []guard) {
	for ; n != nil && n != outer; n = s.parent[n] {
		var siblings []ast.Stmt
		switch p := s.parent[n].(type) {
		case *ast.IfStmt:
			if n == p.Body || n == p.Else {
				guards = append(guards, guard{p.Cond, n == p.Body})
			}
		case *ast.BlockStmt:
			siblings = p.List
		case *ast.CaseClause:
			siblings = p.Body
			for _, e := range p.List {
				if choice, ok := s.parent[s.parent[p]].(*ast.SwitchStmt); ok && choice.Tag != nil {
					e = &ast.BinaryExpr{X: choice.Tag, Op: token.EQL, Y: e}
				}
				guards = append(guards, guard{e, true})
			}
		}
		for _, sibling := range siblings {
			if test, ok := sibling.(*ast.IfStmt); ok && test.End() <= n.Pos() && jumps(test.Body) {
				guards = append(guards, guard{test.Cond, false})
			}
		}
	}
	return guards
}

func jumps(b *ast.BlockStmt) bool {
	return slices.ContainsFunc(b.List, func(s ast.Stmt) bool {
		return is[*ast.ReturnStmt](s) || is[*ast.BranchStmt](s)
	})
}
