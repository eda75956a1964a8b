// Package seatbots plays the seats that a queue has given to bots. They are the same clients as those of --bots, but
// follow a match's lineup instead of asking for quickplay.
//
// The bots of a match run on its owner. They connect when a person does, and disconnect without giving up their seats
// when the people or the match have gone. So they need no state of their own for a failover, a migration or a restart,
// and they keep no match running or awake.
package seatbots

import (
	"context"
	"hash/crc32"
	"slices"
	"sync"
	"time"

	"github.com/overtime-server/overtime/bots"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/netcode/token"
)

const (
	arrivalEvery = 20 * time.Millisecond // in place of checkEvery, until the first person is in
	checkEvery   = 500 * time.Millisecond
	waitAway     = 30 * time.Second // for which bots play on while all people are disconnected
	retryAfter   = time.Second
	attempts     = 3 // of a bot that the match turns away; its client outlasts transient failures by itself
	tokenLife    = time.Hour
	skill        = 50
)

// Config configures a Runner.
type Config struct {
	Life context.Context // ends all bots
	Keys *token.Keyring
	Seat bots.Seat // how bots reach this node, and their log
}

// A Runner runs the bots of one node's matches. It is safe for concurrent use.
type Runner struct {
	cfg Config

	mu      sync.Mutex
	visited map[*loop.Match]time.Time // when a person was last there, for the matches whose bots run
}

// New returns a Runner without bots.
func New(cfg Config) *Runner { return &Runner{cfg: cfg, visited: map[*loop.Match]time.Time{}} }

// Connecting starts the bots of a match unless they are running, if id is not one of them. It does not block.
func (r *Runner) Connecting(m *loop.Match, id string) {
	var seats []game.Entry
	for _, e := range m.Info().Lineup {
		if loop.IsStandIn(e.ID) {
			seats = append(seats, e)
		}
	}
	if loop.IsStandIn(id) || len(seats) == 0 {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if _, running := r.visited[m]; !running {
		go r.run(m, seats)
	}
	r.visited[m] = time.Now()
}

// run keeps a match's bots playing for as long as they are wanted. It does not wait for them, because a game's bot
// logic may hang.
func (r *Runner) run(m *loop.Match, seats []game.Entry) {
	ctx, cancel := context.WithCancel(r.cfg.Life)
	defer cancel()
	check := time.NewTicker(arrivalEvery)
	defer check.Stop()
	for {
		var lineup game.Lineup // stays empty if the match or the node has gone
		select {
		case <-check.C:
			lineup = m.Info().Lineup
		case <-m.Done():
		case <-ctx.Done():
		}
		if !r.wanted(m, lineup) {
			return
		}
		if len(seats) > 0 && slices.ContainsFunc(lineup, isPlayingPerson) { // not sooner: the game might lock them out
			for _, e := range seats {
				go r.play(ctx, m, e)
			}
			seats = nil
			check.Reset(checkEvery)
		}
	}
}

func isPlayingPerson(e game.Entry) bool {
	return e.Status == game.StatusPlaying && !loop.IsStandIn(e.ID)
}

// wanted reports whether a match's bots have somebody to play with, and otherwise forgets the match.
func (r *Runner) wanted(m *loop.Match, lineup game.Lineup) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	var patience time.Duration
	for _, e := range lineup {
		switch {
		case loop.IsStandIn(e.ID):
		case e.Status == game.StatusPlaying:
			r.visited[m] = time.Now()
			return true
		case e.Status == game.StatusAway, e.Status == game.StatusExpected:
			patience = waitAway
		default: // a latecomer may be connecting right now
			patience = max(patience, 4*checkEvery)
		}
	}
	if time.Since(r.visited[m]) < patience {
		return true
	}
	delete(r.visited, m)
	return false
}

// play plays one seat until ctx ends, or the game or an operator takes the seat away.
func (r *Runner) play(ctx context.Context, m *loop.Match, e game.Entry) {
	seat := r.cfg.Seat
	seat.Def, seat.Skill, seat.Keep = m.Config().Game, skill, true
	seat.Seed = uint64(crc32.ChecksumIEEE([]byte(m.ID() + e.ID)))
	for attempt := 1; mayPlay(m.Info().Lineup.Find(e.ID)); attempt++ {
		var err error
		seat.Token, err = r.cfg.Keys.SignPlayer(token.Player{
			Match: m.ID(), ID: e.ID, Name: e.Name, Team: e.Team, Bot: true, Expiry: time.Now().Add(tokenLife),
		})
		if err == nil {
			err = bots.Play(ctx, seat)
		}
		select {
		case <-ctx.Done():
			return
		case <-time.After(retryAfter):
		}
		if attempt == attempts {
			seat.Log.Warn("a bot cannot take its seat", "match", m.ID(), "err", err)
			return
		}
	}
}

func mayPlay(e game.Entry) bool {
	return e.Seated() || e.Status == game.StatusExpected || e.Status == game.StatusAbsent
}
