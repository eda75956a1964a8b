package locator

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
)

// doubtFor is how long a node may take to repeat the announcements that its home has missed.
const doubtFor = 5 * time.Second

// update tells a home which keys a node has.
type update struct {
	Layout uint64   `json:"layout"`
	Number uint64   `json:"number"`          // increases
	After  uint64   `json:"after,omitempty"` // the update that this one changes; 0: Add has all keys
	Add    []string `json:"add,omitempty"`
	Remove []string `json:"remove,omitempty"`
}

type lookup struct {
	Layout uint64   `json:"layout"`
	Keys   []string `json:"keys"`
}

type found struct {
	Nodes   [][]string `json:"nodes,omitempty"`   // for each key; empty if the home cannot tell
	Unheard []string   `json:"unheard,omitempty"` // nodes that may have any key
}

// source is what one node has announced.
type source struct {
	layout, last uint64
	keys         map[string]bool
	doubted      time.Time // when there was last a reason to think that some are missing
}

// home has the announcements of the keys whose home this node is. What the nodes have bounds them. The zero value is
// ready.
type home struct {
	mu      sync.Mutex // guards the following
	layout  layout
	sources map[string]*source  // by node
	nodes   map[string][]string // by key
	checked time.Time           // last call of doubt
	unheard []string            // derived; never modified
}

// arrange takes a new layout.
func (h *home) arrange(l layout) {
	h.mu.Lock()
	defer h.mu.Unlock()
	for node, s := range h.sources {
		if !l.announces(node) {
			h.forgetLocked(node)
		} else if s.layout == h.layout.id || !s.doubted.IsZero() { // its layout may come back
			s.doubted = time.Now()
		}
	}
	h.layout = l
	h.deriveLocked()
}

// doubt notes the nodes whose announcements may not arrive now. It is called about once a second.
func (h *home) doubt(nodes []string) {
	h.mu.Lock()
	defer h.mu.Unlock()
	for node, s := range h.sources {
		if h.stalledLocked() || slices.Contains(nodes, node) {
			s.doubted = time.Now()
		}
	}
	h.checked = time.Now()
	h.deriveLocked()
}

// stalledLocked reports whether this node has stood still for so long that updates may have timed out.
func (h *home) stalledLocked() bool { return time.Since(h.checked) > peers.CallTime }

func (h *home) deriveLocked() {
	h.unheard = slices.DeleteFunc(slices.Clone(h.layout.nodes), func(node string) bool {
		s := h.sources[node]
		return h.layout.small() || s != nil && s.layout == h.layout.id && time.Since(s.doubted) >= doubtFor
	})
}

// size returns the number of keys, and of nodes that are asked for all of them.
func (h *home) size() (keys, unheard int) {
	h.mu.Lock()
	defer h.mu.Unlock()
	return len(h.nodes), len(h.unheard)
}

// handleUpdate reports whether it has taken an update. One that has timed out may come after later ones.
func (h *home) handleUpdate(_ context.Context, from string, in update) (bool, error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	s := h.sources[from]
	switch {
	case !h.layout.announces(from): // the next layout might drop its keys too, and it would not repeat them
		return false, nil
	case in.After == 0 && (s == nil || in.Number > s.last):
		if h.sources == nil {
			h.sources, h.nodes = map[string]*source{}, map[string][]string{}
		}
		old := s
		h.forgetLocked(from)
		s = &source{layout: in.Layout, keys: map[string]bool{}}
		if old != nil && old.layout == in.Layout { // this update may have waited for the home too
			s.doubted = old.doubted
		}
		h.sources[from] = s
		h.deriveLocked()
	case s == nil || in.After != s.last:
		return false, nil
	}
	s.last = in.Number
	for _, key := range in.Add {
		if !s.keys[key] {
			s.keys[key], h.nodes[key] = true, append(h.nodes[key], from)
		}
	}
	for _, key := range in.Remove {
		h.removeLocked(from, key)
	}
	return true, nil
}

func (h *home) removeLocked(node, key string) {
	delete(h.sources[node].keys, key)
	h.nodes[key] = slices.DeleteFunc(h.nodes[key], func(id string) bool { return id == node })
	if len(h.nodes[key]) == 0 {
		delete(h.nodes, key)
	}
}

func (h *home) forgetLocked(node string) {
	if s := h.sources[node]; s != nil {
		for key := range s.keys {
			h.removeLocked(node, key)
		}
		delete(h.sources, node)
	}
}

func (h *home) handleLookup(_ context.Context, _ string, in lookup) (out found, _ error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if in.Layout != h.layout.id || h.stalledLocked() {
		return out, nil
	}
	for _, key := range in.Keys {
		out.Nodes = append(out.Nodes, slices.Clone(h.nodes[key]))
	}
	out.Unheard = h.unheard
	return out, nil
}
