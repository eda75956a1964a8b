package progress

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/storage/progress/database"
	"github.com/overtime-server/overtime/cluster/internal/storage/store"
)

// A round whose hook fails or is slow leaves its match all the same, so that it holds up no save and no other round.
// The store keeps its Report, and any node makes the next attempt. The store applies only one result of a round.

const (
	retryFor      = 24 * time.Hour // after which the writes of a failed attempt count
	maxRetryPause = 10 * time.Minute
	firstWait     = 2 * time.Second // that a match waits for the hook
	attemptTime   = time.Minute     // for which a round is left to an attempt that has not returned

	// maxAttempts bounds the calls of the hook that run at once on a node. Beyond it, rounds wait in the store.
	maxAttempts = 64
)

var errHookExited = errors.New("it has ended its goroutine")

// attempt is the outcome of Config.Writes.
type attempt struct {
	store.Result
	err error
}

// startAttempt calls Config.Writes and then done on a new goroutine. It reports false if too many are running, or
// one for that round.
func (s *Service) startAttempt(r *Report, done func(attempt)) bool {
	if !s.attempts.begin(r) {
		return false
	}
	go func() { // ends with the game's hook, for which a stop does not wait
		a := attempt{store.Result{Match: r.Match, Round: r.Round}, errHookExited}
		defer func() {
			if a.err != nil {
				s.resultFailures.Add(1)
			}
			done(a)
			s.attempts.end(r)
		}()
		a.Result, a.err = s.cfg.Writes(r)
	}()
	return true
}

// firstAttempt returns what a round writes. That has a Retry unless the hook has succeeded in time.
func (s *Service) firstAttempt(r *Report) store.Result {
	if !s.cfg.OnResult {
		result, _ := s.cfg.Writes(r) // only the hook can fail
		return result
	}
	inTime, late := make(chan attempt), make(chan struct{})
	defer close(late)
	postponed := store.Result{Match: r.Match, Round: r.Round}
	started := s.startAttempt(r, func(a attempt) {
		select {
		case inTime <- a:
		case <-late:
			s.conclude(r, a)
		}
	})
	if !started {
		postponed.Retry = retryOf(r, database.RetryEvery)
		return postponed
	}
	select {
	case a := <-inTime:
		if a.err != nil {
			s.noteFailure(r, a.err)
			a.Retry = retryOf(r, database.RetryEvery)
		}
		return a.Result
	case <-time.After(firstWait):
		postponed.Retry = retryOf(r, attemptTime)
		return postponed
	}
}

func retryOf(r *Report, after time.Duration) *store.Retry {
	report, _ := json.Marshal(r) // plain data
	return &store.Retry{Report: report, After: after}
}

func (s *Service) noteFailure(r *Report, err error) {
	s.DB.Note(database.RoundFailed, "OnResult has failed, and will be tried again",
		fmt.Errorf("round %d of match %s: %w", r.Round, r.Match, err))
}

// conclude follows an attempt at a round that the store keeps. If that fails, the round is due again after attemptTime.
func (s *Service) conclude(r *Report, a attempt) {
	ctx, age := s.cfg.Peers.Life(), time.Since(r.Ended)
	if a.err != nil && age < retryFor {
		s.noteFailure(r, a.err)
		_ = s.DB.Write(ctx, func(ctx context.Context) error {
			pause := min(max(age, database.RetryEvery), maxRetryPause)
			return s.DB.Store.PostponeFailedRound(ctx, store.FailedRound{Match: r.Match, Round: r.Round}, pause)
		})
		return
	}
	if a.err != nil {
		s.cfg.Log.Error("OnResult has failed for a day: only its writes so far count", "match", r.Match,
			"round", r.Round, "err", a.err)
	}
	_ = s.Saves.Apply(ctx, &a.Result)
}

// giveUpOverdue ends the rounds whose hook still hangs after retryFor. They write nothing, and make room for others.
func (s *Service) giveUpOverdue(ctx context.Context) {
	for _, r := range s.attempts.overdue() {
		s.resultFailures.Add(1)
		s.cfg.Log.Error("OnResult has not returned within a day: the round does not count", "match", r.Match,
			"round", r.Round)
		_ = s.Saves.Apply(ctx, &store.Result{Match: r.Match, Round: r.Round}) // or else it gets one more attempt
		s.attempts.end(r)
	}
}

// retryRounds starts attempts at the rounds that are due. It leaves half of maxAttempts to new rounds.
func (s *Service) retryRounds(ctx context.Context) {
	s.giveUpOverdue(ctx)
	room := maxAttempts/2 - s.attempts.count()
	if room <= 0 {
		return
	}
	var due []store.FailedRound
	_ = s.DB.Read(ctx, func(ctx context.Context) (err error) { // it reports outages itself
		due, err = s.DB.Store.TakeFailedRounds(ctx, room, attemptTime)
		return err
	})
	for _, x := range due {
		r := new(Report)
		if err := json.Unmarshal(x.Report, r); err != nil {
			s.cfg.Log.Error("damaged report of a round skipped", "match", x.Match, "round", x.Round, "err", err)
			_ = s.Saves.Apply(ctx, &store.Result{Match: x.Match, Round: x.Round}) // or else the next time
			continue
		}
		s.startAttempt(r, func(a attempt) { s.conclude(r, a) }) // or else after attemptTime
	}
}
