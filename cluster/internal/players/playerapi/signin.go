package playerapi

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/httpapi"
	"github.com/overtime-server/overtime/cluster/internal/players/signin"
	"github.com/overtime-server/overtime/cluster/internal/storage/progress"
	"github.com/overtime-server/overtime/cluster/internal/storage/store"
	"github.com/overtime-server/overtime/netcode/token"
)

// accountLife is how long a player stays signed in after their last visit.
const accountLife = 30 * 24 * time.Hour

type signInRequest struct {
	Provider string `json:"provider" need:"yes"`
	Token    string `json:"token" need:"yes" doc:"an ID token, a Steam ticket in hexadecimal, or a Discord code"`
	Nonce    string `json:"nonce,omitempty" doc:"the ID token's nonce claim must be its SHA-256, or equal to it"`
	Name     string `json:"name,omitempty" doc:"display name; default: the stored one, the provider's or the guest's"`
}

type account struct {
	Player string `json:"player_id"`
	Name   string `json:"name"`
	Token  string `json:"token" doc:"the bearer token for all other calls"`
	Kept   bool   `json:"kept" doc:"whether the calling guest and their progress now belong to the account"`

	StableID    string `json:"stable_id,omitempty" doc:"the same as player_id, except for an account of an earlier release"`
	AccessToken string `json:"access_token,omitempty" doc:"Discord's, for the authenticate command of its SDK"`

	GuestOnly []string `json:"guest_only,omitempty" doc:"games in which the account does not get the guest's seats"`
}

// isAccount reports whether a bearer token came from signing in. A backend may sign guests with any id, so the form of
// an id counts only once there are providers.
func (a *API) isAccount(player string) bool {
	return signin.IsAccount(player) && len(a.cfg.Settings().Providers) > 0
}

func (a *API) signIn(r *http.Request, in signInRequest) (out account, err error) {
	verify := a.cfg.Settings().Providers[in.Provider]
	if verify == nil {
		detail := fmt.Sprintf("no sign-in provider named %.64q", in.Provider)
		return out, httpapi.NewProblem(http.StatusNotFound, "no-such-provider", detail)
	}
	if in.Token = strings.TrimSpace(in.Token); in.Token == "" {
		return out, httpapi.Invalid("token is missing")
	}
	if err = a.cfg.AwaitFormat(r.Context()); err != nil {
		return out, err
	}
	var who signin.Account
	check := func() (err error) {
		who, err = verify(r.Context(), in.Token, in.Nonce)
		return err
	}
	if a.cfg.Settings().activities[in.Provider] == nil {
		err = check()
	} else if err = a.askDiscord(r, check); isProblem(err) {
		return out, err
	}
	if err == nil && who.Subject == "" {
		err = errors.New("the provider returned no subject")
	}
	if errors.Is(err, signin.ErrUnavailable) {
		return out, a.providerUnavailable(in.Provider, err)
	}
	if err != nil {
		return out, a.signInRefused(in, err)
	}
	guest, _, _ := a.bearerGuest(r) // an expired guest has nothing to keep
	if signin.IsAccount(guest.ID) {
		guest = token.Guest{}
	}
	ctx, g := r.Context(), token.Guest{ID: who.ID()}
	a.cfg.Players.TryLoad(ctx, g.ID)
	stored := a.cfg.Progress.Name(ctx, g.ID)
	if stored == defaultName {
		stored = ""
	}
	g.Name = a.guestName(cmp.Or(token.CleanName(in.Name), stored, token.CleanName(who.Name), guest.Name))
	if err = a.checkBan(guest.ID); err != nil { // or signing in would end a ban
		return out, err
	}
	if owner := a.cfg.Players.Owner(guest.ID); owner != guest.ID && owner != g.ID {
		guest.ID, out.GuestOnly = "", a.guestOnly() // the guest belongs to another account
	}
	v := Visit{Action: "signin"}
	if v.Player.ID, err = a.idAfterSignIn(ctx, guest.ID, g.ID); err != nil {
		return out, err
	}
	if err = a.authorize(r, g, &v); err != nil {
		return out, err
	}
	g.Name = v.Player.Name
	if out.Kept, err = a.adopt(ctx, guest.ID, g); err != nil {
		return out, err
	}
	if guest.ID != "" && !out.Kept {
		out.GuestOnly = a.guestOnly()
	}
	ids, err := a.cfg.Players.Identify(ctx, "", g.ID)
	if err != nil {
		return out, err
	}
	out.Player, out.StableID = ids.ID, ids.Stable
	out.Name, out.AccessToken = g.Name, who.AccessToken
	a.cfg.Progress.Introduce(ctx, g.ID)
	out.Token, err = a.signGuest(g)
	return out, err
}

