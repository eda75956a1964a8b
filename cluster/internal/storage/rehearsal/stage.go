package rehearsal

import (
	"cmp"
	"errors"
	"fmt"
	"log/slog"
	"math"
	"slices"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/sandbox"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/matches/matchfile"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/loop"
)

const (
	playSeconds = 3
	// maxDeadlines is how often a match without players skips ahead to its next timer. Then it sleeps for longSleep.
	maxDeadlines = 20
	longSleep    = 53 * game.Week
	// settleTicks bounds the ticks in which a match gets the answers that it waits for.
	settleTicks = 10
)

var errNoService = fmt.Errorf("%w: a rehearsal reaches no service and no other match", game.ErrCallRefused)

// stage takes the place of the node around a match, which runs as on a server. Requests to the match are made right
// before a tick, so its inbox has room for them.
type stage struct {
	outcome
	games host.Games
	def   game.Def
	core  *loop.Core
	match loop.Manual

	failed    bool   // the match has
	imminent  bool   // these ticks follow the deploy at once
	uninvited bool   // the door has refused the last visitor, who came in nevertheless
	lease     uint64 // the last one given
	grants    uint64 // delivered
}

// newStage returns a stage without a match.
func newStage(games host.Games, def game.Def) *stage {
	s := &stage{games: games, def: def.WithDefaults(), lease: math.MaxInt64 / 2}
	if def.Door != nil {
		s.def.Door = func(m game.Match, v game.Visitor) error { // a private world must be tried too
			s.uninvited = def.Door(m, v) != nil
			return nil
		}
	}
	return s
}

// load loads and migrates the match in f, or makes a new one if f is nil.
func (s *stage) load(f *matchfile.File) (err error) {
	d := &s.def
	if f != nil {
		s.core, err = f.Rebuild(host.Games{*d}, nil)
	} else {
		s.core, err = loop.NewCore(*d, journal.Header{
			Match: "rehearsal", Game: d.Name, Version: d.Version, Seed: 1, Hz: d.Hz, Every: d.Every, Seats: d.Seats,
			SeatHold: uint32(d.Hz), Store: true, Outbox: true, LargeSaves: d.LargeSaves,
			Format: journal.Latest(),
		})
	}
	if err != nil {
		return err
	}
	s.collect()
	return s.wake(0)
}

// wake continues the match, at a date if that is in the future.
func (s *stage) wake(date game.Time) (err error) {
	head, ahead := s.core.Header(), max(0, time.Until(time.UnixMilli(int64(max(date, s.core.Now())))))
	s.match, err = loop.ContinueManually(loop.Config{
		ID: head.Match, Epoch: head.Epoch, Game: s.def, Empty: -1, Dispatch: func() {}, Owner: 1,
		Now: func() time.Time { return time.Now().Add(ahead) }, Log: slog.New(errorLog{s}),
	}, s.core)
	if err == nil {
		_ = s.match.Pause(false)
	}
	return err
}

func (s *stage) over() bool { return s.failed || s.core.Over() }

// tick runs one tick, unless the match is over. The node has stored and answered all that the match has asked for.
func (s *stage) tick() {
	if s.over() {
		return
	}
	_, _ = s.match.Stored(s.core.Tick()), s.match.Spooled(s.core.Tick())
	for _, call := range s.core.Calls() {
		s.answer(call)
	}
	known := len(s.warnings)
	if why := cmp.Or(s.match.Step(), s.match.FailedStep()); why != "" {
		s.failed, s.warnings = true, s.warnings[:known]
		s.fail(errors.New(why))
	}
	s.collect()
}

// answer accepts what is for the store, lets arriving players in, and refuses any other call.
func (s *stage) answer(call loop.Call) {
	x, _ := loop.ParseTransfer(call.Request)
	switch {
	case call.Service == game.GrantService, call.Service == game.BoardService:
		_ = s.match.Resolve(call.Number, nil, nil)
	case call.Service == loop.TransferService && x.Stage == loop.StageArrive:
		var players []journal.Join
		for _, p := range x.Players {
			players = append(players, s.withSave(p.Join(), ""))
		}
		_, _ = s.match.Arrive(call.Number, players)
	default:
		_ = s.match.Resolve(call.Number, nil, errNoService)
	}
}

func (s *stage) withSave(who journal.Join, save string) journal.Join {
	if head := s.core.Header(); s.def.Saves && head.HasStore() {
		s.lease++
		who.Save, who.Lease = save, s.lease
	}
	return who
}

// play runs ticks without input, at least up to a state frame.
func (s *stage) play(seconds int) {
	for range max(s.core.Header().Every, seconds*s.core.Header().Hz) {
		s.tick()
	}
}

// leave removes all players, and those who arrive meanwhile.
func (s *stage) leave() {
	for i := 0; i == 0 || i < settleTicks && len(s.core.Players()) > 0; i++ {
		for _, p := range s.core.Players() {
			_ = s.match.Remove(p.ID, "left")
		}
		s.tick()
	}
}

// enter lets a player with a save in through the door, and reports whether the match has given them a seat.
func (s *stage) enter(who journal.Join, save string) bool {
	next := s.core.NextPlayer()
	if err := s.match.Attach(who.ID, loop.Attach{Who: s.withSave(who, save)}); err != nil {
		s.fail(fmt.Errorf("the player cannot enter: their save is too large: %w", err))
	}
	s.play(0)
	s.entered = s.core.NextPlayer() != next
	return s.entered
}

// deliver offers a grant to the player who has entered last. The game may decline it.
func (s *stage) deliver(g game.Grant) {
	s.grants++
	_, _ = s.match.Grant(s.lease, s.grants, g)
	s.tick()
}

// aftermath tries what happens to a match sooner or later: its players leave, one visits, and its timers fire.
func (s *stage) aftermath() error {
	players := s.core.Players()
	s.leave()
	if s.core.Header().World {
		visitor := journal.Join{ID: "rehearsal", Name: "Rehearsal"}
		if i := slices.IndexFunc(players, func(p game.Player) bool { return !p.Bot && !p.Spectator }); i >= 0 {
			visitor.Claims = players[i].Claims
		}
		s.enter(visitor, "")
		s.leave()
	}
	for i := 0; i <= maxDeadlines && !s.over(); i++ {
		for k := 0; k < settleTicks && s.core.IdleUntil() == 0; k++ {
			s.tick()
		}
		if idle := s.core.IdleUntil(); idle == math.MaxUint32 || idle == 0 && s.nextDate() == 0 {
			break
		}
		s.core.Sleep(math.MaxUint32)
		date := s.nextDate()
		if i == maxDeadlines && date != 0 {
			date += longSleep
		}
		if err := s.wake(date + game.Second); err != nil {
			return err
		}
		s.tick()
	}
	return nil
}

// nextDate returns the game's next date, or 0.
func (s *stage) nextDate() (date game.Time) {
	s.core.Look(func(_ uint32, m game.Match) {
		if w, ok := sandbox.Own(m).(game.DateSleeper); ok && s.def.Clock {
			date = w.NextDate()
		}
	})
	return date
}
