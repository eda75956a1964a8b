//go:build !wasip1

package structs

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"unicode"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/dynamic"
	"github.com/overtime-server/overtime/game/internal/finding"
)

// This file finds declarations that are valid, but do not do what they seem to. A server must run them, because
// released games have them.

// TypeFindings implements inspect.Match.
func (m *match) TypeFindings() []finding.Finding {
	shownTypes := map[reflect.Type]bool{}
	m.layout.root.walk(func(t *table) { t.shown.collectTypes(shownTypes) })
	return slices.Concat(m.scoresFindings(), m.wireFindings(shownTypes), m.listFindings(), m.parentFindings(shownTypes))
}

func (s *shown) collectTypes(types map[reflect.Type]bool) {
	types[s.typ] = true
	for _, f := range visibleFields(s.typ) {
		if f.Anonymous {
			types[f.Type] = true
		}
	}
	for _, m := range s.members {
		m.collectTypes(types)
	}
}

func (m *match) scoresFindings() []finding.Finding {
	_, scores := m.typed.(game.Scorer)
	if _, declared := reflect.TypeOf(m.typed).MethodByName("Scores"); scores || !declared {
		return nil
	}
	name := nameOf(m.rules.state)
	return []finding.Finding{{
		Rule: "scores", Symbol: finding.SymbolOf(m.rules.state, "Scores"),
		Problem:     name + ".Scores does not have the signature of game.Scorer",
		Consequence: "the server never calls it, so leaderboards stay empty and no match is rated",
		Fix:         "declare it as func (m *" + name + ") Scores(scores []game.Score) []game.Score",
	}}
}

// wireFindings checks the show tags of messages, results, commands and replies. Those of a type that the state shows
// are meant for the state.
func (m *match) wireFindings(shownTypes map[reflect.Type]bool) (list []finding.Finding) {
	m.VisitDeclared(func(role, name string, root reflect.Type) {
		what := role + " " + name
		if role == "result" {
			what = role
		}
		m.wire.visitStructs(root, func(t reflect.Type) {
			if !shownTypes[t] {
				list = append(list, m.omittedFindings(t, what)...)
			}
		})
	})
	return list
}

func (w wireTypes) visitStructs(t reflect.Type, visit func(reflect.Type)) {
	switch {
	case encodesItself(t):
	case hasElements(t.Kind()) || t.Kind() == reflect.Pointer:
		w.visitStructs(t.Elem(), visit)
	case t.Kind() == reflect.Struct:
		visit(t)
		for _, f := range w[t] {
			w.visitStructs(f.typ, visit)
		}
	}
}

// omittedFindings reports the fields that a struct leaves out although none of its tags names an audience.
func (m *match) omittedFindings(t reflect.Type, what string) []finding.Finding {
	sent, l := m.wire[t], m.rules.Def.Language
	if len(sent) == 0 || slices.ContainsFunc(sent, func(f wireField) bool {
		return f.show.words == 0 || f.show.has(wordAll|wordOwn|wordTeam) || len(f.index) > 1
	}) {
		return nil
	}
	var omitted []string
	for _, f := range storedFields(t) {
		if !slices.ContainsFunc(sent, func(s wireField) bool { return s.index[0] == f.index[0] }) {
			omitted = append(omitted, t.FieldByIndex(f.index).Name)
		}
	}
	if omitted == nil {
		return nil
	}
	first := omitted[0]
	for i, name := range omitted {
		omitted[i] = l.Field(name)
	}
	names := strings.Join(omitted, ", ")
	return []finding.Finding{{
		Rule: "untagged", Symbol: finding.SymbolOf(t, first),
		Problem: fmt.Sprintf(l.Choose("%s.%s is tagged %s, and a struct with a show tag sends only its tagged fields",
			"%s.%s has .show('%s'), and a struct with .show() on a field sends only such fields"),
			nameOf(t), l.Field(sent[0].goName), sent[0].show.words.first()),
		Consequence: "in clients, the " + what + " lacks " + names,
		Fix: fmt.Sprintf(l.Choose(`tag %s with show:"all", or with json:"-" what is to stay on the server`,
			"add .show('all') to %s, or send a struct without them"), names),
	}}
}

// listFindings reports slices whose elements need an identity.
func (m *match) listFindings() (list []finding.Finding) {
	l := m.rules.Def.Language
	m.layout.root.walk(func(t *table) {
		if t.of.kind != reflect.Slice || t.key != nil || len(t.shown.members) == 0 || t.shown.tag.has(spatialWords) {
			return
		}
		name := l.Path(strings.TrimSuffix(t.path, "[]"))
		f := finding.Finding{
			Rule: "id", Symbol: m.layout.symbolAt(t.path),
			Fix: fmt.Sprintf(l.Choose("add ID uint32 `show:\"id\"` to %s and set it with t.NewID()",
				"add id: uint32.show('id') to %s and set it with t.newID()"),
				cmp.Or(nameOf(t.elem.typ), "the elements")) + ", or use an array if no element is ever removed",
		}
		switch {
		case t.sees != nil:
			f.Problem = l.Name("Sees") + " hides elements of " + name + ", which have no id"
			f.Consequence = "clients are sent the elements' indexes, and can count the hidden ones"
		case slices.ContainsFunc(t.parts, (*part).interpolates):
			f.Problem = "the elements of " + name + " have linear fields, but no id"
			f.Consequence = "when one is removed, clients see each later one glide to the place of its neighbour"
		default:
			return
		}
		list = append(list, f)
	})
	return list
}

