package bots

import (
	"context"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/overtime-server/overtime/netcode/client"
)

// totals are the sums of all clients' counters.
type totals struct {
	frames, bytes, sent, answered, abandoned            uint64
	checks, mismatches, decodeErrors, reconnects, moves uint64
	closes                                              Closes
	quiet                                               int // clients that are now in a quiet match
}

func (t *totals) add(s client.Stats) {
	t.frames += s.Frames
	t.bytes += s.BytesIn
	t.sent += s.Sent
	t.answered += s.Answered
	t.abandoned += s.Abandoned
	t.checks += s.HashChecks
	t.mismatches += s.HashMismatches
	t.decodeErrors += s.DecodeErrors
	t.reconnects += s.Reconnects
	t.moves += s.Moves
	if s.Quiet {
		t.quiet++
	}
	for code, n := range s.Closes {
		t.closes[uint16(code)] += n
	}
}

func (t *totals) merge(o totals) {
	t.frames += o.frames
	t.bytes += o.bytes
	t.sent += o.sent
	t.answered += o.answered
	t.abandoned += o.abandoned
	t.checks += o.checks
	t.mismatches += o.mismatches
	t.decodeErrors += o.decodeErrors
	t.reconnects += o.reconnects
	t.moves += o.moves
	for code, n := range o.closes {
		t.closes[code] += n
	}
}

func (r *run) totals() totals {
	t := totals{closes: Closes{}}
	for _, b := range r.bots() {
		t.merge(b.earlier.totals)
		t.add(b.client.Stats())
	}
	return t
}

// count lets the bots play and counts. Afterwards it waits a little for the last answers, which are not counted as such but
// keep inputs from being lost.
func (r *run) count(ctx context.Context) Report {
	metrics := r.scrape(ctx, scrapeWait)
	fmt.Fprintf(r.cfg.Progress, "counting: %d players\n", r.present())
	r.gaps.reset()
	r.acks.reset()
	r.seated.reset()
	r.finished.Store(0)
	begin, from := time.Now(), r.totals()
	speed := r.startSpeedometer(ctx, metrics)
	r.counting.Store(true)
	r.window(ctx, begin, func(now time.Time) {
		speed.step()
		r.progress(now.Sub(begin).Seconds(), from)
	})
	r.counting.Store(false)
	r.openGaps()
	to, seconds := r.totals(), time.Since(begin).Seconds()
	rep := r.report(from, to, seconds)
	if r.crowd != nil {
		r.crowd.finish(&rep, begin)
	}
	r.over = time.Since(r.start)
	r.settleBy.Store(int64(max(r.over-lostAfter, 1)))
	rep.Speed = speed.stop(ctx)
	r.settle(ctx)
	rep.InputsLost = r.totals().abandoned
	return rep
}

// window sleeps until the window closes, cutting connections and calling eachSecond.
func (r *run) window(ctx context.Context, begin time.Time, eachSecond func(now time.Time)) {
	second := time.NewTicker(time.Second)
	defer second.Stop()
	end := time.NewTimer(time.Until(begin.Add(r.cfg.Duration)))
	defer end.Stop()
	var churn <-chan time.Time
	next := begin.Add(churnEvery / 2)
	if r.cfg.Churn > 0 {
		churn = time.After(time.Until(next))
	}
	rng := rand.New(rand.NewPCG(r.cfg.Seed, 7))
	for {
		select {
		case <-churn:
			next = next.Add(churnEvery)
			churn = time.After(time.Until(next))
			bots := r.bots()
			for _, i := range rng.Perm(len(bots))[:int(r.cfg.Churn*float64(len(bots))+0.5)] {
				bots[i].client.Cut()
			}
		case now := <-second.C:
			eachSecond(now)
		case <-end.C:
			return
		case <-r.cfg.End:
			return
		case <-ctx.Done():
			return
		}
	}
}

func (r *run) progress(seconds float64, from totals) {
	if r.crowd != nil {
		r.crowd.progress(seconds)
		return
	}
	t := r.totals()
	gap, _ := r.gaps.quantiles(0.99)
	players := float64(max(1, len(r.slots)))
	fmt.Fprintf(r.cfg.Progress, "%3.0f s: %.2f frames and %.0f B per player and second, gap p99 %.1f ms, %d mismatches, %d reconnects\n", seconds,
		float64(t.frames-from.frames)/players/seconds, float64(t.bytes-from.bytes)/players/seconds, gap[0],
		t.mismatches+t.decodeErrors-from.mismatches-from.decodeErrors, t.reconnects-from.reconnects)
}

