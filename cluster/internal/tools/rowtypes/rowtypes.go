// Package rowtypes generates the types of a game for "overtime types --lang", with its enums and constants.
//
// In C# and GDScript, each kind of row becomes one type. A game written with package structs has one kind per list, and
// the names of its fields say how they are encoded; the generated properties decode them. Its state also becomes a tree
// of classes with the root State, and its commands, messages and result become the class Calls.
package rowtypes

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/literals"
	"github.com/overtime-server/overtime/game/loop"
)

// encoding is how a property is stored in the fields of a row.
type encoding int

const (
	asInteger encoding = iota
	asLinear           // an integer that is interpolated
	asText
	asBool
	asScaled  // a float times property.scale, rounded
	asFloat32 // its bits
	asFloat64 // its bits, in two fields
	asInt64   // in two fields
	asUint64
)

type property struct {
	words    []string // of its name
	field    game.Field
	index    int    // of the field
	high     string // name of the next field, which has the upper 32 bits
	encoding encoding
	scale    float64
	doc      string
}

type rowType struct {
	kind       game.Kind
	name       string
	keyed      bool   // the low bits of its id identify an element of a structs game
	keyMask    uint32 // selects those bits
	properties []property
}

// inputClass is the name of the type that has the fields of the input, unless the game has taken it.
const inputClass = "PlayerInput"

// control is a field of the input of a structs game.
type control struct {
	words []string
	code  string // b button, f float, a angle, i integer

	components int // of a vector or a rotation, which are floats; otherwise 0
}

func parseInput(fields string) (input []control) {
	for _, field := range strings.Fields(fields) {
		path, code, _ := strings.Cut(field, ":")
		name, component, isSpatial := strings.Cut(path, ".")
		if !isSpatial || component == "x" {
			input = append(input, control{words: words(name), code: code})
		}
		if isSpatial {
			input[len(input)-1].components++
		}
	}
	return input
}

type model struct {
	game, name string
	// The C# names of the version, and of what the types tell a match.
	versionName, typesName string
	constantsName          string // of the class of the shown constants

	rows       []rowType
	version    uint32
	worlds     bool
	input      []control
	inputNames string // as in the name of the field $input
	calls      *calls
	contract   map[string]string // see Def.ClientTypes
	tree       *tree             // nil if the game does not use package structs
}

// keyMask selects the key of an element from the id of its row; see keyBits in package structs.
func keyMask(def game.Def) uint32 {
	if len(def.Kinds) > game.MaxKinds {
		return 1<<23 - 1
	}
	return 1<<26 - 1
}

// angleScale is the number of steps per radian of a field with the tag angle.
const angleScale = 651.8986469044033

// links are the fields with which package structs ties rows together.
var links = map[string]struct{ name, doc string }{
	"$in":  {"parent key", "The key of the element that this one belongs to."},
	"$at":  {"order", "A slice is sorted by this, then by key. In an array it is the index."},
	"$end": {"end", "The row holds several values of a list, which end before this index."},
	"$key": {"map key", "The key of the map's entry."},
}

// newModel keeps the names of the tree clear of the reserved ones, which are separated by spaces.
func newModel(def game.Def, set literals.Set, reserved string) model {
	m := model{game: def.Name, name: identifier(pascal(words(def.Name)), "Game"), version: def.ClientVersion()}
	taken := names{m.name: true}
	kinds := loop.Kinds(def)
	for i, kind := range kinds {
		if kind.Name == loop.KindAck {
			continue
		}
		r := rowType{kind: kind, keyed: def.TypeScript != nil && i < len(def.Kinds), keyMask: keyMask(def)}
		name := kind.Name
		if r.keyed {
			name = strings.ReplaceAll(strings.TrimPrefix(name, "state/"), "~", " part ")
		}
		r.name = taken.unique(identifier(pascal(words(name)), "Kind") + "Row")
		for j, f := range kind.Fields {
			switch input, isInput := strings.CutPrefix(f.Name, "$input"); {
			case !r.keyed:
				r.properties = append(r.properties, plainProperty(f, j))
			case isInput:
				m.inputNames = strings.TrimSpace(input)
				m.input = parseInput(input)
			case strings.HasPrefix(f.Name, "$high "):
				r.properties[len(r.properties)-1].high = f.Name
			default:
				r.properties = append(r.properties, structProperty(f, j))
			}
		}
		m.rows = append(m.rows, r)
	}
	for _, name := range []string{"Calls", "GameName", "Input", "Overtime", "System", "FromJson", "ToJson"} {
		taken[name] = true
	}
	m.worlds, taken["HasWorlds"] = def.Worlds, def.Worlds
	m.calls = newCalls(def, taken)
	if m.calls.match != nil {
		maps.Copy(taken, reserve(reserved))
		m.tree = newTree(m.calls.match.StateShape(), taken, set.Types) // after the calls, whose names are released
	}
	if def.ClientTypes != nil {
		m.contract = def.ClientTypes()
	}
	m.versionName, m.typesName = taken.unique("GameVersion"), taken.unique("GameTypes")
	m.constantsName = taken.unique("Constants")
	return m
}

