package bots

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"sync"
	"time"

	"github.com/overtime-server/overtime/netcode/client"
	"github.com/overtime-server/overtime/schema"
)

// lostSilence is how long a bot hears nothing from its match before it takes the match for lost.
const lostSilence = 30 * time.Second

// A crowd sends players at the rate of Config.Arrivals, whether or not the server keeps up.
type crowd struct {
	// Static after construction.
	run   *run
	lobby *lobbyTransport
	stop  context.CancelFunc // ends the arrivals and the waits
	fail  context.CancelCauseFunc
	gauge *botGauge
	first botSample

	mu      sync.Mutex
	visits  []visit // in order of arrival
	present int     // players who wait or play; at most maxBots
	unsent  int     // arrivals beyond that
	free    []*slot
	lost    map[string]bool // by match id
}

// startCrowd returns once players arrive. They play until ctx or the run ends. It calls fail if the server refuses the
// first player for a reason that holds for all, such as an unknown queue.
func (r *run) startCrowd(ctx context.Context, fail context.CancelCauseFunc) error {
	if err := r.api.call(ctx, "GET", r.nodes.all()[0]+"/healthz", nil, nil); err != nil {
		return fmt.Errorf("--target: %w", err)
	}
	arriving, stop := context.WithCancel(ctx)
	c := &crowd{run: r, lobby: newLobbyTransport(r), stop: stop, fail: fail, lost: map[string]bool{}}
	c.gauge = r.startGauge(arriving)
	c.first, r.crowd = c.gauge.sample(), c
	fmt.Fprintf(r.cfg.Progress, "warming up for %v\n", r.cfg.Warmup)
	r.playing.Go(func() {
		defer c.gauge.stop()
		c.arrive(arriving, ctx)
	})
	return nil
}

// arrive starts players as a Poisson process. A late arrival does not delay the next one.
func (c *crowd) arrive(arriving, playing context.Context) {
	cfg := &c.run.cfg
	rng := rand.New(rand.NewPCG(cfg.Seed, 13))
	for due := time.Now(); arriving.Err() == nil; sleep(arriving, time.Until(due)) {
		stay := time.Duration((0.5 + rng.Float64()) * float64(cfg.Stay))
		if i, ok := c.add(); ok {
			c.run.playing.Go(func() {
				if place, ok := c.wait(arriving, i); ok {
					c.play(playing, i, place, stay)
				}
				c.update(i, func(*visit, time.Duration) { c.present-- })
			})
		}
		due = due.Add(time.Duration(rng.ExpFloat64() / cfg.Arrivals * float64(time.Second)))
	}
}

// add returns the index of a new visit, unless the process has too many bots.
func (c *crowd) add() (i int, ok bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.present >= maxBots {
		c.unsent++
		return 0, false
	}
	c.present++
	c.visits = append(c.visits, visit{arrived: time.Since(c.run.start)})
	return len(c.visits) - 1, true
}

// update calls change with c.mu held.
func (c *crowd) update(i int, change func(v *visit, now time.Duration)) {
	c.mu.Lock()
	defer c.mu.Unlock()
	change(&c.visits[i], time.Since(c.run.start))
}

// wait asks for a place as a new guest.
func (c *crowd) wait(ctx context.Context, i int) (place client.Place, ok bool) {
	r := c.run
	server := client.Server{
		URL: r.nodes.all()[0], Name: fmt.Sprint("Bot ", i+1), ClientVersion: r.def.ClientVersion(),
		HTTP: &http.Client{Timeout: callTimeout, Transport: c.lobby}, Options: optionalJSON(r.cfg.Options),
	}
	ctx = client.WithQueueStatus(ctx, func(s client.QueueStatus) {
		c.update(i, func(v *visit, now time.Duration) {
			if s.Position > 0 || s.Reason != "capacity" {
				v.renewalGap, v.renewed = v.longestGap(now), now
			}
			if s.Estimate != nil && v.told == 0 {
				v.told, v.estimate = now, time.Duration(*s.Estimate*float64(time.Second))
			}
		})
	})
	var err error
	switch {
	case r.cfg.MatchName != "":
		place, err = server.Enter(ctx, r.cfg.Game, r.cfg.MatchName)
	case r.cfg.Queue == "":
		wish := client.EnterOptions{Game: r.cfg.Game, Settings: optionalJSON(r.cfg.Settings)}
		place, err = server.EnterWith(ctx, wish)
	default:
		ready := func(context.Context, client.ReadyCheck) bool { return true }
		place, err = server.Queue(ctx, r.cfg.Queue, client.QueueOptions{Accept: ready})
	}
	if ctx.Err() != nil {
		return place, false
	}
	state, cause := connecting, ""
	if err != nil {
		state, cause = refused, "no response"
	}
	if e, ok := errors.AsType[*client.ServerError](err); ok {
		cause = cmp.Or(e.Type, fmt.Sprint("status ", e.Status))
		if i == 0 && e.Status <= http.StatusNotFound {
			c.fail(fmt.Errorf("the first player was refused: %w", err))
		}
	}
	if place.Game != "" && place.Game != r.cfg.Game {
		c.fail(fmt.Errorf("the queue is for the game %s, not %s; set --game", place.Game, r.cfg.Game))
		return place, false
	}
	c.update(i, func(v *visit, now time.Duration) { v.state, v.cause, v.answered = state, cause, now })
	return place, err == nil
}

