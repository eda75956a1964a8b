package rows

import (
	"cmp"
	"context"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/epoch"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/matches/matchfile"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/cluster/internal/storage/durable/storage"
	"github.com/overtime-server/overtime/cluster/internal/storage/store"
)

// Rewrite implements storage.Store. It takes the row from a running world as a revival does, so it needs no answer from
// the owner. If there is one, the world loses only the ticks between its checkpoint and that.
func (s *Store) Rewrite(ctx context.Context, id string, change storage.Change) error {
	s.askForCheckpoint(ctx, id)
	row, err := s.find(ctx, id)
	if err != nil {
		return err
	}
	// Also for a sleeper: its ticks go back, so only the term can show later that a row is from before this.
	seized := store.Match{ID: id, Term: epoch.AfterReviving(row.Term), Asleep: true}
	ctx = s.life // the world is stopped from here on, whether or not the caller waits
	err = s.query(ctx, func(ctx context.Context, db *store.Store) (err error) {
		seized.FencingToken, err = db.SeizeMatch(ctx, row, seized.Term)
		return err
	})
	if err != nil || seized.FencingToken == 0 {
		return cmp.Or(err, vocab.ErrBusy)
	}
	s.askForCheckpoint(ctx, id) // which is refused, and so stops the world
	x, err := s.rewritten(ctx, seized, change)
	written := false
	if err == nil {
		written, err = s.write(ctx, x)
	}
	if err != nil { // the world continues as it is stored
		s.deliver(id, func(ctx context.Context) error {
			_, err := s.write(ctx, &store.Checkpoint{Match: seized, Wake: time.Now()})
			return err
		}, nil)
	}
	if err != nil || !written {
		return cmp.Or(err, vocab.ErrBusy)
	}
	s.cfg.Host.ForgetStopped(ctx, id)
	return nil
}

// rewritten returns the write of a changed world whose row has been seized.
func (s *Store) rewritten(ctx context.Context, seized store.Match, change storage.Change) (*store.Checkpoint, error) {
	present, err := s.Read(ctx, seized.ID)
	if err != nil {
		return nil, err
	}
	present.Match.Epoch = seized.Term
	f, err := change(present, true)
	if err != nil {
		return nil, err
	}
	f.FencingToken, f.Synced = seized.FencingToken, f.Tick
	x := checkpointOf(&f.Description, matchfile.AppendState(nil, &f.Description, &f.Header, f.Tick, f.State))
	x.Term = seized.Term
	return x, nil
}

// askForCheckpoint has the owner of a match write it, if there is one that answers in time.
func (s *Store) askForCheckpoint(ctx context.Context, id string) {
	if rec, live := s.cfg.Router.Live(ctx, id); live {
		ctx, cancel := context.WithTimeout(ctx, peers.CallTime)
		defer cancel()
		_, _ = peers.Call(ctx, s.cfg.Peers, rec.Owner, checkpointMethod, id)
	}
}

// handleCheckpoint answers when a match has stored its next tick, or has left this node.
func (s *Store) handleCheckpoint(ctx context.Context, _ string, id string) (out peers.Nothing, err error) {
	if m := s.cfg.Host.Get(id); m != nil {
		s.noteRewrite(m)
		now, _ := m.Clock()
		err = m.SyncThrough(ctx, max(now, m.Synced()+1))
	}
	return out, err
}

// noteRewrite tells the checkpointer of a match that a rewrite is about to take its row.
func (s *Store) noteRewrite(m *host.Match) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for k := range s.running {
		if k.match.Load() == m {
			k.asked.Store(new(time.Now()))
		}
	}
}

// expectsRewrite reports whether a rewrite has just asked for a checkpoint, and so explains why a write is refused.
func (k *checkpointer) expectsRewrite() bool {
	asked := k.asked.Load()
	return asked != nil && time.Since(*asked) < peers.CallTime
}
