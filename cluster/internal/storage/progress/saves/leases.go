package saves

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/directory"
	"github.com/overtime-server/overtime/cluster/internal/base/names"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/nodes/identity"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/cluster/internal/storage/progress/database"
	"github.com/overtime-server/overtime/cluster/internal/storage/store"
	"github.com/overtime-server/overtime/game/loop"
)

// presence is how far a player is in a match.
type presence int

const (
	absent presence = iota + 1
	offline
	online
)

// presenceIn leaves out a seat that has yielded its save.
func (s *Service) presenceIn(i *loop.Info, player string) presence {
	seated := func(id string) bool {
		return i.Seated(id) && !slices.Contains(i.Yielded, i.Leases[slices.Index(i.Present, id)])
	}
	switch ids := s.players.SeatIDs(player); {
	case i.Outcome != 0 || !slices.ContainsFunc(ids, seated):
		return absent
	case identity.Index(i.Playing, ids) < 0:
		return offline
	}
	return online
}

// flushRequest names a save by its lease and the match that holds it.
type flushRequest struct {
	store.Lease
	Player string `json:"player,omitempty"`
	Game   string `json:"game,omitempty"`
	Evict  bool   `json:"evict,omitempty"`  // see reclaim
	Revoke bool   `json:"revoke,omitempty"` // no further seat gets the lease, and the response has a Grip

	Unasked bool `json:"unasked,omitempty"` // nobody has entered, so it fails while the match is host.Host.Returning

	nodes  []string // that are asked, besides the match's owner; see survey.nodes
	awake  bool     // the presence in a match that sleeps is not needed, which saves a query
	recent bool     // a lease of the save has just been offered
}

type flushResponse struct {
	Node     string   `json:"node"`
	Failed   bool     `json:"failed,omitempty"`
	Presence presence `json:"presence,omitempty"` // of the player in the match
	Grip     grip     `json:"grip,omitempty"`
}

// flushHolders has all matches that may write a save do so now, except with the caller's own lease. It returns the
// player's greatest presence in those other than the caller's match, and whether a save is deferred. Without a lease,
// the caller speaks for the match whose save is deferred, and the presence counts only if there is one. save has no
// lease.
func (s *Service) flushHolders(ctx context.Context, save flushRequest,
	own store.Lease) (there presence, deferred bool, err error) {
	var h store.Holding
	err = s.db.Read(ctx, func(ctx context.Context) (err error) {
		h, err = s.db.Store.Holders(ctx, save.Player, save.Game)
		return err
	})
	if err != nil {
		return online, false, err
	}
	own.Match = cmp.Or(own.Match, h.Deferred)
	save.awake = own.Match == ""
	// A lease without a match is that of UpdateSave.
	holders := slices.DeleteFunc(h.Leases, func(x store.Lease) bool { return x.Lease == own.Lease || x.Match == "" })
	found, err := s.flushAll(ctx, save, holders)
	there = absent
	for k, held := range holders {
		if held.Match != own.Match { // a player who returns to a seat leaves an unused offer for its match
			there = max(there, found[k].Presence)
		}
	}
	return there, h.Deferred != "", err
}

// flushAll is flush for several leases at once.
func (s *Service) flushAll(ctx context.Context, save flushRequest, leases []store.Lease) ([]flushResponse, error) {
	found, errs := make([]flushResponse, len(leases)), make([]error, len(leases))
	var flushes sync.WaitGroup
	for k, held := range leases {
		in := save
		in.Lease = held
		flushes.Go(func() { found[k], errs[k] = s.flush(ctx, in) })
	}
	flushes.Wait()
	return found, errors.Join(errs...)
}

// flushSave brings a stored save up to date. That includes a deferred one, unless the player's presence in a match that
// may write the save is above the limit.
func (s *Service) flushSave(ctx context.Context, player, game string, limit presence, found survey) error {
	if err := s.restore(ctx, player, game, found); err != nil {
		return err
	}
	save := flushRequest{Player: player, Game: game, Evict: limit == offline, nodes: found.nodes}
	there, deferred, err := s.flushHolders(ctx, save, store.Lease{})
	if err != nil || !deferred || there > limit {
		return err
	}
	err = s.db.Write(ctx, func(ctx context.Context) error { return s.db.Store.WriteDeferred(ctx, player, game) })
	if err == nil { // its match may have saved again
		_, _, err = s.flushHolders(ctx, flushRequest{Player: player, Game: game}, store.Lease{})
	}
	return err
}

