package gametest

import (
	"bytes"
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/dynamic"
	"github.com/overtime-server/overtime/game/internal/finding"
	"github.com/overtime-server/overtime/game/internal/inspect"
	"github.com/overtime-server/overtime/game/internal/wording"
	"github.com/overtime-server/overtime/game/structs"
)

const (
	ruleDropped = "dropped"
	ruleVersion = "version"
)

// storage is what a version stores besides its state, and under which names. It is part of games' test data.
type storage struct {
	Name     string                    `json:",omitempty"` // of the game
	SaveName string                    `json:",omitempty"`
	Worlds   bool                      `json:",omitempty"`
	Clock    bool                      `json:",omitempty"`
	Shapes   map[string]*inspect.Shape `json:",omitzero"` // see inspect.Match

	// Enums has the values of the constants of stored types, by type and constant.
	Enums map[string]map[string]string `json:",omitempty"`
}

func isSave(key string) bool { return strings.HasPrefix(key, inspect.SavePrefix) }

// build is the game under test, as earlier builds are compared with it.
type build struct {
	storage
	def     game.Def
	match   game.Match
	enums   map[string]finding.Symbol
	dropped []string

	choices map[finding.Symbol]finding.Enum // the enums of a game in TypeScript, which have no constants
}

// newBuild takes a match of a game that has been played. src may be nil.
func newBuild(def game.Def, match game.Match, src source, o Options) *build {
	b := &build{def: def, match: match, dropped: o.Dropped, enums: map[string]finding.Symbol{}}
	b.storage = storage{Name: def.Name, Worlds: def.Worlds, Clock: def.Clock, Enums: map[string]map[string]string{}}
	if def.Saves {
		b.SaveName = cmp.Or(def.SaveName, def.Name)
	}
	m, ok := structs.Inspect(match)
	if !ok {
		return b
	}
	b.Shapes = m.Shapes()
	if src == nil {
		return b
	}
	if s, ok := src.(scriptSource); ok {
		b.choices = s.Enums()
		for field, enum := range b.choices {
			name := field.Type + "." + field.Member
			b.Enums[name], b.enums[name] = map[string]string{}, field
			for _, v := range enum.Values {
				b.Enums[name][v] = strconv.Quote(v)
			}
		}
	}
	for _, t := range m.NamedScalars() {
		if constants := src.Enum(t); len(constants) > 0 {
			name := t.Type
			if t.Package != m.StateSymbol().Package {
				name = t.Package[strings.LastIndexByte(t.Package, '/')+1:] + "." + name
			}
			b.Enums[name], b.enums[name] = constants, t
		}
	}
	return b
}

// loss is stored data that this build would not read as it was meant.
type loss struct {
	name   string // for Options.Dropped
	ofSave bool
	finding.Finding
}

// findings compares the build with the files of all versions, newest first.
func (b *build) findings(files []versionFile) (list []finding.Finding) {
	for _, file := range files {
		for before := file.Before; before != nil; before = before.Before {
			before.path = file.path
			files = append(slices.Clip(files), *before)
		}
	}
	var ofSaves, others []loss
	for _, file := range files {
		if file.Version == b.def.Version {
			list = append(list, b.sameVersionFindings(&file)...)
		}
		if file.Version >= b.def.Version {
			continue
		}
		losses, _ := b.compare(&file)
		for _, l := range losses {
			l.Rule, l.Problem = ruleDropped, fmt.Sprintf("since version %d, %s", file.Version, l.Problem)
			l.Fix += fmt.Sprintf("; if the old data is converted or no longer needed, add %q to %s",
				l.name, b.def.Language.Name("Options.Dropped"))
			l.Finding = file.place(l.Finding)
			if l.ofSave {
				ofSaves = append(ofSaves, l)
			} else {
				others = append(others, l)
			}
		}
	}
	handled := slices.Clone(b.dropped)
	for _, l := range slices.Concat(ofSaves, others) { // a field that is in both has one finding, the graver one
		if !slices.ContainsFunc(handled, func(name string) bool { return sameName(name, l.name) }) {
			handled, list = append(handled, l.name), append(list, l.Finding)
		}
	}
	return list
}

