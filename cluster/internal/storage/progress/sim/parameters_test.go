package sim

import (
	"regexp"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/base/directory"
	"github.com/overtime-server/overtime/cluster/internal/storage/store/storetest"
	"github.com/overtime-server/overtime/cluster/internal/testing/nodetest"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
)

// PostgreSQL takes neither NUL nor invalid UTF-8 in a text. That is the caller's mistake, and no failure of the store.
func TestSimParametersThatAreNoText(t *testing.T) {
	storetest.Both(t, func(t *testing.T, address string) {
		simtest.Loopback(t, func(t *testing.T) {
			n := nodetest.Start(t, func(c *cluster.Config) {
				c.Games, c.Services = new(fairWorld).version(1), echoServices()
				c.Data, c.Store = t.TempDir(), address
			})
			placeholder := regexp.MustCompile(`\{\w+\}`)
			for _, op := range nodetest.Operations(t, n) {
				parameters, _ := op.Spec["parameters"].([]any)
				for _, bad := range []string{"%00", "%ff", "w%00" + strings.Repeat("a", directory.NamePrefix+8)} {
					targets := []string{placeholder.ReplaceAllString(op.Path, bad)}
					for _, p := range parameters {
						if p := p.(nodetest.Object); p["in"] == "query" {
							path := placeholder.ReplaceAllString(op.Path, "a")
							targets = append(targets, path+"?"+p["name"].(string)+"="+bad)
						}
					}
					for _, target := range targets {
						if !strings.Contains(target, bad) {
							continue
						}
						if a := nodetest.Do(t, op.Method, n.AdminURL()+target, ""); a.Status >= 500 {
							t.Errorf("%s %s: %d %s", op.Method, target, a.Status, a.Body)
						}
					}
				}
			}
		})
	})
}
