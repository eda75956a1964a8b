package sim

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/rooms"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/matches/failover"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
)

// listedRooms returns the codes on a page of two, and its cursor.
func listedRooms(w *simtest.World, n *simtest.Node, query string) (codes []string, next string) {
	status, page := w.Ask(n, "reader", "GET", "/v1/rooms?limit=2&"+query, nil)
	list, ok := page["rooms"].([]any)
	if !ok {
		w.Fail("%s answers %d %v", n.Name, status, page)
	}
	for _, x := range list {
		codes = append(codes, x.(map[string]any)["code"].(string))
	}
	next, _ = page["next"].(string)
	return codes, next
}

func TestSimListOfRoomsCostsItsPage(t *testing.T) {
	simtest.Seeds(t, 1, func(w *simtest.World) {
		const nodes = 4
		w.Grow(nodes)
		var want []string
		for i := range 6 * nodes {
			n, id := w.Nodes[i%nodes], rooms.NewID()
			order := failover.Order{Match: id, Spec: vocab.MatchSpec{Labels: map[string]string{"room": "public"}}}
			if _, err := n.Failover.CreateOn(context.Background(), n.ID, order); err != nil {
				w.T.Fatal(err)
			}
			w.TakeSeat(n, id, fmt.Sprint("p", i))
			want = append(want, rooms.Code(id))
		}
		slices.Sort(want)

		var calls, sent atomic.Int64
		var failing atomic.Bool // the lister answers with an error
		synctest.Wait()
		for _, n := range w.Nodes {
			original := peers.New(peers.Config{ID: n.ID})
			original.Serve(n.Players.Methods()...)
			for _, name := range []string{"rooms", "room_page"} {
				method := peers.Declare[json.RawMessage, json.RawMessage](name)
				count := func(ctx context.Context, _ string, body json.RawMessage) (json.RawMessage, error) {
					if failing.Load() && name == "room_page" {
						return nil, peers.Unavailable("the lister fails")
					}
					answer, err := peers.Call(ctx, original, n.ID, method, body)
					calls.Add(1)
					sent.Add(int64(bytes.Count(answer, []byte(`"code"`))))
					return answer, err
				}
				n.Peers.Serve(peers.Handle(method, count))
			}
		}
		var readers sync.WaitGroup
		for i := range 3 * nodes {
			readers.Go(func() { listedRooms(w, w.Nodes[i%nodes], "") })
		}
		readers.Wait()
		if calls.Load() != 2*nodes || sent.Load() > 2*nodes*3 {
			w.Fail("the first page on all nodes takes %d calls with %d rooms", calls.Load(), sent.Load())
		}

		byID := slices.SortedFunc(slices.Values(w.Nodes), func(x, y *simtest.Node) int {
			return strings.Compare(x.ID, y.ID)
		})
		for _, fails := range []bool{false, true} {
			failing.Store(fails)
			time.Sleep(2 * time.Second)
			got, next := listedRooms(w, byID[0], "")
			for next != "" && len(got) <= len(want) {
				var page []string
				page, next = listedRooms(w, byID[0], "game="+byID[0].Config.Games[0].Name+"&after="+next)
				got = append(got, page...)
			}
			if other, _ := listedRooms(w, byID[0], "game=other"); !slices.Equal(got, want) || other != nil {
				w.Fail("the pages have %v, want %v; another game has %v", got, want, other)
			}
		}
		w.Freeze(byID[nodes-1], true) // the lister
		if page, _ := listedRooms(w, byID[1], ""); len(page) != 2 {
			w.Fail("without the lister, the page has %v", page)
		}
		w.Freeze(byID[nodes-1], false)
	})
}
