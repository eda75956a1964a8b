package sim

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"sync"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/rooms"
	"github.com/overtime-server/overtime/cluster/internal/matches/failover"
	"github.com/overtime-server/overtime/cluster/internal/matches/scheduler"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
)

const backendPath = "/v1/matches"

var byWorld = way{"/v1/enter", object{"game": "world", "match_name": "farm"}}

func byID(match string) way { return way{"/v1/join", object{"match_id": match}} }

// visit is what somebody does at a festival.
type visit func(*visitor)

var visits = []visit{
	func(v *visitor) { v.play(byQuickplay, 0) },
	func(v *visitor) { v.play(byQuickplay, 0) },
	func(v *visitor) { v.play(byName(v.ID), 0) },
	(*visitor).farm, (*visitor).farm, (*visitor).farm,
	func(v *visitor) { v.play(byID(v.lounge), 4*time.Second) },
	(*visitor).group, (*visitor).duel, (*visitor).party, (*visitor).backend, (*visitor).backend, (*visitor).watch,
	(*visitor).watch, (*visitor).absent, (*visitor).absent, (*visitor).unlucky, (*visitor).cheat,
}

// visitor is one player of a festival.
type visitor struct {
	*festival
	ctx     context.Context
	ID      string
	rng     *rand.Rand
	machine *simtest.Player
}

func (f *festival) start(do visit) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.active++
	f.Spawn(fmt.Sprint("g", len(f.Players)), func(ctx context.Context, p *simtest.Player) {
		do(&visitor{f, ctx, p.ID, p.Rand, p})
		f.mu.Lock()
		defer f.mu.Unlock()
		f.active--
	})
}

// open creates the lounge.
func (f *festival) open() {
	f.lounge = f.once("owner", byRoom, "").Match
	f.kept[f.lounge] = true
}

// friend returns another player on the same machine.
func (v *visitor) friend(name string) *visitor {
	return &visitor{v.festival, v.ctx, v.ID + name, rand.New(rand.NewPCG(v.rng.Uint64(), 0)), v.machine}
}

func (v *visitor) pause(most time.Duration) { sleep(v.ctx, time.Duration(v.rng.Int64N(int64(most)))) }

// want begins a wait.
func (v *visitor) want(by way) *wish {
	x := &wish{fan: fan{ID: v.ID, way: by, came: time.Now(), estimates: map[time.Time]time.Duration{}}}
	v.mu.Lock()
	defer v.mu.Unlock()
	x.earliest = x.came
	x.leaders = v.leaders
	v.wishes = append(v.wishes, x)
	return x
}

// stand waits in line until there is an answer, or for some time if that is not 0.
func (v *visitor) stand(x *wish, patience time.Duration) reply {
	ctx, cancel := context.WithTimeout(v.ctx, cmp.Or(patience, time.Hour))
	defer cancel()
	v.attend(x, true, "")
	got := v.wait(ctx, v.rng, &x.fan)
	v.attend(x, false, got.Match)
	return got
}

func (v *visitor) attend(x *wish, present bool, match string) {
	v.mu.Lock()
	defer v.mu.Unlock()
	x.present = (time.Time{})
	if present {
		x.present = time.Now()
	}
	if match != "" {
		x.match, x.ended = match, time.Now()
	}
}

// tab is a connection to a match.
type tab struct {
	close func() // leaves the match
	over  chan struct{}
}

