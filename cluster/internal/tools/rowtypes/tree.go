package rowtypes

import (
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/literals"
)

// node is a value of the state; game/structs/shape.go defines the exported fields.
type node struct {
	Field, Package, Type string
	Kind                 reflect.Kind
	Optional, Linear     bool
	ID, Player, Predict  bool
	Spatial, Owner       bool
	Members              []*node
	Key, Elem            *node

	class *class // of a struct
	enum  *enum  // of a named integer or string
	mine  string // on the elements among which the player has their own: "id", "key" or "owner" has their number
	rank  int    // of such elements: State.me is taken from those with the highest that have the player
}

// spatialTypes names the engines' types by their number of components.
var spatialTypes = [...]string{2: "Vector2", 3: "Vector3", 4: "Quaternion"}

// class is one form in which clients see a struct.
type class struct {
	name, goName string
	members      []*node
	id           string // the member that identifies an element
}

// tree is the state of a structs game.
type tree struct {
	root    *class
	classes []*class // each after those that it contains; the root is the last
	enums   []*enum
	me      *node  // the player's own element, or nil
	input   string // the name of the decoded input

	hasSpatial bool // the state has a vector or a rotation

	known map[string]*class
	byGo  map[string]*enum
	taken names
	types map[string]literals.Type
}

func newTree(shape []byte, taken names, types map[string]literals.Type) *tree {
	var root *node
	if err := json.Unmarshal(shape, &root); err != nil {
		panic(err) // package structs has written it
	}
	t := &tree{known: map[string]*class{}, byGo: map[string]*enum{}, taken: taken, types: types}
	t.root = &class{name: taken.unique("State"), goName: root.Type}
	t.input = taken.unique(inputClass)
	t.root.members = t.members(root, "")
	t.classes = append(t.classes, t.root)
	t.chooseMine()
	return t
}

func (t *tree) members(n *node, hint string) (list []*node) {
	for _, m := range n.Members {
		if m.Elem != nil && m.Kind != reflect.Pointer && m.Kind != reflect.Struct {
			m.Optional = false // a hidden list is empty
		}
		if v := t.resolve(m, hint+" "+m.Field); v != nil {
			list = append(list, v)
		}
	}
	return list
}

// resolve names the classes and enums in a value, and replaces pointers and the tables of structs by their elements.
// It returns nil for a pointer to a pointer, which the clients cannot represent.
func (t *tree) resolve(n *node, hint string) *node {
	if n.Key != nil {
		t.resolve(n.Key, hint)
	}
	switch {
	case n.Spatial:
		t.hasSpatial = true
	case n.Elem != nil:
		if n.Elem.Kind == reflect.Pointer || t.resolve(n.Elem, hint) == nil {
			return nil
		}
		offerAsMine(n)
		if n.Kind == reflect.Pointer || n.Kind == reflect.Struct {
			n.Elem.Field, n.Elem.Optional = n.Field, n.Elem.Optional || n.Optional
			return n.Elem
		}
	case n.Kind == reflect.Struct:
		n.class = t.classOf(n, hint)
	case n.Package != "" && !n.Linear && n.Kind != reflect.Bool && !n.isFloat():
		n.enum = t.enumOf(n)
	}
	return n
}

// What adds to the rank of elements among which the player may have their own.
const (
	rankByKey = 1 << iota // the key of the map is a player's number
	rankByID              // the element has a player field
	rankInList
	rankPredicted
)

// offerAsMine makes the elements of a container candidates for State.me, if they belong to players.
func offerAsMine(container *node) {
	elem := container.Elem
	switch {
	case slices.ContainsFunc(elem.Members, func(m *node) bool { return m.Player && m.ID }):
		elem.mine, elem.rank = "id", rankByID
	case len(elem.ownership()) > 1:
		elem.mine, elem.rank = "owner", rankByID
	case container.Player && container.Kind != reflect.Pointer && elem.class != nil:
		elem.mine, elem.rank = "key", rankByKey
	default:
		return
	}
	if container.Kind != reflect.Pointer && container.Kind != reflect.Struct {
		elem.rank += rankInList
	}
	if container.Predict {
		elem.rank += rankPredicted
	}
}

// ownership returns the quoted names of the member with an element's owner, and of the variants that make it the
// owner's own element. It returns nil if there is no owner.
func (n *node) ownership() []string {
	i := slices.IndexFunc(n.Members, func(m *node) bool { return m.Owner && m.Elem == nil })
	if i < 0 {
		return nil
	}
	names := []string{quote(n.Members[i].Field)}
	for _, m := range n.Members {
		if m.Player && m.Kind == reflect.Pointer {
			names = append(names, quote(m.Field))
		}
	}
	return names
}

