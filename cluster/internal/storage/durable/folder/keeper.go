package folder

import (
	"cmp"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/disk"
	"github.com/overtime-server/overtime/cluster/internal/base/epoch"
	"github.com/overtime-server/overtime/cluster/internal/matches/failover"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/matches/matchfile"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/cluster/internal/nodes/results"
	"github.com/overtime-server/overtime/game/loop"
)

// markerClock is the number of seconds after which a marker in a cluster notes again that its match runs.
const markerClock = 30

// keeper maintains the file of one match for as long as the match runs on this node.
type keeper struct {
	// static
	store    *Store
	id, game string
	term     uint32 // the epoch in which the match began to run here
	path     string
	tail     bool // another store keeps the match, with its events and its Synced; see tail.go
	stream   *disk.Log
	follower *follower     // nil unless the node is durable and in a cluster
	stored   chan struct{} // closed when the file exists, or the disk has failed
	done     chan struct{} // closed when the file is no longer touched

	match    atomic.Pointer[host.Match] // nil until it runs
	writer   atomic.Pointer[writer]     // nil: the file is a marker; a follower changes it with mu held
	sleeper  atomic.Pointer[sleeper]
	once     sync.Once      // closes stored
	spooling sync.WaitGroup // events on their way to the webhook's spool

	mu        sync.Mutex // guards the following and the writer; held while blocks are given to the stream
	described matchfile.Description
}

// Keep implements storage.Store. It takes every match, if the node has a data folder. On a single node the file is the
// replica of a world, and with Config.Durable of every match.
func (s *Store) Keep(cfg *loop.Config, o host.Origin) (started func(*host.Match) host.Keeper) {
	if s.cfg.Data == "" {
		return func(*host.Match) host.Keeper { return nil }
	}
	k := s.newKeeper(cfg, o, s.path(cfg.ID))
	if s.cfg.Events {
		cfg.Emit = k.emit
	}
	switch standby, replicated := cfg.Replica.(failover.Replica); {
	case (s.cfg.Durable || cfg.World) && s.cfg.Peers.Alone():
		w := &writer{keeper: k, def: cfg.Game}
		k.described.Status, cfg.Replica = matchfile.Running, w
		k.writer.Store(w)
	case s.cfg.Durable && s.cfg.Anchor != "" && replicated:
		k.follower = newFollower(k, cfg.Game, standby)
		cfg.Replica = k.follower
	}
	return k.start
}

func (s *Store) newKeeper(cfg *loop.Config, o host.Origin, path string) *keeper {
	k := &keeper{
		store: s, id: cfg.ID, game: cfg.Game.Name, term: max(cfg.Epoch, 1), path: path,
		described: matchfile.Description{Status: matchfile.Marker, Spec: o.Spec, Key: o.Key},
		stored:    make(chan struct{}), done: make(chan struct{}),
	}
	k.stream = disk.NewLog(disk.LogConfig{Path: path, Create: s.cfg.Create, Changed: k.diskChanged, Batcher: &s.batcher})
	return k
}

func (k *keeper) start(m *host.Match) host.Keeper {
	if k.writer.Load() != nil {
		m.SetSynced(0)
	}
	if k.writer.Load() != nil && k.follower != nil {
		m.Limit(0)
	}
	k.match.Store(m)
	s := k.store
	s.mu.Lock()
	before := s.cancelSettlingLocked(k.id)
	if last := s.files[k.id]; last != nil {
		before = append(before, last.done)
	}
	s.files[k.id] = k
	delete(s.unsaved, k.id)
	s.mu.Unlock()
	k.describe(m)
	k.diskChanged()
	go k.run(before) // Close waits for k.done
	return k
}

