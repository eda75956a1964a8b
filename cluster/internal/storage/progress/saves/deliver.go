package saves

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/names"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/cluster/internal/storage/progress/database"
	"github.com/overtime-server/overtime/cluster/internal/storage/store"
	"github.com/overtime-server/overtime/game/loop"
)

const (
	handOverTimeout = 5 * time.Second
	spoolWriters    = 4       // writes of the spool that are delivered at once
	copies          = 2       // other nodes that keep a spooled write
	copyBatch       = 16      // writes in one call
	copyBytes       = 1 << 20 // of those, unless there is only one

	holdBackFailures = 10 // after more, a spooled result or grant no longer holds back later ones of its players
)

// Ended delivers what a match had pending at its end. Call it before other nodes are told of the end: until then, the
// standby would deliver it if this node died.
func (s *Service) Ended(m *host.Match) {
	if m.Config().World && m.Exit() != host.Ended { // its stored state has them, or they are undone
		return
	}
	if err := s.Deliver(s.cfg.Peers.Life(), m, m.Info()); err != nil && !errors.Is(err, errUndecided) {
		s.lost.Add(1)
		s.cfg.Log.Error("results and saves of a match lost", "match", m.ID(), "err", err)
	}
}

// Deliver returns once the pending writes of a match are in the database or in the spool. A world that goes on keeps
// its saves instead of spooling them, since its checkpoints are safer. Its Info must be synced. After an error, the
// match must keep its writes.
func (s *Service) Deliver(ctx context.Context, m *host.Match, i *loop.Info) error {
	var writes []write
	for _, r := range s.cfg.Results(m, i) {
		writes = append(writes, write{Result: r})
	}
	for _, x := range i.Pending.Saves {
		if w := s.saveWrite(m, i, x); w.ledger == nil || !s.awaitsSync(m, i) { // or else its grant writes it
			writes = append(writes, w)
		}
	}
	if len(writes) > 0 {
		_ = s.cfg.Barrier.Wait(ctx) // at a stop they go to the spool
		s.syncReceipts(ctx, m, i)
	}
	var left []*spooled
	began := time.Now().UnixNano()
	spoolLedger := sync.OnceValue(func() error { return s.spoolLedger(ctx, m, i) })
	apply := func(ctx context.Context, w write) error { return s.applyFrom(ctx, i, w) }
	for _, w := range inBatches(ctx, s, writes, write.ordered, apply) {
		w.Time = began
		began++ // the spool keeps their order
		if w.Save != nil && w.Save.Held && i.Outcome == 0 {
			s.replicate(ctx, left)
			return database.ErrDown
		}
		if w.Save != nil && w.Save.Payment.Tick != 0 { // the spool must not have a payment without its grant
			if i.Outcome == 0 {
				continue
			}
			if err := spoolLedger(); err != nil {
				return err
			}
			if s.spoolsLedger(i) {
				continue
			}
		}
		kept, err := s.spool.put(w)
		if err != nil {
			return err
		}
		left = append(left, kept)
	}
	s.replicate(ctx, left)
	inherited := i.Tick <= m.First && !m.Config().World // the first Info of a new owner may lack its calls
	undecided := func(x loop.Save) bool { return inherited && !s.confirmed.has(i, x) || s.isUndecided(m, i, x) }
	if slices.ContainsFunc(i.Pending.Saves, undecided) {
		return errUndecided
	}
	return nil
}

// ordered is players, with an id that all results have in common: the rounds of a match are stored in their order.
// Payments have it too, since the first to be written takes the others along.
func (w write) ordered() []string {
	if w.Result != nil || w.ledger != nil {
		return append(w.players(), "")
	}
	return w.players()
}

func (s *Service) saveName(i *loop.Info) string {
	def, _ := s.host.Games().Find(i.Game) // the match runs here
	return host.SaveName(def)
}

func (s *Service) saveWrite(m *host.Match, i *loop.Info, x loop.Save) write {
	version := versionAt(i, x.Tick)
	held, kept := names.IsWorld(i.ID), slices.Contains(i.Leases, x.Lease) || slices.Contains(i.Parting, x.Lease)
	save := s.unmarked(i, x.Data)
	w := write{Save: &store.Save{Player: x.ID, Game: s.saveName(i), Lease: int64(x.Lease), Version: version,
		Data: save.Data, Versions: save.Versions, Match: i.ID, Held: held, Release: held && !kept,
		Receipts: unpackReceipts(x.Receipts), Payment: s.paymentIn(m, i, x)}}
	if w.Save.Payment.Tick != 0 {
		w.ledger = func(ctx context.Context) (*store.Ledger, error) { return s.prepareLedger(ctx, m, i, x) }
	}
	return w
}

