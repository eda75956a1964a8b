package progress

import (
	"fmt"
	"time"

	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
)

type storeStatus struct {
	Available      bool    `json:"available" doc:"the store answers and takes writes"`
	Schema         int     `json:"schema" doc:"version of the tables; 0 until the store has answered"`
	Problem        string  `json:"problem,omitempty" doc:"why it is not available"`
	Spooled        int     `json:"spooled" doc:"results and saves that wait for the store"`
	Oldest         float64 `json:"oldest_s" doc:"how long the oldest of them has waited"`
	RefusedSaves   uint64  `json:"refused_saves" doc:"saves that were deferred or rejected; the log says why"`
	RefusedEntries uint64  `json:"refused_entries" doc:"times that a player had to try again because no save was loaded"`
}

func (s *Service) getStatus(*admin.Call, struct{}) (storeStatus, error) {
	c := s.Saves.Counters()
	out := storeStatus{true, s.DB.Store.Schema(), "", c.Spooled, c.Oldest.Seconds(), c.RefusedSaves, c.RefusedEntries}
	if err := s.DB.Problem(); err != nil {
		out.Available, out.Problem = false, err.Error()
	}
	return out, nil
}

// Problems says what an operator should know about the store.
func (s *Service) Problems() (list []string) {
	if s == nil {
		return nil
	}
	err := s.DB.Problem()
	if err != nil {
		list = append(list, "the store is unavailable: "+err.Error())
	}
	if c := s.Saves.Counters(); c.Spooled > 0 && (err != nil || c.Oldest > time.Minute) {
		list = append(list, fmt.Sprintf("results and saves that wait for the store: %d, the oldest for %v",
			c.Spooled, c.Oldest.Round(time.Second)))
	}
	if s.eraseFailed.Load() {
		list = append(list, "the store's file may still have traces of deleted players; the log says why")
	}
	return append(list, s.DB.Incidents()...)
}

// Counters returns the store's metrics, or nil if there is no store.
func (s *Service) Counters() *vocab.StoreCounters {
	if s == nil {
		return nil
	}
	c := s.Saves.Counters()
	c.Available, c.Failed, c.FailedBatches = s.DB.Problem() == nil, s.DB.Failures(), s.DB.FailedBatches()
	c.Written, c.Repeated = c.Written+s.scored.Load(), c.Repeated+s.rescored.Load()
	c.Grants, c.OnDeleteFailed = s.Grants.Counters(), s.hookFailures.Load()
	c.OnResultFailed = s.resultFailures.Load()
	c.Schema, c.GuestsExpired = s.DB.Store.Schema(), s.expired.Load()
	return &c
}
