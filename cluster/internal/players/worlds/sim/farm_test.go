package sim

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/testing/nodetest"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
	"github.com/overtime-server/overtime/netcode/client"
	"github.com/overtime-server/overtime/netcode/token"
	"github.com/overtime-server/overtime/schema"
)

// farm is a game of worlds with a clock and a door.
type farm struct {
	Name   string `show:"all"`
	Fence  string // what strangers are told; "": they are welcome
	Late   []game.Time
	Said   []string
	Joined []string
	Now    game.Time
}

type crop struct{ Due game.Time }

type seedBag struct{ Seeds int32 }

var (
	farmLook  = structs.Method[struct{}, farm]{Name: "look"}
	farmPlant = structs.Method[game.Time, bool]{Name: "plant"}
	farmFence = structs.Method[string, bool]{Name: "fence"}
	farmSend  = structs.Method[game.Destination, bool]{Name: "send"} // everybody who is there
	farmWalk  = structs.Transfer[struct{}]{Name: "walk"}
	farmShop  = structs.Service[uint32, bool]{Name: "shop"}
)

func farmRules() structs.Rules[farm] {
	type tick = structs.Tick
	return structs.Rules[farm]{
		Def: game.Def{Name: "farm", Version: 1, Hz: 10, Seats: 3, SeatHold: 5, Exact: true, Saves: true, Worlds: true,
			Clock: true, Named: func(string) ([]byte, error) { return nil, nil }},
		Start: func(m *farm, s game.Setup) error { m.Name = s.Name; return nil },
		Door: func(m *farm, v game.Visitor) error {
			switch {
			case v.ID == m.Name:
			case v.Name == "crow":
				return errors.New("no crows")
			case m.Fence != "":
				return errors.New(m.Fence)
			case v.Free <= 1 && !v.Spectator && m.Name != "":
				return errors.New("the last seat is the owner's")
			}
			return nil
		},
		Join: func(m *farm, _ *tick, p game.Player) { m.Joined = append(m.Joined, p.ID) },
		Commands: []structs.Handler[farm]{
			structs.Await("buy", farmShop, func(_ *farm, _ *tick, n uint32, _ struct{}) (uint32, error) {
				return n, nil
			}),
		},
		Handlers: []structs.Handler[farm]{
			structs.Answer(farmShop, func(_ *farm, t *tick, player uint32, _ bool, _ error) error {
				bag, _ := structs.Saved[seedBag](t, player)
				return structs.SetSaved(t, player, seedBag{bag.Seeds + 1})
			}),
			structs.Timer(func(m *farm, t *tick, c crop) { m.Late = append(m.Late, t.Now()-c.Due) }),
			structs.Handle(farmLook, func(m *farm, t *tick, _ struct{}) (farm, error) {
				seen := *m
				if t.Clock.Hz != 0 {
					seen.Now = t.Now()
				}
				return seen, nil
			}),
			structs.Handle(farmPlant, func(_ *farm, t *tick, d game.Time) (bool, error) {
				t.At(t.Now()+d, crop{t.Now() + d})
				return true, nil
			}),
			structs.Handle(farmFence, func(m *farm, _ *tick, text string) (bool, error) {
				m.Fence = text
				return true, nil
			}),
			structs.Handle(farmSend, func(_ *farm, t *tick, to game.Destination) (bool, error) {
				var players []uint32
				for _, p := range t.Players {
					players = append(players, p.Number)
				}
				farmWalk.Send(t, to, struct{}{}, players...)
				return true, nil
			}),
			structs.Arrival(farmWalk, func(*farm, *tick, struct{}, game.Arrival) {}),
			structs.Outcome(farmWalk, func(m *farm, _ *tick, _ struct{}, r game.TransferResult) {
				m.Said = append(m.Said, r.Reason())
			}),
		},
	}
}

// farmWorld is a simulation of farms, whose players can sign in.
type farmWorld struct {
	*simtest.RealmWorld
	more  func(*cluster.Config)
	skews map[int]time.Duration // of the nodes' clocks, by the order of their starts from 1
	shop  time.Duration         // that it takes
}

