package sourcecheck

import (
	"fmt"
	"go/ast"
	"go/types"
	"slices"
)

// checkGrowth reports a list of the state to which players can append without end.
func (c *checker) checkGrowth() {
	for _, handler := range c.handlers["Commands"] {
		command := c.follow(handler)
		for f, ch := range command.changes() {
			list := c.variable(ch.target)
			if c.called(ch.value) == "append" && ch.adds && ch.indirect() && c.stateFields[list] &&
				!c.endsRound(ch.at) && !c.isBounded(list) && !c.limitsItself(command) {
				c.report(f, ch.at, "unbounded",
					"appends to "+text(ch.target)+" for a command, and nothing limits or shortens that list",
					"one player can repeat the command until the state is too large and ticks fail",
					fmt.Sprintf("refuse the command when len(%s) has reached a maximum, or drop the oldest element",
						text(ch.target)))
			}
		}
	}
}

// isBounded reports whether the logic may test the length of a list, shorten it, or replace the struct that has it.
func (c *checker) isBounded(list *types.Var) bool {
	for f, ch := range c.logic.changes() {
		if ch.value == nil || !ch.indirect() || slices.Contains(c.handlers["Start"], f) {
			continue
		}
		appends := c.called(ch.value) == "append" && text(ch.value.(*ast.CallExpr).Args[0]) == text(ch.target)
		replaces := !is[*ast.IndexExpr](ch.target) && slices.Contains(fieldsOf(deref(c.typeOf(ch.target))), list)
		if c.variable(ch.target) == list && !appends || replaces {
			return true
		}
	}
	return slices.ContainsFunc(c.uses[list], func(use *ast.Ident) bool {
		if c.logic.around(use) == nil {
			return false
		}
		switch p := c.parent[c.qualified(use)].(type) {
		case *ast.UnaryExpr, *ast.SelectorExpr:
			return true
		case *ast.CallExpr:
			test, ok := c.parent[p].(*ast.BinaryExpr)
			return c.called(p) == "len" && (!ok || !among(c.constant(test.Y), "0 1")) &&
				enclosing[*ast.CompositeLit](c.Source, p) == nil && !c.isReply(p)
		}
		return false
	})
}

// limitsItself reports whether a command may depend on something that it changes, such as gold, a turn or the list.
func (c *checker) limitsItself(command *logic) bool {
	for _, ch := range command.changes() {
		for _, use := range c.uses[ch.field()] {
			if command.around(use) == nil || c.isReply(use) {
				continue
			}
			switch statement := enclosing[ast.Stmt](c.Source, use).(type) {
			case *ast.IncDecStmt, *ast.ExprStmt:
			case *ast.AssignStmt:
				if is[*ast.Ident](statement.Lhs[0]) && enclosing[*ast.CompositeLit](c.Source, use) == nil {
					return true
				}
			default:
				return true
			}
		}
	}
	return false
}

// isReply reports whether n is part of what a request returns to its player.
func (c *checker) isReply(n ast.Node) bool {
	r, ok := enclosing[ast.Stmt](c.Source, n).(*ast.ReturnStmt)
	return ok && len(r.Results) == 2 && c.logic.isHandler(c.functionAt(n))
}
