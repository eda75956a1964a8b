package httpapi

import (
	"errors"
	"net/http/httptest"
	"reflect"
	"strings"
	"testing"
)

func TestBind(t *testing.T) {
	type input struct {
		Limit int      `query:"limit" min:"1" max:"100" default:"20"`
		Body  embedded `body:"optional"`
	}
	// outcome is the status of a refusal, or the limit and the seats that were bound.
	type outcome struct{ status, limit, seats int }
	refused := outcome{status: 400}
	for _, c := range []struct {
		query, body     string
		strict, lenient outcome
	}{
		{"limit=5", `{"seats":4.0}`, outcome{0, 5, 4}, outcome{0, 5, 4}},
		{"limit=5", ``, outcome{0, 5, 0}, outcome{0, 5, 0}},
		{"limit=5", `{"seats":4.5}`, refused, refused},
		{"limit=5", `{"saets":4}`, refused, refused},
		{"limit=5", `{} {}`, refused, refused},
		{"limit=0", ``, refused, refused},
		{"limit=101", ``, refused, refused},
		{"limit=x", ``, refused, refused},
		{"limit=", ``, refused, outcome{0, 20, 0}},
		{"limit=07&limit=8", ``, refused, outcome{0, 7, 0}},
		{"cache=1", ``, refused, outcome{0, 20, 0}},
		{"a=%zz&limit=3", ``, refused, outcome{0, 3, 0}},
		{"", `{"seats":1,"seats":2}`, refused, refused},
		{"", `{"seats":1,"Seats":2}`, refused, refused},
		{"", `{"settings":{"a":1,"a":2}}`, refused, refused},
		{"", `{"Seats":3}`, refused, outcome{0, 20, 3}},
		{"limit=5", `{"seats":null}`, outcome{0, 5, 0}, outcome{0, 5, 0}},
	} {
		for lenient, want := range map[bool]outcome{false: c.strict, true: c.lenient} {
			op := New(Config{Lenient: lenient}).Add(Spec{In: reflect.TypeFor[input]()})
			r := httptest.NewRequest("POST", "/?"+c.query, strings.NewReader(c.body))
			r.Header.Set("Content-Type", "application/json")
			var in input
			err := op.Bind(&in, r, r.PathValue, []byte(c.body))
			got := outcome{0, in.Limit, in.Body.Seats}
			if p, ok := errors.AsType[*Problem](err); ok {
				got = outcome{status: p.Status}
			}
			if got != want {
				t.Errorf("?%s %s, lenient %v: %+v (%v), want %+v", c.query, c.body, lenient, got, err, want)
			}
		}
	}
}
