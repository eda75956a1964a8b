package cluster_test

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/http/httptest"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/testing/nodetest"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
)

// numbered reads a document with its numbers as they are written.
func numbered(t *testing.T, b []byte) (v any) {
	t.Helper()
	d := json.NewDecoder(strings.NewReader(string(b)))
	d.UseNumber()
	if err := d.Decode(&v); err != nil {
		t.Fatalf("%q: %v", b, err)
	}
	return v
}

// The document is what OpenAPI 3.1 asks for: references lead somewhere, ids are unique, parameters of paths are described, every
// operation says what it answers.
func TestAPIDocument(t *testing.T) {
	n := nodetest.Start(t, nil)
	doc := numbered(t, nodetest.Do(t, "GET", n.AdminURL()+"/v1/openapi.json", "").Body).(nodetest.Object)
	if doc["openapi"] != "3.1.0" || doc["info"].(nodetest.Object)["title"] == "" || doc["info"].(nodetest.Object)["version"] == "" {
		t.Errorf("head %v %v", doc["openapi"], doc["info"])
	}
	o := oracle{doc: doc}
	refs := 0
	var walk func(at string, v any)
	walk = func(at string, v any) {
		switch v := v.(type) {
		case nodetest.Object:
			if _, ok := v["$ref"].(string); ok {
				refs++
				o.resolve(v) // panics
			}
			for name, x := range v {
				walk(at+"/"+name, x)
			}
			props, _ := v["properties"].(nodetest.Object)
			required, _ := v["required"].([]any)
			for _, name := range required {
				if _, ok := props[name.(string)]; !ok {
					t.Errorf("%s requires %s, which it does not have", at, name)
				}
			}
		case []any:
			for i, x := range v {
				walk(at+"/"+strconv.Itoa(i), x)
			}
		}
	}
	walk("", doc)
	if refs < 20 {
		t.Errorf("%d references", refs)
	}
	ids := map[any]bool{}
	for _, op := range nodetest.Operations(t, n) {
		if id := op.Spec["operationId"]; id == "" || ids[id] || op.Spec["summary"] == "" {
			t.Errorf("%s %s: operationId %v, summary %v", op.Method, op.Path, id, op.Spec["summary"])
		}
		ids[op.Spec["operationId"]] = true
		params, _ := op.Spec["parameters"].([]any)
		for _, part := range strings.Split(op.Path, "/") {
			if name, ok := strings.CutPrefix(part, "{"); ok && !slices.ContainsFunc(params, func(p any) bool {
				return p.(nodetest.Object)["name"] == strings.TrimSuffix(name, "}") && p.(nodetest.Object)["in"] == "path" && p.(nodetest.Object)["required"] == true
			}) {
				t.Errorf("%s: %s is not described", op.Path, part)
			}
		}
		for status, r := range op.Spec["responses"].(nodetest.Object) {
			if r.(nodetest.Object)["description"] == "" || len(status) != 3 {
				t.Errorf("%s %s: %s", op.Method, op.Path, status)
			}
		}
		if role := op.Spec["x-role"]; role != "operate" && (role != "read" || op.Method != "GET") {
			t.Errorf("%s %s for the role %v", op.Method, op.Path, role)
		}
	}
}

// fuzzer asks a node for whatever its document allows, and for more.
type fuzzer struct {
	oracle
	t        *testing.T
	n        *cluster.Node
	matches  []string // some that were made
	tickets  []string
	statuses map[string]int // of answers, by operation
	current  string         // request
}