// connect returns nil if the player is not let in.
func (v *visitor) connect(got reply) *tab {
	ctx, cancel := context.WithCancel(v.ctx)
	t, seen := &tab{over: make(chan struct{})}, new(simtest.Visitor)
	t.close = func() { cancel(); <-t.over }
	p := &simtest.Player{World: v.World, Machine: v.machine.Machine, Rand: rand.New(rand.NewPCG(v.rng.Uint64(), 0))}
	go func() {
		defer close(t.over)
		_ = v.PlayAt(ctx, p, seen, *got.Place) // it is judged by its welcome
	}()
	for end := time.Now().Add(2 * time.Second); seen.Match.Load() == nil; time.Sleep(100 * time.Millisecond) {
		if time.Now().After(end) {
			t.close()
			return nil
		}
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	v.inside[got.Match] = append(v.inside[got.Match], seen)
	return t
}

// take loads the game, and takes a promised seat. It returns nil if the match has closed meanwhile.
func (v *visitor) take(got reply) *tab {
	promised := time.Now()
	if v.variant == breaksPromise {
		v.unreserve(got.Match)
	}
	v.pause(5 * time.Second)
	t := v.connect(got)
	if t == nil {
		v.missSeat(v.ID, got.Match, promised, "cannot connect")
	}
	return t
}

func (v *visitor) unreserve(match string) {
	for _, n := range v.Alive() {
		if m := n.Host.Get(match); m != nil {
			m.Unreserve(v.ID)
		}
	}
}

// joinAtOnce takes a seat that is the player's without a wait, or returns nil.
func (v *visitor) joinAtOnce(match string, promised time.Time) *tab {
	by := byID(match)
	got := v.ask(v.ctx, v.door(v.rng), v.ID, "POST", by.path+"?line=new&pending=true", by.body)
	if got.Match == "" {
		v.missSeat(v.ID, match, promised, fmt.Sprintf("is told %+v", got))
		return nil
	}
	return v.take(got)
}

// stay plays for some time, or for 0 until the match is over. One in four opens a second tab.
func (v *visitor) stay(t *tab, match string, d time.Duration) {
	if t == nil {
		return
	}
	defer t.close()
	if v.rng.IntN(4) == 0 && sleep(v.ctx, time.Second) {
		if t = v.joinAtOnce(match, time.Now()); t == nil {
			return
		}
		defer t.close()
	}
	select {
	case <-t.over:
	case <-time.After(cmp.Or(d, 2*matchLife)):
	}
}

func (v *visitor) play(by way, d time.Duration) { v.pursue(v.want(by), d) }

func (v *visitor) farm() {
	switch {
	case v.waiting(true) >= worldLine:
	case v.variant == neverFreesSeat:
		v.play(byWorld, time.Hour)
	default:
		v.play(byWorld, 12*time.Second)
	}
}

// pursue waits and plays, and waits again whenever the match has closed before the player was in.
func (v *visitor) pursue(x *wish, d time.Duration) {
	for got := v.stand(x, 0); got.Match != ""; got = v.stand(x, 0) {
		if t := v.take(got); t != nil || x.way.path == "/v1/queue" {
			v.stay(t, got.Match, d)
			return
		}
		x = v.again(x, x.token != "" && !x.returned)
	}
}

// again begins a wait with the token of one that has been served. returned says that its position is to be given back.
func (v *visitor) again(last *wish, returned bool) *wish {
	x := v.want(last.way)
	v.mu.Lock()
	defer v.mu.Unlock()
	x.token, x.usedUp = last.token, last
	x.returned = returned
	if returned {
		x.came = last.came
	}
	if returned || last.leaders != v.leaders || time.Since(v.outage) < settleTime { // a new leader knows no used tokens
		x.earliest, x.leaders = last.earliest, last.leaders
	}
	return x
}

// group is a host whose friends come some seconds later.
func (v *visitor) group() {
	got := v.stand(v.want(byRoom), 0)
	if got.Match == "" {
		return
	}
	var all sync.WaitGroup
	for i := range matchSeats - 1 {
		friend, promised := v.friend(fmt.Sprint("f", i)), time.Now()
		all.Go(func() {
			friend.pause(8 * time.Second)
			friend.stay(friend.joinAtOnce(got.Match, promised), got.Match, 0)
		})
	}
	v.stay(v.take(got), got.Match, 0)
	all.Wait()
}

func (v *visitor) duel() {
	var all sync.WaitGroup
	for _, x := range []*visitor{v.friend("a"), v.friend("b")} {
		all.Go(func() { x.play(byQueue("duel"), 0) })
	}
	all.Wait()
}

// party is two friends who stay in their room, and queue twice. There is one at a time.
func (v *visitor) party() {
	if !v.partying.TryLock() {
		return
	}
	defer v.partying.Unlock()
	got := v.stand(v.want(byRoom), 0)
	if got.Match == "" {
		return
	}
	defer v.keep(got.Match)()
	members, promised := []*visitor{v, v.friend("f")}, time.Now()
	for _, x := range members {
		t := x.joinAtOnce(got.Match, promised)
		if t == nil {
			return
		}
		defer t.close()
	}
	v.mu.Lock()
	leaders := v.leaders // only this one knows that the party has had its lead
	v.mu.Unlock()
	for _, leads := range []bool{true, false} {
		var all sync.WaitGroup
		for _, member := range members {
			x := member.want(way{"/v1/queue", object{"queue": "pair", "party": rooms.Code(got.Match)}})
			v.mu.Lock()
			x.leads, x.leaders = leads, leaders
			v.mu.Unlock()
			all.Go(func() { member.pursue(x, 0) })
		}
		all.Wait()
	}
}

// keep lets a room last until the result is called.
func (v *visitor) keep(room string) (release func()) {
	set := func(kept bool) {
		v.mu.Lock()
		defer v.mu.Unlock()
		v.kept[room] = kept
	}
	set(true)
	return func() { set(false) }
}

// backend repeats a request with an idempotency key.
func (v *visitor) backend() {
	x, made := v.want(way{path: backendPath}), reply{}
	for v.attend(x, true, ""); made.Match == "" && sleep(v.ctx, time.Second); {
		switch n := v.door(v.rng); {
		case n == nil:
		case v.variant == skipsLine:
			v.Eventually(time.Second, func() bool { made.Match = v.takeCapacity(n, true); return made.Match != "" })
		default:
			if got := n.Call(v.ctx, "POST", backendPath, "{}", v.ID); got.Code/100 == 2 {
				_ = json.Unmarshal(got.Body.Bytes(), &made) // else it asks again
			}
		}
	}
	v.attend(x, false, made.Match)
}

// takeCapacity takes capacity for a match behind the lobby's back, and returns the match or "".
func (f *festival) takeCapacity(n *simtest.Node, start bool) string {
	ctx, claim := f.T.Context(), scheduler.Claim{Match: peers.NewID("m"), For: time.Minute}
	node, err := n.Scheduler.Reserve(ctx, claim)
	if err == nil && start {
		_, err = n.Failover.Create(ctx, failover.Order{Match: claim.Match, Node: node})
	}
	if err != nil {
		return ""
	}
	return claim.Match
}

// watch takes a connection without a seat, as soon as one is free.
func (v *visitor) watch() {
	for range 10 {
		got := v.ask(v.ctx, v.door(v.rng), v.ID, "POST", "/v1/watch", byID(v.lounge).body)
		if got.Match == "" {
			sleep(v.ctx, time.Second)
		} else if t := v.connect(got); t != nil {
			sleep(v.ctx, 10*time.Second)
			t.close()
			return
		}
	}
}

// absent closes the tab while in line: briefly, or for longer than the leader remembers.
func (v *visitor) absent() {
	x := v.want(byRoom)
	if got := v.stand(x, 5*time.Second); got.Match != "" {
		return
	}
	away := 15 * time.Second
	if time.Since(v.Began) < festivalTime/3 {
		away = 130 * time.Second
	}
	sleep(v.ctx, away)
	v.mu.Lock()
	if x.token == "" { // no node has answered
		x.came = time.Now()
	}
	if v.variant == forgetsToken {
		x.token = ""
	}
	v.mu.Unlock()
	v.pursue(x, 0)
}

// outsider comes once there is a line, and never joins it. So they get a room only when nobody else waits any more.
func (v *visitor) outsider() {
	sleep(v.ctx, 30*time.Second)
	x, got := v.want(byRoom), reply{}
	for v.attend(x, true, ""); got.Match == "" && sleep(v.ctx, time.Second); {
		got = v.ask(v.ctx, v.door(v.rng), v.ID, "POST", byRoom.path, nil)
	}
	v.attend(x, false, got.Match)
}

// unlucky gets a seat in a match that ends or locks at once, and does so twice.
func (v *visitor) unlucky() {
	x := v.want([]way{byQuickplay, byRoom}[v.rng.IntN(2)])
	for range 2 {
		got := v.stand(x, 0)
		if got.Match == "" {
			return
		}
		if v.variant == hidesLoss {
			v.unreserve(got.Match)
		}
		v.mu.Lock()
		others := v.inside[got.Match]
		v.closed[got.Match] = true
		v.mu.Unlock()
		if len(others) == 0 || v.rng.IntN(2) == 0 {
			v.finish(got.Match)
		}
		for _, other := range others {
			other.Command.Store(new([]byte("lock")))
		}
		sleep(v.ctx, time.Second)
		if t := v.connect(got); t != nil { // nobody was left to lock it
			v.stay(t, got.Match, 0)
			return
		}
		x = v.again(x, x.token != "" && !x.returned)
	}
	v.pursue(x, 0)
}

// cheat plays, and then presents the used token again.
func (v *visitor) cheat() {
	x := v.want(byRoom)
	got := v.stand(x, 0)
	if got.Match == "" {
		return
	}
	t := v.take(got)
	if t == nil {
		return
	}
	t.close()
	v.finish(got.Match)
	next := v.again(x, false)
	if v.variant == backdates {
		v.mu.Lock()
		next.ID += "x"
		next.token, _ = v.Keys.SignLine(next.ID, x.came.UnixNano(), time.Now().Add(time.Hour)) // the id is valid
		v.mu.Unlock()
	}
	v.pursue(next, 0)
}
