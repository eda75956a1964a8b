package controller

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/cluster/internal/players/lobby"
)

// A player without a ticket waits in an open request. At their turn, the leader has their node try that request again,
// so no capacity is ever kept for somebody who has gone.

// lineFor is how long a node believes the last news of the line. That outlasts an election.
const lineFor = 15 * time.Second

func (c *Controller) lineNews() lineNews {
	if news := c.line.Load(); news != nil && time.Since(news.heard) < lineFor {
		return *news
	}
	return lineNews{}
}

// lineStatus leaves out what an earlier process has known, once another node leads: that announces any line.
func (c *Controller) lineStatus() lobby.LineStatus {
	news := c.lineNews()
	if leader, _ := c.group.Leader(); !news.restored || leader == "" || leader == c.peers.ID() {
		return news.LineStatus
	}
	return lobby.LineStatus{}
}

func (c *Controller) handleLine(_ context.Context, _ string, news lineNews) (peers.Nothing, error) {
	news.heard = time.Now()
	last := c.line.Load()
	if !news.Relayed {
		c.line.Store(&news)
	} else if last == nil || last.restored {
		c.line.CompareAndSwap(last, &news)
	}
	if news.Hurry {
		c.batch.hurry()
	}
	return peers.Nothing{}, nil
}

// relayLine tells a node of the line. It may have just started, with capacity that newcomers must not take.
func (c *Controller) relayLine(node string) {
	if news := c.lineNews(); len(news.Closed) > 0 && !news.restored {
		s := news.LineStatus
		c.peers.Go(func() { // if this fails, the leader tells it within lineEvery
			_, _ = peers.Call(c.peers.Life(), c.peers, node, lineMethod, lineNews{LineStatus: s, Relayed: true})
		})
	}
}

// Waiting returns how many players wait for capacity in this node's region, as of a few seconds ago. It is cheap.
func (c *Controller) Waiting() int { return c.lineStatus().Waiting[c.peers.RegionOf(c.peers.ID())] }

// WaitsForSeats reports whether somebody waits because this node's region is short of seats. It is cheap.
func (c *Controller) WaitsForSeats() bool {
	return c.lineStatus().Closed.Seats(c.peers.RegionOf(c.peers.ID()))
}

// Access returns where a newcomer may look for capacity. It makes no call. A node that is just joining has not heard of
// the line yet, so its first requests wait for up to a second until it knows a leader.
func (c *Controller) Access(n lobby.Need) lobby.Access {
	end := c.firstAsked().Add(time.Second)
	for s, changed := c.group.Status(); s.Leader == "" && time.Now().Before(end); s, changed = c.group.Status() {
		select {
		case <-changed:
		case <-time.After(time.Until(end)):
		}
	}
	return c.lineStatus().Closed.Access(n)
}

type turnRequest struct {
	Player string       `json:"player"`
	Kind   string       `json:"kind"`
	Access lobby.Access `json:"access"`
}

type turn struct {
	access  lobby.Access
	outcome chan lobby.Outcome // has a buffer of one
}

// waiter is an open request.
type waiter struct {
	kind  string
	since int64 // Unix seconds
	turns chan turn
	done  chan struct{} // closed when it takes no more
}

// waiters are those of this node. It locks itself.
type waiters struct {
	mu       sync.Mutex // guards the following
	byPlayer map[string][]*waiter
	count    int
	sum      int64 // of their since
}

// enter returns nil if too many wait. Beyond maxWaits it takes as many again, but only those who have waited longer
// than the average, so the head of the line always gets in.
func (all *waiters) enter(in lobby.Waiter) *waiter {
	all.mu.Lock()
	defer all.mu.Unlock()
	player, since := in.Player, cmp.Or(in.Since, time.Now().UnixNano())/int64(time.Second)
	if all.count >= 2*maxWaits || all.count >= maxWaits && since >= all.sum/int64(all.count) {
		return nil
	}
	w := &waiter{in.Kind, since, make(chan turn), make(chan struct{})}
	all.count, all.sum = all.count+1, all.sum+since
	all.byPlayer[player] = append(all.byPlayer[player], w)
	return w
}

func (all *waiters) leave(player string, w *waiter) {
	all.mu.Lock()
	defer all.mu.Unlock()
	close(w.done)
	all.count, all.sum = all.count-1, all.sum-w.since
	all.byPlayer[player] = slices.DeleteFunc(all.byPlayer[player], func(x *waiter) bool { return x == w })
	if len(all.byPlayer[player]) == 0 {
		delete(all.byPlayer, player)
	}
}

// newest returns a player's last request of a kind, or nil. An earlier one may be from before a reload.
func (all *waiters) newest(player, kind string) *waiter {
	all.mu.Lock()
	defer all.mu.Unlock()
	for _, w := range slices.Backward(all.byPlayer[player]) {
		if w.kind == kind {
			return w
		}
	}
	return nil
}

func (all *waiters) len() int {
	all.mu.Lock()
	defer all.mu.Unlock()
	return all.count
}

func (c *Controller) handleTurn(ctx context.Context, _ string, in turnRequest) (lobby.Outcome, error) {
	w, x := c.waiters.newest(in.Player, in.Kind), turn{in.Access, make(chan lobby.Outcome, 1)}
	if w == nil {
		return lobby.NotFound, nil
	}
	select {
	case w.turns <- x:
	case <-w.done:
		return lobby.NotFound, nil
	case <-ctx.Done():
		return lobby.NotFound, nil
	}
	select {
	case outcome := <-x.outcome:
		return outcome, nil
	case <-ctx.Done():
		return lobby.NotFound, nil
	}
}

