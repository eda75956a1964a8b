package playerapi

import (
	"context"
	"net/http"
	"strings"

	"github.com/overtime-server/overtime/cluster/internal/httpapi"
)

// checkInstance guards the match names PROVIDER:INSTANCE of each Discord provider. Only those who have signed in with
// Discord, and are connected to that instance of the Activity, get a seat there.
func (a *API) checkInstance(ctx context.Context, v *Visit) error {
	for provider, app := range a.cfg.Settings().activities {
		instance, guarded := strings.CutPrefix(v.MatchName, provider+":")
		if !guarded {
			continue
		}
		if !v.Account {
			return httpapi.NewProblem(http.StatusForbidden, "account-required",
				"sign in with Discord to enter this match")
		}
		present, err := app.InInstance(ctx, instance, v.Player.ID)
		if err != nil {
			return a.providerUnavailable(provider, err)
		}
		if !present {
			return httpapi.NewProblem(http.StatusForbidden, "refused", "join this Activity in Discord first")
		}
	}
	return nil
}
