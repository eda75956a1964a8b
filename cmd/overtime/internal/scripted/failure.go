package scripted

import (
	"context"
	"errors"
	"net/http"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/game"
)

// The kinds of a failure.
const (
	refused = "refused" // nothing has changed
	unknown = "unknown" // something may have
	failed  = "failed"  // the game has said no
)

// A failure is an error of the node for server.ts; see js/server/link.ts.
type failure struct {
	Text    string   `json:"text"`
	Kind    string   `json:"kind"`
	Held    object   `json:"held,omitempty"`
	Problem *problem `json:"problem,omitempty"`
}

func failureOf(n *cluster.Node, err error) failure {
	f := failure{Text: err.Error(), Kind: refused}
	interrupted := errors.Is(err, context.DeadlineExceeded) || errors.Is(err, context.Canceled)
	switch {
	case errors.As(err, new(gameError)):
		f.Kind = failed
	case errors.Is(err, game.ErrCallRefused):
	case interrupted, errors.Is(err, game.ErrCallUnknown), errors.Is(err, admin.ErrUnreachable):
		f.Kind = unknown
	}
	if held, ok := errors.AsType[*cluster.SaveHeldError](err); ok {
		f.Held = object{"match": held.Match, "player": held.Player}
	}
	// Node.Fail would log any other error, although server.ts may catch it.
	isForPlayers := f.Held != nil || errors.Is(err, cluster.ErrNoSave) || errors.Is(err, cluster.ErrGuestToken)
	if interrupted || isForPlayers || admin.Fail(newProblem(), err) {
		f.Problem = newProblem()
		n.Fail(f.Problem, err)
	}
	return f
}

// A problem is an http.ResponseWriter that keeps what a player would be told of an error.
type problem struct {
	Status  int               `json:"status"`
	Headers map[string]string `json:"headers"`
	Body    string            `json:"body"`
	header  http.Header
}

func newProblem() *problem { return &problem{Headers: map[string]string{}, header: http.Header{}} }

func (p *problem) Header() http.Header { return p.header }

func (p *problem) WriteHeader(status int) {
	p.Status = status
	for name := range p.header {
		p.Headers[name] = p.header.Get(name)
	}
}

func (p *problem) Write(b []byte) (int, error) {
	p.Body += string(b)
	return len(b), nil
}
