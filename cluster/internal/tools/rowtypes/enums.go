package rowtypes

import (
	"reflect"
	"slices"
	"strings"
	"unicode"

	"github.com/overtime-server/overtime/game/literals"
)

// enum is a named integer or string type.
type enum struct {
	name, goName string
	short        string // goName without its package
	kind         reflect.Kind
	members      []literals.Member // nil if it may have other values: clients then have its plain type
}

// isDeclared reports whether clients have a type for an enum of integers. e may be nil.
func (e *enum) isDeclared() bool { return e != nil && e.members != nil && e.kind != reflect.String }

func csharpEnum(s *source, e *enum) {
	plain, _ := csharpScalar(&node{Kind: e.kind})
	if e.members == nil {
		s.line("\n    // type %s %s is %s", e.name, plain, e.goName)
		return
	}
	head, format := "enum "+e.name+" : "+plain, "        %s = %s,"
	if e.kind == reflect.String {
		head, format = "static class "+e.name, "        public const string %s = %s;"
	}
	s.line("\n    /// <summary>The constants of the type %s.</summary>", e.short)
	s.line("    public %s\n    {", head)
	for i, member := range memberNames(e, pascal) {
		s.line("        /// <summary>%s in Go.</summary>", e.members[i].Name)
		s.line(format, member, engineLiteral(e.members[i]))
	}
	s.line("    }")
}

// gdPrivate returns the name under which an enum is declared. Its public name is a constant, because a global class of
// the project would hide an enum of the same name, and forbid a class.
func gdPrivate(name string) string { return "_" + name + "_" }

func gdEnum(s *source, e *enum) {
	if e.members == nil {
		plain, _ := gdScalar(&node{Kind: e.kind})
		s.line("\n# type %s %s is %s", e.name, plain, e.goName)
		return
	}
	head, format := "enum %s {", "\t%s = %s,"
	if e.kind == reflect.String {
		head, format = "class %s:", "\tconst %s := %s"
	}
	s.line("\n## The constants of the type %s.\nconst %s := %s", e.short, e.name, gdPrivate(e.name))
	s.line(head, gdPrivate(e.name))
	for i, member := range memberNames(e, upper) {
		s.line(format, member, engineLiteral(e.members[i]))
	}
	if e.kind != reflect.String {
		s.line("}")
	}
}

// memberNames names the constants in a style, without the name of their type before them: PhaseLobby becomes Lobby.
func memberNames(e *enum, style func(words []string) string) (list []string) {
	taken := []string{e.name, "PI", "TAU", "INF", "NAN"}
	for _, c := range e.members {
		short := strings.TrimPrefix(c.Name, e.short)
		if short == "" || !unicode.IsUpper([]rune(short)[0]) {
			short = c.Name
		}
		member := avoid(styled(short, style), taken)
		list, taken = append(list, member), append(taken, member)
	}
	return list
}

// styled returns a Go name as an identifier in a style.
func styled(name string, style func(words []string) string) string {
	name = style(words(name))
	if name == "" || unicode.IsDigit([]rune(name)[0]) {
		return "_" + name
	}
	return name
}

func upper(words []string) string { return strings.ToUpper(strings.Join(words, "_")) }

// avoid appends underscores to a name until it is not among those taken.
func avoid(name string, taken []string) string {
	for slices.Contains(taken, name) {
		name += "_"
	}
	return name
}

func engineLiteral(m literals.Member) string {
	if text, ok := m.Text(); ok {
		return engineString(text)
	}
	return m.Literal
}