// versionAt returns the version of a save of a tick. It has the epoch, since ticks can repeat after a power loss.
func versionAt(i *loop.Info, tick uint32) int64 { return int64(i.Epoch)<<32 | int64(tick) }

// changedAt returns the tick of a save that saveWrite has made.
func changedAt(x *store.Save) uint32 { return uint32(x.Version) }

// Apply writes a result, unless the store has one of its round. Its errors are those of a query.
func (s *Service) Apply(ctx context.Context, r *store.Result) error {
	return s.apply(ctx, write{Result: r})
}

// apply is a write for which somebody waits.
func (s *Service) apply(ctx context.Context, w write) error {
	return s.applyWithin(ctx, database.Timeout, w)
}

func (s *Service) applyWithin(ctx context.Context, timeout time.Duration, w write) error {
	if w.Save != nil {
		_, err := s.saveOrReject(ctx, timeout, w, false)
		return err
	}
	if w.Guest != "" {
		return s.applyGuest(ctx, timeout, w.Guest)
	}
	outcome := store.SaveWritten
	err := s.db.WriteWithin(ctx, timeout, func(ctx context.Context) error {
		if err := s.repeatMoves(ctx, s.accounts(w.players()...)); err != nil {
			return err
		}
		if err := s.db.Store.Apply(ctx, w.Result); !errors.Is(err, store.ErrRepeat) {
			return err
		}
		outcome = store.SaveRepeated
		return nil
	})
	if err == nil {
		s.outcomes[outcome].Add(1)
	}
	return err
}

// drain delivers the spool. If it is empty after a failed write, drain finds out whether writes work again.
func (s *Service) drain(ctx context.Context) {
	if s.db.Down() {
		return
	}
	if s.spool.len() > 0 {
		s.Settle(ctx) // visits decide for whom results count
	} else if s.db.WriteFailed() {
		_ = s.retries.Run(func(timeout time.Duration) error {
			return s.db.WriteWithin(ctx, timeout, s.db.Store.TryWrite)
		})
	} else {
		s.retries.Reset()
	}
	var stuck error
	waiting := heldBack{}
	for list := s.spool.all(); len(list) > 0; {
		count := independent(list[:min(len(list), spoolWriters)], (*spooled).players)
		batch := slices.DeleteFunc(list[:count], waiting.holds)
		errs := s.drainAtOnce(ctx, batch)
		if list = list[count:]; ctx.Err() != nil || s.db.Down() {
			return
		}
		for i, err := range errs {
			if err != nil && batch[i].Ledger != nil && batch[i].failures.Add(1) <= holdBackFailures {
				waiting.add(batch[i])
			}
			if cause := database.Cause(err); errors.Is(cause, database.ErrBusy) {
				return // the next pass keeps the order
			} else if cause != nil {
				stuck = cause
				s.db.SetStuck(stuck)
				if batch[i].Result != nil && store.Transient(stuck) && batch[i].failures.Add(1) <= holdBackFailures {
					waiting.add(batch[i])
				}
			}
		}
	}
	s.db.SetStuck(stuck)
}

// heldBack is the players whose results and grants wait for the next pass over the spool, because an earlier one does.
// Saves have versions, so their order does not matter.
type heldBack map[string]bool

func (h heldBack) add(w *spooled) {
	for _, id := range w.players() {
		h[id] = true
	}
}

// holds reports whether a write has to wait, and then adds its other players.
func (h heldBack) holds(w *spooled) bool {
	held := w.Save == nil && slices.ContainsFunc(w.players(), func(id string) bool { return h[id] })
	if held {
		h.add(w)
	}
	return held
}

