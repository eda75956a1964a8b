package rowtypes

import (
	"fmt"
	"slices"
	"strings"
)

// The C# client knows no engine, so the generated file picks the types of vectors and rotations, and converts them.

func (m model) hasSpatial() bool {
	return m.tree != nil && m.tree.hasSpatial ||
		slices.ContainsFunc(m.input, func(c control) bool { return c.components > 0 })
}

func csharpSpatialAliases(s *source, m model) {
	if !m.hasSpatial() {
		return
	}
	for _, engine := range []struct{ condition, namespace string }{
		{"#if UNITY_5_3_OR_NEWER", "UnityEngine"}, {"#elif GODOT", "Godot"}, {"#else", "System.Numerics"},
	} {
		s.line("%s", engine.condition)
		for _, name := range spatialTypes[2:] {
			s.line("using __%s = global::%s.%[1]s;", name, engine.namespace)
		}
	}
	s.line("#endif")
}

func csharpSpatial(s *source, m model) {
	for n := 2; n < len(spatialTypes) && m.hasSpatial(); n++ {
		var parameters, arguments, cases []string
		for i, c := range "xyzw"[:n] {
			parameters, arguments = append(parameters, "double "+string(c)), append(arguments, "(float)"+string(c))
			cases = append(cases, fmt.Sprintf("%d => v.%c", i, "XYZW"[i]))
		}
		s.line("\n    private static __%s __New%[1]s(%s) =>\n        new(%s);", spatialTypes[n],
			strings.Join(parameters, ", "), strings.Join(arguments, ", "))
		s.line("\n    private static double __At(__%s v, int i) =>", spatialTypes[n])
		s.line("#if UNITY_5_3_OR_NEWER\n        v[i];\n#else\n        i switch { %s, _ => 0 };\n#endif",
			strings.Join(cases, ", "))
	}
}
