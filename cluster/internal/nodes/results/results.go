package results

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/disk"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/nodes/locator"
	"github.com/overtime-server/overtime/netcode"
)

// Result is a match that is over, with what is kept beside it and not shown by the API.
type Result struct {
	vocab.Match
	Key  []byte `json:"key_hash,omitempty"`  // of the idempotency key that made the match; nil: none did, or that is not known
	Spec []byte `json:"spec_hash,omitempty"` // of what the match was made from; on disk only beside a key

	Unused bool `json:"unused,omitempty"` // nobody ever came: it can be asked for, but is in no list and is not delivered

	Ending *netcode.Ending `json:"ending,omitempty"` // for players who had a seat; nil: there were none

	// Diagnostics is set only on its way into the store, and in the file; see Store.Diagnostics.
	Diagnostics []byte `json:"diagnostics,omitempty"`
}

// stored is what files hold of a result.
func (m Result) stored() Result {
	if m.Key == nil {
		m.Spec = nil // the next version may describe the same match in other words
	}
	return m
}

// Peers are the other nodes of the cluster. Its methods are called from any goroutine.
type Peers interface {
	// Alive says whether a node is there, as far as membership knows.
	Alive(node string) bool
	// Others returns the other nodes that are alive: those that stay, and those that are about to leave.
	Others() (stay, leave []string)
	// Staying returns the other nodes that have neither exited nor begun to leave, including silent ones.
	Staying() []string
	// Limit adds the distance of some nodes, or of all, to a timeout.
	Limit(local time.Duration, nodes ...string) time.Duration
	// Keep has a node keep a result, see Store.Keep.
	Keep(ctx context.Context, node string, b Backup) error
	// Delivered tells a node that results which it keeps have been delivered, see Store.Delivered.
	Delivered(ctx context.Context, node string, d Delivered) error
	// Real asks all nodes that are alive for the real results of matches, see Store.Real.
	Real(ctx context.Context, matches []string) []Backup
	// Results asks all nodes that are alive, this one too, for a page, and says who did not answer.
	Results(ctx context.Context, q vocab.ResultQuery) (pages []Page, silent []string)
}

// Config is what a Store is made from.
type Config struct {
	Dir     string // data folder; "": results are kept in memory only
	Webhook Webhook
	Peers   Peers          // nil: this node is alone, and always will be
	Locator *locator.Index // is told for which players results are held; may be nil
	Log     *slog.Logger

	Create func(path string) (disk.File, error) // see disk.LogConfig
}

// Webhook says where results are delivered, see cluster.Webhook.
type Webhook struct {
	URL        string
	SecretFile string
	AtOnce     int
	Transport  http.RoundTripper // nil: the machine's
}

// Store has the results that a node keeps. It is safe for concurrent use.
type Store struct {
	// static after Open
	peers   Peers
	locator *locator.Index
	log     *slog.Logger
	file    *file    // locks itself; nil: results are kept in memory only
	hook    *webhook // locks itself; nil: results are delivered nowhere
	life    context.Context
	end     context.CancelFunc

	recent  recent      // locks itself
	heard   heard       // locks itself
	events  eventQueue  // locks itself
	backups backups     // locks itself
	leaving atomic.Bool // HandOver has begun: results of other nodes are refused
	asked   time.Time   // when replaceLost last ran; owned by the goroutine of Sync

	mu      sync.Mutex // guards the following
	syncing bool       // a goroutine is at syncBackups
	closed  bool       // no more begins
	work    sync.WaitGroup
}

// Open reads what an earlier process left, and goes on with its deliveries. Errors are about the configuration or the disk. Close must be
// called at the end.
func Open(cfg Config) (*Store, error) {
	s := &Store{peers: cfg.Peers, locator: cfg.Locator, log: cfg.Log}
	s.life, s.end = context.WithCancel(context.Background())
	var err error
	if s.file, err = openFile(cfg, &s.recent); err != nil {
		s.end()
		return nil, err
	}
	if s.hook, err = openWebhook(cfg.Webhook, cfg.Dir, s, cfg.Log); err != nil {
		s.end()
		_ = s.file.close() // the first error counts
		return nil, fmt.Errorf("webhook: %w", err)
	}
	s.locator.Keep(s.recent.held.has)
	for _, m := range s.recent.kept() {
		s.announce(m)
	}
	return s, nil
}

