package sourcecheck

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"

	"github.com/overtime-server/overtime/game/internal/finding"
)

// checkLeave reports a Rules.Leave that asks the tick for its player.
func (c *checker) checkLeave() {
	for _, f := range c.handlers["Leave"] {
		if len(f.calls) > 0 { // then the player may still be there
			continue
		}
		for call := range running[*ast.CallExpr](c.Source, f.body) {
			if c.called(call) == "structs.Tick.Player" && c.variable(call.Args[0]) == parameterFromEnd(f, 1) {
				c.report(f, call, "leave", "calls "+text(call)+" for the player who has left",
					"it gets the zero Player, whose ID and Name are empty",
					"store what you need of the player in the state, in Rules.Join")
			}
		}
	}
}

// parameterFromEnd returns the last parameter for n = 1. It returns nil if f has too few.
func parameterFromEnd(f *function, n int) *types.Var {
	if parameters := f.signature.Params(); parameters.Len() >= n {
		return parameters.At(parameters.Len() - n)
	}
	return nil
}

// checkRefunds reports a handler that takes back a grant or transfer after any error.
func (c *checker) checkRefunds() {
	for _, f := range slices.Concat(c.handlers["structs.Outcome"], c.handlers["structs.GrantOutcome"]) {
		distinguishes := false
		for _, id := range each[*ast.Ident](c.follow(f)) {
			distinguishes = distinguishes ||
				among(fullName(c.object(id)), "game.ErrCallRefused game.ErrCallUnknown errors.Is")
		}
		failed := func(g guard) bool {
			return contains(g.Expr, func(e *ast.BinaryExpr) bool {
				return isError(c.typeOf(e.X)) && c.mentions(e.X, parameterFromEnd(f, 1)) &&
					(e.Op == token.NEQ) == g.holds
			})
		}
		for _, ch := range c.changes(f) {
			if !distinguishes && ch.adds && ch.value != nil && c.stateFields[ch.field()] &&
				c.mentions(ch.value, parameterFromEnd(f, 2)) && slices.ContainsFunc(c.guards(ch.at, f.body), failed) {
				c.report(f, ch.at, "refund", "puts what was sent back into "+text(ch.target)+" after any error",
					"after game.ErrCallUnknown the receiver may have it too, which duplicates it",
					"put it back only if errors.Is(err, game.ErrCallRefused)")
			}
		}
	}
}

// checkDeadlines reports a deadline that ends the round, in a game that cannot postpone it. Other deadlines are mostly
// cooldowns, which may well expire in a pause.
func (c *checker) checkDeadlines() {
	if !c.isFullyKnown() || len(c.handlers["Postpone"]) > 0 {
		return
	}
	isLater := func(from source) bool { return is[*ast.BinaryExpr](from.Expr) && contains(from.Expr, c.isTickNumber) }
	for f, call := range each[*ast.CallExpr](c.logic) {
		if !among(c.called(call), endCalls) {
			continue
		}
		for _, g := range c.guards(call, f.body) {
			for e := range all[*ast.BinaryExpr](g.Expr) {
				deadline := c.variable(e.Y)
				if g.holds && c.isTickNumber(e.X) && among(e.Op.String(), "> >= ==") &&
					slices.Contains(fieldsOf(c.states[0].Type()), deadline) &&
					slices.ContainsFunc(c.sources[deadline], isLater) {
					c.report(f, e, "postpone",
						"ends the round at the deadline "+text(e.Y)+", but Rules.Postpone is not set",
						"t.N counts on during an operator's pause, so the deadline can pass while nobody can play",
						"add the paused ticks to "+text(e.Y)+" in Rules.Postpone, or use a timer of t.After")
				}
			}
		}
	}
}

func (s *Source) isTickNumber(e ast.Expr) bool { return fullName(s.object(e)) == "game.N" }

// checkSenders reports a Grant.Send that no command reaches. With Refund, that is a wrong result.
func (c *checker) checkSenders() {
	commands := c.follow(c.handlers["Commands"]...)
	for f, call := range each[*ast.CallExpr](c.logic) {
		if c.called(call) == "structs.Grant.Send" && commands.around(call) == nil && c.isFullyKnown() {
			c.report(f, call, "sender", "calls "+text(call.Fun)+" outside a command, so the grant names no sender",
				"nobody gets a refund, and the grant does not depend on a payment",
				`call SendFrom with the id of the player who pays, or with "" for a reward`)
			c.findings[len(c.findings)-1].Fails = c.constantField(c.receiver(call), "Refund") == "true"
		}
	}
}

