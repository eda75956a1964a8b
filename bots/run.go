package bots

import (
	"context"
	crand "crypto/rand"
	"encoding/hex"
	"errors"
	"fmt"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	"github.com/overtime-server/overtime/bots/relay"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/netcode/client"
	"github.com/overtime-server/overtime/schema"
)

const (
	churnEvery  = 5 * time.Second
	lostAfter   = 2 * time.Second  // an input without an answer for so long before the end is lost
	settleWait  = 5 * time.Second  // how long after the end an answer may still come, by default
	leaveWait   = 5 * time.Second  // how long everybody may take to leave
	cleanupWait = 15 * time.Second // how long deleting the matches may take
	setupTries  = 10 * time.Second // for how long a node may say that it cannot make a match, or sign for its players
	setupAtOnce = 4                // matches being made at the same time
	joinsAtOnce = 64               // bots connecting at the same time
)

// run is one call of Run.
type run struct {
	// Static after construction.
	cfg     Config
	def     game.Def
	admin   string
	admins  *admins   // all that were named
	made    matchmade // with Config.Matchmake; locks itself
	api     *caller
	nodes   *nodes
	maps    *maps
	dial    dialFunc
	glances *glances // of light players
	start   time.Time
	id      string        // of this run, part of player ids
	joins   histogram     // from the first attempt to the first state frame
	moved   atomic.Uint64 // most moves of one bot until then
	gaps    histogram
	acks    histogram
	rounds  int // of each match; 0 for the game's own

	interval atomic.Int64 // between frames, as the last welcome said

	arrived  chan *bot    // bots that have seen their first state frame; has room for all
	counting atomic.Bool  // the window is open
	settleBy atomic.Int64 // samples sent before must be answered; 0 while counting. Time since start.

	// Owned by Run.
	matches []*match
	ordered int // matches that setup was asked for
	bots    []*bot
	playing sync.WaitGroup
	over    time.Duration // when the counting ended, since start

	seatsLost atomic.Uint64
	stopping  atomic.Bool // endings are no losses any more
}

// match is one match of a run.
type match struct {
	id      string
	url     string // of its WebSocket
	players []newPlayer
	tokens  map[string]string // by player id
	watcher *bot              // looks around for all
}

// Run creates the matches, measures them for cfg.Duration, and returns the report. Use [Report.OK] to check for
// problems during the run. Run tries to delete the matches before it returns, even after an error.
//
// It returns an error, and no report, if cfg is invalid, the server is unreachable, the matches cannot be created, or
// ctx is done.
func Run(ctx context.Context, cfg Config) (Report, error) {
	if err := cfg.Validate(); err != nil {
		return Report{}, err
	}
	r, err := newRun(cfg.withDefaults())
	if err != nil {
		return Report{}, err
	}
	defer r.api.close()
	defer r.cleanup()
	ctx, cancel := context.WithCancel(ctx)
	defer r.playing.Wait()
	defer cancel()
	defer r.stopping.Store(true)
	r.nodes.discover(ctx, r.admin, r.cfg.Log)
	failed, err := r.join(ctx, ctx, r.cfg.Matches, r.cfg.JoinTimeout)
	if err != nil {
		return Report{}, err
	}
	sleep(ctx, r.cfg.Warmup)
	rep := r.count(ctx)
	if err := ctx.Err(); err != nil {
		return Report{}, err
	}
	r.leave()
	cancel()
	r.playing.Wait()
	rep.JoinsFailed = uint64(failed)
	if r.cfg.Matchmake {
		rep.Matchmaking = r.made.report(r.cfg.Players)
	}
	r.finish(&rep)
	return rep, nil
}

// sleep returns after d, or when ctx ends.
func sleep(ctx context.Context, d time.Duration) {
	select {
	case <-time.After(d):
	case <-ctx.Done():
	}
}

// randomID returns 12 hexadecimal digits. Processes on different machines must not choose the same.
func randomID() string {
	var b [6]byte
	_, _ = crand.Read(b[:]) // never fails
	return hex.EncodeToString(b[:])
}

func newRun(cfg Config) (*run, error) {
	target, err := baseURL(cfg.Target)
	if err != nil {
		return nil, err
	}
	r := &run{cfg: cfg, def: cfg.Games[cfg.Game], api: newCaller(cfg.Key), start: time.Now(), id: randomID()}
	if r.admins, err = newAdmins(r.api, cfg.Admin); err != nil {
		return nil, err
	}
	r.admin = r.admins.first()
	r.nodes = &nodes{api: r.api, known: []string{target}}
	r.maps = &maps{api: r.api, nodes: r.nodes, log: cfg.Log, have: map[string][]byte{}}
	r.glances = newGlances()
	r.arrived = make(chan *bot, cfg.Matches*cfg.Players)
	if cfg.Network != "" {
		p, err := relay.Lookup(cfg.Network)
		if err != nil {
			return nil, err
		}
		r.dial = relay.Dialer(p, cfg.Seed, nil)
	}
	return r, nil
}

