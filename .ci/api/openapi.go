package main

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
)

type object = map[string]any

// openapi is an OpenAPI document.
type openapi struct{ object }

// operations adds the operations of a document: what they take and what they answer, down to the last field.
func (p promises) operations(document []byte) error {
	var doc object
	d := json.NewDecoder(strings.NewReader(string(document)))
	d.UseNumber()
	if err := d.Decode(&doc); err != nil {
		return err
	}
	o := openapi{doc}
	for path, item := range at(doc, "paths") {
		for method, op := range item.(object) {
			name := strings.ToUpper(method) + " " + path
			p.add(name)
			p.operation(o, name, op.(object))
		}
	}
	return nil
}

func (p promises) operation(o openapi, name string, op object) {
	params, _ := op["parameters"].([]any)
	needs := []string{}
	for _, x := range params {
		param := x.(object)
		full := param["in"].(string) + ":" + param["name"].(string)
		if param["required"] == true {
			needs = append(needs, full)
		}
		p.taken(o, name+" takes "+full, at(param, "schema"), 0)
	}
	if body := at(op, "requestBody"); body != nil {
		if body["required"] == true {
			needs = append(needs, "body")
		}
		p.taken(o, name+" takes body", at(body, "content", "application/json", "schema"), 0)
	}
	slices.Sort(needs)
	p.add(name, "needs", strings.Join(needs, " "))
	for status, x := range at(op, "responses") {
		if status[0] != '2' {
			if kinds, ok := strings.CutPrefix(fmt.Sprint(x.(object)["description"]), "type "); ok {
				for kind := range strings.SplitSeq(kinds, ", ") {
					p.add("problem " + kind)
				}
			}
			p.given(o, "problem", at(x.(object), "content", "application/problem+json", "schema"), 0)
			continue
		}
		p.add(name + " answers " + status)
		for kind, c := range at(x.(object), "content") {
			p.add(name + " answers " + kind)
			if s := at(c.(object), "schema"); s != nil {
				p.given(o, name+" answers", s, 0)
			}
		}
	}
}

// deep bounds schemas that refer to themselves.
const deep = 8

// taken adds what callers may send.
func (p promises) taken(o openapi, name string, s object, depth int) {
	s = o.resolve(s)
	for _, kind := range kinds(s) {
		p.add(name + " as " + kind)
		if kind == "number" { // in JSON Schema every integer is a number
			p.add(name + " as integer")
		}
	}
	said := []string{}
	for word, keys := range map[string][]string{
		"at most": {"maximum", "maxLength", "maxItems", "maxProperties"}, "at least": {"minimum", "minLength", "minItems"}, "like": {"pattern"},
	} {
		for _, key := range keys {
			if v, ok := s[key]; ok {
				said = append(said, word, fmt.Sprint(v))
			}
		}
	}
	if list, ok := s["enum"].([]any); ok {
		values := make([]string, len(list))
		for i, v := range list {
			values[i] = fmt.Sprintf("%q", v)
		}
		slices.Sort(values)
		said = append(said, "one of", strings.Join(values, " "))
	}
	if v, ok := s["default"]; ok {
		b, _ := json.Marshal(v)
		said = append(said, "default", string(b))
	}
	if list, ok := s["required"].([]any); ok {
		names := []string{}
		for _, v := range list {
			names = append(names, v.(string))
		}
		slices.Sort(names)
		said = append(said, "needs", strings.Join(names, " "))
	}
	p.add(name, said...)
	o.below(s, depth, func(field string, sub object) { p.taken(o, name+field, sub, depth+1) })
}

// given adds what callers get.
func (p promises) given(o openapi, name string, s object, depth int) {
	s = o.resolve(s)
	p.add(name, "is", strings.Join(kinds(s), " "))
	always, _ := s["required"].([]any)
	o.below(s, depth, func(field string, sub object) {
		p.given(o, name+field, sub, depth+1)
		if slices.Contains(always, any(strings.TrimPrefix(field, "."))) {
			p.add(name+field, "always", "")
		}
	})
}

// below calls f for what an object or an array is made of.
func (o openapi) below(s object, depth int, f func(name string, sub object)) {
	if depth >= deep {
		return
	}
	for _, name := range slices.Sorted(maps.Keys(at(s, "properties"))) {
		f("."+name, at(s, "properties", name))
	}
	if items := at(s, "items"); items != nil {
		f("[]", items)
	}
	if extra, ok := s["additionalProperties"].(object); ok {
		f(".*", extra)
	}
}

func (o openapi) resolve(s object) object {
	for {
		ref, ok := s["$ref"].(string)
		if !ok {
			return s
		}
		s = at(o.object, strings.Split(strings.TrimPrefix(ref, "#/"), "/")...)
	}
}

// at follows names into an object; nil if there is nothing.
func at(o object, names ...string) object {
	for _, name := range names {
		o, _ = o[name].(object)
	}
	return o
}

// kinds are the types of a schema, in order.
func kinds(s object) (list []string) {
	switch t := s["type"].(type) {
	case nil:
		return []string{"anything"}
	case string:
		return []string{t}
	case []any:
		for _, x := range t {
			list = append(list, x.(string))
		}
	}
	slices.Sort(list)
	return list
}
