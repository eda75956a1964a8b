package sourcecheck

import (
	"fmt"
	"go/ast"
	"go/types"
	"slices"
	"strings"
)

const (
	sendCalls  = "structs.Tick.Send structs.Tick.SendPredicted"
	timerCalls = "structs.Tick.After structs.Tick.At"
	endCalls   = "structs.Tick.End structs.Tick.Finish structs.Tick.CallOffRound structs.Tick.CallOffMatch"

	panics = "the call panics when it is reached, which undoes its event or its Step"
)

// A typeSet holds the types that a game declares for a purpose.
type typeSet struct {
	types []types.Type
	open  bool // there may be others
}

func (s *typeSet) add(t types.Type) {
	s.types, s.open = append(s.types, deref(t)), s.open || !isConcrete(t)
}

func (s *typeSet) lacks(t types.Type) bool {
	return !s.open && !slices.ContainsFunc(s.types, func(u types.Type) bool { return types.Identical(u, deref(t)) })
}

// isConcrete reports whether t is the type that a value has when the program runs.
func isConcrete(t types.Type) bool {
	t = deref(t)
	if named, ok := t.(*types.Named); ok {
		for argument := range named.TypeArgs().Types() {
			if !isConcrete(argument) {
				return false
			}
		}
	}
	return !types.IsInterface(t) && !is[*types.Tuple](t) && t != types.Typ[types.UntypedNil] &&
		!strings.Contains(t.String(), "invalid type")
}

// declarations holds those of all games with the same state, because their modes may share code that only one runs.
type declarations struct {
	messages, results, timers, services typeSet
	serviceNames                        []string // see serviceName
}

func (c *checker) findDeclarations() (d declarations) {
	for _, s := range c.rules {
		if s.field == "Result" && c.applies(s.value) {
			d.results.add(c.typeOf(s.value))
		}
		for _, e := range c.values(s.value) {
			t, name := c.typeOf(e), c.called(e)
			if list, ok := t.Underlying().(*types.Slice); ok && holdsCode(t) {
				t = list.Elem()
			}
			switch {
			case s.field == "Messages":
				d.messages.add(t)
			case !among(s.field, "Commands Handlers"):
			case name == "structs.Timer":
				d.timers.add(c.lastTypeArgument(e.(*ast.CallExpr)))
			case fullName(typeName(t)) == "structs.Service":
				d.services.add(t)
				d.serviceNames = append(d.serviceNames, c.serviceName(e))
			case t == types.Typ[types.Invalid], fullName(typeName(t)) == "structs.Handler" &&
				!strings.HasPrefix(name, "structs.") && len(c.sources[c.variable(e)]) == 0:
				d.timers.open, d.services.open = true, true
			}
		}
	}
	d.results.open = d.results.open || d.results.types == nil
	d.services.open = d.services.open || c.anyDefSets("Services")
	return d
}

func (c *checker) anyDefSets(field string) bool {
	return slices.ContainsFunc(c.settings(gamePath, "Def"), func(s setting) bool { return s.field == field })
}

// isFullyKnown reports whether all settings of the game's Rules are in view: no generic function or library makes any.
func (c *checker) isFullyKnown() bool {
	for _, s := range c.settings(structsPath, "Rules") {
		if !isConcrete(c.typeOf(s.owner)) {
			return false
		}
	}
	return slices.ContainsFunc(c.rules, func(s setting) bool { return s.field == "Def" })
}

