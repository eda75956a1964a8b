package httpapi

import (
	"encoding/json"
	"math"
	"reflect"
	"strings"
	"testing"
)

type embedded struct {
	Seats    int             `json:"seats"`
	TickHz   int             `json:"tick_hz"`
	Seed     *uint64         `json:"seed"`
	Settings json.RawMessage `json:"settings"`
}

type wholeBody struct {
	embedded
	List  []struct{ Size int } `json:"list"`
	ByKey map[string]uint8     `json:"by_key"`
	Ratio float64              `json:"ratio"`
	Raw   json.RawMessage      `json:"raw"`
}

func TestDecodeTakesWholeNumbers(t *testing.T) {
	const body = `{"seats": 4.0 , "tick_hz":3E1, "seed":18446744073709551615.0, "list":[{"size":-0.0}],
		"by_key":{"a":1.0}, "ratio":1.0, "raw":[1.0, "\u003c\ud800"], "settings":{"seats": 2.0}}`
	want := wholeBody{
		embedded: embedded{4, 30, new(uint64(math.MaxUint64)), []byte(`{"seats": 2.0}`)},
		List:     []struct{ Size int }{{}}, ByKey: map[string]uint8{"a": 1}, Ratio: 1,
		Raw: []byte(`[1.0, "\u003c\ud800"]`),
	}
	var got wholeBody
	if err := decode([]byte(body), &got); err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, %v", got, err)
	}
}

func TestDecodeNamesCauseAndPlace(t *testing.T) {
	for body, want := range map[string]string{
		`{"list":[{},{"size":25e-1}]}`: "list.1.size must not be the number 25e-1",
		`{"by_key":{"a":256}}`:         "by_key.a must not be the number 256",
		`{"seats":1e300}`:              "seats must not be the number 1e300",
		`{"seats":1e-999999999}`:       "seats must not be the number 1e-999999999",
		`{"seats":"4"}`:                "seats must not be of type string",
		`[]`:                           "it must not be of type array",
		`{"tickhz":1}`:                 `unknown field "tickhz"`,
		`{"by_key":{"a":1,"a":1}}`:     `duplicate key "by_key.a"`,
		`{"seats":4.0`:                 "unexpected end of JSON",
		`{"seats" 4}`:                  "not valid JSON after byte 9: invalid character '4'",
		`{} {}`:                        "not valid JSON after byte 3",
	} {
		if err := decode([]byte(body), new(wholeBody)); err == nil || !strings.HasPrefix(err.Error(), want) {
			t.Errorf("%s: %v, want %s", body, err, want)
		}
	}
}

func TestParseBoundsTheDepth(t *testing.T) {
	for depth, want := range map[int]error{maxDepth: nil, maxDepth + 1: errTooDeep} {
		if _, err := parse([]byte(strings.Repeat("[", depth) + "1" + strings.Repeat("]", depth))); err != want {
			t.Errorf("%d levels: %v, want %v", depth, err, want)
		}
	}
}
