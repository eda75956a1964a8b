package controller

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/matches/failover"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/cluster/internal/nodes/results"
	"github.com/overtime-server/overtime/cluster/internal/players/lobby"
)

// keyID is the hash under which an idempotency key is remembered.
func keyID(key string) []byte {
	h := sha256.Sum256([]byte("overtime key " + key))
	return h[:]
}

// Restore adds the keys of results that an earlier process has stored. Call it before Run.
func (c *Controller) Restore(list []results.Result) {
	var keys []lobby.Key
	for _, r := range list {
		if len(r.Key) > 0 && time.Since(r.Started) < lobby.KeepKey {
			keys = append(keys, lobby.Key{ID: r.Key, Sum: r.Spec, Match: r.ID, At: r.Started.UnixNano()})
		}
	}
	c.group.Import(lobby.MergeKeys(keys))
}

type createRequest struct {
	Key  string          `json:"key"`
	Spec vocab.MatchSpec `json:"spec"`
	Sum  []byte          `json:"sum"` // hash of Spec: a key may come again with the same one only
}

// Create returns the match of an idempotency key, and creates it when the key first comes. Errors are
// vocab.ErrKeyReused, vocab.ErrLost and those of creating a match.
func (c *Controller) Create(ctx context.Context, key string, spec vocab.MatchSpec) (vocab.Created, error) {
	sum := host.Sum(spec)
	return ask(ctx, c, createMethod, createRequest{key, spec, sum[:]})
}

// flight is the work for one key. It goes on when nobody waits any more, and a retry joins it.
type flight struct {
	sum  []byte
	done chan struct{} // closed when the following are set
	out  vocab.Created
	err  error
}

func (t *term) create(ctx context.Context, in createRequest) (vocab.Created, error) {
	return t.join(ctx, in.Key, in.Sum, func(ctx context.Context) (vocab.Created, error) {
		return t.createOnce(ctx,
			in)
	})
}

// join returns the outcome of the flight for a key and a sum. It starts one with work if there is none.
func (t *term) join(ctx context.Context, key string, sum []byte,
	work func(context.Context) (vocab.Created, error)) (vocab.Created, error) {
	for {
		t.c.mu.Lock()
		f, joined := t.flights[key]
		if !joined {
			f = &flight{sum: sum, done: make(chan struct{})}
			t.flights[key] = f
		}
		t.c.mu.Unlock()
		if !joined && !t.c.peers.Go(func() { t.fly(key, f, work) }) {
			return vocab.Created{}, errNotLeader
		}
		select {
		case <-f.done:
		case <-ctx.Done():
			return vocab.Created{}, notNow("timed out creating the match")
		}
		if bytes.Equal(f.sum, sum) {
			return f.out, f.err
		}
	}
}

func (t *term) fly(key string, f *flight, work func(context.Context) (vocab.Created, error)) {
	ctx, cancel := context.WithTimeout(t.ctx, createTime)
	defer cancel()
	if f.out, f.err = work(ctx); f.err != nil && t.ctx.Err() != nil {
		f.err = errNotLeader
	}
	t.c.mu.Lock()
	delete(t.flights, key)
	t.c.mu.Unlock()
	close(f.done)
}

// createOnce commits a key as pending, creates its match, and commits the key. Nobody hears of the match before that.
func (t *term) createOnce(ctx context.Context, in createRequest) (made vocab.Created, err error) {
	c, id := t.c, keyID(in.Key)
	c.mu.Lock()
	k, known := c.state.Key(id)
	c.mu.Unlock()
	repeated := known
	if known && k.Pending { // an earlier attempt may have created the match
		if _, err := c.router.Search(ctx, k.Match); err != nil {
			known = false
		}
	}
	if !known {
		err = c.inTurn(ctx, in.Spec, fmt.Sprintf("backend key %x", id), repeated, func(regions []string) (err error) {
			k, err = t.commitKey(lobby.Key{
				ID: id, Sum: in.Sum, Match: peers.NewID("m"), At: t.now().UnixNano(), Pending: true,
			})
			if err == nil && k.Pending {
				made, err = c.CreateIn(ctx, regions, failover.Order{Match: k.Match, Spec: in.Spec, Key: id})
			}
			return err
		})
		if err != nil {
			return made, err
		}
	}
	if k.Pending {
		k.Pending = false
		if k, err = t.commitKey(k); err != nil {
			return made, err
		}
	}
	switch {
	case len(k.Sum) > 0 && !bytes.Equal(k.Sum, in.Sum) && !bytes.Equal(k.Sum, make([]byte, len(k.Sum))):
		return vocab.Created{}, vocab.ErrKeyReused
	case k.Match == made.ID:
		return made, nil
	}
	return c.existing(ctx, k.Match)
}

func (t *term) commitKey(k lobby.Key) (lobby.Key, error) {
	result, err := t.commit(lobby.Command{Key: &k})
	stands, _ := result.(lobby.Key)
	return stands, err
}

// existing looks for the match that a key has created. It fails with vocab.ErrLost if the match was lost or its result
// is not kept any more.
func (c *Controller) existing(ctx context.Context, match string) (vocab.Created, error) {
	lost := fmt.Errorf("%w, or its result is no longer stored", vocab.ErrLost)
	w, err := c.router.Find(ctx, match)
	switch {
	case errors.Is(err, vocab.ErrNotFound):
		return vocab.Created{}, lost
	case err != nil:
		return vocab.Created{}, err
	case w.Record.Live():
		return vocab.Created{ID: match, URL: c.peers.URL(w.Record.Owner)}, nil
	}
	switch kept, err := c.router.HasResult(ctx, w.Node(), match); {
	case err != nil && c.peers.Status(w.Node()) < peers.Dead:
		return vocab.Created{}, err
	case !kept:
		return vocab.Created{}, lost
	}
	return vocab.Created{ID: match, URL: c.peers.URL(w.Node())}, nil
}
