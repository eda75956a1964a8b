package worlds

import (
	"errors"
	"net/http"

	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/storage/durable"
)

var errNotHung = errConflict(durable.ErrNotHung.Error())

type retryIn struct {
	ID string `path:"id" min:"1" max:"64" doc:"match id of the world"`
}

func (s *Service) retryRoute() admin.Route {
	return admin.Op("retryWorld", "POST /v1/worlds/{id}/retry", http.StatusNoContent,
		"Continue a world that was stopped because its game logic did not return", s.retry).
		Fails(vocab.ErrNotFound, vocab.ErrUnreachable, vocab.ErrBusy, errNotHung)
}

func (s *Service) retry(c *admin.Call, in retryIn) (admin.Nothing, error) {
	err := s.cfg.Durable.RetryWorld(c, in.ID)
	if errors.Is(err, durable.ErrNotHung) {
		err = errNotHung
	}
	return admin.Nothing{}, err
}
