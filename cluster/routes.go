package cluster

import (
	"errors"
	"net/http"

	"github.com/overtime-server/overtime/cluster/internal/players/playerapi"
)

// A Caller is the player who sent a request to Config.Handler.
type Caller struct {
	ID      string // as in GET /v1/me and game.Player; a sign-in does not change it
	Name    string // chosen by the player
	Account bool   // the player has signed in

	// StableID equals ID, except for an account of an earlier release; see game.Def.StableIDs. For that, it is the id of
	// its first guest, or may be empty while the store is unavailable.
	StableID string
}

// Who returns the guest or account whose token is in a request. It returns an error if there is no valid token, if the
// player is banned, or if the player is a guest and guests are not allowed. It also fails while only the store
// could say who the player is, and is unavailable. Pass the error to [Node.Fail]. Who does not call Config.OnAuth.
func (n *Node) Who(r *http.Request) (Caller, error) {
	c, err := n.players.Who(r)
	return Caller(c), err
}

// Fail responds to a request to Config.Handler with err, as a problem document that the clients understand. The status
// is 401 or 403 for an error from [Node.Who], 403 for one from [Refuse], 409 for a [*SaveHeldError] or
// [ErrNoSave], and 503 for an outage. Any other error is logged, and the player gets status 500 without its text.
func (n *Node) Fail(w http.ResponseWriter, err error) {
	if _, held := errors.AsType[*SaveHeldError](err); held {
		err = playerapi.ErrSaveHeld
	} else if errors.Is(err, ErrNoSave) {
		err = playerapi.ErrNoSave
	}
	n.players.Fail(w, err)
}
