package nodetest

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/cluster"
)

// Operation is one of the API document.
type Operation struct {
	Method, Path string
	Spec         map[string]any
}

// apiDocument reads a node's API document.
func apiDocument(t *testing.T, n *cluster.Node) map[string]any {
	t.Helper()
	a := Do(t, "GET", n.AdminURL()+"/v1/openapi.json", "")
	var doc map[string]any
	if err := json.Unmarshal(a.Body, &doc); err != nil || a.Status != 200 {
		t.Fatalf("status %d, %v", a.Status, err)
	}
	return doc
}

// Operations returns the operations of a node's OpenAPI document.
func Operations(t *testing.T, n *cluster.Node) (list []Operation) {
	t.Helper()
	for path, item := range apiDocument(t, n)["paths"].(map[string]any) {
		for method, spec := range item.(map[string]any) {
			list = append(list, Operation{strings.ToUpper(method), path, spec.(map[string]any)})
		}
	}
	if len(list) < 16 {
		t.Errorf("%d operations only", len(list))
	}
	return list
}

// Object is a JSON object.
type Object = map[string]any
