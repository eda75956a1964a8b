package admin

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"reflect"
	"strings"
	"testing"
)

type wholeBody struct {
	MatchSpec
	List  []struct{ Size int } `json:"list"`
	ByKey map[string]uint8     `json:"by_key"`
	Ratio float64              `json:"ratio"`
	Raw   json.RawMessage      `json:"raw"`
}

func TestWholeNumbers(t *testing.T) {
	for in, want := range map[string]string{
		`{"seats": 4.0 , "tick_hz":3E1}`:                 `{"seats": 4 , "tick_hz":30}`,
		`{"seed":18446744073709551615.0}`:                `{"seed":18446744073709551615}`,
		`{"list":[{"size":-0.0},{"size":25e-1}]}`:        `{"list":[{"size":0},{"size":25e-1}]}`,
		`{"by_key":{"a":1.0},"ratio":1.0}`:               `{"by_key":{"a":1},"ratio":1.0}`,
		`{"raw":[1.0],"settings":{"seats":2.0},"x":1.0}`: "",
		`{"seats":1e300,"tick_hz":1e-999999999}`:         "",
		`{"seats":4.0`:                                   "",
	} {
		if want == "" {
			want = in
		}
		if got := string(wholeNumbers([]byte(in), reflect.TypeFor[wholeBody]())); got != want {
			t.Errorf("%s becomes %s, want %s", in, got, want)
		}
	}
}

func TestBodiesTakeWholeNumbers(t *testing.T) {
	request := func(body string) *http.Request {
		r := httptest.NewRequest("POST", "/", strings.NewReader(body))
		r.Header.Set("Content-Type", "application/json")
		return r
	}
	type input struct {
		Body MatchSpec `body:"required"`
	}
	route := Op("x", "POST /", 200, "", func(*Call, input) (Nothing, error) { return Nothing{}, nil })
	for body, valid := range map[string]bool{`{"seats":4.0}`: true, `{"seats":4.5}`: false} {
		var read MatchSpec
		if ok := Read(httptest.NewRecorder(), request(body), 100, false, &read); ok != valid || ok && read.Seats != 4 {
			t.Errorf("Read of %s: %v, %d seats", body, ok, read.Seats)
		}
		var in input
		err := newPlan(&route, newSchemas()).bindBody(reflect.ValueOf(&in).Elem(), request(body), []byte(body))
		if (err == nil) != valid || valid && in.Body.Seats != 4 {
			t.Errorf("binding %s: %v, %d seats", body, err, in.Body.Seats)
		}
	}
}
