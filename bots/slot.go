package bots

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/overtime-server/overtime/netcode/client"
	"github.com/overtime-server/overtime/schema"
)

// A slot is one player's worth of load. When the game finishes its bot's match, a new bot continues in another.
type slot struct {
	number int    // in the run
	place  int    // among the players of a match that the run creates
	origin string // id of its first match

	bot    atomic.Pointer[bot]
	joined atomic.Bool // its first bot has
	ended  atomic.Bool

	thoughts, thinking atomic.Int64 // how often its bots have chosen their input, and in how many nanoseconds
}

func (r *run) addSlot(s *slot) {
	r.slotsMu.Lock()
	defer r.slotsMu.Unlock()
	r.slots = append(r.slots, s)
}

// allSlots returns the slots so far.
func (r *run) allSlots() []*slot {
	r.slotsMu.Lock()
	defer r.slotsMu.Unlock()
	return r.slots
}

// bots returns the current bot of each slot.
func (r *run) bots() []*bot {
	slots := r.allSlots()
	all := make([]*bot, len(slots))
	for i, s := range slots {
		all[i] = s.bot.Load()
	}
	return all
}

// countSlots counts the slots that pass a filter, and the matches that they fill.
func (r *run) countSlots(filter func(*slot) bool) (matches, players int) {
	origins := map[string]bool{}
	for _, s := range r.allSlots() {
		if filter(s) {
			origins[s.origin] = true
			players++
		}
	}
	return len(origins), players
}

// hold plays match after match in a slot, until the run ends, a seat is lost, or there is no next match.
func (r *run) hold(ctx context.Context, s *slot) {
	defer s.ended.Store(true)
	finished, _ := r.play(ctx, s.bot.Load()) // join counts the first bots that do not get in
	for finished && r.settleBy.Load() == 0 {
		var err error
		finished, err = r.playNext(ctx, s)
		if err == nil || ctx.Err() != nil || r.stopping.Err() != nil {
			continue
		}
		r.rejoinsFailed.Add(1)
		err = fmt.Errorf("a finished match was not replaced: %w", err)
		if r.rejoinErr.CompareAndSwap(nil, &err) {
			r.cfg.Log.Warn("the load has dropped", "err", err)
		}
	}
}

// playNext is play for the successor of a slot's bot.
func (r *run) playNext(ctx context.Context, s *slot) (finished bool, err error) {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	last := s.bot.Load()
	timeout := time.AfterFunc(r.cfg.JoinTimeout, func() {
		if b := s.bot.Load(); b == last || !b.joined.Load() {
			cancel(fmt.Errorf("a bot had not joined after %v", r.cfg.JoinTimeout))
		}
	})
	defer timeout.Stop()

	next, place := made{}, 0
	if r.cfg.Matchmake {
		next = r.queueAgain(ctx)
	} else {
		last.match.replace.Do(func() { last.match.next = r.replacement(ctx) })
		next, place = last.match.next, s.place
	}
	if next.err != nil {
		return false, next.err
	}
	b, err := r.newBot(s, next, place, last.seed)
	if err != nil {
		return false, err
	}
	b.earlier = last.tally()
	s.bot.Store(b)
	if r.stopping.Err() != nil { // leave may have missed the new bot
		return false, nil
	}
	return r.play(ctx, b)
}

// replacement creates a match through the first node that responds: a test may have stopped some by now.
func (r *run) replacement(ctx context.Context) (x made) {
	i := int(r.ordered.Add(1)) - 1
	for _, address := range slices.Concat(r.admins.all(), r.cfg.Others) {
		admin, err := baseURL(address)
		if err != nil {
			return made{err: err}
		}
		x = r.makeMatch(ctx, admin, i)
		if x.err == nil || ctx.Err() != nil {
			break
		}
	}
	return x
}

// finishWithin is the time from a match's result to its end where that was the last round.
const finishWithin = 2 * time.Second

