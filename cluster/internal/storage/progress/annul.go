package progress

import (
	"cmp"
	"context"
	"net/http"
	"time"

	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/cluster/internal/base/httpapi"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/storage/store"
)

var errNotBanned = httpapi.NewProblem(http.StatusConflict, "not-banned",
	"the player is not banned: ban them first, or annul single matches")

func (s *Service) annulRoutes() []admin.Route {
	return []admin.Route{
		admin.Op("annulMatch", "POST /v1/matches/{id}/annul", http.StatusOK,
			"Undo what a match has done to ratings", s.annulMatch).Fails(vocab.ErrNotFound),
		admin.Op("annulPlayer", "POST /v1/players/{id}/annul", http.StatusOK,
			"Refund the rating that a banned player's opponents have lost", s.annulPlayer).
			Fails(errNotBanned),
	}
}

type refund struct {
	Match  string `json:"match_id"`
	Player string `json:"player_id"`
	Queue  string `json:"queue"`
	Change int    `json:"change" doc:"added to their rating"`
}

type refundList struct {
	Refunds []refund `json:"refunds" doc:"made by this request; a repeated one makes none"`
}

type annulMatchIn struct {
	ID     string `path:"id" min:"1" max:"64" pattern:"^[!-~]+$" doc:"match id"`
	Reason string `header:"Overtime-Reason" need:"yes" min:"1" doc:"why, for the log; may be percent-encoded"`
}

func (s *Service) annulMatch(c *admin.Call, in annulMatchIn) (refundList, error) {
	rated := false
	err := s.DB.Read(c, func(ctx context.Context) (err error) {
		rated, err = s.DB.Store.IsRated(ctx, in.ID)
		return err
	})
	if _, known := s.router.Record(in.ID); err == nil && !rated && !known && !s.router.Sleeps(c, in.ID) {
		err = vocab.ErrNotFound
	}
	if err != nil {
		return refundList{}, err
	}
	out, err := s.annul(c, []string{in.ID}, nil)
	if err != nil {
		return out, err
	}
	return out, s.cfg.Pardon(c, in.ID, nil)
}

type annulSpec struct {
	Days int `json:"days" min:"0" max:"14" doc:"how far to go back; 0: 14"`
}

type annulPlayerIn struct {
	ID     string    `path:"id" min:"1" max:"64" pattern:"^[!-~]+$" doc:"player id"`
	Reason string    `header:"Overtime-Reason" need:"yes" min:"1" doc:"why, for the log; may be percent-encoded"`
	Body   annulSpec `body:"optional"`
}

func (s *Service) annulPlayer(c *admin.Call, in annulPlayerIn) (refundList, error) {
	if err := s.players.Load(c, in.ID); err != nil {
		return refundList{}, err
	}
	if _, banned := s.ban(in.ID); !banned {
		return refundList{}, errNotBanned
	}
	within := cmp.Or(time.Duration(in.Body.Days)*24*time.Hour, store.AnnulWithin)
	matches, err := s.ratedMatches(c, in.ID, within)
	if err != nil {
		return refundList{}, err
	}
	out, err := s.annul(c, matches, s.players.Related(in.ID))
	if err != nil {
		return out, err
	}
	return out, s.pardonVictims(c, matches)
}

// annulRunning is annulInterrupted for the running matches in which a player has been rated, even if they have left.
func (s *Service) annulRunning(ctx context.Context, player string) error {
	matches, err := s.ratedMatches(ctx, player, store.AnnulWithin)
	var running []string
	for _, id := range matches {
		if r, known := s.router.Record(id); known && r.Live() {
			running = append(running, id)
		}
	}
	if err != nil {
		return err
	}
	return s.annulInterrupted(ctx, running, player)
}

// annulInterrupted refunds the victims of a player who is banned in the middle of some matches, also for later rounds.
func (s *Service) annulInterrupted(ctx context.Context, matches []string, player string) error {
	if _, err := s.annul(ctx, matches, s.players.Related(player)); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	_ = s.pardonVictims(ctx, matches) // a ban must not depend on the lobby; annulPlayer does it again
	return nil
}

// pardonVictims ends the waits for leaving of those whose losses in some matches have been refunded. It asks the store
// who they are, so that a repeated request does what a failed one has left.
func (s *Service) pardonVictims(ctx context.Context, matches []string) error {
	for _, match := range matches {
		var victims []string
		err := s.DB.Read(ctx, func(ctx context.Context) (err error) {
			victims, err = s.DB.Store.Refunded(ctx, match)
			return err
		})
		if err == nil && len(victims) > 0 {
			err = s.cfg.Pardon(ctx, match, victims)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (s *Service) ratedMatches(ctx context.Context, player string, within time.Duration) (ids []string, err error) {
	err = s.DB.Write(ctx, func(ctx context.Context) (err error) {
		ids, err = s.DB.Store.RatedMatches(ctx, s.players.Related(player), time.Now().Add(-within))
		return err
	})
	return ids, err
}

// annul takes one transaction for each match. After an error, calling it again does the rest.
func (s *Service) annul(ctx context.Context, matches, cheater []string) (refundList, error) {
	out := refundList{[]refund{}}
	defer s.pages.clear()
	for _, match := range matches {
		var made []store.Refund
		err := s.DB.Write(ctx, func(ctx context.Context) (err error) {
			made, err = s.DB.Store.Annul(ctx, match, cheater)
			return err
		})
		if err != nil {
			return out, err
		}
		for _, x := range made {
			out.Refunds = append(out.Refunds, refund(x))
		}
		if len(made) > 0 {
			s.cfg.Log.Info("match annulled", "match", match, "refunds", len(made))
		}
	}
	return out, nil
}
