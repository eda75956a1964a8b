package replays

import (
	"errors"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/matches/replays/segment"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/netcode"
)

const (
	// maxQueued is up to how many bytes chunks may fill a link's queue, where journals wait behind them. What does not
	// fit reaches the standby by a repair, compressed.
	maxQueued = 512 << 10

	resendAfter = 250 * time.Millisecond
)

// CanRecord returns why this node cannot record matches, or nil.
func (s *Service) CanRecord() error {
	if s.cfg.Dir == "" {
		return errors.New("replays need a data folder: start the node with --data")
	}
	return nil
}

// Tap is host.Config.Tap.
func (s *Service) Tap(m *loop.Match, hosted func() *host.Match) loop.Tap {
	cfg := m.Config()
	encoder, err := netcode.NewSceneEncoder(m)
	if cfg.Format < journal.Format8 {
		err = errors.New("its state is too large to leave a match format that has no viewpoints")
	}
	if err = errors.Join(err, s.CanRecord()); err != nil {
		s.report("match gets no replay", err, "match", cfg.ID)
		return nil
	}
	for _, earlier := range s.runsOf(cfg.ID) {
		earlier.supersede(m.Info().Tick)
	}
	own := &ownRun{mapHash: encoder.Welcome().MapHash, static: m.Static()}
	own.spills = s.cfg.Peers.Alone() && cfg.Replica != nil
	return &recorder{
		service: s, run: s.openRun(cfg.ID, cfg.Epoch, own), hosted: hosted,
		writer: segment.NewWriter(encoder, m.PublicSettings(), cfg.Game.MinClient),
	}
}

// recorder is the loop.Tap of a match that runs here.
type recorder struct {
	service *Service
	run     *run
	writer  *segment.Writer
	hosted  func() *host.Match
	last    uint32 // tick

	receiver string    // the standby of the last chunk
	sent     uint32    // last tick that it was sent
	failed   time.Time // when a chunk could not be sent
	buffer   []byte
}

var errBacklog = errors.New("the disk or the standby is a minute behind, or two seconds take more than 64 MiB")

func (r *recorder) Tick(s *loop.Scene) {
	c := chunk{released: s.Released, records: r.writer.Record(s, r.service.now())}
	if dropped := r.run.add(c, !s.Deferred); dropped > 0 {
		r.service.ticksLost.Add(uint64(dropped))
		r.service.report("a replay loses ticks", errBacklog, "match", r.run.match)
	}
	r.last = s.Tick
	if m := r.hosted(); m != nil && !s.Deferred && time.Since(r.failed) >= resendAfter {
		p, _ := m.Protection()
		r.send(p.Standby)
	}
}

func (r *recorder) Close(released uint32) {
	if m := r.hosted(); m != nil && m.Suspends() { // without players, the last seconds have needed no release
		released = r.last
	}
	r.run.add(chunk{released: released, state: closed}, true)
	r.send(r.receiver)
}

// send gives a standby the ticks that it lacks.
func (r *recorder) send(standby string) {
	if standby != r.receiver {
		r.receiver, r.sent = standby, 0
		r.service.checkSoon(r.run.match) // the one before may have had the second copy
	}
	if standby == "" || standby == r.service.cfg.Peers.ID() {
		return
	}
	var whole bool
	links := r.service.cfg.Peers.Links()
	r.buffer, r.sent, whole = r.run.appendChunk(r.buffer[:0], r.sent, maxQueued-links.Queued(standby))
	if err := links.Send(standby, peers.KindReplay, r.buffer); err != nil || !whole {
		r.run.unsent.Store(r.sent)
		r.sent, r.failed = 0, time.Now() // earlier ones may be lost too
	}
}
