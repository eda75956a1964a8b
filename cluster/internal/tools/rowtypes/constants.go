package rowtypes

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"unicode"

	"github.com/overtime-server/overtime/game/literals"
)

// Names that a shown constant cannot have. It gets an underscore at its end instead.
var (
	typeScriptReserved = strings.Fields(`arguments await break case catch class const continue debugger default delete do
		else enum eval export exports extends false finally for function globalThis if implements import in instanceof
		interface let new null package private protected public require return static super switch this throw true try
		typeof undefined var version void while with yield`)
	csharpReserved = strings.Fields(`Equals Finalize GetHashCode GetType MemberwiseClone ReferenceEquals ToString`)
	// Godot's own constants, its classes in capitals, and the constants of Object.
	gdReserved = strings.Fields(`PI TAU INF NAN AABB IP JSON JSONRPC OS RID UPNP XRVRS CONNECT_DEFERRED CONNECT_PERSIST
		CONNECT_ONE_SHOT CONNECT_REFERENCE_COUNTED CONNECT_APPEND_SOURCE_OBJECT NOTIFICATION_POSTINITIALIZE
		NOTIFICATION_PREDELETE NOTIFICATION_EXTENSION_RELOADED`)
)

// originOf returns the words with which generated comments say where constants come from.
func originOf(set literals.Set) (language, doc string) {
	if set.Script {
		return "TypeScript", "The constants of the game's rules."
	}
	return "Go", "The constants that the game marks with //overtime:show."
}

func typeScriptConstants(s *source, set literals.Set) {
	if len(set.Shown) == 0 {
		return
	}
	_, doc := originOf(set)
	s.line("\n// %s", doc)
	for _, c := range set.Shown {
		name := avoid(literals.LowerCamel(c.Name), typeScriptReserved)
		s.line("export const %s = %s;", name, literals.TypeScript(c.Value))
	}
}

func csharpConstants(s *source, class string, set literals.Set) {
	if len(set.Shown) == 0 {
		return
	}
	language, doc := originOf(set)
	s.line("\n    /// <summary>%s</summary>\n    public static class %s\n    {", doc, class)
	for _, c := range set.Shown {
		typ, text := fmt.Sprintf("%T", c.Value), fmt.Sprint(c.Value)
		switch v := c.Value.(type) {
		case string:
			text = engineString(v)
		case int32:
			typ = "int"
		case int64:
			typ = "long"
		case uint64:
			typ = "ulong"
		case float32:
			typ, text = "float", text+"f"
		case float64:
			typ, text = "double", floatLiteral(v)
		}
		name := avoid(styled(c.Name, pascal), append(slices.Clip(csharpReserved), class))
		s.line("        /// <summary>%s in %s.</summary>", c.Name, language)
		s.line("        public const %s %s = %s;", typ, name, text)
	}
	s.line("    }")
}

func gdConstants(s *source, class string, set literals.Set) {
	if len(set.Shown) == 0 {
		return
	}
	_, doc := originOf(set)
	s.line("\n\n## %s\nconst %s := %s\nclass %[3]s:", doc, class, gdPrivate(class))
	for _, c := range set.Shown {
		text := fmt.Sprint(c.Value)
		switch v := c.Value.(type) {
		case string:
			text = engineString(v)
		case uint64:
			text = fmt.Sprint(int64(v)) // the same bits, as in the state
		case float32:
			text = floatLiteral(float64(v))
		case float64:
			text = floatLiteral(v)
		}
		if text == fmt.Sprint(int64(math.MinInt64)) { // whose digits alone are no int
			text = fmt.Sprint(int64(math.MinInt64+1), " - 1")
		}
		s.line("\tconst %s := %s", avoid(styled(c.Name, upper), gdReserved), text)
	}
}

// floatLiteral writes a number so that C# and GDScript do not take it for an integer.
func floatLiteral(f float64) string {
	text := fmt.Sprint(f)
	if !strings.ContainsAny(text, ".e") {
		text += ".0"
	}
	return text
}

// engineString writes a value that C# and GDScript read alike.
func engineString(text string) string {
	var b strings.Builder
	for _, r := range text {
		if r == '"' || r == '\\' || r <= 0xffff && !unicode.IsPrint(r) {
			fmt.Fprintf(&b, `\u%04x`, r)
		} else {
			b.WriteRune(r)
		}
	}
	return `"` + b.String() + `"`
}
