package rowtypes

import (
	"cmp"
	"fmt"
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
