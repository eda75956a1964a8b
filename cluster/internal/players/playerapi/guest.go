package playerapi

import (
	"cmp"
	"errors"
	"net/http"
	"strings"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/httpapi"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/netcode/token"
)

// guestLife is how long a guest is remembered after their last visit: every use of a token renews it.
const guestLife = 365 * 24 * time.Hour

// defaultName is shown for a player who has no name.
const defaultName = "Guest"

// ErrGuestToken means that a request carries a guest token that has expired or was not signed by this cluster.
var ErrGuestToken = errors.New("the guest token is invalid or has expired")

// guestRequest is the body of POST /v1/guest.
type guestRequest struct {
	Name string `json:"name,omitempty"`
}

type identity struct {
	Player string `json:"player_id"`
	Token  string `json:"token" doc:"the bearer token for all other calls"`

	StableID string `json:"stable_id,omitempty" doc:"the same as player_id, except for an account of an earlier release"`
}

func (a *API) guest(r *http.Request, ask guestRequest) (out identity, err error) {
	g := a.newGuest(ask.Name)
	out.Player, out.StableID = g.ID, g.ID
	if bearer, _ := bearerToken(r); a.cfg.NoGuests || token.IsGuest(bearer) {
		if g, err = a.identify(r, ask.Name); err != nil {
			return out, err
		}
		out.Player, out.StableID = a.idsIfKnown(r, g)
	}
	out.Token, err = a.signGuest(g)
	return out, err
}

func (a *API) newGuest(name string) token.Guest {
	return token.Guest{ID: peers.NewID("g"), Name: a.guestName(name)}
}

// signGuest returns a renewed token for a guest or an account. That of a guest who has become an account keeps its
// expiry, or it would be a way into the account for ever.
func (a *API) signGuest(g token.Guest) (string, error) {
	if g.Expiry.IsZero() || a.cfg.Players.Owner(g.ID) == g.ID {
		g.Expiry = time.Now().Add(a.tokenLife(g.ID))
	}
	g.KnownAs = a.cfg.Players.KnownAs(g.ID, g.KnownAs)
	return a.keys.SignGuest(g)
}

// idsIfKnown returns a player's id and stable id, for a caller who can do with the id in their token.
func (a *API) idsIfKnown(r *http.Request, g token.Guest) (id, stable string) {
	who, _ := a.cfg.Players.Identify(r.Context(), "", g.ID) // it is zero then
	return cmp.Or(who.ID, g.ID), who.Stable
}

func (a *API) tokenLife(player string) time.Duration {
	if a.isAccount(player) {
		return accountLife
	}
	return guestLife
}

// guestName makes a name that can be shown.
func (a *API) guestName(name string) string {
	if name = token.CleanName(name); name == "" {
		return defaultName
	}
	return name
}

// identify finds out which player asks: an account or a guest with a token, or else a new guest.
func (a *API) identify(r *http.Request, name string) (token.Guest, error) {
	bearer, given := bearerToken(r)
	g, err := a.keys.VerifyGuest(bearer, time.Now())
	switch {
	case given && err != nil && (!a.cfg.NoGuests || len(a.cfg.Settings().Providers) > 0):
		return g, errUnauthorized
	case a.cfg.NoGuests && (err != nil || !a.isAccount(g.ID)): // guests from before too
		return g, httpapi.NewProblem(http.StatusForbidden, "forbidden", "guests are not allowed on this server")
	case !given:
		return a.newGuest(name), nil
	case name != "" || g.Name == "": // nothing may be left of a name that another Go has signed
		g.Name = a.guestName(name)
	}
	if !a.isFarBack(r, g.ID) {
		a.cfg.Players.Recall(r.Context(), g.ID, g.KnownAs)
	}
	return g, nil
}

// known is identify for calls that make no sense for a new guest.
func (a *API) known(r *http.Request, name string) (token.Guest, error) {
	if _, given := bearerToken(r); !given {
		return token.Guest{},
			httpapi.NewProblem(http.StatusUnauthorized, "unauthorized", "the Authorization header is missing")
	}
	return a.identify(r, name)
}

// bearerGuest returns the guest whose token a request carries, or ErrGuestToken. Other credentials are left to the
// game's handler: found is false for them.
func (a *API) bearerGuest(r *http.Request) (g token.Guest, found bool, err error) {
	bearer, _ := bearerToken(r)
	if !token.IsGuest(bearer) {
		return g, false, nil
	}
	if g, err = a.keys.VerifyGuest(bearer, time.Now()); err != nil {
		return g, false, ErrGuestToken
	}
	a.cfg.Players.Recall(r.Context(), g.ID, g.KnownAs)
	return g, true, nil
}

// bearerToken reads the Authorization header, whose scheme is case-insensitive (RFC 9110 11.1).
func bearerToken(r *http.Request) (string, bool) {
	scheme, credentials, ok := strings.Cut(r.Header.Get("Authorization"), " ")
	if !ok || !strings.EqualFold(scheme, "Bearer") {
		return "", false
	}
	return strings.TrimSpace(credentials), true
}

var errUnauthorized = httpapi.NewProblem(http.StatusUnauthorized, "unauthorized", ErrGuestToken.Error())