// made is a match, or why there is none.
type made struct {
	match  *match // with those who enter it now
	failed int    // players who will not get any
	err    error
}

// setup creates matches, some at a time and only as fast as they are taken, because a match that stays empty ends. The
// channel gets count values, or fewer if ctx ends.
func (r *run) setup(ctx context.Context, count int) <-chan made {
	out := make(chan made)
	var next atomic.Int64
	first := r.ordered
	r.ordered += count
	for range min(setupAtOnce, count) {
		r.playing.Go(func() {
			for i := int(next.Add(1)) - 1; i < count; i = int(next.Add(1)) - 1 {
				m, err := r.makeMatch(ctx, first+i)
				select {
				case out <- made{match: m, err: err}:
				case <-ctx.Done():
					r.drop(m)
					return
				}
			}
		})
	}
	return out
}

// makeMatch makes match i, with the tokens of its players, and looks up where it is played.
func (r *run) makeMatch(ctx context.Context, i int) (*match, error) {
	var id string
	err := patiently(ctx, func() (err error) {
		wish := newMatch{Game: r.cfg.Game, Seats: r.cfg.Players + r.cfg.Open, TickHz: r.cfg.TickHz, Seed: r.cfg.Seed + uint64(i)}
		wish.Rounds = r.rounds
		if r.cfg.Open > 0 {
			wish.Labels = map[string]string{"open": "true"}
		}
		id, err = r.api.createMatch(ctx, r.admin, fmt.Sprintf("bots-%s-%d", r.id, i), wish)
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("cannot create a match: %w", err)
	}
	m := &match{id: id, players: make([]newPlayer, r.cfg.Players)}
	for p := range m.players {
		m.players[p] = newPlayer{ID: fmt.Sprintf("bot-%s-%d-%d", r.id, i, p), Name: fmt.Sprintf("Bot %d", p+1), Bot: true}
	}
	if err = patiently(ctx, func() (err error) {
		m.tokens, err = r.api.tokens(ctx, r.admin, id, m.players)
		return err
	}); err != nil {
		return m, fmt.Errorf("cannot get player tokens: %w", err)
	}
	if err = patiently(ctx, func() (err error) {
		m.url, err = r.nodes.locate(ctx, id, 0)
		return err
	}); err != nil {
		return m, fmt.Errorf("cannot find the node of match %s: %w", id, err)
	}
	return m, nil
}

// patiently makes a call again, for a while, when the node says that it cannot now, or says nothing in time: one that has to answer it may be busy,
// or be taken for dead.
func patiently(ctx context.Context, call func() error) error {
	for began := time.Now(); ; {
		err := call()
		var s *statusError
		busy := errors.As(err, &s) && s.temporary() || errors.Is(err, context.DeadlineExceeded)
		if !busy || ctx.Err() != nil || time.Since(began) > setupTries {
			return err
		}
		select {
		case <-ctx.Done():
			return err
		case <-time.After(100 * time.Millisecond): // asks another process; there is nothing to wait for
		}
	}
}

// deleteMatch deletes a match by way of any node that can.
func (r *run) deleteMatch(ctx context.Context, id string) error {
	err := r.api.deleteMatch(ctx, r.admin, id)
	for i := 0; err != nil && i < len(r.cfg.Others) && ctx.Err() == nil; i++ {
		var base string
		if base, err = baseURL(r.cfg.Others[i]); err == nil {
			err = r.api.deleteMatch(ctx, base, id)
		}
	}
	return err
}

// drop deletes a match that nobody took.
func (r *run) drop(m *match) {
	if m == nil {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), callTimeout)
	defer cancel()
	r.api.deleteMatch(ctx, r.admin, m.id)
}

// join creates matches and starts their bots, some at a time. It waits until each bot has joined or has ended, or until
// the timeout, and returns how many have not joined. The bots play until playing ends.
func (r *run) join(ctx, playing context.Context, matches int, timeout time.Duration) (failed int, err error) {
	ctx2, cancel := context.WithCancel(ctx)
	defer cancel()
	var fresh <-chan made
	if r.cfg.Matchmake {
		fresh = r.matchmake(ctx2)
	} else {
		fresh = r.setup(ctx2, matches)
	}
	deadline := time.NewTimer(timeout)
	defer deadline.Stop()
	progress := time.NewTicker(time.Second)
	defer progress.Stop()
	all, earlier := matches*r.cfg.Players, len(r.bots)
	ended := make(chan *bot, all)
	joined, gone, unmatched := 0, 0, 0
	for joined+gone < all {
		next := fresh
		if started := len(r.bots) - earlier + unmatched; started-joined-gone >= joinsAtOnce || started >= all {
			next = nil
		}
		select {
		case x := <-next:
			gone, unmatched = gone+x.failed, unmatched+x.failed
			if x.match != nil {
				x.match = r.enter(x.match)
			}
			if x.err == nil && x.match != nil {
				x.err = r.launch(playing, x.match, ended)
			}
			if x.err != nil {
				return 0, x.err
			}
		case <-r.arrived:
			joined++
		case b := <-ended:
			if !b.joined.Load() {
				gone++
			}
		case <-progress.C:
			fmt.Fprintf(r.cfg.Progress, "joining: %d of %d\n", joined, all)
		case <-deadline.C:
			return all - joined, nil
		case <-ctx.Done():
			return 0, ctx.Err()
		}
	}
	return gone, nil
}

