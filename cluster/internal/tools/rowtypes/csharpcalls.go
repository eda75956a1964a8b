package rowtypes

import (
	"fmt"
	"reflect"
	"strings"
)

const csharpJSON = "Overtime.JsonValue"

// csharpCalls writes a class per struct, and the class Calls. owner names the class that contains them,
// in a way that no member can hide.
func csharpCalls(s *source, c *calls, owner, types string) {
	if c.note != "" {
		s.line("\n    // %s", c.note)
	}
	if c.isEmpty() {
		return
	}
	for _, v := range c.structs {
		csharpStruct(s, v, owner)
	}
	s.line("\n    /// <summary>The game's commands, messages and result in one match.</summary>")
	s.line("    public sealed partial class Calls : Overtime.GameCalls\n    {")
	s.line("        /// <summary>Create it before the match is first polled, so that it misses no message.</summary>")
	s.line("        public Calls(Overtime.Match match) : base(match, %s) { }", types)
	taken := names{}
	for _, cmd := range c.commands {
		task, parameter, argument, read := "", "", csharpJSON+".FromMembers()", "_ => true"
		if cmd.argument != nil {
			parameter, argument = csharpType(cmd.argument, owner)+" argument", csharpWrite(cmd.argument, "argument", 0)
		}
		if cmd.reply != nil {
			task, read = "<"+csharpType(cmd.reply, owner)+">", "reply => "+csharpRead(cmd.reply, "reply", owner, 0)
		}
		name := taken.unique(identifier(pascal(words(cmd.name)), "Command") + "Async")
		s.line("\n        /// <summary>Sends the command %s. It fails with a CommandException.</summary>", cmd.name)
		s.line("        public System.Threading.Tasks.Task%s %s(%s) =>", task, name, parameter)
		s.line("            Send%s(%s, %s, %s);", task, quote(cmd.name), argument, read)
	}
	event := func(name, doc string, v *value) (raise string) {
		name = taken.unique(identifier(pascal(words(name)), "Message") + "Received")
		s.line("\n        /// <summary>%s</summary>", doc)
		s.line("        public event System.Action<%s>? %s;", csharpType(v, owner), name)
		return name + "?.Invoke(" + csharpRead(v, "json", owner, 0) + ");"
	}
	if c.result != nil {
		raise := event("result", "A round has ended.", c.result)
		s.line("\n        /// <inheritdoc/>")
		s.line("        protected override void OnResult(%s json) =>\n            %s", csharpJSON, raise)
	}
	var cases []string
	for _, m := range c.messages {
		raise := event(m.name, "The message "+m.name+" has arrived.", m.value)
		cases = append(cases, "            if (type == "+quote(m.name)+") "+raise)
	}
	if len(cases) > 0 {
		s.line("\n        /// <inheritdoc/>")
		s.line("        protected override void OnMessage(string type, %s json)", csharpJSON)
		s.line("        {\n%s\n        }", strings.Join(cases, "\n"))
	}
	s.line("    }")
}

func csharpStruct(s *source, v *value, owner string) {
	s.line("\n    /// <summary>A struct of the game's commands, messages or result.</summary>")
	s.line("    public sealed partial class %s\n    {", v.name)
	taken := reserve(v.name, "FromJson ToJson Overtime System Equals GetHashCode GetType ToString MemberwiseClone",
		"ReferenceEquals")
	var reads, writes []string
	for _, m := range v.members {
		name, zero := taken.unique(identifier(pascal(words(m.name)), "Value")), ""
		switch m.kind {
		case reflect.String:
			zero = ` = "";`
		case reflect.Struct, reflect.Slice, reflect.Map:
			zero = " = new();"
		}
		s.line("        /// <summary>A field of the Go struct.</summary>")
		s.line("        public %s %s { get; set; }%s\n", csharpType(m.value, owner), name, zero)
		reads = append(reads, "\n            "+name+" = "+csharpRead(m.value, "json["+quote(m.name)+"]", owner, 0)+",")
		writes = append(writes, "\n            ("+quote(m.name)+", "+csharpWrite(m.value, name, 0)+")")
	}
	s.line("        internal static %s FromJson(%s json) => new()", v.name, csharpJSON)
	s.line("        {%s\n        };", strings.Join(reads, ""))
	s.line("\n        internal %[1]s ToJson() => %[1]s.FromMembers(%s);\n    }", csharpJSON, strings.Join(writes, ","))
}

func csharpType(v *value, owner string) string {
	switch v.kind {
	case reflect.Struct:
		return owner + "." + v.name // a property may have the same name
	case reflect.Slice:
		return "System.Collections.Generic.List<" + csharpType(v.elem, owner) + ">"
	case reflect.Map:
		return "System.Collections.Generic.Dictionary<string, " + csharpType(v.elem, owner) + ">"
	case reflect.Pointer:
		return csharpType(v.elem, owner) + "?"
	case reflect.Interface:
		return csharpJSON
	case reflect.Bool, reflect.String:
		return v.kind.String()
	case reflect.Float32:
		return "float"
	case reflect.Float64:
		return "double"
	case reflect.Int, reflect.Int64:
		return "long"
	case reflect.Uint, reflect.Uint64, reflect.Uintptr:
		return "ulong"
	case reflect.Uint32:
		return "uint"
	}
	return "int"
}

// csharpRead returns the expression that converts a JsonValue. depth numbers the parameters of nested lambdas.
func csharpRead(v *value, json, owner string, depth int) string {
	item := fmt.Sprint("x", depth)
	switch v.kind {
	case reflect.Struct:
		return csharpType(v, owner) + ".FromJson(" + json + ")"
	case reflect.Slice, reflect.Map:
		method := map[reflect.Kind]string{reflect.Slice: "ToList", reflect.Map: "ToDictionary"}[v.kind]
		return fmt.Sprintf("%s.%s<%s>(%s => %s)", json, method, csharpType(v.elem, owner), item,
			csharpRead(v.elem, item, owner, depth+1))
	case reflect.Pointer:
		return fmt.Sprintf("%s.IsNull ? default(%s) : %s", json, csharpType(v, owner),
			csharpRead(v.elem, json, owner, depth))
	case reflect.Interface:
		return json
	case reflect.Bool:
		return json + ".IsTrue"
	case reflect.String:
		return json + ".Text"
	case reflect.Int, reflect.Int64:
		return json + ".SignedInteger"
	case reflect.Uint, reflect.Uint64:
		return json + ".UnsignedInteger"
	}
	return "(" + csharpType(v, owner) + ")" + json + ".Number"
}

// csharpWrite returns the expression that converts a variable into a JsonValue.
func csharpWrite(v *value, name string, depth int) string {
	item := fmt.Sprint("x", depth)
	switch v.kind {
	case reflect.Struct:
		return name + ".ToJson()"
	case reflect.Slice, reflect.Map:
		return fmt.Sprintf("%s.From(%s, %s => %s)", csharpJSON, name, item, csharpWrite(v.elem, item, depth+1))
	case reflect.Pointer:
		return fmt.Sprintf("%s.FromOptional(%s, %s => %s)", csharpJSON, name, item, csharpWrite(v.elem, item, depth+1))
	case reflect.Interface:
		return name
	}
	return csharpJSON + ".From(" + name + ")"
}
