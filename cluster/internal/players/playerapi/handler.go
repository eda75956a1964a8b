package playerapi

import (
	"context"
	"errors"
	"net/http"

	"github.com/overtime-server/overtime/cluster/internal/base/httpapi"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
)

// guarded puts the checks of the player API in front of the game's own handler: allowed origins, the rate limit and the
// guest token. GET and HEAD are exempt from the first two, because the handler may serve a whole website.
func (a *API) guarded(handler http.Handler) http.Handler {
	checked := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !readOnly(r) {
			if refusal := a.limits.request(a.caller(r), r); refusal != nil {
				refusal.Write(w)
				return
			}
		}
		// Clients replace their guest on 401 only, and a handler would report the error of Place in its own way.
		if _, _, err := a.bearerGuest(r); err != nil {
			errUnauthorized.Write(w)
			return
		}
		handler.ServeHTTP(w, r)
	})
	cors := a.cfg.Origins.CORS(checked)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		// A navigation from another site, such as the form post of a sign-in provider, is not subject to CORS.
		if !a.cfg.Origins.Allowed(r) && (readOnly(r) || r.Header.Get("Sec-Fetch-Mode") == "navigate") {
			w.Header().Add("Vary", "Origin")
			checked.ServeHTTP(w, r)
			return
		}
		cors.ServeHTTP(w, r)
	})
}

func readOnly(r *http.Request) bool { return r.Method == http.MethodGet || r.Method == http.MethodHead }

// Caller is cluster.Caller.
type Caller struct {
	ID, Name string
	Account  bool
	StableID string
}

// Who is cluster.Node.Who.
func (a *API) Who(r *http.Request) (Caller, error) {
	g, err := a.known(r, "")
	if err == nil {
		err = a.checkBan(g.ID)
	}
	if err != nil {
		return Caller{}, err
	}
	who, err := a.cfg.Players.Identify(r.Context(), "", a.cfg.Players.Owner(g.ID))
	if err != nil {
		return Caller{}, err
	}
	a.cfg.Progress.Introduce(r.Context(), g.ID)
	return Caller{who.ID, g.Name, a.isAccount(g.ID), who.Stable}, nil
}

// ErrSaveHeld is what a player is told of a cluster.SaveHeldError.
var ErrSaveHeld = httpapi.NewProblem(http.StatusConflict, "save-held", "this is not possible during a match")

// ErrNoSave is what a player is told of cluster.ErrNoSave.
var ErrNoSave = httpapi.NewProblem(http.StatusConflict, "no-save", "this is not possible before your first match")

// Fail is cluster.Node.Fail.
func (a *API) Fail(w http.ResponseWriter, err error) {
	if refusal, ok := errors.AsType[Refusal](err); ok {
		err = httpapi.NewProblem(http.StatusForbidden, "refused", string(refusal))
	} else if errors.Is(err, ErrGuestToken) {
		err = errUnauthorized
	} else if errors.Is(err, context.Canceled) || errors.Is(err, context.DeadlineExceeded) {
		err = peers.Unavailable("the request timed out")
	}
	a.fail(w, err)
}
