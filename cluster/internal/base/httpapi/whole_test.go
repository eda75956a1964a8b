package httpapi

import (
	"encoding/json"
	"reflect"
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
