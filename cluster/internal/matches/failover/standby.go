package failover

import (
	"encoding/json"
	"errors"
	"math"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/matches/replica"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/loop"
)

// introduction is what goes to the standby with the journal.
type introduction struct {
	host.Origin
	Rollback uint32 `json:"rollback,omitempty"` // game.Def.OldestRollback of the owner

	Mode replica.Mode `json:"mode,omitempty"`

	Wait marksWait `json:"wait,omitempty"`
}

func (g *group) encodeOrigin() []byte {
	in := introduction{g.config, g.rollback, g.mode, g.f.marksWaitFor(g.running)}
	b, _ := json.Marshal(in) // it was decoded, so it encodes
	return b
}

// loading is replica.StandbyConfig.Game, which is called while the Begin that has set g.config is received.
func (g *group) loading(name string, version uint32) (game.Def, bool) {
	if g.hung {
		return game.Def{}, false
	}
	return g.f.host.Loading(name, version, g.rollback, g.config.Spec)
}

// startFollowing begins to take the journal of a term. A copy of an earlier one is kept: the owner finds out whether it is of use.
func (g *group) startFollowing(term uint32) {
	g.term = term
	g.finished = false // it had been given up here, and went on
	g.idle.Store(false)
	if g.standby != nil {
		return
	}
	var err error
	g.setCopied(true)
	g.standby, err = replica.NewStandby(g.standbyConfig())
	if err != nil {
		g.f.log.Error("standby cannot replicate the match", "match", g.match, "err", err)
	}
}

func (g *group) standbyConfig() replica.StandbyConfig {
	return replica.StandbyConfig{
		Match: g.match, Game: g.loading, Stats: g.stats, Format: g.f.scheduler.Format, Background: g.checkInBackground,
	}
}

// Between two checks of the copy lies checkPause times the duration of one, but no more than maxCheckPause ms: a state
// that this version cannot load counts as protected until the next.
const (
	checkPause    = 20
	maxCheckPause = 2000
)

// checkInBackground is replica.StandbyConfig.Background.
func (g *group) checkInBackground(check func()) {
	began := g.now()
	if began < g.nextCheck.Load() {
		return
	}
	g.nextCheck.Store(math.MaxInt64)
	name := g.config.Spec.Game
	g.f.peers.Go(func() {
		if g.f.host.Load(g.match, name, "trial load", func() error { check(); return nil }) != nil {
			return // it hangs, and is not repeated
		}
		g.nextCheck.Store(g.now() + min(checkPause*(g.now()-began), maxCheckPause))
	})
}

// keepCopy makes the last state of a match that was handed over this node's copy, and reports whether it could.
func (g *group) keepCopy(source *replica.Source) bool {
	kept, err := source.Demote(g.standbyConfig())
	if err != nil {
		g.f.log.Error("cannot keep a copy of the migrated match", "match", g.match, "err", err)
		return false
	}
	g.standby, g.stepped = kept, time.Now()
	g.watchesCopy = g.f.host.Watches(g.config.Spec.Game)
	g.setCopied(true)
	g.setCopySize(max(kept.StateSize(), minCopySize))
	return true
}

// dropCopy throws the copy away.
func (g *group) dropCopy() {
	g.standby, g.inherited = nil, false
	g.setCopied(false)
}

// callCopy runs what may call the game for the copy, and returns the answer for the owner, which f appends to dst.
func (g *group) callCopy(f func(s *replica.Standby, dst []byte) ([]byte, error)) ([]byte, error) {
	s, dst := g.standby, g.buf[:0]
	if g.watchesCopy {
		defer g.watch.Enter().Leave()
	}
	return f(s, dst)
}

// abandonCopy leaves the copy, and the memory that it was given, to a call that does not return. The group then refuses
// to stand by, as it does for a game that the node lacks.
func (g *group) abandonCopy() {
	g.hung, g.watch = true, nil
	if len(g.unread) == 0 { // an earlier group has made that call
		return
	}
	g.buf, g.batch = nil, nil
	g.hold.Release(host.HangTime)
	g.dropCopy()
	g.guard.Dropped(g.now())
	g.startFollowing(g.term)
	g.handleAll(g.unread[1:])
}

func (g *group) setCopied(copied bool) {
	switch was := g.copied.Swap(copied); {
	case copied && !was:
		g.f.copies.Add(1)
	case was && !copied:
		g.f.copies.Add(-1)
		g.setCopySize(0)
	}
}

// minCopySize is the size in bytes below which the changes of a state do not matter.
const minCopySize = 4 << 10