// drainAtOnce delivers spooled writes in parallel, since each takes over a second if the database is far away.
func (s *Service) drainAtOnce(ctx context.Context, list []*spooled) []error {
	errs := make([]error, len(list))
	var work sync.WaitGroup
	for i, w := range list {
		work.Go(func() {
			errs[i] = s.retries.Run(func(timeout time.Duration) error {
				if w.Ledger != nil {
					return s.applyLedger(ctx, timeout, w)
				}
				return s.applyWithin(ctx, timeout, w.write)
			})
			if errs[i] == nil {
				s.spool.remove(w)
			}
		})
	}
	work.Wait()
	return errs
}

// protect retries the spool's files, and during an outage makes sure that other nodes have copies of it.
func (s *Service) protect(ctx context.Context) {
	_, _ = s.spool.retry() // it logs when the disk fails
	if s.db.Problem() != nil {
		s.replicate(ctx, s.spool.all())
	}
}

// replicate copies writes to other nodes, each of which delivers them as its own.
func (s *Service) replicate(ctx context.Context, list []*spooled) {
	if len(list) == 0 {
		return
	}
	var nodes []string
	for _, n := range s.cfg.Peers.Staying() {
		if n.ID != s.cfg.Peers.ID() && s.cfg.Peers.Linked(n.ID) {
			nodes = append(nodes, n.ID)
		}
	}
	slices.Sort(nodes) // all choose the same, so that copies do not spread
	nodes = nodes[:min(len(nodes), copies)]
	all := strings.Join(nodes, " ")
	for _, batch := range copyBatches(s.spool.uncopied(list, all)) {
		var took []string
		for _, node := range nodes {
			if s.copyTo(ctx, node, batch) == nil {
				took = append(took, node)
			}
		}
		if s.spool.copied(batch, strings.Join(took, " ")); len(took) == 0 && len(nodes) > 0 {
			return
		}
	}
}

// copyTo sends one of copyBatches to a node.
func (s *Service) copyTo(ctx context.Context, node string, batch []*spooled) error {
	if w := batch[0]; w.Ledger != nil && w.size > copyBytes {
		return s.copyInParts(ctx, node, w.write)
	}
	writes := make([]write, len(batch))
	for i, w := range batch {
		writes[i] = w.write
	}
	ctx, cancel := context.WithTimeout(ctx, peers.CallTime)
	defer cancel()
	_, err := peers.Call(ctx, s.cfg.Peers, node, keepMethod, writes)
	return err
}

// copyBatches divides writes among calls. The largest come last, since they are the most likely to fail.
func copyBatches(list []*spooled) (batches [][]*spooled) {
	var large [][]*spooled
	bytes := 0
	for _, w := range list {
		switch last := len(batches) - 1; {
		case w.size > copyBytes:
			large = append(large, []*spooled{w})
		case last < 0 || len(batches[last]) == copyBatch || bytes+w.size > copyBytes:
			batches, bytes = append(batches, []*spooled{w}), w.size
		default:
			batches[last], bytes = append(batches[last], w), bytes+w.size
		}
	}
	slices.SortStableFunc(large, func(a, b []*spooled) int { return a[0].size - b[0].size })
	return append(batches, large...)
}

func (s *Service) handleKeep(_ context.Context, _ string, writes []write) (out peers.Nothing, err error) {
	for _, w := range writes {
		if err == nil && w.valid() {
			s.announce(w.saves()...)
			if _, failed := s.spool.put(w); w.Guest == "" { // no room for a visit must not stop other copies
				err = failed
			}
		}
	}
	return out, err
}

// HandOver delivers the spool, or passes it on, when the node stops.
func (s *Service) HandOver(ctx context.Context) {
	if s.spool.len() == 0 {
		return
	}
	limited, cancel := context.WithTimeout(ctx, handOverTimeout) // a slow database must leave time for the copies
	defer cancel()
	s.drain(limited)
	_, _ = s.spool.retry() // it logs when the disk fails
	s.replicate(ctx, s.spool.all())
}

// Retry follows HandOver and needs no other node. It tries the database and the disk again. The error says how many
// writes would be lost with this process.
func (s *Service) Retry(ctx context.Context) error {
	if _, err := s.spool.atRisk(); err == nil {
		return nil
	}
	if s.db.Down() {
		_ = s.db.Ping(ctx, database.MaxTimeout) // drain sees the outcome
	}
	s.drain(ctx)
	if left, err := s.spool.atRisk(); err != nil {
		return fmt.Errorf("scores and saves that the store did not take (%d): %w", left, err)
	}
	return nil
}