// announce lets the players of a result find it here.
func (s *Store) announce(m Result) {
	if m.Ending != nil && m.Ending.Until.After(time.Now()) {
		for _, seat := range m.Ending.Seats {
			s.locator.Note(seat.ID)
		}
	}
}

// Count adds to the counters of a node that is in a cluster.
func (s *Store) Count(c *vocab.ClusterCounters) {
	c.Gauges["results_kept_seconds"] = int(s.recent.span().Seconds())
}

// End is a match that has ended on this node.
type End struct {
	Result
	Standby string // node that would have gone on with it, the first to be asked for a backup; "": none
	Listed  func() // called once Get returns the result, before anything is waited for; nil: nobody wants to know
}

// Ended keeps a result, and returns when it survives this node if anything can be done for that: until then the standby must be ready to end
// the match itself. It returns the result that counts: an earlier one, unless this one beats it.
func (s *Store) Ended(e End) vocab.Match {
	s.recent.diagnosed.take(&e.Result, 0)
	kept, change := s.recent.put(e.Result)
	s.announce(kept)
	if change == unchanged { // the node where it ended has told before it died
		s.backups.drop(kept.Owner, []string{subjectOf(kept).id()})
	}
	if e.Listed != nil {
		e.Listed()
	}
	var written sync.WaitGroup // disks take long, and so do other nodes
	written.Go(func() { s.file.add(kept, change) })
	s.publish(kept, s.replicate(kept, e.Standby, true))
	written.Wait()
	return kept.Match
}

// Republish completes a call of Ended during which an earlier process may have died. The webhook may get the result
// twice.
func (s *Store) Republish(match string) {
	if m, ok := s.recent.get(match); ok {
		s.publish(m, "")
	}
}

// publish queues the delivery of a stored result, and its backup if no node has taken it.
func (s *Store) publish(m Result, backup string) {
	if !m.Unused {
		s.hook.add(m, backup)
	}
	if backup == "" && s.peers != nil {
		s.backups.copyLater(m.ID)
	}
}

// Get returns the result of a match, if this node has it.
func (s *Store) Get(match string) (Result, bool) { return s.recent.get(match) }

// Keyed returns the result of the last match here that a key has made.
func (s *Store) Keyed(hash []byte) (Result, bool) { return s.recent.keyed(hash) }

// All returns the results that this node has, the oldest first.
func (s *Store) All() []Result { return s.recent.all() }

// Reload reads the secret of the webhook anew; use signs with it from then on. use is nil where there is no webhook.
func (s *Store) Reload() (use func(), err error) {
	if s.hook == nil {
		return nil, nil
	}
	signer, err := readSigner(s.hook.cfg.SecretFile)
	if err != nil {
		return nil, fmt.Errorf("webhook: %w", err)
	}
	return func() { s.hook.signer.Store(signer) }, nil
}

// Counters are those of the webhook; nil if there is none.
func (s *Store) Counters() *vocab.WebhookCounters { return s.hook.counters() }

// Failures is how many deliveries failed, by reason; nil if there is no webhook.
func (s *Store) Failures() map[string]uint64 { return s.hook.reasons() }

// Flush delivers what can be delivered within a short grace, while other nodes can still be told. What is left stays on disk. It may be
// called again.
func (s *Store) Flush() { s.hook.close() }

// Saved reports whether the disk has taken the results so far, as far as it has answered.
func (s *Store) Saved() bool {
	if s.file == nil {
		return true
	}
	s.file.mu.Lock()
	defer s.file.mu.Unlock()
	return !s.file.failing
}

// Retry writes what the disk did not take before. The error says what is still in memory only.
func (s *Store) Retry() error {
	results, err := s.file.retry()
	if err != nil {
		err = fmt.Errorf("results (%d): %w", results, err)
	}
	if deliveries, why := s.hook.save(); why != nil {
		err = errors.Join(err, fmt.Errorf("undelivered webhook requests (%d): %w", deliveries, why))
	}
	return err
}

// Close flushes, waits for what was begun, and lets go of the files.
func (s *Store) Close() error {
	s.Flush()
	s.end()
	s.mu.Lock()
	s.closed = true
	s.mu.Unlock()
	s.work.Wait()
	return cmp.Or(s.Retry(), s.file.close())
}