// signInRefused logs why a token is not accepted, and returns the error for the player, who gets only a Refusal's text.
func (a *API) signInRefused(in signInRequest, err error) error {
	cause := err.Error()
	refusal, refused := errors.AsType[Refusal](err)
	if refused { // it is written for the player, so it may quote their token
		cause = strings.ReplaceAll(cause, in.Token, "[token]")
	}
	a.log.Info("sign-in refused", "provider", in.Provider, "err", fmt.Sprintf("%.300s", cause))
	detail := cmp.Or(string(refusal), "the provider's token was not accepted")
	return httpapi.NewProblem(http.StatusForbidden, "sign-in-failed", detail)
}

// providerUnavailable logs why a provider cannot be asked, and returns the error for the player.
func (a *API) providerUnavailable(provider string, err error) error {
	a.log.Warn("sign-in provider unavailable", "provider", provider, "err", err)
	return httpapi.NewProblem(http.StatusServiceUnavailable, "unreachable", signin.ErrUnavailable.Error()).
		RetryAfter(time.Second)
}

// guestOnly lists the games in which an account does not get the seats of a guest who keeps their own progress.
func (a *API) guestOnly() (games []string) {
	for _, def := range a.host.Games() {
		games = append(games, def.Name)
	}
	return games
}

// idAfterSignIn returns the id that a sign-in is going to give a player, if Config.OnAuth needs that. guest may be "".
func (a *API) idAfterSignIn(ctx context.Context, guest, account string) (string, error) {
	players := a.cfg.Players
	if a.cfg.OnAuth == nil {
		return account, nil
	}
	outcome, err := a.adoption(ctx, store.SignIn{Guest: guest, Account: account}, (*progress.Service).Adoption)
	if err != nil || outcome.ID != "" {
		return outcome.ID, err
	}
	who, err := players.Identify(ctx, "", account)
	return who.ID, err
}

// adoption has the store decide a sign-in, or without one the node. That can also let a known account in during an
// outage.
func (a *API) adoption(ctx context.Context, in store.SignIn,
	ask func(*progress.Service, context.Context, store.SignIn) (store.Adoption, error)) (store.Adoption, error) {
	own := store.Adoption(a.cfg.Players.Adoption(in.Guest, in.Account))
	if a.cfg.Progress == nil {
		return own, nil
	}
	in.Seated = a.cfg.Players.HasBeenSeated(in.Account)
	stored, err := ask(a.cfg.Progress, ctx, in)
	if err != nil && (in.Seated || in.Guest == "" && a.cfg.Players.KnownAs(in.Account, "") != "") {
		return own, nil
	}
	return stored, err
}

// adopt gives an account its id, and reports whether a guest now belongs to it. guest may be "".
func (a *API) adopt(ctx context.Context, guest string, to token.Guest) (bool, error) {
	in := store.SignIn{Guest: guest, Account: to.ID, Name: to.Name}
	outcome, err := a.adoption(ctx, in, (*progress.Service).SignIn)
	if err != nil {
		return false, err
	}
	a.cfg.Players.Name(ctx, to.ID, outcome.ID, outcome.Seated)
	return guest != "" && a.cfg.Players.Link(ctx, guest, to.ID, outcome.Moved), nil
}
