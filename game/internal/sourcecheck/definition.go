package sourcecheck

import (
	"go/ast"
	"go/types"
	"reflect"
	"slices"
	"strconv"
)

// definition is what the source says about a game.
type definition struct {
	states      []types.Object
	rules       []setting // of all games with this state
	tests       bool      // test files take part in it
	stateFields map[*types.Var]bool
	tags        map[*types.Var]reflect.StructTag // of stateFields
	enabled     map[string]bool                  // the fields of its Def that are set to true
	handlers    map[string][]*function           // by field, method or constructor, such as "structs.Timer"
}

// notLogic lists the fields of a structs.Rules or a game.Def that hold no game logic.
const notLogic = "Def Bot Brain Messages Result TypeScript ClientTypes"

// A setting gives a value to a field of a structs.Rules or a game.Def.
type setting struct {
	field string
	value ast.Expr
	owner ast.Expr // the literal, or the x of x.Field = value
}

// applies reports whether n counts for the game. What tests substitute in a real game does not.
func (c *checker) applies(n ast.Node) bool { return c.tests || !c.inTest(n.Pos()) }

// settings returns all settings of one of Overtime's structs.
func (c *checker) settings(path, name string) (settings []setting) {
	p := c.packages[path]
	if p == nil || p.types == nil || p.types.Scope().Lookup(name) == nil {
		return nil
	}
	for _, field := range fieldsOf(p.types.Scope().Lookup(name).Type()) {
		for _, from := range c.sources[field] {
			if selector, ok := c.target(from.Expr).(*ast.SelectorExpr); ok {
				settings = append(settings, setting{field.Name(), from.Expr, selector.X})
			} else if literal := enclosing[*ast.CompositeLit](c.Source, from.Expr); literal != nil {
				settings = append(settings, setting{field.Name(), from.Expr, literal})
			}
		}
	}
	return settings
}

// naming reports whether the owner of a setting is known to have the game's name, or to have another one.
func (c *checker) naming(s setting, defs []setting) (same, other bool) {
	owners := c.values(s.owner)
	for _, d := range defs {
		if d.field != "Name" || c.constant(d.value) == "" {
			continue
		}
		equal := c.constant(d.value) == strconv.Quote(c.game.Name)
		if v := c.place(d.owner).root; v != nil && v == c.place(s.owner).root {
			return equal, !equal
		}
		if slices.ContainsFunc(owners, func(e ast.Expr) bool { return inside(d.value.Pos(), e) }) {
			same, other = same || equal, other || !equal
		}
	}
	return same, other && !same
}

// findSettings returns the settings of this game's Rules and Def.
func (c *checker) findSettings() (own []setting) {
	c.tests = true
	defs := c.settings(gamePath, "Def")
	var named, inProduct, namedInProduct bool
	for _, s := range c.settings(structsPath, "Rules") {
		t, ok := deref(c.typeOf(s.owner)).(*types.Named)
		if ok && t.TypeArgs().Len() == 1 && slices.Contains(c.states, typeName(t.TypeArgs().At(0))) {
			same, _ := c.naming(s, defs)
			same = same && is[*ast.CompositeLit](s.owner)
			product := !c.inTest(s.value.Pos())
			named, inProduct, namedInProduct = named || same, inProduct || product, namedInProduct || same && product
			c.rules = append(c.rules, s)
		}
	}
	for _, s := range c.rules {
		if _, other := c.naming(s, defs); !other || !named {
			own = append(own, s)
		}
	}
	for _, d := range defs {
		same, other := c.naming(d, defs)
		inRules := slices.ContainsFunc(own, func(s setting) bool {
			return s.field == "Def" && inside(d.value.Pos(), s.value)
		})
		beside := c.rules == nil && c.fset.File(d.value.Pos()) == c.fset.File(c.states[0].Pos())
		if same || inRules || beside && !other {
			own = append(own, d)
		}
	}
	c.tests = c.inTest(c.states[0].Pos()) || c.rules != nil && !inProduct || named && !namedInProduct
	clear(c.arguments)
	return own
}

// findLogic finds the game's handlers, and follows them.
func (c *checker) findLogic() {
	c.stateFields, c.handlers = map[*types.Var]bool{}, map[string][]*function{}
	c.tags, c.enabled = map[*types.Var]reflect.StructTag{}, map[string]bool{}
	for _, t := range c.lookup(c.game.State) {
		c.states = append(c.states, t)
		c.addStateFields(t.Type(), map[types.Type]bool{})
	}
	if c.logic = c.follow(); c.states == nil {
		return
	}
	var roots []*function
	add := func(role string, f *function) {
		if f != nil {
			roots, c.handlers[role] = append(roots, f), append(c.handlers[role], f)
		}
	}
	for _, s := range c.findSettings() {
		if c.constant(s.value) == "true" && c.applies(s.value) {
			c.enabled[s.field] = true
		}
		if among(s.field, notLogic) {
			continue
		}
		for _, e := range c.values(s.value) {
			add(s.field, c.functionOf(e))
			if call, ok := e.(*ast.CallExpr); ok && len(call.Args) > 0 {
				add("ConvertOldSave", c.saveConverter(call))
				for _, e := range c.values(call.Args[len(call.Args)-1]) {
					if f := c.functionOf(e); f != nil {
						c.handlers[c.called(call)] = append(c.handlers[c.called(call)], f)
					}
				}
			}
		}
	}
	for _, state := range c.states {
		for _, name := range c.matchMethods(state.Type()) {
			add(name, c.method(state.Type(), state.Pkg(), name))
		}
	}
	c.logic = c.follow(roots...)
}

// matchMethods returns the names of the methods that the server calls on a state.
func (c *checker) matchMethods(state types.Type) (names []string) {
	p := c.packages[gamePath]
	if c.rules != nil || p == nil || p.types == nil {
		return []string{"Scores"}
	}
	for _, name := range p.types.Scope().Names() {
		i, ok := p.types.Scope().Lookup(name).Type().Underlying().(*types.Interface)
		if ok && name != "Brain" && hasMethods(state, i) {
			for m := range i.Methods() {
				names = append(names, m.Name())
			}
		}
	}
	return names
}

// saveConverter returns the ConvertOldSave that a call causes to run, or nil.
func (c *checker) saveConverter(call *ast.CallExpr) *function {
	if !among(c.called(call), "structs.PlayerSave structs.Saved") {
		return nil
	}
	return c.method(c.lastTypeArgument(call), nil, "ConvertOldSave")
}

func (c *checker) addStateFields(t types.Type, seen map[types.Type]bool) {
	if seen[t] {
		return
	}
	seen[t] = true
	if named, ok := types.Unalias(t).(*types.Named); ok {
		for argument := range named.TypeArgs().Types() {
			c.addStateFields(argument, seen)
		}
	}
	if container, ok := t.Underlying().(interface{ Elem() types.Type }); ok {
		c.addStateFields(container.Elem(), seen)
	}
	for i, field := range fieldsOf(t) {
		if c.isOwn(field) {
			c.tags[field] = reflect.StructTag(t.Underlying().(*types.Struct).Tag(i))
			c.stateFields[field] = true
			c.addStateFields(field.Type(), seen)
		}
	}
}