// sameName takes a field in Go and its member in JSON for one.
func sameName(a, b string) bool {
	return strings.EqualFold(strings.ReplaceAll(a, "_", ""), strings.ReplaceAll(b, "_", ""))
}

// place puts a finding that has no declaration at the file.
func (v *versionFile) place(f finding.Finding) finding.Finding {
	if f.Symbol.Type == "" {
		f.File = v.path
	}
	return f
}

// maxListed is the number of changes that one finding names.
const maxListed = 6

func (b *build) sameVersionFindings(file *versionFile) []finding.Finding {
	losses, added := b.compare(file)
	f := finding.Finding{Rule: ruleVersion}
	var changes []string
	note := func(text string, at finding.Symbol) {
		if !slices.Contains(changes, text) {
			changes, f.Symbol = append(changes, text), cmp.Or(f.Symbol, at)
		}
	}
	for _, l := range losses {
		note(l.Problem, l.Symbol)
		f.Consequence = cmp.Or(f.Consequence, l.Consequence)
	}
	for _, c := range added {
		if c.Kind == inspect.Widened {
			note(c.Name+" has changed "+c.Detail, c.Symbol)
		} else {
			note(c.Name+" is new", c.Symbol)
		}
	}
	if changes == nil {
		return nil
	}
	if len(changes) > maxListed {
		changes = append(changes[:maxListed], "and more")
	}
	term := b.def.Language.Name
	f.Problem = fmt.Sprintf("the game stores other data, but %s is still %d: %s",
		term("Def.Version"), file.Version, strings.Join(changes, ", "))
	f.Consequence = cmp.Or(f.Consequence,
		"nodes of the old build take over matches of the new one and drop the new data, and saves get no defaults")
	f.Fix = fmt.Sprintf("if version %d has been deployed, set %s to %d and add %[1]d to %[4]s; "+
		"if not, delete %s, which the test then writes again",
		file.Version, term("Def.Version"), file.Version+1, term("Def.Loads"), file.path)
	if other := file.Storage.Name; other != "" && other != b.Name {
		f.Fix = "if " + other + " is another game, give each game a folder of its own; otherwise, " + f.Fix
	}
	return []finding.Finding{file.place(f)}
}

// reload loads a file's state without migrating it, and saves it again. It returns a panic as an error: the file of an
// unreleased version may be that of quite another game.
func (b *build) reload(file *versionFile) (state []byte, err error) {
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("panic: %v", p)
		}
	}()
	s, err := loadSaved(b.def, &file.Saved)
	if err != nil {
		return nil, err
	}
	return s.Match.Save(nil), nil
}

// compare returns what the build loses of a version's data, and what it adds. Saves and grants outlast Def.Loads.
func (b *build) compare(file *versionFile) (losses []loss, added []inspect.Change) {
	loads := b.def.CanLoad(file.Version)
	var reloaded []byte
	var refusal error
	if loads {
		reloaded, refusal = b.reload(file)
	}
	var changes []inspect.Change
	switch m, typed := structs.Inspect(b.match); {
	case typed && loads:
		changes = m.Changes(file.State, file.Storage.Shapes)
	case typed:
		lasting := maps.Clone(file.Storage.Shapes)
		maps.DeleteFunc(lasting, func(key string, _ *inspect.Shape) bool {
			return !isSave(key) && !strings.HasPrefix(key, inspect.GrantPrefix)
		})
		changes = m.Changes(nil, lasting)
	case loads:
		changes = b.documentChanges(file.State, reloaded)
	}
	for _, c := range changes {
		if c.Kind == inspect.FieldRemoved && b.lacksVariant(c.Symbol, &file.Storage) {
			continue // enumLosses has its kind
		}
		c.Name = b.def.Language.Path(c.Name)
		if c.Kind == inspect.Added || c.Kind == inspect.Widened {
			added = append(added, c)
		} else {
			losses = append(losses, lossOf(b.def.Language, c))
		}
	}
	if refusal != nil {
		losses = append(losses, loss{name: stateName(file.Version), Finding: finding.Finding{
			Symbol:      stateSymbol(b.match),
			Problem:     fmt.Sprintf("the recorded state is refused (%v)", refusal),
			Consequence: "running matches and stored worlds cannot continue",
			Fix:         "undo that change",
		}})
	}
	if loads || file.Storage.SaveName != "" {
		losses = append(losses, b.enumLosses(&file.Storage)...)
	}
	return append(losses, b.definitionLosses(&file.Storage, loads)...), added
}

