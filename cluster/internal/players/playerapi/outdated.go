package playerapi

import (
	"net/http"
	"strconv"

	"github.com/overtime-server/overtime/cluster/internal/base/httpapi"
	"github.com/overtime-server/overtime/schema"
)

// The match refuses an outdated client in any case. These checks come earlier, so that it gets no seat or ticket.

var errOutdated = httpapi.NewProblem(http.StatusForbidden, "outdated", schema.OutdatedText)

// versioned is a request for a place. checkClient reads its version.
type versioned[T any] struct {
	ClientVersion int `query:"client_version" min:"0" max:"4294967295" doc:"game version of the client"`
	Body          T   `body:"optional"`
}

// postVersioned is post for a request that states a client's version.
func postVersioned[In, Out any](
	f func(*http.Request, In) (Out, error)) func(*http.Request, versioned[In]) (Out, error) {
	return func(r *http.Request, in versioned[In]) (Out, error) { return f(r, in.Body) }
}

// checkClient refuses a request from a client that is older than a game's Def.MinClient.
func checkClient(r *http.Request, minClient uint32) error {
	version, _ := strconv.ParseUint(r.URL.Query().Get("client_version"), 10, 32) // absent is 0; Bind checks the rest
	if version < uint64(minClient) {
		return errOutdated
	}
	return nil
}

// minClient returns the Def.MinClient of a game on this node, or 0 if it has no such game.
func (a *API) minClient(game string) uint32 {
	def, _ := a.host.Games().Find(game)
	return def.MinClient
}

type gameVersion struct {
	Name      string `json:"name"`
	Version   uint32 `json:"version"`
	MinClient uint32 `json:"min_client" doc:"oldest version whose clients may play; 0: any"`
}

func (a *API) gameVersions() []gameVersion {
	list := []gameVersion{}
	for _, def := range a.host.Games() {
		list = append(list, gameVersion{def.Name, def.ClientVersion(), def.MinClient})
	}
	return list
}
