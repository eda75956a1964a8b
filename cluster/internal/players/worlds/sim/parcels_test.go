package sim

import (
	"context"
	"fmt"
	"maps"
	"strings"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
)

type postOffice struct {
	Open bool `show:"all"`
	Got  map[string]string
}

var (
	sendParcels = structs.Method[bool, bool]{Name: "send"}
	listParcels = structs.Method[bool, map[string]string]{Name: "list"}
)

// postVersion sends a parcel in every way. In version 2, its handlers panic and its slow service hangs.
func postVersion[T any](version uint32, parcel T) (game.Def, []cluster.Service) {
	type S = postOffice
	got := func(s *S, way string, v T) error {
		if s.Got[way] += fmt.Sprint(v); version == 2 {
			panic("a bad release")
		}
		return nil
	}
	grant, transfer := structs.Grant[T]{Name: "parcel"}, structs.Transfer[T]{Name: "parcel"}
	fast, slow := structs.Service[T, T]{Name: "fast"}, structs.Service[T, T]{Name: "slow"}
	def := structs.Rules[S]{
		Def: game.Def{Name: "realm", Version: version, Loads: []uint32{1, 2}[:version-1], Hz: 10, Saves: true,
			Worlds: true, Named: func(string) ([]byte, error) { return nil, nil }},
		Start: func(s *S, _ game.Setup) error { s.Got = map[string]string{}; return nil },
		Handlers: []structs.Handler[S]{
			structs.Handle(sendParcels, func(_ *S, t *structs.Tick, _ bool) (bool, error) {
				t.After(1, parcel)
				fast.Call(t, parcel)
				slow.Call(t, parcel)
				grant.Send(t, "ga", parcel)
				transfer.Send(t, game.Destination{Name: "south"}, parcel)
				return true, nil
			}),
			structs.Handle(listParcels, func(s *S, _ *structs.Tick, _ bool) (map[string]string, error) {
				return s.Got, nil
			}),
			structs.Timer(func(s *S, _ *structs.Tick, v T) { _ = got(s, "timer", v) }),
			structs.Answer(fast, func(s *S, _ *structs.Tick, _, v T, _ error) error { return got(s, "answer", v) }),
			structs.Answer(slow, func(s *S, _ *structs.Tick, _, v T, _ error) error { return got(s, "call", v) }),
			structs.Receive(grant, func(s *S, _ *structs.Tick, _ uint32, v T) error { return got(s, "grant", v) }),
			structs.GrantOutcome(grant, func(s *S, _ *structs.Tick, _ string, v T, _ error) { _ = got(s, "sent", v) }),
			structs.Arrival(transfer, func(*S, *structs.Tick, T, game.Arrival) {}),
			structs.Outcome(transfer, func(s *S, _ *structs.Tick, v T, _ game.TransferResult) {
				_ = got(s, "outcome", v)
			}),
		},
	}.Game()
	return def, []cluster.Service{
		cluster.Serve(fast, func(_ context.Context, _ cluster.Call, v T) (T, error) { return v, nil }),
		cluster.Serve(slow, func(ctx context.Context, _ cluster.Call, v T) (T, error) {
			if version == 2 {
				<-ctx.Done()
			}
			return v, ctx.Err()
		}),
	}
}

// post has gems in its parcels since version 2. Version 3 renames them, and removes the wrapping.
func post(version uint32) (game.Def, []cluster.Service) {
	switch version {
	case 1:
		type parcel struct{ Gold, Wrapping int }
		return postVersion(1, parcel{})
	case 2:
		type parcel struct{ Gold, Wrapping, Gems int }
		return postVersion(2, parcel{5, 1, 7})
	}
	type parcel struct {
		Gold   int
		Jewels int `save:"Gems"`
	}
	return postVersion(3, parcel{})
}

// Every kind of value waits through a release that panics on it, and through the rollback to one that cannot read it.
func TestSimValuesWaitForAVersionThatReadsThem(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	simtest.Everywhere(t, func(w *simtest.RealmWorld) {
		var services []cluster.Service
		configure := w.Adjust
		w.Adjust = func(c *cluster.Config) { configure(c); c.Services = services }
		var worlds []string
		for _, version := range []uint32{2, 1, 3} {
			w.Games = make([]game.Def, 1)
			w.Games[0], services = post(version)
			w.Redeploy(time.Second)
			time.Sleep(45 * time.Second)                       // until the worlds of the dead nodes are revived
			w.Stay("ga", "realm", fmt.Sprint("town", version)) // which has had no other version
			node := w.Alive()[0].Node
			town, err := node.Create(context.Background(),
				cluster.Match{Game: "realm", Name: fmt.Sprint("town", version)})
			if err != nil {
				w.Fail("%v", err)
			}
			worlds = append(worlds, town)
			if version == 2 {
				if _, err := cluster.Invoke(context.Background(), node, worlds[0], sendParcels, true); err != nil {
					w.Fail("%v", err)
				}
			}
			time.Sleep(20 * time.Second)
			got, want, problems := map[string]string{}, map[string]string{}, ""
			for _, id := range worlds {
				list, err := cluster.Invoke(context.Background(), node, id, listParcels, true)
				if err != nil {
					w.Fail("%v", err)
				}
				for way, parcels := range list {
					got[way] += parcels
				}
			}
			for _, n := range w.Alive() {
				problems += fmt.Sprint(w.Problems(n))
			}
			for _, way := range []string{"timer", "answer", "call", "grant", "sent", "outcome"} {
				if version == 3 {
					want[way] = "{5 7}"
				}
			}
			if !maps.Equal(got, want) || version == 1 && !strings.Contains(problems, "can handle them: 5") {
				w.Fail("version %d has got %v, with the problems %s", version, got, problems)
			}
		}
	})
}