// Whatever is asked, the answer is one that the document names: never a 500. What the document allows is not refused for its form, and what
// it does not allow is never done.
func TestAPIKeepsItsDocument(t *testing.T) {
	t.Parallel()
	n := nodetest.Start(t, func(c *cluster.Config) { c.MaxMatches = 30 })
	seed := *simtest.FirstSeed
	t.Logf("seed %d", seed)
	f := &fuzzer{t: t, n: n, statuses: map[string]int{}}
	f.doc, f.rand = numbered(t, nodetest.Do(t, "GET", n.AdminURL()+"/v1/openapi.json", "").Body).(nodetest.Object), rand.New(rand.NewPCG(seed, 0))
	ops := nodetest.Operations(t, n)
	slices.SortFunc(ops, func(a, b nodetest.Operation) int { return strings.Compare(a.Path+a.Method, b.Path+b.Method) })
	rounds := 2000
	if testing.Short() {
		rounds = 300
	}
	f.askOften(ops, rounds*8/10, []string{
		"createMatch 201", "createMatch 400", "getMatch 200", "getMatch 404", "kickPlayer 404", "pauseMatch 202", "pauseMatch 400", "endMatch 200", "sendEvent 202",
		"sendMessage 200", "deleteMatch 204", "signTokens 200", "listResults 200", "listNodes 200", "getNode 200", "getNode 404", "drainNode 404",
		"createTicket 201", "createTicket 400",
	})
	if a := nodetest.Do(t, "POST", n.AdminURL()+"/v1/nodes/"+nodetest.Inside(n).ID+"/drain", ""); a.Status != 202 {
		t.Errorf("drain: %d %s", a.Status, a.Body)
	}
	ops = slices.DeleteFunc(ops, func(op nodetest.Operation) bool { return strings.HasPrefix(op.Path, "/v1/tickets") }) // they wait for seconds for another home, and there is none
	f.askOften(ops, rounds*2/10, []string{"createMatch 503"})
}

// askOften makes requests, and more until all answers that are wanted have come. The additional ones are only those
// that are needed, since others end matches about as often as they create them.
func (f *fuzzer) askOften(ops []nodetest.Operation, rounds int, want []string) {
	missing := func() []string {
		return slices.DeleteFunc(slices.Clone(want), func(s string) bool { return f.statuses[s] > 0 })
	}
	for i := 0; i < rounds || i < 200*rounds && len(missing()) > 0; i++ {
		op := ops[f.rand.IntN(len(ops))]
		needs := func(answer string) bool { return strings.HasPrefix(answer, fmt.Sprint(op.Spec["operationId"], " ")) }
		if i >= rounds && !slices.ContainsFunc(append(missing(), "createMatch 201"), needs) {
			continue
		}
		f.ask(op.Method, op.Path, f.doc["paths"].(nodetest.Object)[op.Path].(nodetest.Object)[strings.ToLower(op.Method)].(nodetest.Object))
	}
	for _, s := range missing() {
		f.t.Errorf("no %s among %v", s, f.statuses)
	}
}

// ask makes one request of an operation, and checks its answer.
func (f *fuzzer) ask(method, path string, spec nodetest.Object) {
	if spec["operationId"] == "metrics" && f.rand.IntN(20) > 0 {
		return // long, and always the same
	}
	good := f.rand.IntN(3) > 0
	fits := true
	bad := func(s nodetest.Object) (any, bool) {
		if good || !fits || f.rand.IntN(2) == 0 {
			return nil, false
		}
		v, ok := f.broken(s)
		fits = fits && !ok
		return v, ok
	}
	query, header := url.Values{}, map[string]string{}
	params, _ := spec["parameters"].([]any)
	for _, p := range params {
		x := p.(nodetest.Object)
		name, s := x["name"].(string), x["schema"].(nodetest.Object)
		switch x["in"] {
		case "path":
			path = strings.Replace(path, "{"+name+"}", url.PathEscape(f.id(path, s)), 1)
		case "query":
			if v, ok := bad(s); ok {
				query.Set(name, fmt.Sprint(v))
				fits = false // as text a value may still fit: then nothing is known
				good = false
			} else if x["required"] == true || f.rand.IntN(3) == 0 {
				f.param(query, name, f.valid(s, 0))
			}
		case "header":
			if f.rand.IntN(4) == 0 {
				header[name] = strconv.Itoa(f.rand.IntN(1000))
			}
		}
	}
	known := len(query) == 0 || fits
	body := ""
	if b, ok := spec["requestBody"].(nodetest.Object); ok {
		s := b["content"].(nodetest.Object)["application/json"].(nodetest.Object)["schema"].(nodetest.Object)
		v, isBad := bad(s)
		if !isBad {
			v = f.valid(s, 0)
			if spec["operationId"] == "createMatch" && f.rand.IntN(8) > 0 {
				delete(v.(nodetest.Object), "name") // the node's games refuse names, and the other operations need matches
			}
		}
		raw, err := json.Marshal(v)
		if err != nil {
			f.t.Fatal(err)
		}
		body = string(raw)
		if !good && !isBad && f.rand.IntN(4) == 0 {
			body, fits, known = []string{"{", "[1,", `{"a":1}{"a":1}`, "nul", `"\ud8"x`, strings.Repeat(" ", 300<<10)}[f.rand.IntN(6)], false, true
		}
	}
	target := path
	if len(query) > 0 {
		target += "?" + query.Encode()
	}
	r := httptest.NewRequest(method, target, strings.NewReader(body))
	r.Host = "127.0.0.1"
	r.RemoteAddr = "127.0.0.1:1"
	for k, v := range header {
		r.Header.Set(k, v)
	}
	if body != "" {
		r.Header.Set("Content-Type", "application/json")
	}
	f.current = method + " " + target + " " + body[:min(len(body), 300)]
	w := httptest.NewRecorder()
	nodetest.Inside(f.n).API.ServeHTTP(w, r)
	f.judge(spec, w, fits, known)
}