func (p *part) interpolates() bool {
	return slices.ContainsFunc(p.fields[p.meta:], func(f game.Field) bool { return f.Linear })
}

// parentFindings reports an untagged field whose type has show tags that serve no other purpose. A type of another
// package, or a save, may have them for another game, and a base may have them for the types that are shown.
func (m *match) parentFindings(shownTypes map[reflect.Type]bool) (list []finding.Finding) {
	l := m.rules.Def.Language
	used := map[authorsTag]bool{}
	m.layout.root.walk(func(t *table) { t.shown.collectTags(used) })
	var walk func(n *node)
	walk = func(n *node) {
		for _, f := range n.fields {
			inner := f.innermost()
			if _, tagged := lookup(f.tag, "show"); tagged || f.embedded && f.kind == reflect.Struct {
				walk(inner)
				continue
			}
			if key := misspeltShow(f.tag); key != "" {
				list = append(list, finding.Finding{
					Rule: "untagged", Symbol: finding.SymbolOf(n.typ, f.name),
					Problem:     fmt.Sprintf("%s.%s has the tag %s, which looks like show", nameOf(n.typ), f.name, key),
					Consequence: "clients receive nothing of " + f.name,
					Fix:         "write show in place of " + key,
				})
				continue
			}
			tags := slices.DeleteFunc(inner.authorsTags(), func(t authorsTag) bool { return used[t] })
			_, isSave := m.saveTypes.Load(reflect.PointerTo(inner.typ))
			input := m.rules.Input.controls.node
			hasPurpose := shownTypes[inner.typ] || m.wire[inner.typ] != nil || input != nil && input.typ == inner.typ ||
				isSave && m.rules.Def.SaveName != "" || nameOf(inner.typ) != "" && inner.typ.PkgPath() != m.RulesPackage()
			if len(tags) == 0 || hasPurpose || !unicode.IsUpper([]rune(f.name)[0]) {
				continue
			}
			list = append(list, finding.Finding{
				Rule: "untagged", Symbol: finding.SymbolOf(n.typ, f.name),
				Problem: fmt.Sprintf("%s.%s has no %s, although %s in it has one",
					nameOf(n.typ), l.Field(f.name), l.Choose("show tag", ".show()"), l.Field(tags[0].field)),
				Consequence: "clients receive nothing of " + l.Field(f.name),
				Fix: fmt.Sprintf(l.Choose(`tag %s too, as with show:"all", or remove the tags within it`,
					"add .show('all') to %s, or remove .show() within it"), l.Field(f.name)),
			})
		}
	}
	walk(m.layout.state)
	return list
}

// authorsTag identifies a show tag as the author has written it, whichever types have got it from there.
type authorsTag struct {
	owner any // the type that declares the field, or its name if that is made at run time
	field string
}

// authorsTags returns the tags of a struct, with those of its variants and of what it embeds. It leaves out generated
// ones, and id and player, which serve loading too.
func (n *node) authorsTags() (list []authorsTag) {
	isUnion := dynamic.IsUnion(n.typ)
	for _, f := range n.fields {
		show, _ := parseTag(f.tag, "") // a wrong tag is reported where it has an effect
		switch {
		case isUnion && dynamic.IsVariantField(f.name), show.words == 0 && f.embedded && f.kind == reflect.Struct:
			list = append(list, f.innermost().authorsTags()...)
		case isUnion && f.name == dynamic.KindField, f.tag.Get(dynamic.EntryTag) != "":
		case show.words == 0 || show.has(wordID|wordPlayer):
		case nameOf(n.typ) != n.typ.Name():
			list = append(list, authorsTag{cmp.Or(f.tag.Get(dynamic.FromTag), nameOf(n.typ)), f.name})
		default:
			list = append(list, authorsTag{n.typ, f.name})
		}
	}
	return list
}

func (s *shown) collectTags(tags map[authorsTag]bool) {
	for _, t := range s.authorsTags() {
		tags[t] = true
	}
	for _, m := range s.members {
		m.collectTags(tags)
	}
}

// misspeltShow returns a key of a tag that resembles "show" and has a value that suits it, or "".
func misspeltShow(tag reflect.StructTag) string {
	parts := strings.Split(string(tag), `"`)
	for i := 0; i+1 < len(parts); i += 2 {
		key, letters := strings.Trim(parts[i], " :"), 0
		for _, letter := range "show" {
			if strings.ContainsRune(key, letter) {
				letters++
			}
		}
		_, err := parseTag(reflect.StructTag(`show:"`+parts[i+1]+`"`), "")
		if err == nil && letters >= 3 && len(key) <= 5 && key[0] == 's' {
			return key
		}
	}
	return ""
}