// checkDeclared reports what the logic uses, but the game's definition lacks.
func (c *checker) checkDeclared() {
	for f, call := range each[*ast.CallExpr](c.logic) {
		if field := features[c.called(call)]; field != "" && !c.anyDefSets(field) {
			c.report(f, call, "def", "calls "+text(call.Fun)+", but Def."+field+" is not set", panics,
				"add "+field+": true to the game's Def")
		}
	}
	if !c.isFullyKnown() {
		return
	}
	d := c.findDeclarations()
	for f, call := range each[*ast.CallExpr](c.logic) {
		switch name := c.called(call); {
		case among(name, sendCalls):
			c.checkArgument(call, &d.messages, "message", "sends a message of type %s, which is not in Rules.Messages",
				panics, "add a value of type %s to Rules.Messages")
		case among(name, timerCalls):
			c.checkArgument(call, &d.timers, "timer", "starts a timer with an event of type %s, which has no handler",
				panics, "add a structs.Timer to Rules.Handlers, with a function that takes the event %s")
		case among(name, endCalls) && !d.results.open:
			c.checkArgument(call, &d.results, "result",
				"ends with a result of type %s, but Rules.Result has the type "+c.typeText(f, d.results.types[0]),
				"the clients' generated types describe another result than they receive, so they miss its fields",
				"pass the type of Rules.Result, or set Rules.Result to a value of type %s")
		case name == "structs.Service.Call":
			service := c.receiver(call)
			name := c.serviceName(service)
			unnamed := name != "" && !d.services.open &&
				!slices.Contains(d.serviceNames, name) && !slices.Contains(d.serviceNames, "")
			if unnamed || isConcrete(c.typeOf(service)) && d.services.lacks(c.typeOf(service)) {
				c.report(f, call, "service", "calls the service "+text(service)+", which the game does not declare",
					panics,
					"add structs.Answer("+text(service)+", ...) to Rules.Handlers, or its name to Def.Services")
			}
		case among(name, "structs.Grant.Send structs.Grant.SendFrom"):
			c.checkAccepted(f, call, "grant", "Receive", "Grants")
		case name == "structs.Transfer.Send" && c.typeOf(nth(call.Args, 2)).Underlying().String() != "struct{}":
			c.checkAccepted(f, call, "transfer", "Arrival", "Arrivals")
		}
	}
}

// serviceName returns the constant name of a structs.Service, or "" if that is not known.
func (c *checker) serviceName(e ast.Expr) string { return c.constantField(e, "Name") }

// constantField returns the constant that a struct's only literal gives a field, or "" if that is not known.
func (c *checker) constantField(e ast.Expr, field string) string {
	if sources := c.sources[c.variable(e)]; len(sources) == 1 {
		e = sources[0].Expr
	}
	for pair := range all[*ast.KeyValueExpr](e) {
		if c.parent[pair] == e && text(pair.Key) == field {
			return c.constant(pair.Value)
		}
	}
	return ""
}

// features has the field of game.Def without which a method panics.
var features = map[string]string{
	"game.Tick.Now": "Clock", "structs.Tick.At": "Clock", "game.Tick.Lineup": "Lineup",
	"game.Tick.CallOffRound": "Lineup", "structs.Tick.CallOffRound": "Lineup",
	"game.Tick.CallOffMatch": "Lineup", "structs.Tick.CallOffMatch": "Lineup",
}

// checkAccepted reports a grant or transfer that no game accepts. Only a main package shows all games.
func (c *checker) checkAccepted(f *function, call *ast.CallExpr, rule, constructor, field string) {
	kind := c.receiver(call)
	if c.root.types.Name() != "main" || !isConcrete(c.typeOf(kind)) || c.anyDefSets(field) {
		return
	}
	var accepted typeSet
	for _, use := range c.uses[c.packages[structsPath].types.Scope().Lookup(constructor)] {
		accepted.add(c.info.Instances[use].Type.(*types.Signature).Params().At(0).Type())
	}
	if accepted.lacks(c.typeOf(kind)) {
		c.report(f, call, rule, fmt.Sprintf("sends the %s %s, which no game of this program accepts", rule, text(kind)),
			"every such "+rule+" is refused",
			fmt.Sprintf("add structs.%s(%s, ...) to Rules.Handlers of the receiving game", constructor, text(kind)))
	}
}

// checkArgument reports the values of a call's last argument whose type is not declared. problem and fix are formats
// for that type.
func (c *checker) checkArgument(call *ast.CallExpr, declared *typeSet, rule, problem, consequence, fix string) {
	queue := []ast.Expr{call.Args[len(call.Args)-1]}
	for i := 0; i < len(queue); i++ {
		e := queue[i]
		f, t := c.logic.around(e), c.typeOf(e)
		switch {
		case f == nil:
		case isConcrete(t):
			if name := c.typeText(f, deref(t)); declared.lacks(t) {
				advice := fmt.Sprintf(fix, name)
				if has[*types.Signature](t) || rule == "message" && !has[*types.Struct](deref(t)) {
					advice = "pass the data in a new struct type T, and " + fmt.Sprintf(fix, "T")
				}
				c.report(f, e, rule, fmt.Sprintf(problem, name), consequence, advice)
			}
		case !contains(f.body, func(*ast.TypeAssertExpr) bool { return true }): // which may sort the values out
			for _, from := range c.sources[c.variable(e)] {
				if !from.ranged && !slices.Contains(queue, from.Expr) {
					queue = append(queue, from.Expr)
				}
			}
		}
	}
}
