package routing

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/directory"
)

// standing is a node with a part in every match.
type standing struct {
	nothingHere
	gaveUp, runs bool
}

func (s *standing) MayOwn(string) bool       { return !s.gaveUp }
func (s *standing) Runs(string, uint32) bool { return s.runs }

// The cluster names this node as the owner of a match, which this node has declared lost in the same epoch.
func TestNamedOwnerThatNeverStarts(t *testing.T) {
	for name, c := range map[string]struct {
		then  func(*standing)
		after time.Duration
		want  directory.State
	}{
		"it may still take over": {func(*standing) {}, takeOverTime - 2*time.Second, directory.Lost},
		"it never does":          {func(*standing) {}, takeOverTime, directory.Ended},
		"it gives up":            {func(s *standing) { s.gaveUp = true }, time.Second, directory.Ended},
		"it takes over":          {func(s *standing) { s.runs = true }, time.Minute, directory.Lost},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				r, node := newRouter(t), new(standing)
				r.UseLocal(node)
				handedOver := directory.Record{Match: "m", Epoch: 20, Seq: 1, Since: 20, Owner: "n", Standby: "old"}
				r.Learn([]directory.Record{
					{Match: "m", Epoch: 20, Seq: 48, Since: 9, Owner: "old", Standby: "n", State: directory.Lost},
				})
				r.Learn([]directory.Record{handedOver})
				c.then(node)
				for range c.after / time.Second {
					time.Sleep(time.Second)
					r.Maintain()
					if node.MayOwn("m") {
						r.Learn([]directory.Record{handedOver}) // repeats do not extend the time
					}
				}
				if got, _ := r.Record("m"); got.State != c.want {
					t.Errorf("record: %+v", got)
				}
			})
		})
	}
}
