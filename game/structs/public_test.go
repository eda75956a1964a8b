package structs

import (
	"reflect"
	"testing"
	"unsafe"
)

type publicBase struct{ Level uint64 }

type publicSettings struct {
	publicBase
	Name    string `json:"title"`
	On      bool
	Gravity float32
	Sizes   [2]int8
	Waves   [][]float64
	Names   map[int]string
	Boss    *struct{ HP int }
	None    *int
}

// Browsers decode the public settings without encoding/json.
func TestParsePublicSettings(t *testing.T) {
	want := publicSettings{publicBase{1 << 63}, "\"a\\u00\n,]ü", true, -9.81, [2]int8{-1, 2},
		[][]float64{{1e-9, 2}, {}},
		map[int]string{-1: "x", 2: ""}, &struct{ HP int }{7}, nil}
	n, err := describe(reflect.TypeOf(want), "", nil)
	if err != nil {
		t.Fatal(err)
	}
	text := wireTypes{}.append(nil, reflect.ValueOf(want))
	got := publicSettings{None: new(int), Waves: make([][]float64, 9)}
	if err := parsePublicSettings(text, n, unsafe.Pointer(&got)); err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("%s gives %+v, %v", text, got, err)
	}
	later := append([]byte(`{"new":{"a":["}",1]},"newer":2,`), text[1:]...)
	got = publicSettings{}
	if err := parsePublicSettings(later, n, unsafe.Pointer(&got)); err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("%s gives %+v, %v", later, got, err)
	}
	for end := range text {
		if parsePublicSettings(text[:end], n, unsafe.Pointer(new(publicSettings))) == nil {
			t.Errorf("%s is accepted", text[:end])
		}
	}
}

func FuzzParsePublicSettings(f *testing.F) {
	n, err := describe(reflect.TypeFor[publicSettings](), "", nil)
	if err != nil {
		f.Fatal(err)
	}
	f.Add([]byte(`{"Level":1,"title":"a\u000a","Sizes":[1,2],"Waves":[[1.5],[]],"Names":{"1":"x"},"Boss":{"HP":1}}`))
	f.Fuzz(func(t *testing.T, text []byte) {
		var first, second publicSettings
		if parsePublicSettings(text, n, unsafe.Pointer(&first)) != nil {
			return
		}
		written := wireTypes{}.append(nil, reflect.ValueOf(first))
		if err := parsePublicSettings(written, n, unsafe.Pointer(&second)); err != nil {
			t.Errorf("%s, written for %s: %v", written, text, err)
		}
	})
}
