package playerapi

import (
	"encoding/json"
	"net/http"
	"reflect"
	"strconv"
	"strings"
	"sync"

	"github.com/overtime-server/overtime/cluster/admin"
)

type object = map[string]any

var queryParameters = map[string]object{
	"game":  {"type": "string", "description": "default: all games"},
	"match": {"type": "string", "description": "id of the match"},
	"after": {"type": "string", "description": "cursor: next of the previous page"},
	"limit": {"type": "integer", "minimum": 1, "maximum": maxPage, "default": defaultPage},
	"wait":  {"type": "string", "description": "how long to wait for a match, such as 5s; at most 30s"},
}

// routeCall describes GET /v1/route, which has a handler of its own.
var routeCall = call{
	"getRoute", "GET /v1/route", http.StatusOK, "Find the node that runs a match", []string{"match"},
	"not-found, unreachable", reflect.TypeFor[none](), reflect.TypeFor[routeResponse](), nil,
}

func serveOpenAPI(calls []call) http.HandlerFunc {
	document := sync.OnceValue(func() object { return openAPI(append([]call{routeCall}, calls...)) })
	return func(w http.ResponseWriter, _ *http.Request) { admin.JSON(w, http.StatusOK, document()) }
}

// openAPI describes calls as OpenAPI 3.1.
func openAPI(calls []call) object {
	paths, schemas := map[string]object{}, object{}
	for _, c := range calls {
		method, path, _ := strings.Cut(c.pattern, " ")
		if paths[path] == nil {
			paths[path] = object{}
		}
		paths[path][strings.ToLower(method)] = c.describe(schemas)
	}
	return object{
		"openapi": "3.1.0",
		"info": object{
			"title": "Overtime player API", "version": "1",
			"description": "Any node answers every call. Errors are problem documents (RFC 9457); compare their type.",
		},
		"servers":  []object{{"url": "/"}},
		"security": []object{{"player": []string{}}, {}},
		"paths":    paths,
		"components": object{"schemas": schemas, "securitySchemes": object{"player": object{
			"type": "http", "scheme": "bearer", "description": "the token of /v1/guest or /v1/signin",
		}}},
	}
}

func (c call) describe(schemas object) object {
	content := func(kind string, t reflect.Type) object { return object{kind: object{"schema": schemaOf(t, schemas)}} }
	success := object{"description": http.StatusText(c.status)}
	if c.status != http.StatusNoContent {
		success["content"] = content("application/json", c.out)
	}
	parameters := []object{}
	for part := range strings.SplitSeq(c.pattern, "/") {
		if name := strings.Trim(part, "{}"); name != part {
			parameters = append(parameters,
				object{"name": name, "in": "path", "required": true, "schema": object{"type": "string"}})
		}
	}
	for name := range strings.FieldsSeq(strings.Join(c.query, " ")) {
		parameters = append(parameters, object{"name": name, "in": "query", "schema": queryParameters[name]})
	}
	problems := strings.TrimSuffix("invalid, unauthorized, forbidden, rate-limited, "+c.problems, ", ")
	operation := object{"operationId": c.id, "summary": c.summary, "parameters": parameters, "responses": object{
		strconv.Itoa(c.status): success,
		"default": object{
			"description": "type " + problems,
			"content":     content("application/problem+json", reflect.TypeFor[problemDocument]()),
		},
	}}
	if c.in != reflect.TypeFor[none]() {
		operation["requestBody"] = object{"content": content("application/json", c.in)}
	}
	return operation
}

// schemaOf describes a type, and adds its structs to schemas. A field is required unless it has omitempty.
func schemaOf(t reflect.Type, schemas object) object {
	switch kind := t.Kind(); {
	case t == reflect.TypeFor[json.RawMessage]():
		return object{}
	case t == reflect.TypeFor[[]byte]():
		return object{"type": "string", "contentEncoding": "base64"}
	case kind == reflect.Pointer:
		return schemaOf(t.Elem(), schemas)
	case kind == reflect.Slice:
		return object{"type": "array", "items": schemaOf(t.Elem(), schemas)}
	case kind == reflect.Map:
		return object{"type": "object", "additionalProperties": schemaOf(t.Elem(), schemas)}
	case kind == reflect.String:
		return object{"type": "string"}
	case kind == reflect.Bool:
		return object{"type": "boolean"}
	case kind == reflect.Float64:
		return object{"type": "number"}
	case kind != reflect.Struct:
		return object{"type": "integer", "format": "int64"}
	}
	properties, required := object{}, []string{}
	for f := range t.Fields() {
		name, options, _ := strings.Cut(f.Tag.Get("json"), ",")
		property := schemaOf(f.Type, schemas)
		if doc := f.Tag.Get("doc"); doc != "" {
			property["description"] = doc
		}
		if properties[name] = property; options == "" {
			required = append(required, name)
		}
	}
	name := strings.ToUpper(t.Name()[:1]) + t.Name()[1:]
	if rest, ok := strings.CutPrefix(name, "Ask"); ok {
		name = rest + "Request"
	}
	schemas[name] = object{"type": "object", "properties": properties, "required": required}
	return object{"$ref": "#/components/schemas/" + name}
}
