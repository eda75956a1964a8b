// Package inquiry finds out what has become of a match of which a node in a cluster has a file, but which does not run
// there. It asks all nodes (claims.go), and a pure function decides (verdict.go). Nodes get new ids with every start,
// so they recognize each other by their data folders (roster.go).
//
// The inquiry has timeouts and no vote, so it can report a match as lost that turns up later. Its real result then
// replaces that one. Only the decision to continue a match has to be exact.
package inquiry

import (
	"context"
	"slices"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/matches/matchfile"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/cluster/internal/storage/durable/storage"
)

const (
	askEvery = 100 * time.Millisecond // at first, and after the set of nodes has changed; the pause then grows
	// quorumTime is how long before it gives a match up an owner may have lost contact with the others.
	quorumTime = 17 * time.Second
)

// Config is what an Inquiry is made from.
type Config struct {
	storage.Node
	Data    string // the node's data folder; "": it has none
	Durable bool   // the node parks its matches when it stops
	Strict  bool   // a match is never reported as lost while nodes that may run it are silent
}

// Files is what this node's data folder has. Its methods are called from any goroutine, without a lock.
type Files interface {
	// Restored reports whether the files of the earlier process have been read.
	Restored() bool
	// HoldsStates reports whether the folder has the state of any match that does not run.
	HoldsStates() bool
	// FileOf describes the file of a match.
	FileOf(match string) FileInfo
}

// FileInfo describes a node's file of a match.
type FileInfo struct {
	Exists  bool
	Pending bool   // the match has just started here, and its file is being written
	State   bool   // it is more than a marker, or the match runs
	Term    uint32 // the epoch in which the match began to run here
}

// Inquiry is a node's part in all inquiries. Its methods may be called from any goroutine.
type Inquiry struct {
	cfg     Config  // static
	files   Files   // static after UseFiles
	roster  *roster // locks itself
	batcher batcher // locks itself
}

// New returns an Inquiry that has not touched the disk. Call UseFiles and Load before the node serves.
func New(cfg Config) *Inquiry {
	in := &Inquiry{cfg: cfg, batcher: batcher{peers: cfg.Peers}}
	in.roster = &roster{
		data: cfg.Data, durable: cfg.Durable, peers: cfg.Peers, results: cfg.Results, log: cfg.Log,
		holds:   func() bool { return in.files.HoldsStates() },
		folders: map[string]*folder{}, nodes: map[string]*neighbor{}, changed: make(chan struct{}),
	}
	return in
}

// UseFiles connects the data folder.
func (in *Inquiry) UseFiles(f Files) { in.files = f }

// Load reads which data folders the earlier process knew.
func (in *Inquiry) Load() { in.roster.load() }

// Methods are what other nodes may call.
func (in *Inquiry) Methods() []peers.Handler {
	return []peers.Handler{
		peers.Handle(claimMethod, in.handleClaim),
		peers.Handle(helloMethod, in.roster.handleHello),
	}
}

// Maintain notes which nodes have come and gone. It does not block.
func (in *Inquiry) Maintain() {
	if !in.cfg.Peers.Alone() {
		in.roster.maintain()
	}
}

// Leave tells the other nodes what the data folder holds now that this one exits. empty says that it has no match
// files.
func (in *Inquiry) Leave(ctx context.Context, empty bool) {
	in.roster.leave(ctx, empty && len(in.cfg.Peers.Staying()) > 0) // else its results stay in this folder
}

// FoldersAway counts the data folders that are away and may hold states of matches.
func (in *Inquiry) FoldersAway() int { return in.roster.away() }

// Folders returns the ids of some nodes' data folders, or of the nodes where those are not known. It skips "".
func (in *Inquiry) Folders(nodes ...string) []string { return in.roster.identities(nodes...) }

// Pass stores that this folder has had a match in a term. It is called before the file of the match is removed.
func (in *Inquiry) Pass(match string, term uint32) { in.roster.pass(match, term) }

// Ask asks all nodes once. taken says that one of them answers for the match or has its result, and unsure that one may
// yet continue it or has not answered. f is nil if this node has no file of the match.
func (in *Inquiry) Ask(ctx context.Context, match string, f *matchfile.File) (taken, unsure bool) {
	claims, complete := in.batcher.ask(ctx, questionFor(match, f))
	return slices.ContainsFunc(claims, func(c claim) bool { return c.Has }),
		!complete || slices.ContainsFunc(claims, func(c claim) bool { return c.Maybe })
}

func questionFor(match string, f *matchfile.File) question {
	if f == nil {
		return question{Match: match, Since: time.Now()}
	}
	q := question{Match: match, Since: f.Alive, Term: f.Match.Epoch, State: f.HasState()}
	if f.Status == matchfile.GivenUp {
		q.Since = q.Since.Add(-quorumTime)
	}
	return q
}

// Decide asks about a file again and again, until act reports that it has carried out a verdict. act never gets Wait.
// own says that this process ran the match. Decide returns false if ctx ends first.
func (in *Inquiry) Decide(ctx context.Context, match string, f *matchfile.File, own bool, act func(Verdict) bool) bool {
	p, e := in.cfg.Peers, evidence{file: &f.Description, patience: absencePatience, strict: in.cfg.Strict}
	if f.HasState() {
		e.patience = f.MaxDowntime()
	}
	var members []string // processes that may still run
	if own {
		members = f.MemberNodes()
	}
	witnessed := len(members) > 0
	began, calm := time.Now(), time.Now()
	var whole, connected streak // the cluster has its former size; this node is not cut off
	for first := true; ; first = false {
		changed := in.roster.changes()
		e.claims, e.complete = in.batcher.ask(ctx, questionFor(match, f))
		members = slices.DeleteFunc(members, func(id string) bool {
			return p.Status(id) == peers.Exited || e.restarted(id)
		})
		e.silent = slices.ContainsFunc(members, func(id string) bool { return p.Status(id) != peers.Alive })
		e.exited, e.waited = witnessed && len(members) == 0, time.Since(began)
		e.restored = whole.observe(len(e.claims) >= f.ClusterSize() && e.complete)
		e.missed = connected.observe(!e.cutOff())
		if first {
			e.major, e.blind = 2*len(e.claims) > f.ClusterSize(), own && e.cutOff()
		}
		if ctx.Err() != nil {
			return false
		}
		if v := judge(e); v != Wait && act(v) {
			return true
		}
		select {
		case <-ctx.Done():
			return false
		case <-changed:
			calm = time.Now()
			time.Sleep(askEvery) // nodes come and go in bursts
		case <-time.After(askEvery + time.Since(calm)/10):
		}
	}
}

// streak measures for how long a condition has held. It counts from the first observation, because the one before that
// may be minutes old.
type streak struct{ since time.Time }

func (s *streak) observe(holds bool) time.Duration {
	if !holds {
		s.since = time.Time{}
		return 0
	}
	if s.since.IsZero() {
		s.since = time.Now()
	}
	return time.Since(s.since)
}
