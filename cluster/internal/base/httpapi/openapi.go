package httpapi

import (
	"encoding/json"
	"maps"
	"net/http"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"sync"
)

// OpenAPI returns a handler that serves the API's description as OpenAPI 3.1. It is generated at the first request.
func (a *API) OpenAPI() http.HandlerFunc {
	document := sync.OnceValue(a.document)
	return func(w http.ResponseWriter, _ *http.Request) { Send(w, http.StatusOK, "application/json", document()) }
}

func (a *API) document() []byte {
	problem := a.schemas.fields(reflect.TypeFor[problemDocument](), false)
	if a.cfg.ProblemMembers != nil {
		a.schemas.addFields(problem, a.cfg.ProblemMembers, false)
	}
	c, paths, components := &a.cfg, map[string]Object{}, maps.Clone(a.schemas.all)
	components[c.ProblemSchema] = problem
	for _, op := range a.operations {
		method, path, _ := strings.Cut(op.spec.Pattern, " ")
		if paths[path] == nil {
			paths[path] = Object{}
		}
		paths[path][strings.ToLower(method)] = op.describe(&schema{Ref: "#/components/schemas/" + c.ProblemSchema})
	}
	b, err := json.Marshal(Object{
		"openapi":  "3.1.0",
		"info":     Object{"title": c.Title, "version": c.Version, "description": c.Description},
		"servers":  c.Servers,
		"security": []Object{{c.Bearer: []string{}}, {}},
		"paths":    paths,
		"components": Object{"schemas": components, "securitySchemes": Object{
			c.Bearer: Object{"type": "http", "scheme": "bearer", "description": c.BearerDescription},
		}},
	})
	if err != nil {
		panic(err) // a default in a tag that is not JSON
	}
	return b
}

// describe returns the OpenAPI operation object.
func (op *Operation) describe(problem *schema) Object {
	s := &op.spec
	success := Object{"description": http.StatusText(s.Status)}
	if op.out != nil {
		success["content"] = content("application/json", op.out)
	} else if s.ContentType != "" {
		success["content"] = Object{s.ContentType: Object{}}
	}
	responses := Object{strconv.Itoa(s.Status): success}
	params := op.params
	if d := op.deferral; d != nil {
		params = append(slices.Clip(params), d.param)
		responses["202"] = Object{"description": "Accepted", "content": content("application/json", d.out)}
	}
	for status, kinds := range op.problems {
		kinds = slices.Compact(slices.Sorted(slices.Values(kinds)))
		responses[status] = Object{
			"description": "type " + strings.Join(kinds, ", "), "content": content("application/problem+json", problem),
		}
	}
	o := Object{"operationId": s.ID, "summary": s.Summary, "responses": responses}
	maps.Copy(o, s.Extra)
	if s.In != nil {
		o["parameters"] = describeParams(params)
	}
	if op.HasBody() {
		o["requestBody"] = Object{"required": !op.optional, "content": content("application/json", op.schema)}
	}
	return o
}

func describeParams(params []param) []Object {
	list := []Object{}
	for _, p := range params {
		x := *p.schema
		x.Doc = ""
		o := Object{"name": p.name, "in": p.where, "schema": &x}
		if p.need {
			o["required"] = true
		}
		if p.schema.Doc != "" {
			o["description"] = p.schema.Doc
		}
		list = append(list, o)
	}
	return list
}

func content(contentType string, s *schema) Object { return Object{contentType: Object{"schema": s}} }
