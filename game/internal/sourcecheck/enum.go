package sourcecheck

import (
	"go/ast"
	"go/constant"
	"go/token"
	"go/types"
	"slices"

	"github.com/overtime-server/overtime/game/internal/finding"
)

// Enum returns the values of a type's constants by name, if they are strings or are numbered with iota. Other numbers
// may be amounts, such as prices. It leaves out a last constant that counts the others.
func (s *Source) Enum(symbol finding.Symbol) map[string]string {
	values := map[string]string{}
	for _, t := range s.lookup(symbol) {
		for _, file := range s.packages[t.Pkg().Path()].files {
			for _, decl := range file.Decls {
				if block, ok := decl.(*ast.GenDecl); ok && block.Tok == token.CONST {
					s.addConstants(values, block, t.Type())
				}
			}
		}
	}
	return values
}

func (s *Source) addConstants(values map[string]string, block *ast.GenDecl, of types.Type) {
	var list []*types.Const
	numbered := false
	for _, spec := range block.Specs {
		spec := spec.(*ast.ValueSpec)
		if spec.Values != nil {
			numbered = contains(spec, func(id *ast.Ident) bool { return id.Name == "iota" })
		}
		for _, id := range spec.Names {
			c, ok := s.info.Defs[id].(*types.Const)
			if !ok || id.Name == "_" || !types.Identical(c.Type(), of) {
				continue
			}
			if numbered {
				list = append(list, c)
			} else if c.Val().Kind() == constant.String && is[*ast.BasicLit](nth(spec.Values, 0)) {
				values[id.Name] = c.Val().ExactString()
			}
		}
	}
	for i, c := range list {
		if i < len(list)-1 || !slices.ContainsFunc(s.uses[c], s.isCount) ||
			slices.ContainsFunc(s.uses[c], s.isValue) {
			values[c.Name()] = c.Val().ExactString()
		}
	}
}

// isCount reports whether a constant is used as a length, a bound or a plain number.
func (s *Source) isCount(use *ast.Ident) bool {
	switch outer := s.parent[s.qualified(use)].(type) {
	case *ast.ArrayType, *ast.RangeStmt:
		return true
	case *ast.BinaryExpr:
		return among(outer.Op.String(), "< >= % -")
	case *ast.CallExpr:
		return s.info.Types[outer.Fun].IsType() || text(outer.Fun) == "make"
	}
	return false
}

// isValue reports whether a constant is assigned, or is a case or a key.
func (s *Source) isValue(use *ast.Ident) bool {
	switch outer := s.parent[s.qualified(use)].(type) {
	case *ast.CaseClause, *ast.KeyValueExpr:
		return true
	case *ast.AssignStmt:
		return outer.Tok == token.ASSIGN
	}
	return false
}
