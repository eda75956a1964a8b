// Package seatbots runs the server's own bots: those to which a queue has given seats, and the filler bots of --bots
// and game.Def.Bots. All are ordinary clients.
//
// The bots of a match run on its owner. They connect when a person does, and disconnect without giving up their seats
// when the people or the match have gone. So they need no state of their own for a failover, a migration or a restart,
// and they keep no match running or awake. The one exception is the standing match; see Runner.Keep.
//
// The package is exported for nodes and local matches; a game has no use for it.
package seatbots

import (
	"context"
	"hash/crc32"
	"sync"
	"sync/atomic"
	"time"

	"github.com/overtime-server/overtime/bots"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/netcode/token"
)

const (
	checkGap   = 20 * time.Millisecond  // between two checks of a match, however often it changes
	checkEvery = 500 * time.Millisecond // while people are there, even if it does not change
	waitGone   = 2 * time.Second        // for which bots play on without people, as during a reload
	waitAway   = 30 * time.Second       // the same, while a queue's match holds a person's seat
	retryAfter = time.Second            // if a match turns a bot away; its client outlasts transient failures by itself
	maxRetry   = 30 * time.Second       // up to which that time doubles
	warnAfter  = 3                      // attempts
	tokenLife  = time.Hour
	skill      = 50
)

// Config configures a Runner.
type Config struct {
	Life context.Context // ends all bots
	Keys *token.Keyring
	Seat bots.Seat // how bots reach this node, and their log

	// Game is the name of the game whose matches may get fillers without game.Def.Bots, or "".
	Game string
	// AnyGame lets those of all games get them.
	AnyGame bool

	// Quota is called from many goroutines. It reports false while the match is arriving at the node or leaving it.
	Quota func(*loop.Info) (Quota, bool)
}

// A Runner runs the bots of one node's matches. It is safe for concurrent use.
type Runner struct {
	cfg      Config
	followed sync.Map                   // the *loop.Match for which follow runs, each with the channel that wakes it
	standing atomic.Pointer[loop.Match] // see Keep; nil: none on this node
}

// New returns a Runner without bots.
func New(cfg Config) *Runner { return &Runner{cfg: cfg} }

// Connecting tells the Runner that a player is about to connect to a match. It does not block.
func (r *Runner) Connecting(m *loop.Match) {
	i := m.Info()
	mayFill := r.cfg.AnyGame || i.Game == r.cfg.Game || m.Config().Game.Bots != nil || countFillers(i) > 0
	if len(i.Lineup) == 0 && mayFill || len(queueSeats(i.Lineup)) > 0 {
		r.attend(m)
	}
}

// attend has a match's bots checked now and from now on. It does not block.
func (r *Runner) attend(m *loop.Match) {
	stored, running := r.followed.LoadOrStore(m, make(chan struct{}, 1))
	wake := stored.(chan struct{})
	if !running {
		go r.follow(m, wake)
		return
	}
	select {
	case wake <- struct{}{}:
	default: // the last signal has not been taken yet
	}
}

// follow starts and stops a match's bots until it leaves the node. It does not wait for them, because a game's bot
// logic may hang.
func (r *Runner) follow(m *loop.Match, wake <-chan struct{}) {
	defer r.followed.Delete(m)
	ctx, cancel := context.WithCancel(r.cfg.Life)
	defer cancel()
	c := crew{cfg: &r.cfg, match: m, playing: map[string]context.CancelFunc{}}
	for {
		changed := m.Changed()
		var again <-chan time.Time
		if c.update(ctx, r.standing.Load() == m) {
			again = time.After(checkEvery)
		}
		select {
		case <-changed:
		case <-again:
		case <-wake:
		case <-m.Done():
			return
		case <-ctx.Done():
			return
		}
		select {
		case <-time.After(checkGap):
		case <-m.Done():
			return
		case <-ctx.Done():
			return
		}
	}
}

// crew is the bots of one match. Only follow's goroutine changes it.
type crew struct {
	cfg     *Config
	match   *loop.Match
	playing map[string]context.CancelFunc // by id
	visited time.Time                     // when a person was last there, or the match was the standing one
}

// update makes those bots play that the match needs now. It reports false if only a change of the match can alter that.
func (c *crew) update(ctx context.Context, standing bool) bool {
	i := c.match.Info()
	if !standing && !hasPerson(i) { // no bot comes first: the game might lock people out
		if alone := time.Since(c.visited); alone >= waitAway || alone >= waitGone && !awaitsPerson(i.Lineup) {
			c.assign(ctx, nil)
		}
		return len(c.playing) > 0
	}
	c.visited = time.Now()
	if len(i.Lineup) > 0 {
		c.assign(ctx, queueSeats(i.Lineup))
	} else if quota, known := c.cfg.Quota(i); known {
		wanted, surplus := fillerSeats(i, quota, c.match.Config().Game.SecretTeams)
		for _, id := range surplus {
			_ = c.match.Remove(id, "left") // or else at the next update
		}
		c.assign(ctx, wanted)
	}
	return true
}

// assign starts the wanted bots, and disconnects all others.
func (c *crew) assign(ctx context.Context, wanted seats) {
	for id, stop := range c.playing {
		if _, stays := wanted[id]; !stays {
			stop()
			delete(c.playing, id)
		}
	}
	for id, who := range wanted {
		if c.playing[id] == nil {
			life, stop := context.WithCancel(ctx)
			c.playing[id] = stop
			go c.watch(life, who)
		}
	}
}

// play plays one seat until ctx ends.
func (c *crew) play(ctx context.Context, who loop.Participant, def game.Def) {
	seat, m := c.cfg.Seat, c.match
	seat.Def, seat.Skill = def, skill
	seat.Keep = true
	seat.Seed = uint64(crc32.ChecksumIEEE([]byte(m.ID() + who.ID)))
	for attempt, wait := 1, retryAfter; ; attempt, wait = attempt+1, min(2*wait, maxRetry) {
		var err error
		seat.Token, err = c.cfg.Keys.SignPlayer(token.Player{
			Match: m.ID(), ID: who.ID, Name: who.Name, Team: who.Team, Bot: true, Expiry: time.Now().Add(tokenLife),
		})
		if err == nil {
			err = bots.PlayWithMap(ctx, seat, m.Static())
		}
		select {
		case <-ctx.Done():
			return
		case <-time.After(wait):
		}
		if attempt == warnAfter {
			seat.Log.Warn("a bot cannot take its seat", "match", m.ID(), "err", err)
		}
	}
}
