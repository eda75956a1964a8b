package playerapi

import (
	"errors"
	"net/http"
	"strings"
	"time"

	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/cluster/internal/peers"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/netcode/token"
)

// guestLife is how long a guest is remembered after their last visit: every use of a token renews it.
const guestLife = 365 * 24 * time.Hour

// ErrGuestToken means that a request carries a guest token that has expired or was not signed by this cluster.
var ErrGuestToken = errors.New("the guest token is invalid or has expired")

// askGuest is the body of POST /v1/guest.
type askGuest struct {
	Name string `json:"name"`
}

func (a *API) guest(w http.ResponseWriter, r *http.Request) {
	var ask askGuest
	if !admin.Read(w, r, MaxBody, true, &ask) {
		return
	}
	g, ok := a.newGuest(ask.Name), true
	if bearer, _ := bearerToken(r); a.cfg.NoGuests || token.IsGuest(bearer) {
		g, ok = a.identify(w, r, ask.Name)
	}
	if !ok {
		return
	}
	signed, err := a.signGuest(g)
	if err != nil {
		a.broken(w, err)
		return
	}
	admin.JSON(w, http.StatusOK, map[string]string{"player_id": g.ID, "token": signed})
}

func (a *API) newGuest(name string) token.Guest {
	return token.Guest{ID: peers.NewID("g"), Name: a.guestName(name)}
}

// signGuest returns a token for a guest that lasts guestLife from now.
func (a *API) signGuest(g token.Guest) (string, error) {
	g.Expiry = time.Now().Add(guestLife)
	return a.keys.SignGuest(g)
}

// guestName makes a name that can be shown.
func (a *API) guestName(name string) string {
	if name = token.CleanName(name); name == "" {
		return "Guest"
	}
	if !a.peers.Alone() && a.peers.Format() <= uint8(journal.Format1) {
		return token.ShortName(name)
	}
	return name
}

// identify finds out which player asks: a guest with a token, or a new guest. It answers the request itself if neither may be.
func (a *API) identify(w http.ResponseWriter, r *http.Request, name string) (g token.Guest, ok bool) {
	if a.cfg.NoGuests { // those from before too
		admin.Problem(w, http.StatusForbidden, "guests may not play here")
		return g, false
	}
	bearer, given := bearerToken(r)
	if !given {
		return a.newGuest(name), true
	}
	g, err := a.keys.VerifyGuest(bearer, time.Now())
	if err != nil {
		unauthorized(w)
		return g, false
	}
	if name != "" {
		g.Name = a.guestName(name)
	}
	return g, true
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

func unauthorized(w http.ResponseWriter) {
	w.Header().Set("WWW-Authenticate", "Bearer")
	admin.Problem(w, http.StatusUnauthorized, ErrGuestToken.Error())
}