// contractEntries formats each path and type that a client compares with the welcome. end follows the last.
func (m model) contractEntries(format, end string) string {
	var b strings.Builder
	for _, path := range slices.Sorted(maps.Keys(m.contract)) {
		if path[0] != '#' && !strings.HasPrefix(path, "input.") {
			fmt.Fprintf(&b, format, quote(path), quote(m.contract[path]))
		}
	}
	if b.Len() == 0 {
		return ""
	}
	return b.String() + end
}

func plainProperty(f game.Field, index int) property {
	p := property{words: words(f.Name), field: f, index: index}
	least, most := int64(0), int64(1)<<f.Bits-1
	if f.Signed {
		least, most = -1<<(f.Bits-1), 1<<(f.Bits-1)-1
	}
	switch p.doc = fmt.Sprintf("From %d to %d", least, most); {
	case f.Text:
		p.encoding, p.doc = asText, "A text"
	case f.Linear:
		p.encoding, p.doc = asLinear, p.doc+", interpolated"
	}
	p.doc += "."
	return p
}

func structProperty(f game.Field, index int) property {
	p := plainProperty(f, index)
	name, code := f.Name, ""
	if i := strings.LastIndex(name, ":"); i >= 0 {
		name, code = name[:i], name[i+1:]
	}
	p.words = words(name)
	if scale, err := strconv.Atoi(code); err == nil {
		p.encoding, p.scale, p.doc = asScaled, float64(scale), fmt.Sprintf("In steps of 1/%d.", scale)
	} else if code == "a" {
		p.encoding, p.scale, p.doc = asScaled, angleScale, "In radians."
	} else if e, ok := map[string]encoding{
		"b": asBool, "f": asFloat32, "d": asFloat64, "l": asInt64, "L": asInt64, "u": asUint64, "U": asUint64,
	}[code]; ok {
		p.encoding, p.doc = e, "The field "+strconv.Quote(name)+"."
	}
	if link, ok := links[name]; ok {
		p.words, p.doc = words(link.name), link.doc
	}
	return p
}

// word matches the words of a name in any style: hit_points, hitPoints, hit-points, HTTPCode.
var word = regexp.MustCompile(`\p{Lu}*[\p{Ll}\p{Lo}\p{Nd}]+|\p{Lu}+`)

func words(name string) []string { return word.FindAllString(name, -1) }

func pascal(words []string) string {
	var b strings.Builder
	for _, w := range words {
		runes := []rune(w)
		b.WriteString(strings.ToUpper(string(runes[0])) + string(runes[1:]))
	}
	return b.String()
}

func snake(words []string) string { return strings.ToLower(strings.Join(words, "_")) }

var startsWithLetter = regexp.MustCompile(`^\pL`)

// identifier puts prefix before a name that is empty or starts with a digit.
func identifier(name, prefix string) string {
	if startsWithLetter.MatchString(name) {
		return name
	}
	return prefix + name
}

// names is the set of identifiers that are taken in a scope.
type names map[string]bool

func reserve(lists ...string) names {
	n := names{}
	for _, name := range strings.Fields(strings.Join(lists, " ")) {
		n[name] = true
	}
	return n
}

// unique takes a name, with underscores after it if it is taken already.
func (n names) unique(name string) string {
	for n[name] {
		name += "_"
	}
	n[name] = true
	return name
}

// quote writes a string literal that C# and GDScript read alike.
func quote(s string) string {
	var b strings.Builder
	for _, r := range s {
		switch {
		case r == '"' || r == '\\':
			b.WriteString(`\` + string(r))
		case r <= 0xffff && !strconv.IsPrint(r):
			fmt.Fprintf(&b, `\u%04x`, r)
		default:
			b.WriteRune(r)
		}
	}
	return `"` + b.String() + `"`
}

// inputArguments sorts the fields of the input into expressions for the first four axes and any others, and terms for
// the buttons. component is the format that takes a vector's name, an index and its letter.
func inputArguments(input []control, names []string, component string, axis func(code, name string) string,
	button func(name string, bit int) string,
) (axes, extra, buttons string) {
	var axisList, buttonList []string
	for i, c := range input {
		if c.code == "b" {
			buttonList = append(buttonList, button(names[i], 1<<len(buttonList)))
		} else if c.components == 0 {
			axisList = append(axisList, axis(c.code, names[i]))
		}
		for n := range c.components {
			axisList = append(axisList, axis(c.code, fmt.Sprintf(component, names[i], n, "xyzw"[n])))
		}
	}
	axisList = append(axisList, slices.Repeat([]string{"0"}, max(0, game.NumAxes-len(axisList)))...)
	if len(buttonList) == 0 {
		buttonList = []string{"0"}
	}
	return strings.Join(axisList[:game.NumAxes], ", "), strings.Join(axisList[game.NumAxes:], ", "),
		strings.Join(buttonList, " | ")
}

// source collects lines of generated code.
type source struct{ strings.Builder }

func (s *source) line(format string, args ...any) { fmt.Fprintf(s, format+"\n", args...) }