// An Attempt tries to get a player what they want, within some access. called says that it is their turn.
type Attempt func(access lobby.Access, called bool) lobby.Outcome

// Wait makes attempts for a player, on the caller's goroutine: at once unless this is a poll, which has both a position
// in line and a limit, and then at their turns. It returns their position if they still wait after limit. Otherwise the
// result of the last attempt stands, which may be a refusal if the line is full or the leader has none; if ctx has
// ended, there may have been no attempt.
func (c *Controller) Wait(ctx context.Context, in lobby.Waiter, limit time.Duration, try Attempt) *lobby.Spot {
	polls := in.Since != 0 && limit > 0
	if !polls && !c.refusesNewcomer(&in, try) {
		return nil
	}
	if in.Since != 0 {
		limit = max(limit, time.Second) // a turn must be able to find them
		end := time.Now().Add(limit)
		spot, over, err := c.stand(ctx, in, limit, try)
		if spot != nil || over {
			return spot
		}
		if err != nil { // they keep their position, and a crowd of them must cause no work
			if polls && len(c.Access(in.Need).Create) > 0 && !c.refusesNewcomer(&in, try) {
				return nil
			}
			select {
			case <-time.After(time.Until(end)):
			case <-ctx.Done():
			}
			return Unlisted(in)
		}
		in.Since = 0
		if polls && !c.refusesNewcomer(&in, try) { // the position is used up
			return nil
		}
	}
	spot, _, err := c.stand(ctx, in, limit, try)
	if err != nil {
		return Unlisted(in)
	}
	return spot
}

// refusesNewcomer makes an attempt that passes nobody, and reports whether capacity was lacking.
func (c *Controller) refusesNewcomer(in *lobby.Waiter, try Attempt) bool {
	access := c.Access(in.Need)
	outcome := try(access, false)
	if outcome == lobby.Served && in.Since != 0 {
		used := lobby.Waiter{Player: in.Player, Since: in.Since, Outcome: outcome}
		c.batch.add(statusRequest{Waiter: &used}, batchSoon)
	}
	if len(access.Create) > 0 {
		in.Outcome = outcome
	}
	return outcome.Refused()
}

// Unlisted returns the position of a player who cannot be reported to the leader now.
func Unlisted(in lobby.Waiter) *lobby.Spot {
	since := cmp.Or(in.Since, time.Now().UnixNano())
	waited := max(0, time.Since(time.Unix(0, since)))
	return &lobby.Spot{Since: since, Waited: waited, Region: in.Regions[0], World: in.World}
}

// quietFrom is the position from which a request is reported only at its start, before its end, and to a new leader.
// Nearer the head, a report also undoes a missed turn.
const quietFrom = 200

// lastReport is how long before its end that is, so that the answer is there in time.
const lastReport = batchEvery * 3 / 2

// stand keeps a player in line for some time, and at least until the leader has answered. over says that they wait no
// longer. Without that or a spot, they have no position, or err says why that is not known.
func (c *Controller) stand(ctx context.Context, in lobby.Waiter, limit time.Duration, try Attempt) (
	spot *lobby.Spot, over bool, err error) {
	w := c.waiters.enter(in)
	if w == nil {
		return nil, false, peers.Unavailable("too many players wait on this node")
	}
	defer c.waiters.leave(in.Player, w)
	end := time.Now().Add(limit)
	var tenure context.Context // of the leader that has the last report
	report := func(outcome lobby.Outcome, gap time.Duration) <-chan statusResponse {
		x := in
		x.Outcome, x.Quiet = outcome, max(0, time.Until(end)-lobby.ReportEvery)
		_, tenure = c.group.Leader()
		return c.batch.add(statusRequest{Waiter: &x}, gap)
	}
	gap := batchEvery
	if in.Since == 0 || limit <= batchEvery {
		gap = batchSoon
	}
	var heard time.Time
	var deposed <-chan struct{} // of the leader, while the request is quiet
	answer := report(in.Outcome, gap)
	for timer := time.After(lobby.ReportEvery); ; {
		select {
		case got := <-answer:
			if got.Spot == nil {
				return nil, false, got.err
			}
			if in.Since == 0 {
				c.lineJoined.raise()
			}
			spot, in.Since, heard, answer = got.Spot, got.Spot.Since, time.Now(), nil
			pause := min(time.Until(end), lobby.ReportEvery)
			if quiet := time.Until(end) - lastReport; spot.Position >= quietFrom && quiet > pause {
				pause, deposed = quiet, tenure.Done()
			}
			timer = time.After(pause)
		case <-deposed:
			timer, deposed = time.After(0), nil
		case <-timer:
			if answer != nil {
				return nil, false, peers.Unavailable("the lobby's leader is not responding")
			}
			if time.Until(end) <= 0 {
				spot.Waited += time.Since(heard)
				spot.Estimate = lobby.Remaining(spot.Estimate, time.Since(heard))
				return spot, false, nil
			}
			timer = time.After(lobby.ReportEvery)
			deposed = nil
			answer = report("", batchEvery)
		case x := <-w.turns:
			outcome := try(x.access, true)
			x.outcome <- outcome
			if !outcome.Refused() {
				report(outcome, batchEvery) // the leader may have stopped waiting for it
				return nil, true, nil
			}
		case <-ctx.Done():
			if c.waiters.newest(in.Player, in.Kind) == w {
				report(lobby.Gone, batchEvery)
			}
			return nil, true, nil
		}
	}
}