// optionalJSON returns the text of a flag as a value to send, which is null if the flag is not set.
func optionalJSON(text string) json.RawMessage { return json.RawMessage(cmp.Or(text, "null")) }

// play connects to a place, and leaves after the stay.
func (c *crowd) play(ctx context.Context, i int, place client.Place, stay time.Duration) {
	b, err := c.seat(i, place)
	if err != nil {
		c.fail(err)
		return
	}
	seated, ended := context.WithCancel(c.run.stopping)
	c.run.playing.Go(func() { c.stay(seated, i, b, stay) })
	finished, _ := c.run.play(ctx, b)
	ended()
	if b.watch != nil {
		b.match.watched.Store(false)
	}
	closed, _ := errors.AsType[*client.CloseError](b.err)
	over := closed != nil && closed.Code == schema.CloseMatchOver
	gone := over || closed != nil && closed.Code == schema.CloseMatchFailed
	c.update(i, func(v *visit, _ time.Duration) {
		switch {
		case b.joined.Load():
			v.state = served
			if gone && !finished {
				c.lost[b.match.id] = true
			}
		case over: // it has ended since the place was given
			v.state, v.cause = refused, "match-over"
		default:
			v.state = unconnected
		}
		c.free = append(c.free, b.slot)
	})
}

// seat creates a bot in a free slot, or in a new one.
func (c *crowd) seat(i int, place client.Place) (*bot, error) {
	r, s := c.run, new(slot)
	c.mu.Lock()
	if n := len(c.free); n > 0 {
		s, c.free = c.free[n-1], c.free[:n-1]
	}
	c.mu.Unlock()
	s.number = i
	s.joined.Store(true) // nobody waits for that
	x := made{
		match: r.enter(place.Match), url: place.URL,
		players: []newPlayer{{ID: place.Player}}, tokens: map[string]string{place.Player: place.Token},
	}
	b, err := r.newBot(s, x, 0, r.cfg.Seed)
	if err != nil {
		return nil, err
	}
	if last := s.bot.Load(); last != nil {
		b.earlier = last.tally()
	}
	b.entered = make(chan struct{})
	if s.bot.Swap(b) == nil {
		r.addSlot(s)
	}
	return b, nil
}

// stay makes a bot leave when its time is up. It outstays a silence, to learn whether the match is lost.
func (c *crowd) stay(ctx context.Context, i int, b *bot, stay time.Duration) {
	defer b.client.Leave()
	defer b.leaving.Store(true)
	select {
	case <-b.entered:
	case <-time.After(c.run.cfg.JoinTimeout):
		return
	case <-ctx.Done():
		return
	}
	c.update(i, func(v *visit, _ time.Duration) { v.state = served })
	for sleep(ctx, stay); ctx.Err() == nil; sleep(ctx, time.Second) {
		switch silence := time.Since(c.run.start) - time.Duration(b.last.Load()); {
		case silence < maxSilence:
			return
		case silence > lostSilence:
			c.update(i, func(*visit, time.Duration) { c.lost[b.match.id] = true })
			return
		}
	}
}

// progress prints how the crowd fares.
func (c *crowd) progress(seconds float64) {
	var count [visitStates]int
	c.mu.Lock()
	for _, v := range c.visits {
		count[v.state]++
	}
	c.mu.Unlock()
	_, share, _ := c.run.ticks.read(time.Now())
	fmt.Fprintf(c.run.cfg.Progress, "%3.0f s: %d served, %d waiting, %d refused, %.1f %% of the ticks ran\n", seconds,
		count[served], count[waiting], count[refused], 100*share)
}

// finish ends the arrivals, and adds their figures to the report of a measurement that began at begin.
func (c *crowd) finish(rep *Report, begin time.Time) {
	defer c.stop()
	r := c.run
	elapsed := time.Since(r.start)
	c.mu.Lock()
	a := summarize(c.visits, begin.Sub(r.start), elapsed)
	a.MatchesLost, a.Unsent = len(c.lost), c.unsent
	c.mu.Unlock()
	a.Rate, a.Playing = r.cfg.Arrivals, round(r.served(), 1)
	rep.Matches, a.Ticks, a.SlowestMatch = r.ticks.read(time.Now())
	bots := c.gauge.sample().since(c.first)
	a.BotCPU, a.BotLag = bots.BotCPU, round(bots.BotLag, 1)
	a.Requests, a.RateLimited = int(c.lobby.requests.Load()), int(c.lobby.limited.Load())
	a.Unsent += int(c.lobby.unsent.Load())
	a.Bottleneck = a.bottleneck()
	rep.Arrivals, rep.Players, rep.Vacant, rep.JoinsFailed = a, int(a.Playing+0.5), 0, uint64(a.Unconnected)
}
