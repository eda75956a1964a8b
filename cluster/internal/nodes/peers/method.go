package peers

import (
	"context"
	"encoding/json"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/nodes/link"
)

// Method is one kind of call between nodes, with the types of its request and its response. Both travel as JSON. Its
// callers and its handler share one value, which any goroutine may use.
//
// Call and the like are functions, because Go would compile and link each method for every declaration.
type Method[In, Out any] struct{ name string }

// Declare returns the method with a name, which must be a constant that no other method has. Nodes of two releases call
// each other, so make api finds every declaration, and refuses to let its name or a field of its types change.
func Declare[In, Out any](name string) Method[In, Out] { return Method[In, Out]{name} }

// Nothing is a request or a response without content.
type Nothing struct{}

// Call calls a method on a node, which may be this one, and waits for up to CallTime. Errors that the other node
// returned are those of package admin again; vocab.ErrUnreachable wraps all that went wrong on the way.
func Call[In, Out any](ctx context.Context, p *Peers, node string, m Method[In, Out], in In) (Out, error) {
	return CallWithin(ctx, 0, p, node, m, in)
}

// CallWithin is Call for a method that may take longer than CallTime, and that cannot be Patient because it must not be
// repeated.
func CallWithin[In, Out any](ctx context.Context, limit time.Duration, p *Peers, node string, m Method[In, Out],
	in In) (out Out, err error) {
	err = p.call(ctx, limit, node, m.name, in, &out)
	return out, err
}

// CallAll calls a method on every node that is alive, this one too. It returns the responses that came in time, and
// the nodes that did not answer.
func CallAll[In, Out any](ctx context.Context, p *Peers, m Method[In, Out], in In) (got []Out, silent []string) {
	p.askedAll.Add(1)
	return AskEach(ctx, p, append(p.Others(), p.cfg.ID), func(ctx context.Context, node string) (Out, error) {
		return Call(ctx, p, node, m, in)
	})
}

// Handler answers the calls of one method. Handle makes it, and Peers.Serve puts it to use.
type Handler struct {
	name  string
	serve func(ctx context.Context, from string, body []byte) ([]byte, error)
}

// Handle returns a handler that answers with f, which runs concurrently. The calling node, from, has proven that it
// belongs to the cluster. Errors of package admin that f returns are so for the caller too.
func Handle[In, Out any](m Method[In, Out], f func(ctx context.Context, from string, in In) (Out, error)) Handler {
	return Handler{m.name, func(ctx context.Context, from string, body []byte) ([]byte, error) {
		var in In
		if err := json.Unmarshal(body, &in); err != nil {
			return nil, &link.Error{Code: "malformed", Text: err.Error()}
		}
		out, err := f(ctx, from, in)
		if err != nil {
			return nil, asCallError(err)
		}
		return json.Marshal(out)
	}}
}

// Serve lets other nodes, and this one, call some methods. It replaces their earlier handlers.
func (p *Peers) Serve(handlers ...Handler) {
	for _, h := range handlers {
		p.handlers.Store(h.name, h)
	}
}