// enter makes a match known, or adds players to one that is.
func (r *run) enter(m *match) *match {
	for _, known := range r.matches {
		if known.id == m.id {
			known.players, known.tokens = m.players, m.tokens
			return known
		}
	}
	r.matches = append(r.matches, m)
	return m
}

// launch starts the bots of a match, or those that enter it now.
func (r *run) launch(ctx context.Context, m *match, ended chan<- *bot) error {
	for _, p := range m.players {
		seed := rand.New(rand.NewPCG(r.cfg.Seed, uint64(len(r.bots)))).Uint64()
		b := &bot{run: r, match: m, sight: r.cfg.Sights.add(m.id, p.ID), mind: mind{def: r.def, seed: seed, skill: r.cfg.Skill, static: r.maps.get}}
		if m.watcher == nil {
			m.watcher = b
		}
		cfg := client.Config{
			URL: m.url, Token: m.tokens[p.ID], Handler: b, Seed: seed, Dial: r.dial,
			Locate:        func(ctx context.Context, attempt int) (string, error) { return r.nodes.locate(ctx, m.id, attempt) },
			ClientVersion: schema.AnyClientVersion,
			Deflate:       !r.cfg.Plain,
			Gap:           r.gaps.add, Ack: r.acks.add, Log: r.cfg.Log,
		}
		if r.cfg.Spread {
			rng := rand.New(rand.NewPCG(seed, 3))
			cfg.URL, cfg.Roam = "", true
			cfg.Locate = func(ctx context.Context, attempt int) (string, error) { return r.nodes.spread(ctx, m.id, attempt, rng) }
		}
		var err error
		light := r.cfg.Light && len(r.bots)%wholeEvery != 0
		if r.cfg.Scatter {
			if cfg.URL, err = r.nodes.any(rand.New(rand.NewPCG(seed, 3))); err != nil {
				return err
			}
		}
		if light {
			b.client = r.newLight(b, &cfg)
		} else if b.client, err = client.New(cfg); err != nil {
			return err
		}
		r.bots = append(r.bots, b)
		r.playing.Go(func() { r.play(ctx, b); ended <- b })
	}
	return nil
}

// newLight makes a light player in place of a client.
func (r *run) newLight(b *bot, c *client.Config) *light {
	return &light{b: b, token: c.Token, url: c.URL, locate: c.Locate, glance: r.glances, every: 1, fidget: &fidget{rand: game.NewRand(c.Seed)}}
}

// finishWithin is the time from a match's result to its end where that was the last round.
const finishWithin = 2 * time.Second

// play runs a bot to its end.
func (r *run) play(ctx context.Context, b *bot) {
	b.began = time.Now()
	err := b.client.Run(ctx)
	if r.stopping.Load() || ctx.Err() != nil {
		return
	}
	b.ended.Store(true)
	if e := (*client.CloseError)(nil); errors.As(err, &e) && e.Code == schema.CloseMatchOver && time.Since(b.result) < finishWithin {
		b.settled.Store(true) // the rules have finished the match: nothing is lost
		return
	}
	r.cfg.Log.Warn("bot disconnected", "match", b.match.id, "err", err)
	if b.joined.Load() {
		r.seatsLost.Add(1)
	}
}

// leave makes everybody leave and waits a while for it.
func (r *run) leave() {
	r.stopping.Store(true)
	for _, b := range r.bots {
		b.client.Leave()
	}
	gone := make(chan struct{})
	go func() { r.playing.Wait(); close(gone) }()
	t := time.NewTimer(leaveWait)
	defer t.Stop()
	select {
	case <-gone:
	case <-t.C:
		r.cfg.Log.Warn("timed out waiting for bots to leave", "timeout", leaveWait)
	}
}

// cleanup deletes the matches, also after ctx ended.
func (r *run) cleanup() {
	ctx, cancel := context.WithTimeout(context.Background(), cleanupWait)
	defer cancel()
	slots := make(chan struct{}, setupAtOnce)
	var wg sync.WaitGroup
	var failed atomic.Int64
	var firstErr error
	for _, m := range r.matches {
		wg.Go(func() {
			slots <- struct{}{}
			defer func() { <-slots }()
			if err := r.deleteMatch(ctx, m.id); err != nil && failed.Add(1) == 1 {
				firstErr = err
			}
		})
	}
	wg.Wait()
	if firstErr != nil {
		r.cfg.Log.Warn("failed to delete matches; empty matches end by themselves", "matches", failed.Load(), "err",
			firstErr)
	}
}
