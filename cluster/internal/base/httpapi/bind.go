package httpapi

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"reflect"
	"slices"
	"strconv"
	"strings"
)

// param is one parameter of an operation.
type param struct {
	field  int
	where  string // path, query or header
	name   string
	schema *schema
	need   bool
}

// Bind fills in, a pointer to the operation's In, from a request and its body, which comes from [ReadBody]. pathValue
// returns a parameter of the path. Errors are a *Problem.
func (op *Operation) Bind(in any, r *http.Request, pathValue func(name string) string, body []byte) error {
	v := reflect.ValueOf(in).Elem()
	if err := op.bindParams(v, r, pathValue); err != nil {
		return Invalid("%v", err)
	}
	if !op.HasBody() || len(body) == 0 && op.optional {
		return nil
	}
	return op.bindBody(r, body, v.Field(op.body).Addr().Interface())
}

func (op *Operation) bindParams(v reflect.Value, r *http.Request, pathValue func(string) string) error {
	query, err := url.ParseQuery(r.URL.RawQuery)
	if err != nil && !op.lenient {
		return errors.New("malformed query string")
	}
	for name := range query {
		declared := slices.ContainsFunc(op.params, func(x param) bool { return x.where == "query" && x.name == name })
		if !declared && !op.lenient {
			return fmt.Errorf("unknown query parameter %.40q", name)
		}
	}
	set := (*param).set
	if op.lenient {
		set = (*param).setLeniently
	}
	for i := range op.params {
		x := &op.params[i]
		var given []string
		switch x.where {
		case "path":
			given = []string{pathValue(x.name)}
		case "query":
			given = query[x.name]
		case "header":
			given = r.Header.Values(x.name)
		}
		if err := set(x, v.Field(x.field), given); err != nil {
			return err
		}
	}
	return nil
}

// setLeniently stores the first value of a string or int parameter, or its default.
func (x *param) setLeniently(f reflect.Value, given []string) error {
	text := string(x.schema.Default)
	if len(given) > 0 && given[0] != "" {
		text = given[0]
	}
	if f.Kind() == reflect.String {
		f.SetString(text)
		return nil
	}
	n, err := strconv.Atoi(cmp.Or(text, "0"))
	if err != nil || x.schema.checkNumber(strconv.Itoa(n), "") != nil {
		return wrong(x.name, "must be %s to %s", x.schema.Minimum, x.schema.Maximum)
	}
	f.SetInt(int64(n))
	return nil
}

// set checks what was given for a parameter and stores it.
func (x *param) set(f reflect.Value, given []string) error {
	at := x.where + " parameter " + x.name
	if x.where == "header" {
		at = "the header " + x.name
	}
	if f.Kind() == reflect.Slice {
		list := make([]any, len(given))
		for i := range given {
			list[i] = given[i]
		}
		f.Set(reflect.ValueOf(given))
		return x.schema.check(list, at)
	}
	switch {
	case len(given) > 1:
		return wrong(at, "is given %d times", len(given))
	case len(given) == 0 && x.need:
		return wrong(at, "is missing")
	case len(given) == 0:
		return nil
	}
	return x.one(f, given[0], at)
}

func (x *param) one(f reflect.Value, given, at string) error {
	if f.Kind() == reflect.String {
		f.SetString(given)
		return x.schema.check(given, at)
	}
	if !json.Valid([]byte(given)) || strings.TrimSpace(given) != given {
		return wrong(at, "must be of type %s", x.schema.Types[0])
	}
	v, err := parse([]byte(given))
	if err == nil {
		err = x.schema.check(v, at)
	}
	if err != nil {
		return err
	}
	return decode([]byte(given), f.Addr().Interface())
}