// present counts the slots that have joined.
func (r *run) present() int {
	_, players := r.countSlots(func(s *slot) bool { return s.joined.Load() })
	return players
}

// openGaps counts the time since the last frame of bots that have not seen one for long, so that silence shows. In a
// quiet match the client's own clock supplies frames, less punctually, until the server's heartbeat is overdue.
func (r *run) openGaps() {
	const quietSlack = 100 * time.Millisecond
	long := 2 * time.Duration(r.interval.Load())
	for _, b := range r.bots() {
		open := time.Since(r.start) - time.Duration(b.last.Load())
		if b.joined.Load() && !b.ended.Load() && open > long && (open > long+quietSlack || !b.client.Stats().Quiet) {
			r.gaps.add(open)
		}
	}
}

func (r *run) report(from, to totals, seconds float64) Report {
	matches, _ := r.countSlots(func(*slot) bool { return true })
	matches = min(matches, r.cfg.Matches) // a late first ticket may have met bots that queued again
	seated := r.served()
	per := func(n uint64) float64 { return round(float64(n)/max(1, seated)/seconds, 3) }
	gap, gapMax := r.gaps.quantiles(0.5, 0.99, 0.999)
	ack, ackMax := r.acks.quantiles(0.5, 0.99)
	join, joinMax := r.joins.quantiles(0.5, 0.99)
	rep := Report{
		Join: Ack{round(join[0], 3), round(join[1], 3), joinMax}, JoinMoves: r.moved.Load(), Quiet: to.quiet,
		Finished: int(r.finished.Load()), Vacant: round(max(0, 1-seated/float64(r.cfg.Matches*r.cfg.Players)), 3),
		Matches: matches, Players: r.present(), Seconds: round(seconds, 3),
		FramesPerPlayerS: per(to.frames - from.frames), WireBytesPerPlayerS: per(to.bytes - from.bytes),
		InputsSent: to.sent - from.sent, InputsAnswered: to.answered - from.answered,
		Gap: Gap{round(gap[0], 3), round(gap[1], 3), round(gap[2], 3), gapMax}, Ack: Ack{round(ack[0], 3), round(ack[1], 3), ackMax},
		HashChecks: to.checks - from.checks, HashMismatches: to.mismatches - from.mismatches, DecodeErrors: to.decodeErrors - from.decodeErrors,
		Reconnects: to.reconnects - from.reconnects, Moves: to.moves - from.moves, Closes: Closes{},
	}
	for code, n := range to.closes {
		if n > from.closes[code] {
			rep.Closes[code] = n - from.closes[code]
		}
	}
	return rep
}

// settle waits until every bot has the answers to what it sent in time. One whose match was lost has ended, and gets none.
func (r *run) settle(ctx context.Context) {
	t := time.NewTicker(20 * time.Millisecond)
	defer t.Stop()
	for end := time.Now().Add(r.cfg.Settle); time.Now().Before(end) && ctx.Err() == nil; <-t.C {
		open := 0
		for _, b := range r.bots() {
			if b.joined.Load() && !b.settled.Load() && !b.ended.Load() {
				open++
			}
		}
		if open == 0 {
			return
		}
	}
}

// finish adds what is known only when all bots have ended.
func (r *run) finish(rep *Report) {
	by := time.Duration(r.settleBy.Load())
	var sum sums
	for _, b := range r.bots() {
		if !b.settled.Load() {
			rep.InputsLost += uint64(b.client.Unanswered(time.Since(r.start) - by))
		}
		t := b.tally()
		rep.InputsLost += t.inputsLost
		rep.SeatsLost += t.seatsLost
		if !b.moved.Load() && b.away(r.over) {
			rep.SeatsLost++
		}
		sum.add(t.activity)
	}
	rep.SeatsLost += r.seatsLost.Load()
	if sum.frames > 0 {
		rep.Activity.Rows = round(float64(sum.rows)/float64(sum.frames), 2)
		rep.Activity.ChangedRowsPerTick = round(float64(sum.changed)/float64(sum.frames), 3)
	}
	if sum.bodies > 0 {
		rep.Activity.Moving = round(float64(sum.moving)/float64(sum.bodies), 3)
		rep.Activity.Turning = round(float64(sum.turning)/float64(sum.bodies), 3)
	}
	if rep.Players > 0 && rep.Seconds > 0 {
		rep.Activity.ShotsPerPlayerS = round(float64(sum.shots)/float64(rep.Players)/rep.Seconds, 3)
	}
}

func round(v float64, digits int) float64 {
	p := 1.0
	for range digits {
		p *= 10
	}
	return float64(int64(v*p+0.5)) / p
}
