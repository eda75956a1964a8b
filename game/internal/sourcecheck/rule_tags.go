package sourcecheck

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"strings"
)

// This file compares what the logic does with a field of the state to the field's tags.

// shows reports whether the show tag of a field of the state has a word.
func (c *checker) shows(field *types.Var, word string) bool {
	return slices.ContainsFunc(strings.Split(c.tags[field].Get("show"), ","), func(w string) bool {
		name, _, _ := strings.Cut(w, "=")
		return strings.TrimSpace(name) == word
	})
}

func (c *checker) isUnsaved(field *types.Var) bool { return c.tags[field].Get("save") == "-" }

// checkFieldValues reports values that do not suit the field in which the logic stores them.
func (c *checker) checkFieldValues() {
	for field, tag := range c.tags {
		for _, from := range c.sources[field] {
			f := c.logic.around(from.Expr)
			switch {
			case f == nil:
			case tag.Get("show") != "" && !c.shows(field, "bigint") && c.needs64Bits(from.Expr):
				c.report(f, from.Expr, "bigint",
					"stores a 64-bit value in "+field.Name()+", which is not tagged bigint",
					"JavaScript rounds integers above 2^53, so browsers get another value",
					"add bigint to the show tag of "+field.Name())
			case c.rules != nil && !c.isUnsaved(field) && c.isStateAddress(from.Expr) &&
				c.isInState(c.target(from.Expr)):
				c.report(f, from.Expr, "pointer", "stores the address "+text(from.Expr)+" in "+field.Name(),
					"after a failover it points to a separate copy, so changes to one no longer reach the other",
					"store the element's id or index instead")
			}
		}
	}
}

// needs64Bits reports whether e is a random number, hash or time that has not been narrowed.
func (c *checker) needs64Bits(e ast.Expr) bool {
	call, ok := ast.Unparen(e).(*ast.CallExpr)
	if ok && c.info.Types[call.Fun].IsType() {
		return among(c.typeOf(e).Underlying().String(), "int int64 uint uint64") && c.needs64Bits(call.Args[0])
	}
	return ok && among(c.called(call), "game.Rand.Uint64 hash.Hash64.Sum64 time.Time.UnixNano")
}

func (c *checker) isStateAddress(e ast.Expr) bool {
	address, ok := ast.Unparen(e).(*ast.UnaryExpr)
	return ok && address.Op == token.AND && c.isInState(address.X)
}

// isInState reports whether e is a saved part of the state.
func (c *checker) isInState(e ast.Expr) bool {
	p := c.place(e)
	if referent, ok := c.referent(p.root); ok && p.indirect() {
		p = referent.then(p.route...)
	}
	return p.root != nil && slices.Contains(c.states, typeName(p.root.Type())) &&
		!slices.ContainsFunc(p.route, c.isUnsaved)
}

// checkInputFields reports a field tagged input that the logic never names.
func (c *checker) checkInputFields() {
	for field := range c.tags {
		named := slices.ContainsFunc(c.uses[field], func(use *ast.Ident) bool { return c.logic.around(use) != nil })
		if handlers := c.handlers["Input"]; c.shows(field, "input") && !named && !field.Embedded() && handlers != nil {
			c.report(handlers[0], handlers[0].Node, "input",
				"does not store its input in "+field.Name()+", which is tagged input",
				"clients predict that the other players have let go of all keys",
				"assign the input to the player's "+field.Name()+" in every tick")
		}
	}
}

// checkRebuilt reports a field that is not saved, and that only Start computes, from a field that is kept.
func (c *checker) checkRebuilt() {
	later := c.followAllBut("Start")
	for f, ch := range c.follow(c.handlers["Start"]...).changes() {
		if ch.value == nil || !c.isUnsaved(ch.field()) || later.assigns(ch.field()) {
			continue
		}
		for id := range all[*ast.Ident](ch.value) {
			if kept := c.variable(id); c.tags[kept].Get("round") == "keep" && later.assigns(kept) {
				c.report(f, ch.at, "rebuilt", "computes "+text(ch.target)+" from the kept field "+kept.Name(),
					"before a load and in predicting clients, Start runs while kept fields are zero",
					`remove the tag save:"-" from `+ch.field().Name()+", or also compute it in Rules.Loaded")
			}
		}
	}
}

// checkRewinds reports lag compensation that lacks a tag.
func (c *checker) checkRewinds() {
	var rewound []*types.Var // the fields of the types that Saw is called for
	for f, call := range each[*ast.CallExpr](c.logic) {
		if c.called(call) != "structs.Saw" {
			continue
		}
		t := c.lastTypeArgument(call)
		fields := fieldsOf(t)
		rewound = append(rewound, fields...)
		if len(fields) > 0 && c.stateFields[fields[0]] && !c.anyShows("past") {
			c.report(f, call, "past", "calls structs.Saw, but nothing in the state is tagged past", panics,
				"add past to the show tag of the list that holds each "+c.typeText(f, t))
		}
	}
	for f, ch := range c.followAllBut("Start Join Joined").changes() {
		field := ch.field()
		set, ok := ch.at.(*ast.AssignStmt)
		if ok && set.Tok == token.ASSIGN && ch.indirect() && slices.Contains(rewound, field) &&
			c.shows(field, "linear") && !c.shows(field, "jump") && !c.shows(field, "angle") &&
			c.isPurelyRandom(ch.value) {
			c.report(f, ch.at, "jump", "sets "+text(ch.target)+" at random, but it is not tagged jump",
				"clients see it glide to the new place, and late shots still hit it at the old one",
				"add jump=N to the show tag of "+field.Name()+", where N is more than it moves between two states")
		}
	}
}

func (c *checker) anyShows(word string) bool {
	for field := range c.tags {
		if c.shows(field, word) {
			return true
		}
	}
	return false
}

// isPurelyRandom reports whether e is computed from random numbers and constants alone.
func (c *checker) isPurelyRandom(e ast.Expr) bool {
	return c.callsAny(e, "game.Rand.IntN game.Rand.Range game.Rand.Uint64") && !contains(e, func(id *ast.Ident) bool {
		v := c.variable(id)
		return v != nil && !among(fullName(typeName(v.Type())), "structs.Tick game.Tick game.Rand")
	})
}
