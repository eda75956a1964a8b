// Package files reads what operators write for a node: keys, certificates and secrets. These and other files can be
// read anew while the node runs, on SIGHUP or by the admin API, and are used all or not at all: a mistake in one leaves
// everything as it was.
package files

import (
	"context"
	"fmt"
	"log/slog"
	"net/http"
	"strings"

	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
)

// Source is a file, or a few that belong together.
type Source struct {
	Name string // for the log and the API
	// Read reads it and returns what makes the node use it; nil if the node was given no such file.
	Read func() (use func() error, err error)
}

// Files are those of a node. Any goroutine may use them.
type Files struct {
	peers   *peers.Peers // static
	log     *slog.Logger // static
	sources []Source     // static
}

// New makes the files of a node.
func New(p *peers.Peers, log *slog.Logger, sources ...Source) *Files { return &Files{p, log, sources} }

// Reload reads all files, uses them, and returns the names of those in use. After an error in a file everything is as it was.
func (f *Files) Reload() (names []string, err error) {
	uses := make([]func() error, len(f.sources))
	for i, s := range f.sources {
		if uses[i], err = s.Read(); err != nil {
			return nil, err
		}
	}
	for i, use := range uses {
		if use == nil {
			continue
		}
		name := f.sources[i].Name
		if err := use(); err != nil {
			return names, fmt.Errorf("%s: %w", name, err)
		}
		names = append(names, name)
		f.log.Info(name + " reloaded")
	}
	if len(names) == 0 {
		f.log.Info("nothing to reload: this node has no key, certificate or configuration files")
	}
	return names, nil
}

type reloaded struct {
	Reloaded []string `json:"reloaded" doc:"any of: keys, certificate, admin certificate, admin keys, operators, webhook secret, rules of queues"`
}

type reloadNodeIn struct {
	ID string `path:"id" min:"1" max:"64" doc:"node id"`
}

// Routes are the operations of the admin API about files.
func (f *Files) Routes() []admin.Route {
	return []admin.Route{
		admin.Op("reloadNode", "POST /v1/nodes/{id}/reload",
			http.StatusOK, "Reload a node's keys, certificates and configuration files, as SIGHUP does", f.reloadNode).
			Fails(vocab.ErrNoNode, vocab.ErrUnreachable),
	}
}

func (f *Files) reloadNode(c *admin.Call, in reloadNodeIn) (reloaded, error) {
	if _, ok := f.peers.Node(in.ID); !ok {
		return reloaded{}, vocab.ErrNoNode
	}
	ctx, cancel := context.WithTimeout(c, peers.CallTime)
	defer cancel()
	return peers.Call(ctx, f.peers, in.ID, reloadMethod, peers.Nothing{})
}

// Methods are what other nodes may call.
func (f *Files) Methods() []peers.Handler {
	return []peers.Handler{peers.Handle(reloadMethod, func(context.Context, string, peers.Nothing) (reloaded, error) {
		names, err := f.Reload()
		switch {
		case err != nil && len(names) > 0:
			return reloaded{}, fmt.Errorf("%w: only %s reloaded: %w", vocab.ErrInvalid, strings.Join(names, ", "), err)
		case err != nil:
			return reloaded{}, fmt.Errorf("%w: nothing was reloaded: %w", vocab.ErrInvalid, err)
		}
		return reloaded{append([]string{}, names...)}, nil
	})}
}
