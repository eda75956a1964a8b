package rowtypes

import (
	"fmt"
	"reflect"
	"strings"
)

// gdCalls writes a class per struct and per reply, and the class Calls.
func gdCalls(s *source, c *calls) {
	if c.note != "" {
		s.line("\n\n# %s", c.note)
	}
	if c.isEmpty() {
		return
	}
	for _, v := range c.structs {
		gdStruct(s, v)
	}
	var methods, handlers source
	taken := names{}
	for _, cmd := range c.commands {
		name := taken.unique("send_" + snake(words(cmd.name)))
		parameter, argument, reply := "", "{}", "OvertimeCalls.Reply"
		if cmd.argument != nil {
			parameter, argument = "_argument: "+gdType(cmd.argument, true), gdWrite(cmd.argument, "_argument")
		}
		if cmd.reply != nil {
			reply = taken.unique(identifier(pascal(words(cmd.name)), "Command") + "Reply")
			s.line("\n\n## The reply to the command %s.\nclass %s extends OvertimeCalls.Reply:", cmd.name, reply)
			s.line("\t## What the handler has returned.\n\t%s", gdVariable("value", cmd.reply))
			s.line("\n\tfunc _read(_json: Variant) -> void:\n\t\t%s", gdAssign("value", cmd.reply, "_json"))
		}
		methods.line("\n\t## Sends the command %s. Await it to get the reply.", cmd.name)
		methods.line("\tfunc %s(%s) -> %s:", name, parameter, reply)
		methods.line("\t\treturn await _send(%s, %s, %s.new())", quote(cmd.name), argument, reply)
	}
	s.line("\n\n## The game's commands, messages and result in one match: [code]Calls.new(game)[/code].")
	s.line("class Calls extends OvertimeCalls:")
	signal := func(name, doc, indent string, v *value) {
		name = taken.unique(identifier(snake(words(name)), "message") + "_received")
		s.line("\t## %s\n\tsignal %s(value: %s)", doc, name, gdType(v, true))
		handlers.line("%[1]s%[2]s\n%[1]s%[3]s\n%[1]s%[4]s.emit(_value)", indent, gdVariable("_value", v),
			gdAssign("_value", v, "_json"), name)
	}
	if c.result != nil {
		handlers.line("\n\tfunc _on_result(_json: Variant) -> void:")
		signal("result", "A round has ended.", "\t\t", c.result)
	}
	if len(c.messages) > 0 {
		handlers.line("\n\tfunc _on_message(_type: String, _json: Variant) -> void:")
	}
	for _, m := range c.messages {
		handlers.line("\t\tif _type == %s:", quote(m.name))
		signal(m.name, "The message "+m.name+" has arrived.", "\t\t\t", m.value)
	}
	s.line("\n\tfunc _init(game: OvertimeMatch) -> void:\n\t\tsuper(game)\n\t\t_game_name = GAME_NAME")
	s.WriteString(methods.String() + handlers.String())
}

func gdStruct(s *source, v *value) {
	s.line("\n\n## A struct of the game's commands, messages or result.\nclass %s:", gdType(v, true))
	taken := reserve(gdKeywords, gdRowMembers, "new")
	var reads, writes []string
	for _, name := range strings.Fields("id kind values texts rows copy") { // members of rows only
		delete(taken, name)
	}
	for _, m := range v.members {
		name := taken.unique(identifier(snake(words(m.name)), "value"))
		s.line("\t%s", gdVariable(name, m.value))
		json := "OvertimeCalls._member(_json, " + quote(m.name) + ")"
		reads = append(reads, "\n\t\t"+gdAssign("_out."+name, m.value, json))
		writes = append(writes, quote(m.name)+": "+gdWrite(m.value, name))
	}
	s.line("\n\tstatic func _from_json(_json: Variant) -> %[1]s:\n\t\tvar _out := %[1]s.new()%s\n\t\treturn _out",
		gdType(v, true), strings.Join(reads, ""))
	s.line("\n\tfunc _to_json() -> Dictionary:\n\t\treturn {%s}", strings.Join(writes, ", "))
	s.line("\n\tfunc _to_string() -> String:\n\t\treturn str(_to_json())")
}

// gdType names a type. Only the outermost collection can have typed elements.
func gdType(v *value, outermost bool) string {
	switch v.kind {
	case reflect.Struct:
		return v.name + "Value" // a class may not have the name of one of the engine's
	case reflect.Slice:
		if outermost {
			return "Array[" + gdType(v.elem, false) + "]"
		}
		return "Array"
	case reflect.Map:
		if outermost {
			return "Dictionary[String, " + gdType(v.elem, false) + "]"
		}
		return "Dictionary"
	case reflect.Pointer:
		if v.elem.kind == reflect.Struct {
			return gdType(v.elem, false)
		}
		return "Variant"
	case reflect.Interface:
		return "Variant"
	case reflect.Bool:
		return "bool"
	case reflect.String:
		return "String"
	case reflect.Float32, reflect.Float64:
		return "float"
	}
	return "int"
}

func gdVariable(name string, v *value) string {
	switch typ := gdType(v, true); {
	case v.kind == reflect.Struct:
		return "var " + name + " := " + typ + ".new()"
	case v.kind == reflect.Slice:
		return "var " + name + ": " + typ + " = []"
	case v.kind == reflect.Map:
		return "var " + name + ": " + typ + " = {}"
	default:
		return "var " + name + ": " + typ
	}
}

func gdAssign(name string, v *value, json string) string {
	if v.kind == reflect.Slice || v.kind == reflect.Map {
		return name + ".assign(" + gdRead(v, json, 0) + ")"
	}
	return name + " = " + gdRead(v, json, 0)
}

// gdWrite returns the expression that prepares a variable for sending.
func gdWrite(v *value, name string) string {
	for v.elem != nil {
		v = v.elem
	}
	if v.kind == reflect.Uint64 || v.kind == reflect.Uint {
		return "OvertimeCalls._unsigned(" + name + ")"
	}
	return name
}

// gdRead returns the expression that converts parsed JSON. depth numbers the parameters of nested lambdas.
func gdRead(v *value, json string, depth int) string {
	switch v.kind {
	case reflect.Struct:
		return gdType(v, true) + "._from_json(" + json + ")"
	case reflect.Slice, reflect.Map, reflect.Pointer:
		item := fmt.Sprint("_x", depth)
		helper := map[reflect.Kind]string{reflect.Slice: "list", reflect.Map: "map", reflect.Pointer: "optional"}
		return fmt.Sprintf("OvertimeCalls._%s(%s, func(%s: Variant) -> Variant: return %s)", helper[v.kind], json, item,
			gdRead(v.elem, item, depth+1))
	case reflect.Interface:
		return json
	}
	return "OvertimeCalls._" + strings.ToLower(gdType(v, true)) + "(" + json + ")"
}