// writeDeferred writes the deferred saves of players who have left the match with the lease. While that match runs,
// this is up to its node.
func (s *Service) writeDeferred(ctx context.Context) {
	var list []store.Deferred
	_ = s.db.Read(ctx, func(ctx context.Context) (err error) { // it reports outages itself
		list, err = s.db.Store.Deferred(ctx, seatTimeout)
		return err
	})
	for _, x := range list {
		if !s.router.Elsewhere(x.Holder) && s.presenceHere(ctx, x.Holder, x.Player) == absent {
			limited, cancel := context.WithTimeout(ctx, database.Timeout)
			_ = s.flushSave(limited, x.Player, x.Game, absent, s.survey(limited, x.Player)) // it stays in the list
			cancel()
		}
	}
}

// presenceHere is absent for a match that neither runs nor sleeps on this node.
func (s *Service) presenceHere(ctx context.Context, match, player string) presence {
	if m := s.host.Get(match); m != nil {
		return s.presenceIn(m.Info(), player)
	}
	found, _ := s.presenceAsleep(ctx, host.ThisNode, match, player)
	return found
}

// presenceAsleep is offline if a match sleeps in which the player has a seat, and otherwise absent.
func (s *Service) presenceAsleep(ctx context.Context, scope host.Scope, match, player string) (presence, error) {
	asleep, err := s.host.SeatedAsleep(ctx, scope, player)
	if slices.ContainsFunc(asleep, func(m vocab.Match) bool { return m.ID == match }) {
		return offline, nil
	}
	return absent, err
}

// flush has the nodes write what they have of a save. It fails if the match that holds the save is out of reach.
func (s *Service) flush(ctx context.Context, in flushRequest) (found flushResponse, err error) {
	if names.IsWorld(in.Match) {
		found.Presence, err = s.reclaim(ctx, in)
		return found, err
	}
	if found, err = s.flushNodes(ctx, in); err == nil && found.Presence == absent && !in.awake {
		found.Presence, err = s.presenceAsleep(ctx, host.Anywhere, in.Match, in.Player) // its record may still be live
	}
	return found, err
}

func (s *Service) flushNodes(ctx context.Context, in flushRequest) (flushResponse, error) {
	before, _ := s.router.Record(in.Match)
	if in.recent && (before.Match == "" || !before.Live()) { // the match may have begun or woken since the survey
		in.nodes = nil
	}
	if in.Unasked && before.Match == "" { // no survey finds a match that is still on a disk
		in.nodes = nil
	}
	p := s.cfg.Peers
	nodes := slices.DeleteFunc(append(p.Others(), p.ID()), func(node string) bool {
		return in.nodes != nil && node != before.Owner && !slices.Contains(in.nodes, node)
	})
	answers, silent := peers.AskEach(ctx, p, nodes, func(ctx context.Context, node string) (flushResponse, error) {
		return peers.Call(ctx, p, node, flushMethod, in)
	})
	rec, known := s.router.Record(in.Match)
	reached, found := !known || !rec.Live(), flushResponse{Presence: absent}
	stayed := rec.Owner == before.Owner || rec.Since == 1 // the record of a new match may have come meanwhile
	for _, a := range answers {
		if a.Failed {
			return flushResponse{Presence: online}, database.ErrDown
		}
		reached = reached || a.Node == rec.Owner && stayed
		found.Presence, found.Grip = max(found.Presence, a.Presence), max(found.Grip, a.Grip)
	}
	if !reached {
		return flushResponse{Presence: online}, peers.NoAnswer(rec.Owner)
	}
	if !known && found.Presence == absent && s.mayBeOutOfReach(in.Lease, silent) {
		return flushResponse{Presence: online}, errOutOfReach
	}
	return found, nil
}

var errOutOfReach = peers.Unavailable("the save may be in use on a node that is not responding")

