package rowtypes

import (
	"cmp"
	"fmt"
	"strings"
)

// gdInput writes the class of the game's input. GDScript has no named arguments, so scripts set its fields instead.
func gdInput(s *source, m model) {
	class := inputClass
	if m.tree != nil {
		class = m.tree.input
	}
	s.line("\n\nconst %s := _%[1]s\n\n\n## The input of one tick. A new one has only zeros.\nclass _%[1]s:", class)
	taken := reserve(gdKeywords, gdObjectMembers)
	var fields []string
	for _, c := range m.input {
		field := taken.unique(identifier(snake(c.words), "value"))
		typ := map[string]string{"b": "bool", "i": "int", "f": "float", "a": "float"}[c.code]
		s.line("\tvar %s: %s", field, cmp.Or(spatialTypes[c.components], typ))
		fields = append(fields, field)
	}
	s.line("\n\tfunc _init(_controls := OvertimeControls.new()) -> void:")
	for i, term := range inputTerms(m.input, inputSyntax{
		axis: "_controls.axes[%d]", extra: "_controls.get_axis(%d)", buttons: "_controls.buttons",
		rotation: "_controls._rotation(%d)",
	}) {
		s.line("\t\t%s = %s", fields[i], term)
	}
	encode := taken.unique("to_controls")
	s.line("\n\t## Encodes the input, for [member OvertimeMatch.controls].")
	s.line("\tfunc %s() -> OvertimeControls:\n\t\treturn %s", encode, gdControls(m.input, fields))
	gdPositionalInput(s, m.input, fmt.Sprintf("Set the fields of a %s.new(), and return its %s().", class, encode))
}

// gdPositionalInput writes the function input, which released scripts call. Its warning needs nothing from the addon,
// because a project's addon may be older than its types.
func gdPositionalInput(s *source, input []control, advice string) {
	var list, parameters []string
	taken := reserve(gdKeywords, gdRowMembers, "input")
	for _, c := range input {
		name := taken.unique(identifier(snake(c.words), "value"))
		zero := map[string]string{"b": "false", "i": "0", "f": "0.0", "a": "0.0"}[c.code]
		if c.components > 0 {
			zero = spatialTypes[c.components] + "()"
		}
		list, parameters = append(list, name), append(parameters, name+" := "+zero)
	}
	s.line("\n\nstatic var _has_warned := false")
	s.line("\n\n## Encodes the game's input from its fields, in the order of the Go struct.")
	s.line("## @deprecated: %s", advice)
	s.line("static func input(%s) -> OvertimeControls:", strings.Join(parameters, ", "))
	s.line("\tif not _has_warned and OS.is_debug_build():\n\t\t_has_warned = true")
	s.line("\t\tpush_warning(%s\n\t\t\t\t+ %s)",
		quote("input() takes its arguments by position, so a new field in the Go struct can shift them. "),
		quote(advice))
	s.line("\treturn %s", gdControls(input, list))
}

// gdControls returns the expression that encodes the input from one variable for each field.
func gdControls(input []control, variables []string) string {
	axes, extra, buttons := inputArguments(input, variables, "%[1]s.%[3]c", func(code, name string) string {
		return map[string]string{"f": "OvertimeControls.axis", "a": "OvertimeControls.angle"}[code] + "(" + name + ")"
	}, func(name string, bit int) string { return fmt.Sprintf("(%d if %s else 0)", bit, name) })
	if extra != "" {
		extra = ", [" + extra + "]"
	}
	return fmt.Sprintf("OvertimeControls.new(Vector4i(%s), %s%s)", axes, buttons, extra)
}
