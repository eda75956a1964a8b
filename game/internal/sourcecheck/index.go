package sourcecheck

import (
	"go/ast"
	"go/types"
)

// index holds what the analyses look up in the author's code. Its lists are in the order of the source.
type index struct {
	parent    map[ast.Node]ast.Node
	functions map[ast.Node]*function // by *ast.FuncDecl or *ast.FuncLit
	declared  map[types.Object]*function
	uses      map[types.Object][]*ast.Ident
	sources   map[*types.Var][]source
	typeNames []*types.TypeName
}

// A function is a declaration or a literal.
type function struct {
	ast.Node
	name      string
	body      *ast.BlockStmt
	signature *types.Signature
	calls     []*ast.CallExpr // those that name it
}

// A source is an expression that is assigned to a variable or field, or to one of its elements, or passed to a
// parameter.
type source struct {
	ast.Expr
	ranged bool // the variable gets the elements of the expression
	part   bool // an element of the variable gets the expression
	passed bool
}

func (s *Source) buildIndex(packages []*pkg) {
	s.index = index{
		parent: map[ast.Node]ast.Node{}, functions: map[ast.Node]*function{}, declared: map[types.Object]*function{},
		uses: map[types.Object][]*ast.Ident{}, sources: map[*types.Var][]source{},
	}
	var calls []*ast.CallExpr
	for _, p := range packages {
		for _, file := range p.files {
			if (p.ImportPath == gamePath || p.ImportPath == structsPath) && !s.inTest(file.Pos()) {
				continue
			}
			ast.PreorderStack(file, nil, func(n ast.Node, stack []ast.Node) bool {
				if len(stack) > 0 {
					s.parent[n] = stack[len(stack)-1]
				}
				if call, ok := n.(*ast.CallExpr); ok {
					calls = append(calls, call)
				}
				s.indexNames(n)
				s.indexSources(n)
				return true
			})
		}
	}
	for _, call := range calls {
		if f := s.callee(call); f != nil {
			f.calls = append(f.calls, call)
			for parameter, argument := range s.bindings(f, call) {
				s.sources[parameter] = append(s.sources[parameter], source{Expr: argument, passed: true})
			}
		}
	}
}

func (s *Source) indexNames(n ast.Node) {
	switch n := n.(type) {
	case *ast.Ident:
		if s.info.Uses[n] != nil {
			o := s.object(n)
			s.uses[o] = append(s.uses[o], n)
		}
	case *ast.TypeSpec:
		if t, ok := s.info.Defs[n.Name].(*types.TypeName); ok {
			s.typeNames = append(s.typeNames, t)
		}
	case *ast.FuncDecl:
		if o, ok := s.info.Defs[n.Name].(*types.Func); ok && n.Body != nil {
			f := &function{Node: n, name: memberName(o), body: n.Body, signature: o.Signature()}
			s.functions[n], s.declared[o] = f, f
		}
	case *ast.FuncLit:
		if signature, ok := s.typeOf(n).(*types.Signature); ok {
			name := "a function literal"
			if outer := s.functions[enclosing[*ast.FuncDecl](s, n)]; outer != nil {
				name = "a function in " + outer.name
			}
			s.functions[n] = &function{Node: n, name: name, body: n.Body, signature: signature}
		}
	}
}

func (s *Source) indexSources(n ast.Node) {
	add := func(target ast.Expr, from source) {
		for is[*ast.IndexExpr](target) {
			target, from.part = target.(*ast.IndexExpr).X, true
		}
		if v := s.variable(target); v != nil {
			s.sources[v] = append(s.sources[v], from)
		}
	}
	switch n := n.(type) {
	case *ast.AssignStmt:
		for i, target := range n.Lhs {
			add(target, source{Expr: nth(n.Rhs, i)})
		}
	case *ast.ValueSpec:
		for i, name := range n.Names {
			if len(n.Values) > 0 {
				add(name, source{Expr: nth(n.Values, i)})
			}
		}
	case *ast.RangeStmt:
		add(n.Value, source{Expr: n.X, ranged: true})
		if n.Value == nil && has[*types.Signature](s.typeOf(n.X)) {
			add(n.Key, source{Expr: n.X, ranged: true})
		}
	case *ast.CompositeLit:
		fields := fieldsOf(deref(s.typeOf(n)))
		for i, element := range n.Elts[:min(len(n.Elts), len(fields))] {
			if pair, ok := element.(*ast.KeyValueExpr); ok {
				add(pair.Key, source{Expr: pair.Value})
			} else {
				s.sources[fields[i]] = append(s.sources[fields[i]], source{Expr: element})
			}
		}
	}
}

// onlySource returns the source of a local variable that is assigned once.
func (s *Source) onlySource(v *types.Var) (only source, ok bool) {
	count := 0
	for _, from := range s.sources[v] {
		if !from.part {
			only, count = from, count+1
		}
	}
	return only, count == 1 && v.Kind() == types.LocalVar
}

// callee returns the author's function that a call names, directly or by a local variable, or nil.
func (s *Source) callee(call *ast.CallExpr) *function {
	if from, ok := s.onlySource(s.variable(call.Fun)); ok {
		return s.functions[from.Expr]
	}
	return s.declared[s.object(call.Fun)]
}

// functionAt returns the innermost function around n, or nil.
func (s *Source) functionAt(n ast.Node) *function {
	for n = s.parent[n]; n != nil && s.functions[n] == nil; {
		n = s.parent[n]
	}
	return s.functions[n]
}

// results returns the expressions that f returns.
func (s *Source) results(f *function) (results []ast.Expr) {
	for r := range all[*ast.ReturnStmt](f.body) {
		if s.functionAt(r) == f {
			results = append(results, r.Results...)
		}
	}
	for v := range f.signature.Results().Variables() {
		for _, from := range s.sources[v] {
			results = append(results, from.Expr)
		}
	}
	return results
}
