package enums

import (
	"crypto/sha256"
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"slices"
)

// checksum identifies the code in a file. It ignores comments, layout, and the version numbers in a game.Def.
func checksum(file *ast.File) string {
	sum, ignored := sha256.New(), map[ast.Node]bool{}
	ast.Inspect(file, func(node ast.Node) bool {
		if ignored[node] {
			return false
		}
		if literal, ok := node.(*ast.CompositeLit); ok && types.ExprString(literal.Type) == "game.Def" {
			for _, e := range literal.Elts {
				field, ok := e.(*ast.KeyValueExpr)
				ignored[e] = ok && slices.Contains(versionFields, types.ExprString(field.Key))
			}
		}
		fmt.Fprintf(sum, "%T %v\n", node, ownText(node))
		return true
	})
	return fmt.Sprintf("%.8x", sum.Sum(nil))
}

var versionFields = []string{"Version", "Loads", "MinRollback", "MinClient"}

// ownText returns what a node says besides its type and its children.
func ownText(node ast.Node) any {
	switch n := node.(type) {
	case *ast.Ident:
		return n.Name
	case *ast.BasicLit:
		return n.Value
	case *ast.UnaryExpr:
		return n.Op
	case *ast.BinaryExpr:
		return n.Op
	case *ast.AssignStmt:
		return n.Tok
	case *ast.IncDecStmt:
		return n.Tok
	case *ast.BranchStmt:
		return n.Tok
	case *ast.RangeStmt:
		return n.Tok
	case *ast.SliceExpr:
		return n.Low == nil
	case *ast.CallExpr:
		return n.Ellipsis != token.NoPos
	}
	return nil
}
