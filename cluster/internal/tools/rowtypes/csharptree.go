package rowtypes

import (
	"fmt"
	"reflect"
	"strings"
)

// Names that the members of a generated class cannot have.
const (
	csharpObjectMembers = `Overtime System Equals GetHashCode GetType ToString MemberwiseClone ReferenceEquals Finalize
		Changed Removed IsRemoved Descriptor GetField SetField Subscribe Unsubscribe`
	csharpRootMembers = `Of Latest IsLoaded Predict StopPredicting CheckSteps OpenTree PredictMine CheckMine`
)

// csharpAliases declares an alias for each named integer type: of its enum, or else of its plain type.
func csharpAliases(s *source, t *tree, name, inUnity string) {
	if t == nil {
		return
	}
	aliases := func(owner string) {
		for _, e := range t.enums {
			if e.isDeclared() {
				s.line("using __%s_ = %s.%[1]s;", e.name, owner)
			} else if e.kind != reflect.String {
				typ, _ := csharpScalar(&node{Kind: e.kind})
				system := map[string]string{"int": "Int32", "uint": "UInt32", "long": "Int64", "ulong": "UInt64"}[typ]
				s.line("using __%s_ = System.%s; // %s as %s.%[1]s", e.name, system, e.goName, owner)
			}
		}
	}
	s.line("#pragma warning disable CS0108 // a field may have the name of an internal member of the client")
	s.line("using __Type = Overtime.StateType;")
	if name == inUnity || len(t.enums) == 0 {
		aliases(name)
	} else {
		s.line("#if UNITY_5_3_OR_NEWER")
		aliases(inUnity)
		s.line("#else")
		aliases(name)
		s.line("#endif")
	}
	s.line("")
}

func csharpTree(s *source, m model, owner, types string) {
	t := m.tree
	if t == nil {
		return
	}
	for _, e := range t.enums {
		csharpEnum(s, e)
	}
	for _, c := range t.classes[:len(t.classes)-1] {
		s.line("\n    /// <summary>The struct %s of the state.</summary>", c.goName)
		s.line("    public sealed partial class %s : Overtime.StateObject\n    {", c.name)
		csharpMembers(s, c, c.members, owner, reserve(c.name, csharpObjectMembers))
		s.line("    }")
	}
	members := t.root.members
	if t.me != nil {
		members = append(members[:len(members):len(members)], t.ownElement())
	}
	name := t.root.name
	s.line("\n    /// <summary>The state of a match, as a tree.</summary>")
	s.line("    public sealed partial class %s : Overtime.StateRoot\n    {", name)
	csharpMembers(s, t.root, members, owner, reserve(name, csharpObjectMembers, csharpRootMembers))
	s.line("\n        /// <summary>The state to draw: interpolated, and predicted if that is turned on.</summary>")
	s.line("        public static %s Of(Overtime.Match match) =>", name)
	s.line("            OpenTree(match, %s, Descriptor, latest: false);", types)
	s.line("\n        /// <summary>The newest state, as the server has sent it.</summary>")
	s.line("        public static %s Latest(Overtime.Match match) =>", name)
	s.line("            OpenTree(match, %s, Descriptor, latest: true);", types)
	if t.me == nil || len(m.input) == 0 {
		s.line("    }")
		return
	}
	me, input := owner+"."+t.me.class.name, owner+"."+t.input
	step := fmt.Sprintf("System.Action<%s, %[1]s, %s> step", me, input)
	decoded := fmt.Sprintf("(me, before, c) => step(me, before, new %s(c))", input)
	s.line("\n        /// <summary>Predicts Me. step(me, before, input) does what the game does in one tick.</summary>")
	s.line("        public void Predict(%s) =>\n            PredictMine<%s>(%s);", step, me, decoded)
	s.line("\n        /// <summary>Checks a step function; see Overtime.StepVectors.</summary>")
	s.line("        public static string? CheckSteps(\n            string json, %s) =>", step)
	s.line("            CheckMine(json, %s.Descriptor,\n                %s);\n    }", me, decoded)
	csharpDecodedInput(s, t.input, m.input)
}

func csharpDecodedInput(s *source, name string, input []control) {
	s.line("\n    /// <summary>The input of one tick, as the game receives it.</summary>")
	s.line("    public readonly partial struct %s\n    {", name)
	taken := reserve(name, "Overtime System Equals GetHashCode GetType ToString MemberwiseClone ReferenceEquals")
	terms := inputTerms(input, inputSyntax{
		axis: "controls.Axis%d", extra: "controls[%d]", buttons: "controls.Buttons", create: "__New",
		rotation: "controls.GetRotation(%d, (x, y, z, w) => __NewQuaternion(x, y, z, w))",
	})
	var assignments source
	for i, c := range input {
		field := taken.unique(identifier(pascal(c.words), "Value"))
		typ := map[string]string{"b": "bool", "i": "int", "f": "double", "a": "double"}[c.code]
		if c.components > 0 {
			typ = "__" + spatialTypes[c.components]
		}
		s.line("        /// <summary>A field of the Go struct.</summary>\n        public readonly %s %s;\n", typ, field)
		assignments.line("            %s = %s;", field, terms[i])
	}
	s.line("        /// <summary>Decodes input.</summary>\n        public %s(Overtime.Controls controls)", name)
	s.line("        {\n%s        }\n    }", assignments.String())
}

