// Package httpapi is the toolkit of both HTTP APIs, the admin API and the player API. An operation is declared once,
// with Go types. The binding of its requests, its JSON schemas and the OpenAPI document are derived from that
// declaration, so they agree. Errors are problem documents (RFC 9457). Routing and authentication are the caller's job.
package httpapi

import (
	"reflect"
	"strings"
)

// Config describes an API.
type Config struct {
	// Lenient accepts what released clients of the player API may send. Unknown and empty query parameters are ignored,
	// and the first of repeated ones counts. In bodies, names match in any case, and tags are only documentation.
	Lenient bool

	AnyJSON        reflect.Type // stands for any JSON value, as json.RawMessage does; may be nil
	ProblemSchema  string       // name of the problem document's schema
	ProblemMembers reflect.Type // a struct with further, optional members of that; may be nil

	Title, Version, Description string
	Servers                     []Object
	Bearer, BearerDescription   string // the security scheme
}

// Object is a JSON object in the OpenAPI document.
type Object = map[string]any

// API is a set of operations. Once all are declared, it and its operations are safe for concurrent use.
type API struct {
	cfg        Config
	schemas    *schemas
	operations []*Operation
}

// New returns an API without operations.
func New(cfg Config) *API { return &API{cfg: cfg, schemas: newSchemas(cfg)} }

// Spec declares an operation.
type Spec struct {
	ID      string // operationId; "" keeps the operation out of the OpenAPI document
	Pattern string // method and path, with {name} for a parameter
	Status  int    // of success
	Summary string

	// In is the struct that a request is bound to, or nil. Its fields are tagged path:"name", query:"name" or
	// header:"Name", and at most one is tagged body:"required" or body:"optional". See schemas.tagged for more tags.
	In          reflect.Type
	Out         reflect.Type // of a JSON response; nil: there is none
	ContentType string       // of a response that has no schema
	Extra       Object       // more members of the OpenAPI operation
}

// Operation is a compiled Spec.
type Operation struct {
	spec     Spec
	lenient  bool
	params   []param
	body     int     // index of the field; -1: none
	schema   *schema // of the body
	optional bool    // the body may be empty
	out      *schema
	problems map[string][]string // types, by status
	schemas  *schemas
	deferral *deferral // may be nil
}

// deferral is a 202 response, and the query parameter that asks for it.
type deferral struct {
	param param
	out   *schema
}

// Add compiles an operation. It panics for types that have no schema, and for two types with the same name.
func (a *API) Add(spec Spec) *Operation {
	op := &Operation{spec: spec, lenient: a.cfg.Lenient, body: -1, problems: map[string][]string{}, schemas: a.schemas}
	for i := 0; spec.In != nil && i < spec.In.NumField(); i++ {
		f := spec.In.Field(i)
		if v := f.Tag.Get("body"); v != "" {
			op.body, op.optional, op.schema = i, v == "optional", a.schemas.tagged(f, true)
			continue
		}
		for where := range strings.FieldsSeq("path query header") {
			if name := f.Tag.Get(where); name != "" {
				need := where == "path" || f.Tag.Get("need") != ""
				op.params = append(op.params, param{i, where, name, a.schemas.tagged(f, true), need})
			}
		}
	}
	if spec.Out != nil {
		op.out = a.schemas.of(spec.Out, false)
	}
	if spec.ID != "" {
		a.operations = append(a.operations, op)
	}
	return op
}

// Fails documents problem types that the operation answers with. status is a number or "default".
func (op *Operation) Fails(status string, types ...string) {
	op.problems[status] = append(op.problems[status], types...)
}

// Defers documents that a request with a query parameter may get status 202, with a body of the type out. The caller
// reads that parameter itself, so the API must be lenient.
func (op *Operation) Defers(name, doc string, out reflect.Type) {
	x := param{where: "query", name: name, schema: &schema{Types: types{"string"}, Doc: doc}}
	op.deferral = &deferral{x, op.schemas.of(out, false)}
}

// HasBody reports whether the operation takes a request body.
func (op *Operation) HasBody() bool { return op.body >= 0 }