func lossOf(l *wording.Language, c inspect.Change) loss {
	f := finding.Finding{Symbol: c.Symbol}
	switch c.Kind {
	case inspect.FieldRemoved:
		start := strings.LastIndexByte(c.Name, '.') + 1
		field := l.Field(c.Name[start:])
		c.Name = c.Name[:start] + field
		f.Problem = c.Name + " is renamed or removed"
		f.Consequence = "its value is lost in each " + c.Holder + " that is stored"
		if c.Holder == inspect.State {
			f.Consequence = "running matches and stored worlds lose its value"
		} else if isSave(c.Holder) {
			f.Consequence = "every player loses that part of their save"
		}
		f.Fix = fmt.Sprintf("tag the renamed field `%s:%q`", c.Tag, field)
		if c.Holder != inspect.State {
			f.Fix += ", and leave any json tag as it was"
		}
		f.Fix = l.Choose(f.Fix, "add .savedAs('"+field+"') to the renamed field")
	case inspect.HandlerRemoved:
		f.Problem = "the " + c.Name + " is renamed or has no handler"
		f.Consequence = "those that are pending at the deploy never arrive"
		f.Fix = "keep a handler under the old name, which can call the new one"
	default:
		f.Problem, c.Name = c.Name+" has changed "+c.Detail, "type of "+c.Name
		f.Consequence = "a stored " + c.Holder + " whose value does not fit is rounded, or cannot be loaded"
		f.Fix = "keep the field's type, add a field with the new type, and convert the value"
	}
	return loss{c.Name, isSave(c.Holder), f}
}

func (b *build) enumLosses(old *storage) (list []loss) {
	for _, enum := range slices.Sorted(maps.Keys(old.Enums)) {
		for _, name := range slices.Sorted(maps.Keys(old.Enums[enum])) {
			was, is := old.Enums[enum][name], b.Enums[enum][name]
			if is == "" && strings.HasPrefix(was, `"`) && b.Enums[enum] != nil &&
				!slices.Contains(slices.Collect(maps.Values(b.Enums[enum])), was) {
				is = "nothing" // a text has been renamed with its constant, or removed
			}
			if is == "" || is == was {
				continue
			}
			if b.choices != nil {
				list = append(list, loss{name: "value " + name, Finding: b.lostChoice(enum, name, old)})
				continue
			}
			list = append(list, loss{name: "constant " + name, Finding: finding.Finding{
				Symbol:      b.enums[enum],
				Problem:     fmt.Sprintf("the constant %s has changed from %s to %s", name, was, is),
				Consequence: "stored values of " + enum + " get another meaning",
				Fix:         "restore its value, and add new constants at the end",
			}})
		}
	}
	return list
}

