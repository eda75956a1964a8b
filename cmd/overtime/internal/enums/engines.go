package enums

import (
	"bytes"
	"fmt"
	"go/constant"
	"go/types"
	"regexp"
	"slices"
	"strings"
	"unicode"
)

// What package cluster/internal/tools/rowtypes writes for a named type in C# and GDScript.
var (
	// The place of its declaration, with its name, its plain type, its Go package and its Go name.
	declaration = regexp.MustCompile(`(?m)^(    //|#) type (\S+) (\w+) is (\S+)\.([^.\s]+)$`)
	// In C#, the fields have the type of an alias.
	csharpAlias = regexp.MustCompile(`(?m)^using (\w+) = System\.\w+; // \S+ as (\S+\.(\S+))$`)
	// In GDScript, a comment says what each int in the type of a variable stands for.
	gdVariable = regexp.MustCompile(`(?m)^(\tvar \S+: )(.*) # as (.*)$`)
	gdInt      = regexp.MustCompile(`\bint\b`)
	word       = regexp.MustCompile(`\p{Lu}*[\p{Ll}\p{Lo}\p{Nd}]+|\p{Lu}+`)
)

// resolveEngines declares the enums of a C# or GDScript file, and gives its fields their types.
func resolveEngines(src *source, file []byte) []byte {
	integers := map[string]bool{}
	file = declaration.ReplaceAllFunc(file, func(line []byte) []byte {
		m := declaration.FindStringSubmatch(string(line))
		name, plain, goName := m[2], m[3], m[4]+"."+m[5]
		constants := src.constants[goName]
		if !src.isEnum(goName) {
			return line
		}
		integers[name] = !strings.EqualFold(plain, "string")
		if m[1] == "#" {
			return gdEnum(name, m[5], constants)
		}
		return csharpEnum(name, plain, m[5], constants)
	})
	file = csharpAlias.ReplaceAllFunc(file, func(line []byte) []byte {
		if m := csharpAlias.FindSubmatch(line); integers[string(m[3])] {
			return fmt.Appendf(nil, "using %s = %s;", m[1], m[2])
		}
		return line
	})
	return gdVariable.ReplaceAllFunc(file, func(line []byte) []byte {
		m := gdVariable.FindSubmatch(line)
		names := bytes.Fields(m[3])
		return slices.Concat(m[1], gdInt.ReplaceAllFunc(m[2], func(plain []byte) []byte {
			if len(names) == 0 {
				return plain
			}
			name := names[0]
			if names = names[1:]; integers[string(name)] {
				return []byte(gdPrivate(string(name)))
			}
			return plain
		}))
	})
}

func csharpEnum(name, plain, goName string, constants []*types.Const) []byte {
	head, format := "enum "+name+" : "+plain, "        %s = %s,\n"
	if plain == "string" {
		head, format = "static class "+name, "        public const string %s = %s;\n"
	}
	b := fmt.Appendf(nil, "    /// <summary>The constants of the type %s.</summary>\n", goName)
	b = fmt.Appendf(b, "    public %s\n    {\n", head)
	for i, member := range memberNames(name, goName, constants, pascal) {
		b = fmt.Appendf(b, "        /// <summary>%s in Go.</summary>\n", constants[i].Name())
		b = fmt.Appendf(b, format, member, engineLiteral(constants[i].Val()))
	}
	return append(b, "    }"...)
}

// gdPrivate returns the name under which an enum is declared. Its public name is a constant, because a global class of
// the project would hide an enum of the same name, and forbid a class.
func gdPrivate(name string) string { return "_" + name + "_" }

func gdEnum(name, goName string, constants []*types.Const) []byte {
	head, format, end := "enum "+gdPrivate(name)+" {", "\n\t%s = %s,", "\n}"
	if constants[0].Val().Kind() == constant.String {
		head, format, end = "class "+gdPrivate(name)+":", "\n\tconst %s := %s", ""
	}
	b := fmt.Appendf(nil, "## The constants of the type %s.\nconst %s := %s\n%s", goName, name, gdPrivate(name), head)
	for i, member := range memberNames(name, goName, constants, upper) {
		b = fmt.Appendf(b, format, member, engineLiteral(constants[i].Val()))
	}
	return append(b, end...)
}

// memberNames names the constants in a style, without the name of their type before them: PhaseLobby becomes Lobby.
func memberNames(name, goName string, constants []*types.Const, style func(words []string) string) (list []string) {
	taken := []string{name, "PI", "TAU", "INF", "NAN"}
	for _, c := range constants {
		short := strings.TrimPrefix(c.Name(), goName)
		if short == "" || !unicode.IsUpper([]rune(short)[0]) {
			short = c.Name()
		}
		member := avoid(styled(short, style), taken)
		list, taken = append(list, member), append(taken, member)
	}
	return list
}

// styled returns a Go name as an identifier in a style.
func styled(name string, style func(words []string) string) string {
	name = style(word.FindAllString(name, -1))
	if name == "" || unicode.IsDigit([]rune(name)[0]) {
		return "_" + name
	}
	return name
}

func pascal(words []string) string {
	for i, w := range words {
		runes := []rune(w)
		words[i] = string(unicode.ToUpper(runes[0])) + string(runes[1:])
	}
	return strings.Join(words, "")
}

func upper(words []string) string { return strings.ToUpper(strings.Join(words, "_")) }

// avoid appends underscores to a name until it is not among those taken.
func avoid(name string, taken []string) string {
	for slices.Contains(taken, name) {
		name += "_"
	}
	return name
}

// engineLiteral writes a value that C# and GDScript read alike.
func engineLiteral(v constant.Value) string {
	if v.Kind() != constant.String {
		return v.ExactString()
	}
	var b strings.Builder
	for _, r := range constant.StringVal(v) {
		if r == '"' || r == '\\' || r <= 0xffff && !unicode.IsPrint(r) {
			fmt.Fprintf(&b, `\u%04x`, r)
		} else {
			b.WriteRune(r)
		}
	}
	return `"` + b.String() + `"`
}