// mayBeOutOfReach reports whether the match of a lease, of which this node has no record, may have begun where this
// node cannot see it. silent are the nodes that have not answered just now. An older lease does not count, or the
// survivor of a crash would keep everybody out who has ever played.
func (s *Service) mayBeOutOfReach(x store.Lease, silent []string) bool {
	var lostFor time.Duration
	if since, cutOff := s.cfg.Peers.CutOffSince(); cutOff {
		lostFor = time.Since(since)
	} else if !s.cfg.Peers.AnyMayRun(silent) {
		return false
	}
	// The contact was lost some time before that was noticed. A lease of that time may be the last of a node that has
	// crashed, so it is respected only for as long as the records of that node are.
	if lostFor < directory.DropAfter {
		lostFor += directory.DropAfter
	}
	return x.IsWithin(lostFor)
}

func (s *Service) handleFlush(ctx context.Context, _ string, in flushRequest) (flushResponse, error) {
	out := flushResponse{Node: s.cfg.Peers.ID(), Presence: absent}
	lasting := database.Urgently(s.cfg.Peers.Life()) // the call's deadline is too short for a distant database

	if in.Unasked && s.host.Returning(ctx, in.Match) { // its player may be buying something there
		out.Failed = true
	} else if m := s.host.Get(in.Match); m != nil && m.Config().World {
		out.Failed = true // reclaim has found it over, and Ended is at work
	} else if m != nil {
		var revoking error
		if in.Revoke {
			revoking = m.Bar(uint64(in.Lease.Lease)) // one of the next ticks takes it
		}
		// The player may have left an instant ago, after the next tick emptied the inbox.
		tick := m.Tick() + 2
		m.Refresh(tick)
		_, _ = m.AwaitTick(ctx, tick) // fails with ctx, which is checked below
		i := m.Info()
		s.syncReceipts(ctx, m, i)
		out.Failed, out.Presence = ctx.Err() != nil || m.Moved(), s.presenceIn(i, in.Player)
		if in.Revoke {
			out.Failed, out.Grip = out.Failed || errors.Is(revoking, loop.ErrBusy), gripOf(m, i, uint64(in.Lease.Lease))
		}
		for _, x := range i.Pending.Saves {
			if int64(x.Lease) == in.Lease.Lease &&
				(s.cfg.Barrier.Wait(ctx) != nil || s.apply(lasting, s.saveWrite(m, i, x)) != nil) {
				out.Failed = true
			}
		}
	} else {
		out.Presence = s.presenceHere(ctx, in.Match, in.Player)
	}
	for _, w := range s.spool.writesOf(in.Lease.Lease) {
		if s.apply(lasting, w) != nil {
			out.Failed = true
		}
	}
	return out, nil
}

// applyFrom is apply for a write of a match on this node.
func (s *Service) applyFrom(ctx context.Context, i *loop.Info, w write) error {
	if w.Save == nil || w.Save.Held {
		return s.apply(ctx, w)
	}
	r, err := s.save(ctx, database.Timeout, w, false)
	if r.Leased || err != nil {
		return err
	}
	if r.Outcome == store.SaveRepeated && !holds(i, uint64(w.Save.Lease)) { // it must not take the lease of a later seat
		s.count(w.Save, r.Outcome)
		return nil
	}
	reclaim, doubt := s.mayReclaim(ctx, w.Save, s.presenceIn(i, w.Save.Player)) // or else the save is deferred
	leased, err := s.saveOrReject(ctx, database.Timeout, w, reclaim)
	if err == nil && !leased && errors.Is(doubt, errOutOfReach) {
		s.unseat(w.Save) // as the later entry would have; its first write discards all that this seat defers
	}
	return err
}

// mayReclaim reports whether the player is now rather here than in the match that has taken the lease of their save.
// The lease then comes back, unless that match has changed the save.
func (s *Service) mayReclaim(ctx context.Context, x *store.Save, here presence) (bool, error) {
	own := store.Lease{Match: x.Match, Lease: x.Lease}
	there, _, err := s.flushHolders(ctx, flushRequest{Player: x.Player, Game: x.Game}, own)
	return err == nil && (there == absent || there == offline && here == online), err
}