func csharpMembers(s *source, c *class, members []*node, owner string, taken names) {
	var fields, descriptors []string
	for _, m := range members { // fields get their names before events do
		fields = append(fields, taken.unique(identifier(pascal(words(m.Field)), "Value")))
		_, descriptor := csharpState(m, owner)
		descriptors = append(descriptors, ",\n            ("+quote(m.Field)+", "+descriptor+")")
	}
	s.line("        internal static readonly Overtime.StateType<%s.%s> Descriptor = __Type.Struct(", owner, c.name)
	s.line("            () => new %s.%s(), %s%s);", owner, c.name, quote(c.id), strings.Join(descriptors, ""))
	s.line("\n        /// <summary>Creates an object that belongs to no match, for tests.</summary>")
	s.line("        public %s() : base(Descriptor) { }", c.name)
	for i, m := range members {
		typ, _ := csharpState(m, owner)
		s.line("\n        /// <summary>%s</summary>", memberDoc(m))
		if m.Elem == nil && m.class == nil {
			s.line("        public %s %s { get => GetField<%[1]s>(%[3]d); set => SetField(%[3]d, value); }", typ,
				fields[i], i)
		} else {
			s.line("        public %s %s =>\n            GetField<%[1]s>(%[3]d);", typ, fields[i], i)
		}
		if m.Optional || m.Elem == nil && m.class == nil {
			s.line("\n        /// <summary>Passes the new and the old %s. A new handler is called at once.</summary>",
				fields[i])
			s.line("        public event System.Action<%s, %[1]s>? %s", typ, taken.unique(fields[i]+"Changed"))
			s.line("        { add => Subscribe(%d, value); remove => Unsubscribe(%[1]d, value); }", i)
		}
	}
}

// csharpState returns the type of a value of the state, and the expression that describes it to the client.
func csharpState(n *node, owner string) (typ, descriptor string) {
	isReference := true
	switch {
	case n.Spatial:
		name := spatialTypes[len(n.Members)]
		typ, isReference = "__"+name, false
		descriptor = fmt.Sprintf("__Type.%s<%s>(__New%[1]s, __At)", name, typ)
	case n.class != nil:
		typ = owner + "." + n.class.name
		descriptor = typ + ".Descriptor"
	case n.Kind == reflect.Map:
		key, keyDescriptor := csharpState(n.Key, owner)
		typ, descriptor = csharpState(n.Elem, owner)
		typ, descriptor = "Overtime.StateMap<"+key+", "+typ+">", "__Type.Map("+keyDescriptor+", "+descriptor+")"
	case n.Elem != nil:
		typ, descriptor = csharpState(n.Elem, owner)
		typ, descriptor = "Overtime.StateList<"+typ+">", "__Type.List("+descriptor+")"
	default:
		typ, descriptor = csharpScalar(n)
		if isReference = n.Kind == reflect.String; n.enum != nil && !isReference {
			alias := "__" + n.enum.name + "_"
			typ, descriptor = alias, fmt.Sprintf("__Type.Named(%s, n => (%s)n, v => (%s)v)", descriptor, alias, typ)
		}
	}
	if n.mine == "owner" {
		descriptor = fmt.Sprintf("__Type.Owned(%s, %d, %s)", descriptor, n.rank, strings.Join(n.ownership(), ", "))
	} else if n.mine != "" {
		descriptor = fmt.Sprintf("__Type.Mine(%s, byKey: %t, rank: %d)", descriptor, n.mine == "key", n.rank)
	}
	switch {
	case n.Optional && isReference:
		return typ + "?", "__Type.OrNull(" + descriptor + ")"
	case n.Optional:
		return typ + "?", "__Type.Nullable(" + descriptor + ")"
	}
	return typ, descriptor
}

func csharpScalar(n *node) (typ, descriptor string) {
	if typ = csharpType(&value{kind: n.Kind}, ""); n.Linear && n.Kind != reflect.Float32 {
		typ = "double"
	}
	return typ, "__Type." + map[string]string{
		"bool": "Bool", "string": "Text", "float": "F32", "double": "F64",
		"int": "I32", "uint": "U32", "long": "I64", "ulong": "U64",
	}[typ]
}