// run is the keeper's goroutine. It first waits until the file of the match's last run on this node is left alone.
func (k *keeper) run(before []<-chan struct{}) {
	defer close(k.done)
	for _, done := range before {
		<-done
	}
	k.stream.Open()
	m := k.match.Load()
	ticker := time.NewTicker(time.Second)
	defer ticker.Stop()
	var progress <-chan struct{}
	if k.follower != nil {
		progress = k.follower.wake
	}
	for seconds := 0; ; {
		select {
		case now := <-ticker.C:
			seconds++
			k.describe(m)
			if w := k.writer.Load(); w != nil && k.stream.Progress().Overdue(now) {
				w.release() // an idle match has no write that would notice
			}
			if k.isMarker() && !k.store.cfg.Peers.Alone() && seconds%markerClock == 0 {
				k.stream.Append(matchfile.AppendClock(nil, now), false)
			}
			if k.follower != nil {
				k.follower.maintain(m)
			}
		case <-progress:
			k.follower.settle(m)
		case <-m.MembersChanged(): // at once: their folders are known only while they run
			k.describe(m)
		case <-m.Gone(): // its result, if it has one, is on the disk
			if k.tail {
				k.finishTail()
			} else {
				k.finish(m)
			}
			return
		}
	}
}

// isMarker reports whether the file is a marker that must exist.
func (k *keeper) isMarker() bool { return !k.tail && k.writer.Load() == nil }

// describe updates the description if a round has ended, or players or nodes have changed, so that the result of a lost
// match says as much as possible.
func (k *keeper) describe(m *host.Match) {
	i := m.Info()
	p, _ := m.Protection()
	k.mu.Lock()
	was := k.described
	k.mu.Unlock()
	nodes, members := k.companions(p, &was)
	restart, next := k.isMarker() && k.stream.NeedsStart(), was.Epoch
	if k.follower != nil && k.follower.wanted.Load() {
		next = epoch.AfterCrashing(p.Epoch)
	}
	same := was.Match.Round == i.Round && was.Match.State == i.Phase.String() && was.Match.Players == i.Taken &&
		was.Nodes == nodes && slices.Equal(was.Members, members) && was.Epoch == next &&
		was.Match.Standby == p.Standby && was.Match.Witness == p.Witness
	if same && !restart || i.Outcome != 0 && was.Match.ID != "" {
		return
	}
	summary := k.store.cfg.Host.Summary(m)
	summary.Standby, summary.Witness = p.Standby, p.Witness // those of members, even if they have just changed
	k.mu.Lock()
	defer k.mu.Unlock()
	k.described.Match, k.described.Nodes, k.described.Members, k.described.Time = summary, nodes, members, time.Now()
	k.described.Epoch = next
	if restart && k.isMarker() {
		k.stream.Start(matchfile.AppendMarker(nil, &k.described))
	} else if !k.tail || k.writer.Load() != nil {
		k.stream.Append(matchfile.AppendDescription(nil, &k.described), false)
	}
}

// companions returns the size of the cluster and description.Members. Nodes that are out of sight still count.
func (k *keeper) companions(p host.Protection, was *matchfile.Description) (nodes int, members []string) {
	cluster := k.store.cfg.Peers
	if cluster.Alone() {
		return 0, nil
	}
	others := slices.DeleteFunc(cluster.Others(), func(id string) bool { return cluster.Status(id) == peers.Exited })
	nodes, members = 1+len(others), k.store.cfg.Inquiry.Folders(p.Standby, p.Witness)
	if p.Standby == was.Match.Standby && p.Witness == was.Match.Witness && !p.Protected && p.Witness != "" {
		nodes = max(nodes, was.Nodes)
	}
	for i, id := range members {
		members[i] = cmp.Or(was.FolderOf(id), id) // the roster forgets the folder of a node that is gone
	}
	return nodes, members
}

// Await implements host.Keeper.
func (k *keeper) Await() {
	select {
	case <-k.stored:
	case <-time.After(disk.MaxDelay):
	}
}

// Seal implements host.Keeper. The file has every tick, or else is a marker from which nothing continues.
func (k *keeper) Seal() host.Exit { return host.Ended }

// Revives implements host.Keeper.
func (k *keeper) Revives() bool { return false }

// Follow implements host.Keeper.
func (k *keeper) Follow(on bool, heirs []string, again func()) (ready bool) {
	return k.follower == nil || k.follower.follow(on, heirs, again)
}

// diskChanged is called when the stream has made progress.
func (k *keeper) diskChanged() {
	p, w := k.stream.Progress(), k.writer.Load()
	if p.Synced > 0 || p.Err != nil || w == nil && p.Written > 0 {
		k.once.Do(func() { close(k.stored) })
	}
	if w != nil {
		w.release()
	}
	if k.follower != nil {
		k.follower.diskChanged()
	}
}

