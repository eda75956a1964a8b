package cluster

import (
	"regexp"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/cluster/directory"
	"github.com/overtime-server/overtime/cluster/internal/store/storetest"
)

// PostgreSQL takes neither NUL nor invalid UTF-8 in a text. That is the caller's mistake, and no failure of the store.
func TestParametersThatAreNoText(t *testing.T) {
	storetest.Both(t, func(t *testing.T, address string) {
		n := startNode(t, func(c *Config) {
			c.Games, c.Services = new(fairWorld).version(1), echoServices()
			c.Data, c.Store = t.TempDir(), address
		})
		placeholder := regexp.MustCompile(`\{\w+\}`)
		for _, op := range operations(t, n) {
			parameters, _ := op.spec["parameters"].([]any)
			for _, bad := range []string{"%00", "%ff", "w%00" + strings.Repeat("a", directory.NamePrefix+8)} {
				targets := []string{placeholder.ReplaceAllString(op.path, bad)}
				for _, p := range parameters {
					if p := p.(object); p["in"] == "query" {
						path := placeholder.ReplaceAllString(op.path, "a")
						targets = append(targets, path+"?"+p["name"].(string)+"="+bad)
					}
				}
				for _, target := range targets {
					if !strings.Contains(target, bad) {
						continue
					}
					if a := do(t, op.method, n.AdminURL()+target, ""); a.status >= 500 {
						t.Errorf("%s %s: %d %s", op.method, target, a.status, a.body)
					}
				}
			}
		}
	})
}
