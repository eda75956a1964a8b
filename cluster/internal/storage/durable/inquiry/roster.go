package inquiry

import (
	"log/slog"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/nodes/member"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/cluster/internal/nodes/results"
)

const (
	rosterFile = "cluster.json"
	// oldStopFile is what v0.3.0 leaves after a stop of its whole cluster.
	oldStopFile = "cluster-stopped"

	// crashMemory is how long the folder of a node that has vanished is remembered, if it held only markers.
	crashMemory = time.Minute
	// historians is the number of nodes from which a node takes the ids of finished matches.
	historians = 8
	// Bounds of roster.gone and roster.passed. The oldest entries are dropped.
	maxGone   = 200
	maxPassed = 5000
)

// roster knows the data folders of the cluster. A node gets a new id with every start, so only its folder says that it
// is back. The roster is stored, and so after a restart it says which folders are still missing. Its methods may be
// called from any goroutine.
type roster struct {
	// static after load
	data    string // "": the node has no folder
	durable bool
	peers   *peers.Peers
	results *results.Store
	log     *slog.Logger
	holds   func() bool // there are states of matches in this node's folder
	self    string      // id of this node's folder

	writing sync.Mutex // held while the file is written; taken before mu

	mu      sync.Mutex // guards the following
	folders map[string]*folder
	nodes   map[string]*neighbor // the other nodes that are alive
	gone    []string             // the last nodes that exited without leaving a state
	passed  []passedMatch        // the oldest first
	looked  time.Time            // of the last call of maintain
	blind   time.Time            // until when vanishing nodes may have taken leave while this process stood still
	asked   int                  // nodes that were asked for their history
	crashed bool                 // the last process did, so it does not know whether the others parked matches
	stopped bool                 // this one has taken leave
	dirty   bool                 // folders has changed since it was written
	changed chan struct{}        // closed and replaced when nodes has changed
}

// folder is the data folder of another node.
type folder struct {
	Node    string `json:"node"`              // that used it last
	Durable bool   `json:"durable,omitempty"` // it may hold states once that node has stopped

	holds  bool      // it may hold states of matches
	exited bool      // its node is known to have exited
	unseen bool      // since this process began
	until  time.Time // when it is forgotten; zero while its node is alive
}

// neighbor is another node that is alive.
type neighbor struct {
	folder string
	known  bool      // it has introduced itself
	next   time.Time // of the next attempt to greet it
	pause  time.Duration
}

// maintain greets the nodes that are new, and notes those that are gone. It does not block.
func (r *roster) maintain() {
	now, isolated, exited, left := time.Now(), r.peers.Isolated(), map[string]bool{}, map[string]bool{}
	for _, x := range r.peers.View().Nodes {
		exited[x.ID], left[x.ID] = r.peers.Status(x.ID) == peers.Exited, x.State == member.Left
	}
	alive := slices.DeleteFunc(r.peers.Others(), func(id string) bool { return exited[id] })
	var greet []string
	r.mu.Lock()
	if !r.looked.IsZero() && now.Sub(r.looked) > 2*time.Second {
		r.blind = now.Add(crashMemory)
	}
	r.looked = now
	before := len(r.nodes)
	maps.DeleteFunc(r.nodes, func(id string, _ *neighbor) bool { return !slices.Contains(alive, id) })
	changed := len(r.nodes) != before
	for _, id := range alive {
		a := r.neighborLocked(id)
		if !a.known && !now.Before(a.next) {
			changed = changed || a.pause == 0
			a.pause = min(2*a.pause+time.Second/2, time.Minute)
			a.next, greet = now.Add(a.pause), append(greet, id)
		}
	}
	for id, f := range r.folders {
		f.exited = f.exited || exited[f.Node]
		switch {
		case !f.until.IsZero() && now.After(f.until):
			delete(r.folders, id)
			r.dirty = true
		case r.nodes[f.Node] != nil:
		case f.until.IsZero() && (f.holds || f.Durable && (left[f.Node] || now.Before(r.blind))), // its farewell was missed
			isolated && !f.exited && !f.holds && !f.unseen: // it may be cut off too, and give its matches up
			f.Durable, f.holds, f.until, r.dirty = true, true, now.Add(absencePatience), true
		case f.until.IsZero():
			if f.until = now.Add(crashMemory); f.exited && !now.Before(r.blind) {
				r.goneLocked(f.Node)
			}
		}
	}
	if changed {
		r.signalLocked()
	}
	dirty := r.dirty && r.self != ""
	r.mu.Unlock()
	for _, id := range greet {
		r.peers.Go(func() { r.greet(id) })
	}
	if dirty {
		r.peers.Go(r.save)
	}
}

func (r *roster) goneLocked(node string) {
	r.gone = append(r.gone[max(0, len(r.gone)+1-maxGone):], node)
}

func (r *roster) neighborLocked(node string) *neighbor {
	if r.nodes[node] == nil {
		r.nodes[node] = &neighbor{}
	}
	return r.nodes[node]
}

func (r *roster) signalLocked() {
	close(r.changed)
	r.changed = make(chan struct{})
}

// changes returns a channel that is closed when a node comes, goes or introduces itself.
func (r *roster) changes() <-chan struct{} {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.changed
}

// own returns the id of this node's folder, or "" if it has none.
func (r *roster) own() string {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.self
}

// identities returns the ids of some nodes' folders, or of the nodes where those are not known.
func (r *roster) identities(nodes ...string) (ids []string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, id := range nodes {
		if a := r.nodes[id]; a != nil && a.folder != "" {
			id = a.folder
		}
		if id != "" {
			ids = append(ids, id)
		}
	}
	return ids
}

// away counts the folders that are away and may hold states of matches.
func (r *roster) away() (n int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, f := range r.folders {
		if f.holds && !f.until.IsZero() {
			n++
		}
	}
	return n
}

// misses reports whether a folder is away that may know what has become of a match, and whether there is
// reason to believe that such a folder holds states.
func (r *roster) misses() (awaiting, parked bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, f := range r.folders {
		holds := f.holds && !f.until.IsZero()
		awaiting, parked = awaiting || holds || f.unseen, parked || holds && !(f.unseen && r.crashed)
	}
	return awaiting, parked
}
