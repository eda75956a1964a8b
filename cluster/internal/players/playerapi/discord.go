package playerapi

import (
	"errors"
	"net/http"
	"strings"

	"github.com/overtime-server/overtime/cluster/internal/base/httpapi"
	"github.com/overtime-server/overtime/cluster/internal/players/signin"
)

// checkInstance guards the match names PROVIDER:INSTANCE of each Discord provider. Only those who have signed in with
// Discord, and are connected to that instance of the Activity, get a seat there. The usual name, discord, is guarded
// also on a node that lacks the provider, as during the deploy that adds it.
func (a *API) checkInstance(r *http.Request, account string, v *Visit) error {
	provider, instance, hasPrefix := strings.Cut(v.MatchName, ":")
	app := a.cfg.Settings().activities[provider]
	switch {
	case !hasPrefix || app == nil && provider != "discord":
		return nil
	case app == nil:
		return httpapi.NewProblem(http.StatusForbidden, "refused", "this server has no Discord provider named discord")
	case !v.Account:
		return httpapi.NewProblem(http.StatusForbidden, "account-required", "sign in with Discord to enter this match")
	}
	err := a.askDiscord(r, func() error { return app.CheckInstance(r.Context(), instance, account) })
	if err == nil || isProblem(err) {
		return err
	}
	if errors.Is(err, signin.ErrUnavailable) {
		return a.providerUnavailable(provider, err)
	}
	a.log.Info("seat in a Discord instance refused", "player", account, "err", err)
	return httpapi.NewProblem(http.StatusForbidden, "refused", "join this Activity in Discord first")
}

// askDiscord counts a check that fails as a wrong code, so that nobody can use up Discord's rate limit for all others.
// Beyond that limit, it returns the problem without calling check.
func (a *API) askDiscord(r *http.Request, check func() error) error {
	refund, err := a.limits.guess(a.caller(r), "")
	if err != nil {
		return err
	}
	if err = check(); err == nil || errors.Is(err, signin.ErrUnavailable) {
		refund()
	}
	return err
}

func isProblem(err error) bool {
	_, ok := errors.AsType[*httpapi.Problem](err)
	return ok
}