func openFarms(sim *simtest.World, single bool) *farmWorld {
	w := &farmWorld{RealmWorld: sim.OpenRealm(single, false), skews: map[int]time.Duration{}}
	w.Games = []game.Def{farmRules().Game()}
	adjust := w.Adjust
	w.Adjust = func(c *cluster.Config) {
		adjust(c)
		skew := w.skews[w.Started]
		nodetest.Env(c).Wall = func() time.Time { return time.Now().Add(skew) }
		c.SignIn = map[string]cluster.SignIn{"test": func(_ context.Context, name string) (cluster.Account, error) {
			return cluster.Account{Subject: name}, nil
		}}
		c.Services = []cluster.Service{cluster.Serve(farmShop,
			func(context.Context, cluster.Call, uint32) (bool, error) {
				time.Sleep(w.shop)
				return true, nil
			})}
		if w.more != nil {
			w.more(c)
		}
	}
	return w
}

// addTents adds a game like the farm, with its saves, in which players can open rooms and use quickplay.
func (w *farmWorld) addTents() {
	rules := farmRules()
	rules.Def.Name, rules.Def.SaveName = "tent", "farm"
	rules.Def.Worlds = false
	w.Games = append(w.Games, rules.Game())
}

// start starts a single node, or a cluster of three.
func (w *farmWorld) start() {
	if w.Single {
		w.Boot("")
	} else {
		w.Grow(3)
	}
}

// farm returns the id of a farm, and creates or wakes it.
func (w *farmWorld) farm(name string) string {
	w.T.Helper()
	id, err := w.AnyNode(w.Rand).Create(context.Background(), cluster.Match{Game: "farm", Name: name})
	if err != nil {
		w.T.Fatalf("farm %s: %v", name, err)
	}
	return id
}

func onFarm[In, Out any](w *farmWorld, match string, method structs.Method[In, Out], in In) Out {
	w.T.Helper()
	out, err := cluster.Invoke(context.Background(), w.AnyNode(w.Rand).Node, match, method, in)
	if err != nil {
		w.T.Fatalf("%s of %s: %v", method.Name, match, err)
	}
	return out
}

func (w *farmWorld) look(match string) farm {
	w.T.Helper()
	return onFarm(w, match, farmLook, struct{}{})
}

// farmAnswer is any answer of the player API.
type farmAnswer struct {
	cluster.Place
	Type, Detail string
	Ticket       string         `json:"ticket_id"`
	Assigned     *cluster.Place `json:"place"`
	GuestOnly    []string       `json:"guest_only"`
	Kept         bool
	status       int
}

func (a farmAnswer) String() string {
	return fmt.Sprint(a.status, " ", strings.TrimPrefix(a.Type, "urn:overtime:problem:"), " ", a.Detail)
}

// request calls the player API of any node.
func (w *farmWorld) request(bearer, call, body string) (a farmAnswer) {
	w.T.Helper()
	n := w.AnyNode(w.Rand)
	method, path, _ := strings.Cut(call, " ")
	r, _ := http.NewRequest(method, "http://"+n.Machine.Addr(8080)+path, strings.NewReader(body))
	r.Header.Set("Content-Type", "application/json")
	if bearer != "" {
		r.Header.Set("Authorization", "Bearer "+bearer)
	}
	resp, err := (&http.Client{Transport: &http.Transport{DialContext: n.Machine.Dial, DisableKeepAlives: true}}).Do(r)
	if err != nil {
		w.T.Fatal(err)
	}
	defer resp.Body.Close()
	_ = json.NewDecoder(resp.Body).Decode(&a) // some answers are empty
	a.status = resp.StatusCode
	return a
}

func (w *farmWorld) want(a farmAnswer, want string) farmAnswer {
	w.T.Helper()
	if !strings.HasPrefix(a.String(), want) {
		w.T.Fatalf("the answer is %q, want %q", a, want)
	}
	return a
}