// checkLateSaves reports a world that writes its players' saves only when they leave.
func (c *checker) checkLateSaves() {
	const writes = "structs.SetSaved structs.Tick.Save game.Tick.Save"
	earlier := slices.ContainsFunc(c.followAllBut("Leave").functions, func(f *function) bool {
		return c.callsAny(f.body, writes)
	})
	if earlier || !c.enabled["Worlds"] || c.handlers["structs.PlayerSave"] != nil || !c.isFullyKnown() {
		return
	}
	for f, call := range each[*ast.CallExpr](c.logic) {
		if among(c.called(call), writes) {
			c.report(f, call, "late-save", "writes a player's save, which this world does only in Rules.Leave",
				"if the world fails, its players are removed without that write, and lose their progress",
				"write the save in the tick that changes it, or declare it with structs.PlayerSave")
		}
	}
}

// checkZeroSaves reports an element that is overwritten through its pointer by a literal without its save. The save
// keeps its address then, so a running match cannot tell that from a purse that is emptied.
func (c *checker) checkZeroSaves() {
	for _, find := range c.handlers["structs.PlayerSave"] {
		save := deref(find.signature.Results().At(0).Type())
		for f, s := range each[*ast.AssignStmt](c.followAllBut("Join")) {
			literal, _ := ast.Unparen(s.Rhs[0]).(*ast.CompositeLit)
			_, through := ast.Unparen(s.Lhs[0]).(*ast.StarExpr)
			if !through || literal == nil || len(literal.Elts) == 0 { // an empty one frees a slot
				continue
			}
			if _, keyed := literal.Elts[0].(*ast.KeyValueExpr); !keyed {
				continue
			}
			for _, field := range fieldsOf(c.typeOf(literal)) {
				if types.Identical(field.Type(), save) && !c.mentionsAfter(f, field, s.Pos()) {
					x := finding.ZeroSave("overwrites " + text(s.Lhs[0]) + " with an element without " + field.Name())
					c.report(f, s, x.Rule, x.Problem, x.Consequence, x.Fix)
				}
			}
		}
	}
}

// mentionsAfter reports whether a function names a field from some position on.
func (c *checker) mentionsAfter(f *function, field *types.Var, from token.Pos) bool {
	return slices.ContainsFunc(c.uses[field], func(use *ast.Ident) bool {
		return use.Pos() >= from && use.Pos() < f.body.End()
	})
}

// checkTeams reports a Rules.Join that replaces every player's team in a game for queues.
func (c *checker) checkTeams() {
	for _, f := range c.handlers["Join"] {
		informed := false
		for _, id := range each[*ast.Ident](c.follow(f)) {
			informed = informed || among(fullName(c.object(id)), "game.Team game.Tick.Lineup")
		}
		for call := range running[*ast.CallExpr](c.Source, f.body) {
			if c.enabled["Lineup"] && !informed && c.guards(call, f.body) == nil &&
				among(c.called(call), "game.Tick.SetTeam structs.Tick.SetTeam") {
				c.report(f, call, "team", "sets every player's team, without reading the one that they have",
					"it replaces the teams of the queue, which keep parties together and balance ratings",
					"choose a team only if game.Player.Team is 0")
			}
		}
	}
}

// checkScorer reports an unused method that differs from that of game.Scorer only in its name.
func (c *checker) checkScorer() {
	if c.states == nil || c.handlers["Scores"] != nil {
		return
	}
	isTable := func(list *types.Tuple) bool {
		return list.Len() == 1 && list.At(0).Type().String() == "[]"+gamePath+".Score"
	}
	for m := range types.NewMethodSet(types.NewPointer(c.states[0].Type())).Methods() {
		f := c.declared[m.Obj()]
		if f != nil && c.uses[m.Obj()] == nil && isTable(f.signature.Params()) && isTable(f.signature.Results()) {
			c.report(f, f.Node, "scores", "has the signature of game.Scorer, but not its name",
				"the server never calls it, so leaderboards stay empty and no match is rated", "rename it to Scores")
		}
	}
}
