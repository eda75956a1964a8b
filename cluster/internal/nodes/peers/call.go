package peers

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"sync"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/nodes/link"
	"github.com/overtime-server/overtime/cluster/internal/nodes/member"
)

const (
	CallTime = 2 * time.Second        // how long most calls to other nodes may take
	listTime = 500 * time.Millisecond // how long a node has to add what it has to a list: one that is frozen must not hold the others' answers up
)

// served is the link's Config.Call.
func (p *Peers) served(ctx context.Context, from, name string, body []byte) ([]byte, error) {
	if from != p.cfg.ID && forOperators[name] && !p.admits(from) {
		return nil, asCallError(Unavailable("node %s is not a member of the cluster", from))
	}
	h, ok := p.handlers.Load(name)
	if !ok {
		// Nodes of other versions may ask for what this one does not do: to them and their callers it is as if it were not there.
		return nil, asCallError(Unavailable("node %s %v %s", p.cfg.ID, errNoMethod, name))
	}
	return h.(Handler).serve(ctx, from, body)
}

// forOperators are the calls by which nodes pass on what operators want. Gossip knows a node that lost its key within seconds, while its link lives on: such a
// one may still hand its matches over, and no more.
var forOperators = map[string]bool{"http": true, "drain": true, "undrain": true, "reload": true, "announce": true}

// admits says whether gossip takes a node for alive.
func (p *Peers) admits(id string) bool {
	x, ok := p.View().Node(id)
	return ok && x.State == member.Alive
}

// call is CallWithin for all types. out is a pointer.
func (p *Peers) call(ctx context.Context, limit time.Duration, node, name string, in, out any) error {
	body, err := json.Marshal(in)
	if err != nil {
		return err
	}
	var answer []byte
	switch {
	case node == p.cfg.ID:
		answer, err = p.served(ctx, p.cfg.ID, name, body)
	case p.links == nil:
		return NoAnswer(node)
	default:
		answer, err = p.links.CallWithin(ctx, p.Limit(max(limit, CallTime), node), node, name, body)
	}
	if err != nil {
		return fromCallError(node, err)
	}
	if err = json.Unmarshal(answer, out); err != nil {
		return fmt.Errorf("response of node %s to %s: %w", node, name, err)
	}
	return nil
}

// AskEach is CallAll for some nodes, with a function that calls one of them.
func AskEach[Out any](ctx context.Context, p *Peers, nodes []string,
	call func(ctx context.Context, node string) (Out, error)) (got []Out, silent []string) {
	outs, errs := make([]Out, len(nodes)), make([]error, len(nodes))
	var asked sync.WaitGroup
	for i, node := range nodes {
		ask := func(limit time.Duration) {
			ctx, cancel := p.WithLimit(ctx, limit, node)
			defer cancel()
			outs[i], errs[i] = call(ctx, node)
		}
		asked.Go(func() {
			if ask(listTime); errs[i] != nil && node != p.cfg.ID && p.Silent(node) < listTime {
				ask(CallTime) // it is busy and not frozen: whoever reads page by page would never see what it has
			}
		})
	}
	asked.Wait()
	for i := range nodes {
		if errs[i] != nil {
			silent = append(silent, nodes[i])
			continue
		}
		got = append(got, outs[i])
	}
	return got, silent
}

// callErrors are the errors that keep their meaning from node to node, with their codes.
var callErrors = []struct {
	code string
	err  error
}{
	{"not_found", vocab.ErrNotFound},
	{"invalid", vocab.ErrInvalid},
	{"game", vocab.ErrGame},
	{"closed", vocab.ErrClosed},
	{"locked", vocab.ErrLocked},
	{"removed", vocab.ErrRemoved},
	{"match_full", vocab.ErrMatchFull},
	{"region", vocab.ErrRegion},
	{"full", vocab.ErrFull},
	{"draining", vocab.ErrDraining},
	{"key_reused", vocab.ErrKeyReused},
	{"lost", vocab.ErrLost},
	{"unreachable", vocab.ErrUnreachable},
	{"no_ticket", vocab.ErrTicket},
	{"player_busy", vocab.ErrPlayerBusy},
	{"assigned", vocab.ErrAssigned},
	{"no_node", vocab.ErrNoNode},
	{"over", vocab.ErrOver},
	{"moved_away", vocab.ErrMoved}, // which is busy too
	{"busy", vocab.ErrBusy},
	{"too_large", vocab.ErrTooLarge},
	{"refused", ErrRefused},
	{"start", ErrStart},
}

// ErrStart is host.ErrStart.
var ErrStart = errors.New("the game cannot start a match")

// ErrRefused is wrapped by the errors of Refusal.
var ErrRefused = errors.New("refused by the game")

// Refusal returns an ErrRefused whose text is only the given one, which is for a player.
func Refusal(text string) error { return &remoteError{text, ErrRefused} }

func asCallError(err error) error {
	for _, c := range callErrors {
		if errors.Is(err, c.err) {
			return &link.Error{Code: strings.TrimSuffix(c.code+"/"+causeOf(err), "/"), Text: err.Error()}
		}
	}
	return err
}

// remoteError is an error of another node with its words, and with what it wraps here.
type remoteError struct {
	text string
	err  error
}

func (e *remoteError) Error() string { return e.text }
func (e *remoteError) Unwrap() error { return e.err }

// Unavailable returns an vocab.ErrUnreachable whose text is only the given sentence. Clients get that text as the
// detail of a problem, so callers pass it on without wrapping it. Of errors among args, it keeps only the causes.
func Unavailable(format string, args ...any) error {
	wrapped := vocab.ErrUnreachable
	for _, arg := range args {
		if err, ok := arg.(error); ok {
			wrapped = withCause(wrapped, causeOf(err))
		}
	}
	return &remoteError{fmt.Sprintf(format, args...), wrapped}
}

// NoAnswer returns an vocab.ErrUnreachable that names the node.
func NoAnswer(node string) error { return Unavailable("node %s is not responding", node) }

// callFailed returns an vocab.ErrUnreachable that wraps what went wrong on the way to a node, and names the cause once.
func callFailed(node string, err error) error {
	how := "is unreachable"
	var remote *link.Error
	switch {
	case errors.As(err, &remote) && remote.Code == link.CodeBusy:
		how = "is overloaded"
	case remote != nil, errors.Is(err, context.DeadlineExceeded):
		how = "did not respond in time"
	case refusedDial(err):
		how = "refuses connections"
	}
	return &remoteError{"node " + node + " " + how, errors.Join(vocab.ErrUnreachable, err)}
}

// fromCallError makes of what a call to a node failed with an error of package admin.
func fromCallError(node string, err error) error {
	var remote *link.Error
	if !errors.As(err, &remote) {
		return callFailed(node, err)
	}
	code, cause, _ := strings.Cut(remote.Code, "/")
	for _, c := range callErrors {
		if code == c.code {
			return &remoteError{remote.Text, withCause(c.err, cause)}
		}
	}
	if remote.Code == link.CodeBusy || remote.Code == link.CodeTimeout {
		return callFailed(node, err)
	}
	return &remoteError{"node " + node + ": " + cmp.Or(remote.Text, remote.Code), err}
}
