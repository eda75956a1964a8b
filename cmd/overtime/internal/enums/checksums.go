package enums

import (
	"crypto/sha256"
	"fmt"
	"go/ast"
	"go/token"
)

// checksum identifies the code in a file. It ignores comments, layout, and each game.Def, which has the versions.
func checksum(file *ast.File) string {
	sum := sha256.New()
	ast.Inspect(file, func(node ast.Node) bool {
		if isDefinition(node) {
			return false
		}
		fmt.Fprintf(sum, "%T %v\n", node, ownText(node))
		return true
	})
	return fmt.Sprintf("%.8x", sum.Sum(nil))
}

func isDefinition(node ast.Node) bool {
	literal, ok := node.(*ast.CompositeLit)
	if !ok {
		return false
	}
	name, ok := literal.Type.(*ast.SelectorExpr)
	return ok && fmt.Sprint(name.X, name.Sel) == "game Def"
}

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
