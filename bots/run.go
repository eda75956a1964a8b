package bots

import (
	"cmp"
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
	ticks   tickMeter
	rounds  int // of each match; 0 for the game's own

	interval atomic.Int64 // between frames, as the last welcome said

	arrived  chan *bot    // the first bot of each slot to see a state frame; has room for all
	counting atomic.Bool  // the window is open
	settleBy atomic.Int64 // samples sent before must be answered; 0 while counting. Time since start.

	crowd *crowd // with Config.Arrivals; set before the first bot starts

	slotsMu sync.Mutex // Run needs it only with a crowd
	slots   []*slot

	// Owned by Run.
	playing sync.WaitGroup
	over    time.Duration // when the counting ended, since start

	matches  sync.Map     // *match by id, until the game finishes it
	ordered  atomic.Int64 // numbers the matches that the run creates, and the tickets after the first
	finished atomic.Int64 // matches
	seated   occupancy

	seatsLost     atomic.Uint64
	rejoinsFailed atomic.Uint64         // slots that got no next match
	rejoinErr     atomic.Pointer[error] // why the first did not

	stopping context.Context // once it is done, endings are no losses any more
	stop     context.CancelFunc
}

// match is one match of a run.
type match struct {
	id      string
	watched atomic.Bool // a bot looks around for all

	replace sync.Once // sets next
	next    made
}

// Run creates the matches, measures them for cfg.Duration, and returns the report. Use [Report.OK] to check for
// problems during the run. A match that the game finishes is replaced by a new one. Run tries to delete the matches
// before it returns, even after an error. With cfg.Arrivals, it neither creates nor deletes matches.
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
	caller := ctx
	ctx, cancel := context.WithCancelCause(ctx)
	defer r.playing.Wait()
	defer cancel(nil)
	defer r.stop()
	r.nodes.discover(ctx, r.admin, r.cfg.Log)
	var failed int
	if r.cfg.Arrivals != 0 {
		err = r.startCrowd(ctx, cancel)
	} else {
		failed, err = r.join(ctx, ctx, r.cfg.Matches, r.cfg.JoinTimeout)
	}
	if err != nil {
		return Report{}, err
	}
	sleep(ctx, r.cfg.Warmup)
	rep := r.count(ctx)
	if err := cmp.Or(caller.Err(), context.Cause(ctx)); err != nil {
		return Report{}, err
	}
	r.leave()
	cancel(nil)
	r.playing.Wait()
	rep.JoinsFailed += uint64(failed) + r.rejoinsFailed.Load()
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
	r.stopping, r.stop = context.WithCancel(context.Background())
	return r, nil
}

// made is a match, or why there is none.
type made struct {
	match   *match
	url     string            // of its WebSocket
	players []newPlayer       // who enter it now
	tokens  map[string]string // by player id
	failed  int               // players who will not get any
	err     error
}

// setup creates matches, some at a time and only as fast as they are taken, because a match that stays empty ends. The
// channel gets count values, or fewer if ctx ends.
func (r *run) setup(ctx context.Context, count int) <-chan made {
	out := make(chan made)
	var next atomic.Int64
	first := int(r.ordered.Add(int64(count))) - count
	for range min(setupAtOnce, count) {
		r.playing.Go(func() {
			for i := int(next.Add(1)) - 1; i < count; i = int(next.Add(1)) - 1 {
				x := r.makeMatch(ctx, r.admin, first+i)
				select {
				case out <- x:
				case <-ctx.Done():
					r.drop(x.match)
					return
				}
			}
		})
	}
	return out
}

