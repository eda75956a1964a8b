package cluster

import (
	"errors"
	"net/http"

	"github.com/overtime-server/overtime/cluster/internal/playerapi"
)

// Caller is the player who has sent a request to Config.Handler.
type Caller struct {
	ID      string // as in GET /v1/me: that of the account, once it has taken over a guest's progress
	Name    string // chosen by the player
	Account bool   // the player has signed in
}

// Who returns the guest or account whose token a request carries. It fails without a valid token, for a banned player,
// and for a guest where guests are not allowed; pass the error to [Node.Fail]. It does not call Config.OnAuth. Any
// goroutine may call it.
func (n *Node) Who(r *http.Request) (Caller, error) {
	c, err := n.players.Who(r)
	return Caller(c), err
}

// Fail answers a request to Config.Handler with an error, as a problem document that the clients understand. An error
// of [Node.Who] has status 401 or 403, one of [Refuse] 403, a [*SaveHeldError] 409, and an outage 503. An unknown error
// is logged, and the player gets status 500 without its text. Any goroutine may call it.
func (n *Node) Fail(w http.ResponseWriter, err error) {
	if _, held := errors.AsType[*SaveHeldError](err); held {
		err = playerapi.ErrSaveHeld
	}
	n.players.Fail(w, err)
}