// param adds a parameter's value, for an array each.
func (f *fuzzer) param(query url.Values, name string, v any) {
	list, ok := v.([]any)
	if !ok {
		list = []any{v}
	}
	for _, x := range list {
		query.Add(name, fmt.Sprint(x))
	}
}

// id is one that exists, or could.
func (f *fuzzer) id(path string, s nodetest.Object) string {
	switch {
	case strings.HasPrefix(path, "/v1/nodes") && !strings.HasSuffix(path, "drain") && f.rand.IntN(2) == 0:
		return nodetest.Inside(f.n).ID
	case strings.HasPrefix(path, "/v1/tickets") && len(f.tickets) > 0 && f.rand.IntN(4) > 0:
		return f.tickets[f.rand.IntN(len(f.tickets))]
	case strings.HasPrefix(path, "/v1/matches") && nodetest.Inside(f.n).Host.Count() > 0 && f.rand.IntN(2) == 0:
		all := nodetest.Inside(f.n).Host.All()
		return all[f.rand.IntN(len(all))].ID()
	case strings.HasPrefix(path, "/v1/matches") && len(f.matches) > 0 && f.rand.IntN(3) > 0:
		return f.matches[max(0, len(f.matches)-1-f.rand.IntN(6))]
	}
	return f.text(s)
}

// judge checks an answer against the document.
func (f *fuzzer) judge(spec nodetest.Object, w *httptest.ResponseRecorder, fits, known bool) {
	t := f.t
	f.statuses[fmt.Sprint(spec["operationId"], " ", w.Code)]++
	response, ok := spec["responses"].(nodetest.Object)[strconv.Itoa(w.Code)].(nodetest.Object)
	if !ok || w.Code >= 500 && w.Code != 503 {
		t.Fatalf("%s: status %d is not in the document: %s", f.current, w.Code, w.Body)
	}
	if known && !fits && w.Code < 400 {
		t.Errorf("%s: done, though it does not fit: %d", f.current, w.Code)
	}
	content, _ := response["content"].(nodetest.Object)
	kind, _, _ := strings.Cut(w.Header().Get("Content-Type"), ";")
	if len(content) == 0 {
		if w.Body.Len() > 0 {
			t.Errorf("%s: a body %s", f.current, w.Body)
		}
		return
	}
	media, ok := content[kind].(nodetest.Object)
	if !ok {
		t.Fatalf("%s: content type %q is not in the document", f.current, kind)
	}
	schema, ok := media["schema"].(nodetest.Object)
	if !ok {
		return
	}
	v := numbered(t, w.Body.Bytes())
	if why := f.check(schema, v); why != "" {
		t.Errorf("%s: the answer does not fit: %s: %.600s", f.current, why, w.Body)
	}
	o := v.(nodetest.Object)
	if id, ok := o["ticket_id"].(string); ok && w.Code == 201 {
		f.tickets = append(f.tickets, id)
	}
	if id, ok := o["match_id"].(string); ok && w.Code == 201 {
		f.matches = append(f.matches, id)
	}
	if kind, ok := o["type"].(string); ok && w.Code >= 400 && !strings.Contains(response["description"].(string), kind) {
		t.Errorf("%s: problem %s is not in the document for %d", f.current, kind, w.Code)
	}
	if detail, _ := o["detail"].(string); fits &&
		(strings.HasPrefix(detail, "invalid request body") || strings.Contains(detail, "parameter")) {
		t.Errorf("%s: refused, though it fits: %s", f.current, detail)
	}
}
