package routing

import (
	"bytes"
	"encoding/json"
	"fmt"
	"log/slog"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/directory"
	"github.com/overtime-server/overtime/cluster/internal/nodes/link"
	"github.com/overtime-server/overtime/cluster/internal/nodes/member"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
)

// nothingHere is a node without matches.
type nothingHere struct{}

func (nothingHere) Runs(string, uint32) bool { return false }
func (nothingHere) Copied(string) bool       { return false }
func (nothingHere) MayOwn(string) bool       { return false }
func (nothingHere) Coming(string) bool       { return false }
func (nothingHere) Ended(string, uint32)     {}
func (nothingHere) Lost(directory.Record)    {}

func newRouter(t *testing.T) *Router {
	p := peers.New(peers.Config{ID: "n"})
	if err := p.Connect(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(p.Close)
	r := New(Config{Peers: p, Log: slog.New(slog.DiscardHandler)})
	r.UseLocal(nothingHere{})
	return r
}

// Whatever a node sends in push/pull, the goroutine of membership survives it.
func TestMergeTakesAnything(t *testing.T) {
	r := newRouter(t)
	for size := range 600 {
		for _, first := range []byte{0, 1, 17, 64, 128, 254, 255} {
			b := bytes.Repeat([]byte{'n'}, size)
			if size > 0 {
				b[0] = first
			}
			r.Merge(b, false)
			r.Receive("n1", b)
		}
	}
	r.Merge(r.State(false), false)
	if len(r.pulls) != 0 {
		t.Errorf("a node would pull %v from itself", r.pulls)
	}
}

// Players are sent to the standby of a match whose owner is gone.
func TestPlayersOfADeadOwner(t *testing.T) {
	r := newRouter(t)
	r.peers.Observe(member.View{Nodes: []member.Node{{ID: "a", State: member.Dead}, {ID: "b"}, {ID: "c"}}})
	for owner, want := range map[string]string{"a": "b", "c": "c"} {
		if got, _ := r.PlayedOn(directory.Record{Owner: owner, Standby: "b"}); got != want {
			t.Errorf("players of %s are sent to %s, want %s", owner, got, want)
		}
	}
}

// The records of one owner may be more than a link takes in one response.
func TestRecordsComeInPages(t *testing.T) {
	from, to := newRouter(t), directory.New("other")
	const count = 100_000
	for i := range count {
		from.dir.Put(time.Now(), directory.Record{Match: fmt.Sprintf("m%040d", i), Epoch: 1})
	}
	for in := (recordsRequest{Owners: []string{"n"}}); ; {
		got, _ := from.handleRecords(t.Context(), "other", in)
		recs, err := directory.Parse(got.Records)
		if body, _ := json.Marshal(got); err != nil || len(body) > link.MaxBody {
			t.Fatalf("%d bytes: %v", len(body), err)
		}
		if to.Apply(time.Now(), recs); got.After == "" {
			break
		}
		in.After = got.After
	}
	if live, _ := to.Len(); live != count {
		t.Errorf("%d of %d records have come", live, count)
	}
}
