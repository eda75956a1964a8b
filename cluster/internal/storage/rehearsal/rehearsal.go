// Package rehearsal tries a version of a game on stored matches, saves and grants, and says what would fail or be lost.
// It runs the server's match loop on copies in memory, so it changes nothing and calls no service.
package rehearsal

import (
	"fmt"
	"slices"

	"github.com/overtime-server/overtime/cluster/internal/base/sandbox"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/matches/matchfile"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/game/structs"
)

// reviewer is what a rehearsal uses of the result of structs.Inspect.
type reviewer interface {
	Losses(stored []byte) []string
	EventLosses(event any) []string
	CommandNames() []string
	RollbackLosses(stored []byte) ([]string, error)
	SaveLosses(save []byte) (lines []string, checked bool, err error)
}

func (s *stage) reviewer() (r reviewer, ok bool) {
	s.core.Look(func(_ uint32, m game.Match) { r, ok = structs.Inspect(m) })
	return r, ok
}

// rehearseMatch loads and migrates a stored match, and runs it for some seconds. Then its players leave, a new one
// visits, and its next timers fire. Of a marker it checks only the version.
func rehearseMatch(f *matchfile.File, games host.Games) (o outcome) {
	name, version := f.Saver()
	def, missing := games.Find(name)
	back := def.OldestRollback() != 0 && def.OldestRollback() <= version
	if !f.HasState() || missing != nil {
		o.err = f.Check(games)
	} else {
		s := newStage(games, def)
		o = s.run(func() error {
			if err := s.load(f); err != nil {
				return err
			}
			s.review(f, back && version < def.Version)
			s.imminent = true
			s.play(playSeconds)
			s.imminent = false
			return s.aftermath()
		})
	}
	if o.err == nil && version != 0 && version < def.Version && !back {
		o.warn(fmt.Sprintf("version %d cannot take it back, unless its Def.Loads lists %d", version, def.Version))
	}
	return o
}

// run returns what f finds. After an error, the stage must not be used again: the game may still be running.
func (s *stage) run(f func() error) outcome {
	s.outcome = outcome{}
	if err := sandbox.Run(matchfile.LoadTime, f); err != nil {
		return outcome{err: err}
	}
	return s.outcome
}

// review compares a loaded match with the stored one. It finds what the server takes as meant, such as a removed field,
// and what is not due yet.
func (s *stage) review(f *matchfile.File, rollback bool) {
	r, ok := s.reviewer()
	for _, call := range s.core.Calls() {
		if event := eventOf(call); event != nil && ok {
			s.warn(r.EventLosses(event)...)
		} else {
			s.reviewOnRows(event)
		}
	}
	if !ok {
		return
	}
	stored := f.StoredState(s.def)
	s.warn(r.Losses(stored)...)
	if !rollback {
		return
	}
	lines, err := r.RollbackLosses(stored)
	if err != nil {
		s.warn(fmt.Sprintf("version %d cannot take it back: %v", f.Header.Version, err))
	}
	s.warn(lines...)
}

// eventOf returns what a game gets if a pending call fails, or nil. An arrival cannot fail.
func eventOf(call loop.Call) any {
	x, _ := loop.ParseTransfer(call.Request)
	switch {
	case call.Service == game.BoardService:
		return nil
	case call.Service != loop.TransferService:
		return game.Answer{Call: call.Call, Err: errNoService}
	case x.Stage == loop.StageArrive:
		return game.Arrival{Kind: x.Kind, Data: x.Data}
	case x.Stage == loop.StageSettle:
		return nil
	}
	return game.TransferResult{Transfer: game.Transfer{Kind: x.Kind, Data: x.Data}, Err: errNoService}
}

// reviewOnRows is reviewer.EventLosses for a game that has only its definition to go by.
func (s *stage) reviewOnRows(event any) {
	switch e := event.(type) {
	case game.Answer:
		if e.Service != game.GrantService && !slices.Contains(s.def.Services, e.Service) {
			s.warn("calls to the service " + e.Service + " are pending, and Def.Services lacks it")
		}
	case game.Arrival:
		if !slices.Contains(s.def.Arrivals, e.Kind) {
			s.warn("transfers of the kind " + e.Kind + " are arriving, and Def.Arrivals lacks it")
		}
	}
}