// makeMatch makes match i, with the tokens of its players, and looks up where it is played.
func (r *run) makeMatch(ctx context.Context, admin string, i int) made {
	var id string
	err := patiently(ctx, func() (err error) {
		wish := newMatch{Game: r.cfg.Game, Seats: r.cfg.Players + r.cfg.Open, TickHz: r.cfg.TickHz, Seed: r.cfg.Seed + uint64(i)}
		wish.Rounds, wish.Settings = r.rounds, []byte(r.cfg.Settings)
		if r.cfg.Open > 0 {
			wish.Labels = map[string]string{"open": "true"}
		}
		id, err = r.api.createMatch(ctx, admin, fmt.Sprintf("bots-%s-%d", r.id, i), wish)
		return err
	})
	if err != nil {
		return made{err: fmt.Errorf("cannot create a match: %w", err)}
	}
	m := made{match: r.enter(id), players: make([]newPlayer, r.cfg.Players)}
	for p := range m.players {
		m.players[p] = newPlayer{ID: fmt.Sprintf("bot-%s-%d-%d", r.id, i, p), Name: fmt.Sprintf("Bot %d", p+1), Bot: true}
	}
	if err = patiently(ctx, func() (err error) {
		m.tokens, err = r.api.tokens(ctx, admin, id, m.players)
		return err
	}); err != nil {
		return made{match: m.match, err: fmt.Errorf("cannot get player tokens: %w", err)}
	}
	if err = patiently(ctx, func() (err error) {
		m.url, err = r.nodes.locate(ctx, id, 0)
		return err
	}); err != nil {
		return made{match: m.match, err: fmt.Errorf("cannot find the node of match %s: %w", id, err)}
	}
	return m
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
	all, earlier := matches*r.cfg.Players, len(r.slots)
	ended := make(chan *slot, all)
	joined, gone, unmatched := 0, 0, 0
	for joined+gone < all {
		next := fresh
		if started := len(r.slots) - earlier + unmatched; started-joined-gone >= joinsAtOnce || started >= all {
			next = nil
		}
		select {
		case x := <-next:
			gone, unmatched = gone+x.failed, unmatched+x.failed
			if x.err == nil && x.match != nil {
				x.err = r.launch(playing, x, ended)
			}
			if x.err != nil {
				return 0, x.err
			}
		case <-r.arrived:
			joined++
		case s := <-ended:
			if !s.joined.Load() {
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

// enter returns the match with an id, which cleanup will delete.
func (r *run) enter(id string) *match {
	m, _ := r.matches.LoadOrStore(id, &match{id: id})
	return m.(*match)
}

// launch adds a slot for each player who enters a match now.
func (r *run) launch(ctx context.Context, x made, ended chan<- *slot) error {
	for place := range x.players {
		s := &slot{number: len(r.slots), place: place, origin: x.match.id}
		b, err := r.newBot(s, x, place, r.cfg.Seed)
		if err != nil {
			return err
		}
		s.bot.Store(b)
		r.addSlot(s)
		r.playing.Go(func() { r.hold(ctx, s); ended <- s })
	}
	return nil
}

// newBot makes the bot that plays x.players[place] in a slot.
func (r *run) newBot(s *slot, x made, place int, seed uint64) (*bot, error) {
	m, p := x.match, x.players[place]
	seed = rand.New(rand.NewPCG(seed, uint64(s.number))).Uint64()
	b := &bot{
		run: r, slot: s, match: m, url: x.url, sight: r.cfg.Sights.add(m.id, p.ID),
		mind: mind{def: r.def, seed: seed, skill: r.cfg.Skill, static: r.maps.get},
	}
	cfg := client.Config{
		URL: x.url, Token: x.tokens[p.ID], Handler: b, Seed: seed, Dial: r.dial,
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
	light := r.cfg.Light && s.number%wholeEvery != 0
	if r.cfg.Scatter {
		if cfg.URL, err = r.nodes.any(rand.New(rand.NewPCG(seed, 3))); err != nil {
			return nil, err
		}
	}
	if light {
		b.client = r.newLight(b, &cfg)
	} else if b.client, err = client.New(cfg); err != nil {
		return nil, err
	}
	return b, nil
}

// newLight makes a light player in place of a client.
func (r *run) newLight(b *bot, c *client.Config) *light {
	return &light{b: b, token: c.Token, url: c.URL, locate: c.Locate, glance: r.glances, every: 1,
		fidget: &fidget{rand: game.NewRand(c.Seed)}}
}

// leave makes everybody leave and waits a while for it.
func (r *run) leave() {
	r.stop()
	for _, b := range r.bots() {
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
	if r.crowd != nil { // the matches are the server's, and may have other players
		r.crowd.lobby.CloseIdleConnections()
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), cleanupWait)
	defer cancel()
	slots := make(chan struct{}, setupAtOnce)
	var wg sync.WaitGroup
	var failed atomic.Int64
	var firstErr error
	for id := range r.matches.Range {
		wg.Go(func() {
			slots <- struct{}{}
			defer func() { <-slots }()
			if err := r.deleteMatch(ctx, id.(string)); err != nil && failed.Add(1) == 1 {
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