// play runs a bot to its end, and reports whether the game finished its match. An error says why it never joined.
func (r *run) play(ctx context.Context, b *bot) (finished bool, err error) {
	b.began = time.Now()
	err = b.client.Run(ctx)
	b.clock.unwatch(time.Now())
	if b.joined.Load() {
		r.deductSilence(b.due.Swap(0), time.Since(r.start))
		r.seated.add(-1)
	}
	if r.stopping.Err() != nil || ctx.Err() != nil {
		return false, context.Cause(ctx)
	}
	b.ended.Store(true)
	if b.leaving.Load() {
		b.settled.Store(true)
		return false, nil
	}
	b.err = err
	var closed *client.CloseError
	if errors.As(err, &closed) && closed.Code == schema.CloseMatchOver && time.Since(b.result) < finishWithin {
		b.settled.Store(true) // nothing is lost
		if _, first := r.matches.LoadAndDelete(b.match.id); first {
			r.finished.Add(1)
		}
		return true, nil
	}
	r.cfg.Log.Warn("bot disconnected", "match", b.match.id, "err", err)
	if !b.joined.Load() {
		return false, err
	}
	r.seatsLost.Add(1)
	return false, nil
}

// A tally sums up the bots of a slot that have ended, so that a long run need not keep them.
type tally struct {
	totals
	activity              sums
	inputsLost, seatsLost uint64
}

// tally returns the sum of b, which has ended, and the earlier bots of its slot.
func (b *bot) tally() tally {
	t := b.earlier
	t.totals = totals{closes: Closes{}}
	t.merge(b.earlier.totals)
	t.add(b.client.Stats())
	t.inputsLost += b.unnamed
	if b.moved.Load() {
		t.seatsLost++
	}
	if b.watch != nil {
		t.activity.add(b.watch.sum)
	}
	return t
}

// maxSilence is how long a bot counts as load after a state frame: enough for a failover or a reconnect. In an idle
// match, the client supplies frames until the server's heartbeat is overdue.
const maxSilence = 2 * time.Second

// deductSilence takes a bot out of the load from due, a value of bot.due, until now.
func (r *run) deductSilence(due int64, now time.Duration) {
	if due != 0 && due < int64(now) {
		r.seated.deduct(r.start.Add(time.Duration(due)), r.start.Add(now))
	}
}

// served returns the average number of bots that got state frames since r.seated was reset.
func (r *run) served() float64 {
	now := time.Since(r.start)
	for _, b := range r.bots() {
		if due := b.due.Load(); due != 0 && due < int64(now) && b.due.CompareAndSwap(due, int64(now)) {
			r.deductSilence(due, now)
		}
	}
	return r.seated.mean()
}

// occupancy averages the number of bots that are in a match over time. It is safe for concurrent use.
type occupancy struct {
	mu             sync.Mutex
	players        int
	seconds        float64 // of all players, from began to changed
	began, changed time.Time
}

func (o *occupancy) add(players int) {
	o.mu.Lock()
	defer o.mu.Unlock()
	now := time.Now()
	o.seconds += float64(o.players) * now.Sub(o.changed).Seconds()
	o.players, o.changed = o.players+players, now
}

// deduct leaves one player out for the part of a period that follows the last reset.
func (o *occupancy) deduct(from, to time.Time) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.seconds -= max(0, min(to.Sub(from), to.Sub(o.began))).Seconds()
}

func (o *occupancy) reset() {
	o.mu.Lock()
	defer o.mu.Unlock()
	now := time.Now()
	o.seconds, o.began, o.changed = 0, now, now
}

// mean returns the average since the last reset.
func (o *occupancy) mean() float64 {
	o.mu.Lock()
	defer o.mu.Unlock()
	now := time.Now()
	if !now.After(o.began) {
		return float64(o.players)
	}
	return (o.seconds + float64(o.players)*now.Sub(o.changed).Seconds()) / now.Sub(o.began).Seconds()
}
