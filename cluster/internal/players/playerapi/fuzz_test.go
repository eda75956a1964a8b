package playerapi

import (
	"encoding/json"
	"errors"
	"net/http/httptest"
	"reflect"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/cluster/internal/base/httpapi"
)

// FuzzSettings reads no key files, whose names the input would choose.
func FuzzSettings(f *testing.F) {
	f.Add(`{"queues": {"a": {"accounts": true}}, "sign_in": {"p": {"issuer": "https://127.0.0.1", "audience": ["x"]}}}`)
	f.Add(`{"queues": {"a": {}, "a": null}, "sign_in": {"p": {"app": 1, "audience": [1e999, {}]}}}`)
	f.Fuzz(func(t *testing.T, file string) {
		var probe struct {
			SignIn map[string]providerSettings `json:"sign_in"`
		}
		_ = json.NewDecoder(strings.NewReader(file)).Decode(&probe)
		for _, p := range probe.SignIn {
			if p.KeyFile != "" {
				t.Skip()
			}
		}
		s, err := ReadSettings("", nil, nil)
		if err != nil {
			t.Fatal(err)
		}
		if s.parse([]byte(file), "") != nil {
			return
		}
		if !json.Valid([]byte(strings.TrimSpace(file))) {
			t.Error("accepted, but not JSON")
		}
		for name, q := range s.Queues {
			if name == "" || q.Accounts && len(s.Providers) == 0 {
				t.Errorf("nobody can enter queue %q", name)
			}
		}
	})
}

// FuzzBodies sends one query and one body to the parser of every call.
func FuzzBodies(f *testing.F) {
	for _, body := range []string{
		`{"name":"Ann"}`, `{"queue":"q","latency_ms":{"eu":1e1},"party":null}`, `{"seats":2.0,"settings":[{}]}`,
		`{"provider":"p","token":"t"}`, "\xff\xfe{\x00}\x00",
	} {
		f.Add("limit=5&after=x&wait=1s", []byte(body))
	}
	api := httpapi.New(httpapi.Config{Lenient: true})
	operations := map[*httpapi.Operation]reflect.Type{}
	for _, c := range new(API).calls() {
		operations[api.Add(c.Spec)] = c.In
	}
	f.Fuzz(func(t *testing.T, query string, body []byte) {
		for declared, in := range operations {
			r := httptest.NewRequest("POST", "/", strings.NewReader(string(body)))
			r.URL.RawQuery = query
			r.Header.Set("Content-Type", "application/json")
			err := bind(httptest.NewRecorder(), r, declared, reflect.New(in).Interface())
			if p, ok := errors.AsType[*httpapi.Problem](err); err != nil &&
				(!ok || p.Status/100 != 4 || p.Detail == "") {
				t.Errorf("%v: %v is not the client's error", in, err)
			}
		}
	})
}