// emit is the loop.Config.Emit of a match without an outbox.
func (k *keeper) emit(e loop.Emitted) {
	event := results.NewEvent(k.id, k.game, e)
	k.spooling.Add(1)
	k.store.cfg.Results.QueueEvent(event, func() {
		defer k.spooling.Done()
		if w := k.writer.Load(); w != nil {
			w.spooled(event.ID)
		}
	}, func() {})
}

// finish leaves what the exit of a match calls for in its file.
func (k *keeper) finish(m *host.Match) {
	s, exit, z := k.store, m.Exit(), k.sleeper.Load()
	k.spooling.Wait()
	if w := k.writer.Load(); w != nil {
		w.end()
	}
	if k.follower != nil {
		k.follower.end()
	}
	if z != nil && exit != host.Asleep { // it was about to fall asleep
		s.forgetSleeper(k.id, z)
	}
	s.cfg.Sleep.ClearUnasked(k.id)
	var left *matchfile.File // what the cluster must decide about
	var unsaved []byte
	var err error
	switch exit.Remains() {
	case host.Nothing:
		_ = k.stream.Close(false) // the file is of no use any more
		s.removeEnded(k.id)
	case host.Marker:
		left = &matchfile.File{Description: k.lastDescription(m, matchfile.Marker), Alive: time.Now()}
		err = k.stream.Close(true)
	case host.State:
		if exit == host.Failed {
			err = k.stream.Close(true)
			s.recoverWorld(k, m)
			break
		}
		if m.Hung() { // its file stays as after a crash
			err = k.stream.Close(true)
			break
		}
		image, wake := k.image(m, s.cfg.StatusAfter(exit))
		if err = save(k.stream, image); err != nil {
			unsaved = image
		}
		if exit == host.GivenUp {
			left, _ = matchfile.Decode(image) // it was just encoded
		}
		if exit == host.Asleep {
			defer s.fellAsleep(k.id, z, wake, image, err == nil)
		}
	}
	if err != nil {
		s.cfg.Log.Error("cannot update match file", "match", k.id, "exit", exit, "err", err)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.files[k.id] != k { // the match is back already
		return
	}
	delete(s.files, k.id)
	if unsaved != nil {
		s.unsaved[k.id] = unsaved
	}
	if exit == host.Parked {
		s.parked[k.id] = k.term
	}
	if left != nil {
		s.settleLocked(k.id, left, true)
	}
}

// lastDescription describes a match that has left.
func (k *keeper) lastDescription(m *host.Match, as matchfile.Status) matchfile.Description {
	k.mu.Lock()
	d := k.described
	k.mu.Unlock()
	p, _ := m.Protection()
	d.Nodes, d.Members = k.companions(p, &d)
	d.Status, d.Time, d.Match = as, time.Now(), k.store.cfg.Host.Summary(m)
	d.Match.Outcome, d.Match.State = "", m.Info().Phase.String()
	d.Anchor, d.Heirs = "", nil
	if p.Epoch != 0 {
		d.Epoch = epoch.AfterLeaving(p.Epoch)
	}
	return d
}

// save replaces the content of a file, and closes it.
func save(file *disk.Log, image []byte) error {
	file.Start(image)
	return file.Close(true)
}

// image returns a whole file for a match that has stopped, and for a sleeping match when it must wake.
func (k *keeper) image(m *host.Match, as matchfile.Status) (file []byte, wake time.Time) {
	core, d := m.Core(), k.lastDescription(m, as)
	header := core.Header()
	d.Match.Tick = core.Tick()
	k.mu.Lock()
	defer k.mu.Unlock()
	if as == matchfile.Sleeping {
		d.Wake = k.writer.Load().idle.Deadline(d.Time, core.Tick(), header.Hz)
	}
	file = matchfile.AppendState(nil, &d, &header, core.Tick(), core.Save())
	if w := k.writer.Load(); w != nil {
		file = matchfile.AppendEvents(file, w.events)
	}
	return file, d.Wake
}
