package sim

import (
	"context"
	"errors"
	"log/slog"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/testing/simnet"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
	"github.com/overtime-server/overtime/netcode/client"
	"github.com/overtime-server/overtime/netcode/token"
)

// venue is a cluster with the queue q, which players may enter.
type venue struct {
	*simtest.World
	ctx     context.Context
	front   *simtest.Node // that players use; not the lobby's leader, if there are others
	running sync.WaitGroup
}

type emptyGame struct {
	Goals int32 `show:"all"`
}

// onOneAndThree runs a test on one node and on three. settings are those of the queue.
func onOneAndThree(t *testing.T, settings string, test func(v *venue)) {
	rules := structs.Rules[emptyGame]{Def: game.Def{Name: "empty", Version: 1, Seats: 4, Hz: 10}}
	playOnOneAndThree(t, rules.Game(), settings, test)
}

func playOnOneAndThree(t *testing.T, def game.Def, settings string, test func(v *venue)) {
	for i, name := range []string{"one", "three"} {
		t.Run(name, func(t *testing.T) {
			playOn(t, 1+2*i, func(c *cluster.Config) { c.Games = []game.Def{def} }, settings, test)
		})
	}
}

// playOn runs a test on some nodes. change must set their game.
func playOn(t *testing.T, nodes int, change func(*cluster.Config), settings string, test func(v *venue)) {
	queues, players := writeQueues(t, `{"queues":{"q":{`+settings+`}}}`), writeQueues(t, `{"queues":{"q":{}}}`)
	simtest.Run(t, *simtest.FirstSeed, func(w *simtest.World) {
		w.Change = func(c *cluster.Config) {
			c.Queues, c.Players = queues, players
			c.SeatHold = 20 * time.Second
			change(c)
		}
		w.Grow(nodes)
		ctx, cancel := context.WithCancel(context.Background())
		v := &venue{World: w, ctx: ctx, front: byRole(w)[nodes-1]}
		defer v.running.Wait()
		defer cancel()
		test(v)
	})
}

// killLeader does nothing on one node.
func (v *venue) killLeader() {
	if leader := lobbyOwner(v.World); leader != v.front {
		v.Kill(leader)
		time.Sleep(6 * time.Second)
	}
}

// person uses the Go client from an address of their own.
type person struct {
	client.Server
	v       *venue
	machine *simnet.Host
}

func (v *venue) person(id string) *person {
	p := &person{v: v, machine: v.Net.Host("p-" + id)}
	p.URL, p.Name = "http://"+v.front.Machine.Addr(8080), id
	p.HTTP = &http.Client{Transport: &http.Transport{DialContext: p.machine.Dial, DisableKeepAlives: true}}
	p.Token, _ = v.Keys.SignGuest(token.Guest{ID: id, Name: id, Expiry: time.Now().Add(time.Hour)})
	return p
}

// play connects to a place. leave gives the seat up, and hangUp keeps it.
func (p *person) play(place client.Place) (leave, hangUp func()) {
	cfg := place.Config(client.Nop{})
	cfg.Dial, cfg.Log = p.machine.Dial, slog.New(slog.DiscardHandler)
	cfg.Locate = func(context.Context, int) (string, error) { return p.v.front.PlayURL(), nil }
	c, err := client.New(cfg)
	if err != nil {
		p.v.T.Fatal(err)
	}
	ctx, cancel := context.WithCancel(p.v.ctx)
	p.v.running.Go(func() { _ = c.Run(ctx) })
	time.Sleep(time.Second)
	return c.Leave, cancel
}

// search is a call of Server.Queue.
type search struct {
	who    *person
	cancel func()

	mu     sync.Mutex // guards the following
	status client.QueueStatus
	found  client.Place
	err    error
}

func (p *person) queue(o client.QueueOptions) *search {
	ctx, cancel := context.WithCancel(p.v.ctx)
	s, server := &search{who: p, cancel: cancel}, p.Server
	o.Status = func(status client.QueueStatus) {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.status = status
	}
	p.v.running.Go(func() {
		place, err := server.Queue(ctx, "q", o)
		s.mu.Lock()
		defer s.mu.Unlock()
		s.status, s.found, s.err = client.QueueStatus{}, place, err
	})
	return s
}

// await calls holds with the lock held, until it is true.
func (s *search) await(what string, holds func() bool) {
	t := s.who.v.T
	t.Helper()
	s.mu.Lock()
	defer s.mu.Unlock()
	for end := time.Now().Add(10 * time.Second); !holds(); {
		if time.Now().After(end) {
			t.Fatalf("%s: want %s; status %+v, match %q, error %#v", s.who.Name, what, s.status, s.found.Match, s.err)
		}
		s.mu.Unlock()
		time.Sleep(50 * time.Millisecond)
		s.mu.Lock()
	}
}

func (s *search) waitsFor(reason string) (status client.QueueStatus) {
	s.who.v.T.Helper()
	s.await(reason, func() bool {
		status = s.status
		return status.Reason == reason
	})
	return status
}

func (s *search) place() client.Place {
	s.who.v.T.Helper()
	s.await("a match", func() bool { return s.found.Match != "" })
	return s.found
}

// fails waits for an error with a reason, or with a part of its text.
func (s *search) fails(why string) {
	s.who.v.T.Helper()
	s.await("the error "+why, func() bool {
		e, ok := errors.AsType[*client.ServerError](s.err)
		return ok && (e.Reason == why || e.Type == "invalid" && strings.Contains(e.Detail, why))
	})
}

// answers returns the options of a player who answers each ready check after a time.
func answers(accept bool, after time.Duration) client.QueueOptions {
	return client.QueueOptions{Accept: func(ctx context.Context, _ client.ReadyCheck) bool {
		select {
		case <-ctx.Done():
		case <-time.After(after):
		}
		return accept
	}}
}

// meet puts people into a room, and returns its code.
func (v *venue) meet(people ...*person) string {
	room, err := people[0].CreateRoom(v.ctx, client.RoomOptions{})
	for _, p := range people {
		if err == nil {
			room, err = p.JoinCode(v.ctx, room.Code)
		}
		if err != nil {
			v.T.Fatal(err)
		}
		p.play(room)
	}
	return room.Code
}
