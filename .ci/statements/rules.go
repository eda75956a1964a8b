package main

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"slices"
	"strings"
)

// A finding is a statement that does more than one thing.
type finding struct {
	path    string
	line    int
	text    string // of the line, without its indentation and alignment
	message string
}

// check returns the findings of one Go file, old and new.
func check(path string, source []byte) []finding {
	files := token.NewFileSet()
	// Syntax errors are the compiler's to report, and some test data has them on purpose.
	file, _ := parser.ParseFile(files, path, source, parser.ParseComments|parser.SkipObjectResolution)
	if ast.IsGenerated(file) {
		return nil
	}
	lines := strings.Split(string(source), "\n")
	var findings []finding
	for node := range ast.Preorder(file) {
		if message := objection(node); message != "" {
			line := files.PositionFor(node.Pos(), false).Line
			findings = append(findings, finding{path, line, strings.Join(strings.Fields(lines[line-1]), " "), message})
		}
	}
	return findings
}

// objection says what is wrong with a node, or returns "".
func objection(node ast.Node) string {
	switch n := node.(type) {
	case *ast.IfStmt:
		if what := untested(n.Init, n.Cond); what != "" {
			return "this if header " + what + ", which its condition does not test; move that to a line before the if"
		}
	case *ast.AssignStmt:
		return tooMany(n.Rhs)
	case *ast.ValueSpec:
		return tooMany(n.Values)
	}
	return ""
}

func tooMany(values []ast.Expr) string {
	if len(values) < 3 {
		return ""
	}
	return fmt.Sprintf("this assignment has %d expressions on its right; give each a line of its own", len(values))
}

// untested says what the first statement of an if header does that its condition does not test, or returns "".
func untested(init ast.Stmt, condition ast.Expr) string {
	tested := func(target ast.Expr) bool { return mentions(condition, types.ExprString(target)) }
	var targets []ast.Expr
	switch s := init.(type) {
	case *ast.ExprStmt:
		if call, ok := s.X.(*ast.CallExpr); ok {
			return "calls " + types.ExprString(call.Fun)
		}
		return "evaluates " + types.ExprString(s.X)
	case *ast.SendStmt:
		return "sends to " + types.ExprString(s.Chan)
	case *ast.IncDecStmt:
		targets = []ast.Expr{s.X}
	case *ast.AssignStmt:
		// The results of one expression belong together, as in v, ok := m[k].
		if len(s.Rhs) == 1 && slices.ContainsFunc(s.Lhs, tested) {
			return ""
		}
		targets = s.Lhs
	}
	for _, target := range targets {
		if !tested(target) {
			return "assigns " + types.ExprString(target)
		}
	}
	return ""
}

// mentions reports whether an expression has an operand that is spelled as given.
func mentions(expression ast.Expr, operand string) bool {
	fields := map[ast.Expr]bool{} // the n of x.n is not the variable n
	for node := range ast.Preorder(expression) {
		if selector, ok := node.(*ast.SelectorExpr); ok {
			fields[selector.Sel] = true
		}
		if e, ok := node.(ast.Expr); ok && !fields[e] && types.ExprString(e) == operand {
			return true
		}
	}
	return false
}