// lostChoice describes a value that an enum of a game in TypeScript no longer has.
func (b *build) lostChoice(enum, value string, old *storage) finding.Finding {
	f := finding.Finding{
		Symbol:      b.enums[enum],
		Problem:     fmt.Sprintf("%s can no longer be %q", b.def.Language.Path(enum), value),
		Consequence: "a match or a save that has this value fails",
		Fix:         "keep it in oneOf, or replace it in a migration",
	}
	switch choice, base := b.choices[f.Symbol], f.Symbol.Type; {
	case choice.Classes:
		f.Problem = fmt.Sprintf("the class %s is renamed, or no longer in anyOf", value)
		f.Consequence = fmt.Sprintf("stored instances become those of %s, or of a listed class that they extend", base)
		f.Fix = fmt.Sprintf("to rename a class, keep the name that it is stored under, as in class NewName extends "+
			"%s.extend('%s', { ... })", base, value)
		if i := slices.IndexFunc(choice.Values, func(kind string) bool { return old.Enums[enum][kind] == "" }); i >= 0 {
			f.Symbol = finding.Symbol{Package: f.Symbol.Package, Type: choice.Values[i]} // probably its new name
		}
	case choice.Kinds:
		f.Consequence = "stored values of that kind become 'unknown'"
		f.Fix = "keep the variant in the union, or replace its values in a migration"
	}
	return f
}

// lacksVariant reports whether a field was the pointer to a variant whose kind is gone.
func (b *build) lacksVariant(field finding.Symbol, old *storage) bool {
	enum := field.Type + "." + dynamic.KindField
	if !b.choices[b.enums[enum]].Kinds {
		return false
	}
	for kind := range old.Enums[enum] {
		if b.Enums[enum][kind] == "" && strings.EqualFold(dynamic.VariantField(kind), field.Member) {
			return true
		}
	}
	return false
}

func (b *build) definitionLosses(old *storage, loads bool) (list []loss) {
	term := b.def.Language.Name
	add := func(name, problem, consequence, fix string) {
		f := finding.Finding{Problem: problem, Consequence: consequence, Fix: fix}
		list = append(list, loss{name: name, Finding: f})
	}
	if old.SaveName != "" && old.SaveName != b.SaveName {
		add("saves "+old.SaveName, "the saves named "+old.SaveName+" are no longer used",
			"every player starts without their save",
			fmt.Sprintf("set %s, and %s to %q", term("Def.Saves"), term("Def.SaveName"), old.SaveName))
	}
	if loads && old.Name != "" && old.Name != b.Name {
		add("game "+old.Name, "the game is no longer named "+old.Name,
			"its running matches and stored worlds do not continue", "restore "+term("Def.Name"))
	}
	if loads && old.Worlds && !b.Worlds {
		add(term("Def.Worlds"), term("Def.Worlds")+" is turned off",
			"players cannot enter the stored worlds", "set it again")
	}
	if loads && old.Clock && !b.Clock {
		add(term("Def.Clock"), term("Def.Clock")+" is turned off", "timers for dates never run", "set it again")
	}
	return list
}

// documentChanges is inspect.Match.Changes for a game on rows.
func (b *build) documentChanges(stored, reloaded []byte) (list []inspect.Change) {
	var old, now any
	if !decode(stored, &old) || !decode(reloaded, &now) {
		return nil
	}
	state, tag := stateSymbol(b.match), "save"
	if bytes.HasPrefix(bytes.TrimSpace(stored), []byte("{")) {
		tag = "json"
	}
	for _, name := range missingMembers(state.Type, old, now) {
		list = append(list,
			inspect.Change{Kind: inspect.FieldRemoved, Name: name, Holder: inspect.State, Tag: tag, Symbol: state})
	}
	for _, name := range missingMembers(state.Type, now, old) {
		list = append(list, inspect.Change{Name: name, Symbol: state})
	}
	return list
}

// missingMembers returns the paths of the members that a has and b lacks, without indexes and numeric keys.
func missingMembers(path string, a, b any) (list []string) {
	other, isObject := b.(map[string]any)
	for _, key := range keys(a) {
		inner := memberPath(path, key)
		name, _ := key.(string)
		if _, kept := other[name]; isObject && !kept && inner != path {
			list = append(list, inner)
		} else {
			list = append(list, missingMembers(inner, child(a, key), child(b, key))...)
		}
	}
	slices.Sort(list)
	return slices.Compact(list)
}
