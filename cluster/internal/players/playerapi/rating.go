package playerapi

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/httpapi"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/cluster/internal/players/lobby/controller"
	"github.com/overtime-server/overtime/cluster/internal/storage/store"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/loop"
)

// maxRatingWait bounds a long poll for a rating.
const maxRatingWait = 30 * time.Second

// storedWithin is how long after the end of a match its ratings may take to reach the store.
const storedWithin = 10 * time.Second

type ratingQuery struct {
	Match string `path:"match"`
	Wait  string `query:"wait" doc:"how long to wait while it is pending, such as 5s; at most 30s"`
}

type ratingChange struct {
	Queue  string `json:"queue,omitempty"`
	State  string `json:"state" enum:"rated,unrated,pending"`
	Round  uint32 `json:"round,omitempty" doc:"the last round that this includes"`
	Before *int   `json:"before,omitempty" doc:"the rating before the first rated round"`
	After  *int   `json:"after,omitempty" doc:"and after the last one"`
	Reason string `json:"reason,omitempty" doc:"why it is unrated, or why a loss has cost nothing, as a code"`
	Text   string `json:"text,omitempty" doc:"the same for the player"`
}

var unratedReasons = map[store.Reason][2]string{
	store.UnratedQueue: {"unrated_queue", "matches of this kind are not rated"},
	store.NoScores:     {"no_scores", "nobody had a score"},
	store.WithBots:     {"bots", "matches with bots are not rated"},
	store.NoShow:       {"no_show", "a player never came"},
	store.CalledOff:    {"called_off", "the match was called off"},
	store.NotPlayed:    {"not_played", "the match was not played to a result"},
	store.NoOpponent:   {"no_opponent", "there was no opponent"},
	store.UnevenTeams:  {"uneven_teams", "the teams were incomplete"},
	store.Replacement:  {"replacement", "you joined a match that had already begun"},
	store.SameParty:    {"same_party", "you played against your own party"},
	store.Spared:       {"teammate_left", "you lose no rating, because a teammate has left"},
	store.Annulled:     {"annulled", "the match was annulled"},
	store.Update:       {"update", "an update of the game interrupted the match"},
}

// matchStage is what a player's rating waits for.
type matchStage struct {
	Queue    string `json:"queue"`
	Finished uint32 `json:"finished"` // rounds
	Open     bool   `json:"open"`     // further ones may reach the store for this player
}

type stageRequest struct {
	Match  string `json:"match"`
	Player string `json:"player"`
}

func (a *API) handleStage(_ context.Context, _ string, in stageRequest) (s matchStage, err error) {
	m, err := a.host.Match(in.Match)
	if err != nil {
		return s, err
	}
	if s.Queue, s.Finished = m.Labels[controller.QueueLabel], m.Round; m.State != loop.Ended.String() {
		s.Finished--
	}
	s.Open = m.Ended.IsZero() || time.Since(m.Ended) < storedWithin || a.cfg.Progress.Spooling()
	if running := a.host.Get(in.Match); running != nil && running.Info().Lineup != nil {
		ids := a.cfg.Players.IDs(in.Player)
		s.Open = slices.ContainsFunc(running.Info().Lineup, func(e game.Entry) bool {
			return !e.Bot && slices.Contains(ids, e.ID)
		})
	}
	return s, nil
}

// rating answers GET /v1/me/ratings/{match}.
func (a *API) rating(r *http.Request, in ratingQuery) (out ratingChange, err error) {
	var wait time.Duration
	if in.Wait != "" {
		if wait, err = time.ParseDuration(in.Wait); err != nil || wait < 0 {
			return out, httpapi.Invalid("wait must be a duration such as 5s")
		}
	}
	player, err := a.anyPlayer(r)
	if err != nil {
		return out, err
	}
	if a.cfg.Progress == nil {
		return out, errNoStore
	}
	ctx, end := r.Context(), time.Now().Add(min(wait, maxRatingWait))
	for pause := 100 * time.Millisecond; ; pause = min(2*pause, 2*time.Second) {
		out, err = a.findRating(ctx, in.Match, player)
		if err != nil || out.State != "pending" || time.Until(end) <= 0 {
			return out, err
		}
		select {
		case <-time.After(min(pause, time.Until(end))):
		case <-ctx.Done():
			return out, nil
		}
	}
}

func (a *API) findRating(ctx context.Context, match, player string) (ratingChange, error) {
	var stage matchStage
	owner, unknown := a.router.Owner(ctx, match)
	if owner == "" {
		owner = a.peers.ID()
	}
	if unknown == nil {
		stage, unknown = peers.Call(ctx, a.peers, owner, matchStageMethod, stageRequest{match, player})
	}
	changes, err := a.cfg.Progress.RatingChanges(ctx, match, player)
	switch {
	case err != nil:
		return ratingChange{}, err
	case errors.Is(unknown, vocab.ErrNotFound) && len(changes) == 0:
		return ratingChange{}, unknown
	case unknown == nil && stage.Queue == "" && len(changes) == 0:
		changes, stage.Open = []store.RatingChange{{Reason: store.UnratedQueue}}, false
	case unknown != nil: // it is changing its node, or is known no more
		rec, ok := a.router.Record(match)
		stage = matchStage{Open: ok && rec.Live()}
	}
	return summarize(stage, changes), nil
}

// summarize adds up what the rounds of a match have done to a rating.
func summarize(stage matchStage, changes []store.RatingChange) ratingChange {
	out, why := ratingChange{Queue: stage.Queue, State: "unrated"}, store.NotPlayed
	for _, x := range changes {
		if out.Round = x.Round; x.Reason == store.Rated || x.Reason == store.Spared {
			if out.State, out.After = "rated", new(x.After); out.Before == nil {
				out.Before = new(x.Before)
			}
			out.Reason, out.Text = unratedReasons[x.Reason][0], unratedReasons[x.Reason][1]
		} else if x.Reason != store.NotPlayed {
			why = x.Reason
		}
	}
	if stage.Open && out.Round < max(1, stage.Finished) {
		return ratingChange{Queue: stage.Queue, State: "pending"}
	}
	if len(changes) == 0 {
		out.Reason, out.Text = "no_record", "no change of your rating is on record for this match"
	} else if out.After == nil {
		out.Reason, out.Text = unratedReasons[why][0], unratedReasons[why][1]
	}
	return out
}
