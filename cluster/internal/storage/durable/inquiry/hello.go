package inquiry

import (
	"context"
	"slices"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/cluster/internal/nodes/results"
)

// hello is how nodes introduce their folders to each other, and take leave.
type hello struct {
	Folder  string `json:"folder,omitempty"`
	Durable bool   `json:"durable,omitempty"`
	Holds   bool   `json:"holds,omitempty"`   // the folder has states of matches
	Leaving bool   `json:"leaving,omitempty"` // the node is about to exit
	Empty   bool   `json:"empty,omitempty"`   // with Leaving: other nodes have its matches and results

	WantHistory bool             `json:"want_history,omitempty"`
	History     *results.History `json:"history,omitempty"` // in the response
	Gone        []string         `json:"gone,omitempty"`    // in the response: see roster.gone
}

func (r *roster) introduction() hello {
	return hello{Folder: r.own(), Durable: r.durable, Holds: r.holds()}
}

func (r *roster) greet(node string) {
	in := r.introduction()
	r.mu.Lock()
	in.WantHistory = r.asked < historians
	r.mu.Unlock()
	ctx, cancel := r.peers.Within(peers.CallTime)
	defer cancel()
	out, err := peers.Call(ctx, r.peers, node, helloMethod, in)
	if err != nil {
		return // maintain tries again
	}
	if out.History != nil {
		r.results.Inherit(*out.History)
	}
	r.mu.Lock()
	for id, f := range r.folders {
		if !f.until.IsZero() && slices.Contains(out.Gone, f.Node) {
			delete(r.folders, id)
			r.dirty = true
		}
	}
	r.asked++
	r.neighborLocked(node).known = true
	r.noteLocked(node, out)
	r.mu.Unlock()
	r.save()
}

func (r *roster) handleHello(_ context.Context, from string, in hello) (hello, error) {
	out := r.introduction()
	if in.WantHistory {
		history := r.results.History()
		out.History = &history
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.noteLocked(from, in)
	out.Gone = slices.Clone(r.gone)
	return out, nil
}

// noteLocked takes what a node says of its folder.
func (r *roster) noteLocked(node string, h hello) {
	r.neighborLocked(node).folder = h.Folder
	r.signalLocked()
	was := r.folders[h.Folder]
	switch {
	case h.Folder == "" || h.Folder == r.self:
	case h.Empty:
		r.goneLocked(node)
		delete(r.folders, h.Folder)
		r.dirty = true
	case h.Leaving && h.Holds:
		r.folders[h.Folder] = &folder{Node: node, Durable: true, holds: true, until: time.Now().Add(absencePatience)}
		r.dirty = true
	case h.Leaving:
		r.folders[h.Folder] = &folder{Node: node, until: time.Now().Add(crashMemory)}
		r.dirty = true
	default:
		r.folders[h.Folder] = &folder{Node: node, Durable: h.Durable, holds: h.Holds}
		r.dirty = r.dirty || was == nil || was.Node != node || was.Durable != h.Durable
	}
}

// leave tells the other nodes what this node's folder holds now that it exits.
func (r *roster) leave(ctx context.Context, empty bool) {
	if r.own() == "" {
		return
	}
	in := r.introduction()
	in.Leaving, in.Empty = true, empty
	peers.CallAll(ctx, r.peers, helloMethod, in) // a node that misses it waits for the folder for a while
	r.mu.Lock()
	r.stopped, r.dirty = true, true
	r.mu.Unlock()
	r.save()
}