// guest returns the token of a guest whose name is their id.
func (w *farmWorld) guest(id string) string {
	bearer, _ := w.Keys.SignGuest(token.Guest{ID: id, Name: id, Expiry: time.Now().Add(24 * time.Hour)})
	return bearer
}

func (w *farmWorld) enterFarm(bearer, name string) farmAnswer {
	w.T.Helper()
	return w.request(bearer, "POST /v1/enter", fmt.Sprintf(`{"match_name": %q}`, name))
}

// backendPlace signs a token as a backend does.
func (w *farmWorld) backendPlace(p token.Player) cluster.Place {
	p.Expiry = time.Now().Add(time.Hour)
	signed, _ := w.Keys.SignPlayer(p)
	return cluster.Place{Match: p.Match, URL: w.AnyNode(w.Rand).PlayURL(), Token: signed}
}

// farmer is a connected player.
type farmer struct {
	simtest.Visitor
	client  *client.Client
	ended   chan error
	hangUp  func()                 // keeps the seat
	command atomic.Pointer[string] // for the next frame
}

// Frame implements client.Handler.
func (f *farmer) Frame(c *client.Client, tick uint32) {
	if text := f.command.Swap(nil); text != nil {
		_ = c.Command([]byte(*text)) // the tests check its effect
	}
	f.Visitor.Frame(c, tick)
}

// send has a client send a command, which only its own goroutine may do.
func (w *farmWorld) send(f *farmer, command string) {
	f.command.Store(&command)
	if !w.Eventually(10*time.Second, func() bool { return f.command.Load() == nil }) {
		w.Fail("the client does not send %s", command)
	}
}

// connect returns once a player has a frame, or their client has ended. Then it also returns why.
func (w *farmWorld) connect(place cluster.Place) (*farmer, error) {
	w.T.Helper()
	f := &farmer{ended: make(chan error, 1)}
	made := make(chan struct{})
	w.Spawn("farmer", func(ctx context.Context, p *simtest.Player) {
		p.Match = &simtest.Match{ID: place.Match}
		ctx, f.hangUp = context.WithCancel(ctx)
		defer f.hangUp()
		var err error
		f.client, err = client.New(client.Config{URL: place.URL, Token: place.Token, Handler: f, Dial: p.Machine.Dial,
			Locate: p.Locate, Seed: w.Seed, GiveUp: time.Minute, Log: slog.New(slog.DiscardHandler)})
		if close(made); err == nil {
			err = f.client.Run(ctx)
		}
		f.ended <- err
	})
	<-made
	if !w.Eventually(20*time.Second, func() bool { return f.Frames.Load() > 0 || len(f.ended) > 0 }) {
		w.T.Fatal("a player gets no frame")
	}
	if len(f.ended) > 0 {
		return f, <-f.ended
	}
	return f, nil
}

func (w *farmWorld) play(a farmAnswer) *farmer {
	w.T.Helper()
	f, err := w.connect(w.want(a, "20").Place)
	if err != nil {
		w.T.Fatal(err)
	}
	return f
}

// wantTurnedAway returns the reason with which a connection is closed.
func (w *farmWorld) wantTurnedAway(place cluster.Place) string {
	w.T.Helper()
	_, err := w.connect(place)
	closed, ok := errors.AsType[*client.CloseError](err)
	if !ok || closed.Code != schema.CloseRemoved {
		w.T.Fatalf("the connection has ended with %v", err)
	}
	return closed.Reason
}

func (w *farmWorld) wantNoLockouts() {
	for _, n := range w.Alive() {
		for reason, count := range n.Operator.Counters().EntriesRefused {
			if count > 0 {
				w.Fail("%s has counted %d lockouts as %s", n.Name, count, reason)
			}
		}
	}
}

func (w *farmWorld) wantJoined(match string, ids ...string) {
	w.T.Helper()
	if got := w.look(match).Joined; !slices.Equal(got, ids) {
		w.Fail("%q have joined, want %q", got, ids)
	}
}