// setCopySize tells the memory budget when the copy has changed by an eighth, so that few ticks take its lock.
func (g *group) setCopySize(bytes int) {
	if max(bytes-g.copySize, g.copySize-bytes) > g.copySize/8 {
		g.copySize = bytes
		g.f.cfg.Memory.SetCopy(g.match, bytes)
	}
}

// follow takes journal.
func (g *group) follow(from string, m *replica.Message) {
	if g.standby == nil || !g.guard.Take(from, g.term) {
		return
	}
	if m.Kind == replica.KindBegin {
		var in introduction // a new one: a match that this node hands out shares what it was made from
		if json.Unmarshal(m.Config, &in) != nil {
			g.f.malformed.Add(1)
			return
		}
		g.config, g.rollback = in.Origin, in.Rollback
		g.mode, g.watchesCopy = in.Mode, g.f.host.Watches(in.Spec.Game)
		g.setMarksWait(in.Wait)
	} else {
		g.stepped = time.Now()
	}
	answer, err := g.callCopy(func(s *replica.Standby, dst []byte) ([]byte, error) { return s.Receive(dst, m) })
	g.answer(from, answer, err)
}

// snapshotWaits reports whether a snapshot is queued. It replaces the records before it, whose replay could take many
// seconds. If it turns out to be of no use, the standby asks for the ticks that it has missed.
func (g *group) snapshotWaits() bool { return g.inbox.snapshots.Load() > 0 }

// maxBatchWork bounds by how much a batch of records delays the acknowledgement of the first.
const maxBatchWork = 2 * time.Millisecond

// followBatch takes the records at the start of events together, as a quiet match sends them. It returns their number,
// at least 1. If taken is false, so many events are left to be handled one by one.
func (g *group) followBatch(events []event) (n int, taken bool) {
	from := events[0].from
	if g.standby == nil || len(events) == 1 || g.tickTime == 0 || g.snapshotWaits() || !g.guard.Take(from, g.term) {
		return 1, false
	}
	g.batch = g.batch[:0]
	for ; n < len(events) && time.Duration(n)*g.tickTime < maxBatchWork; n++ {
		m, err := replica.Parse(events[n].body)
		if events[n].kind != eventJournal || events[n].from != from || err != nil || m.Kind != replica.KindRecord {
			break
		}
		g.batch = append(g.batch, m)
	}
	if n < 2 {
		return 1, false
	}
	start := time.Now()
	batch := g.batch
	answer, _ := g.callCopy(func(s *replica.Standby, dst []byte) (answer []byte, _ error) {
		answer, taken = s.ReceiveBatch(dst, batch)
		return answer, nil
	})
	if clear(g.batch); taken {
		g.answer(from, answer, nil)
		g.runActions()
		took := time.Since(start)
		g.stepped, g.tickTime = start, max(took/time.Duration(n), 1)
		g.hold.Release(took)
	}
	return n, taken
}

// swap takes a whole state.
func (g *group) swap(from string, s *replica.Snapshot) {
	if g.standby == nil || !g.guard.Take(from, g.term) {
		return
	}
	answer, err := g.callCopy(func(held *replica.Standby, dst []byte) ([]byte, error) { return held.Swap(dst, s) })
	g.answer(from, answer, err)
}

// answer sends a follower's answer and tells the guard what it holds.
func (g *group) answer(to string, msg []byte, err error) {
	g.logDivergence(err)
	if len(msg) > 0 {
		g.buf = msg
		_ = g.f.peers.Send(to, KindJournal, msg) // what is lost shows with the next tick
	}
	if p := g.standby.Position(); p.Loaded {
		g.guard.Held(g.now(), p.Since, p.Tick, p.Hash)
		g.setCopySize(max(g.standby.StateSize(), minCopySize))
	}
}

// logDivergence says once that a game's ticks are not the same on two nodes. Other errors are usual, and counted where they arise.
func (g *group) logDivergence(err error) {
	switch _, diverged := errors.AsType[*loop.DivergedError](err); {
	case diverged:
		g.f.log.Warn("standby diverged: the game is not deterministic, replicating state differences instead",
			"match", g.match, "err", err)
		if g.mode != replica.Returned { // or else Save and Load may be the cause; see noteDivergence
			def, _ := g.f.host.Games().Find(g.config.Spec.Game) // this node has run it
			g.f.host.NoteDivergence(def.Name, g.match, err)
		}
	case errors.Is(err, replica.ErrRules):
		g.f.log.Error("standby cannot replicate the match", "match", g.match, "err", err)
	case errors.Is(err, replica.ErrGame), errors.Is(err, replica.ErrRefused): // usual while the nodes of a cluster are updated
		g.f.log.Warn("standby cannot replicate the match", "match", g.match, "err", err)
	}
}