// chooseMine gives State.me the class of the first candidate with the highest rank, and drops those of other classes.
func (t *tree) chooseMine() {
	var candidates []*node
	var visit func(inCandidate bool, nodes ...*node)
	best := 0
	visit = func(inCandidate bool, nodes ...*node) {
		for _, n := range nodes {
			rank := n.rank
			if inCandidate {
				rank &^= rankInList // such as a player's friends
			}
			if rank > best {
				t.me, best = n, rank
			}
			if rank > 0 {
				candidates = append(candidates, n)
			}
			if n.class != nil {
				visit(inCandidate || rank > 0, n.class.members...)
			} else if n.Elem != nil {
				visit(inCandidate, n.Elem)
			}
		}
	}
	visit(false, t.root.members...)
	for _, n := range candidates {
		if n.class != t.me.class {
			n.mine = ""
		}
	}
}

func (t *tree) classOf(n *node, hint string) *class {
	name, _, _ := strings.Cut(n.Type, "[")
	if name == "" {
		name = hint
	}
	c := &class{goName: strings.TrimSpace(name), members: t.members(n, name)}
	form := n.Package + "." + name
	for _, m := range c.members {
		if form += " " + m.form(); m.ID {
			c.id = m.Field
		}
	}
	if t.known[form] == nil {
		base := identifier(pascal(words(name)), "Value")
		c.name = base + "State"
		for i := 2; t.taken[c.name]; i++ {
			c.name = fmt.Sprint(base, "State", i)
		}
		t.taken[c.name], t.known[form], t.classes = true, c, append(t.classes, c)
	}
	return t.known[form]
}

// form is equal for values that can share their generated code.
func (n *node) form() string {
	if n == nil {
		return ""
	}
	return fmt.Sprintf("(%s %d %t %t %t %p %p %d %d %s %s)", n.Field, n.Kind, n.Optional, n.Linear, n.ID, n.class,
		n.enum, n.rank, len(n.Members), n.Key.form(), n.Elem.form())
}

// timeType is no enum, whatever constants of it a game has.
var timeType = reflect.TypeFor[game.Time]().PkgPath() + ".Time"

func (t *tree) enumOf(n *node) *enum {
	goName := n.Package + "." + n.Type
	if strings.Contains(n.Type, "[") || goName == timeType {
		return nil
	}
	if t.byGo[goName] == nil {
		name := identifier(pascal(words(n.Type)), "Value")
		t.byGo[goName] = &enum{name: t.taken.unique(name), goName: goName, short: n.Type, kind: n.Kind}
		if typ := t.types[goName]; typ.Enum {
			t.byGo[goName].members = typ.Members
		}
		t.enums = append(t.enums, t.byGo[goName])
	}
	return t.byGo[goName]
}

// isFloat reports whether clients have a number as a float. An interpolated integer has fractions too.
func (n *node) isFloat() bool {
	return n.Kind == reflect.Float32 || n.Kind == reflect.Float64 || n.Linear && n.Elem == nil
}

// isCollection reports whether a value is a list or a map that always exists.
func (n *node) isCollection() bool { return n.Elem != nil && !n.Optional }

// ownElement returns the member State.me.
func (t *tree) ownElement() *node {
	return &node{Field: "$me", Kind: reflect.Struct, Optional: true, class: t.me.class}
}

// memberDoc describes a member of a class.
func memberDoc(m *node) string {
	switch {
	case m.Field == "$me":
		return "The player's own element; null while they have none."
	case m.Optional:
		return "The field " + m.Field + "; null if it is nil, or hidden from this player."
	}
	return "The field " + m.Field + "."
}

// inputSyntax has the expressions that read controls. The first three are formats that take the index of an axis.
type inputSyntax struct {
	axis, extra, rotation string // released clients know only the first
	buttons               string
	create                string // precedes the name of a vector's type
}

// inputTerms returns the expression that decodes each field of the input.
func inputTerms(input []control, s inputSyntax) (terms []string) {
	axes, bit := 0, 1
	for _, c := range input {
		if c.code == "b" {
			terms, bit = append(terms, fmt.Sprintf("(%s & %d) != 0", s.buttons, bit)), bit<<1
			continue
		}
		divisor := map[string]string{"f": " / 32767.0", "a": " / 10430.378350470453"}[c.code]
		var list []string
		for range max(1, c.components) {
			if axes >= game.NumAxes {
				s.axis = s.extra
			}
			list, axes = append(list, fmt.Sprintf(s.axis, axes)+divisor), axes+1
		}
		switch typ := spatialTypes[c.components]; typ {
		case "":
			terms = append(terms, list[0])
		case "Quaternion":
			terms = append(terms, fmt.Sprintf(s.rotation, axes-c.components))
		default:
			terms = append(terms, s.create+typ+"("+strings.Join(list, ", ")+")")
		}
	}
	return terms
}
