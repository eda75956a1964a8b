package scheduler

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/memory"
	"github.com/overtime-server/overtime/cluster/internal/base/names"
	"github.com/overtime-server/overtime/cluster/internal/base/rooms"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/matches/admission"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
)

// This file keeps the node's admission.Ledger, and applies its rule.

const (
	// reusePerMatch is how long the readings of the matches stay in use, for each of them. Every placement needs them,
	// and must not cost more on a node with many matches.
	reusePerMatch = 50 * time.Microsecond

	// A match counts at least as a typical one for so long after its start, and after it has continued here.
	startTime    = 30 * time.Second
	continueTime = 3 * time.Second

	// shortHold is the longest seat hold whose seats count. Few of those that are held for longer are in use at once.
	shortHold = 5 * time.Minute

	// promiseTime is how long the players of a new match count before their seats are reserved.
	promiseTime = 10 * time.Second

	// servedDecay is what remains each second of the number of players that the region has been seen to hold. So the
	// gaps between matches do not show in Demand.
	servedDecay = 0.99
)

// An vocab.ErrFull of Reserve may wrap these.
var (
	ErrNoSeats   = peers.ErrNoSeats
	ErrNeverFits = peers.ErrNeverFits
)

// fullError returns the vocab.ErrFull for a shortage. region may be "".
func fullError(region string, lacks admission.Shortage) error {
	if region != "" {
		region = " in region " + region
	}
	cause := errors.New("no room for another match")
	switch lacks {
	case admission.Players:
		cause = ErrNoSeats
	case admission.Size:
		cause = ErrNeverFits
	case admission.CPU, admission.Unmeasured:
		cause = errors.New("short of CPU")
	case admission.Memory:
		cause = memory.ErrShort
	case admission.Runtime:
		cause = errors.New("a node is not ready, because the game cannot run there")
	}
	return fmt.Errorf("%w%s: %w; try again later, or add a node", vocab.ErrFull, region, cause)
}

// likelySeats returns admission.Match.Seats. How full one world is says little about the next.
func likelySeats(match string, seats int) int {
	if names.IsWorld(match) {
		return min(seats, admission.SmallMatch)
	}
	return seats
}

// readingLocked returns the present state of a match. The caller holds making.
func (s *Scheduler) readingLocked(m *host.Match) admission.Match {
	i, age := m.Info(), time.Since(m.Began)
	pending, seats := m.Awaited(), i.Online
	if m.Config().SeatHold <= shortHold {
		seats = max(seats, i.Taken+i.Online-len(i.Playing))
	}
	r := admission.Match{
		ID: i.ID, Class: admission.ClassOf(i.Game, i.Seats, i.Hz), Seats: likelySeats(i.ID, i.Seats),
		Players: seats + pending, Online: i.Online, Playing: len(i.Playing), State: m.StateSize(), Open: m.Open(),
	}
	r.Ticks, r.Busy = m.Work()
	r.InPlay = !i.Paused && (i.Online > 0 || i.Entered == 0 && r.Ticks > 0)
	if deserted := i.Entered > 0 && r.Players == 0; m.First == 0 {
		r.Young = age < startTime && !deserted
	} else {
		r.Young = age < continueTime
	}
	r.Young = r.Young || pending > i.Online
	if m.Gathers() {
		kept, spectators := s.ledger.Keep(&s.node, r.Class, m.GroupSize()), i.Online-len(i.Playing)
		r.Young, r.Kept = true, admission.Kept{Sure: kept.Sure + spectators, Counted: kept.Counted + spectators}
	}
	return r
}

// readLocked gives the ledger new readings. The caller holds making.
func (s *Scheduler) readLocked() {
	seated := 0
	s.readings = s.readings[:0]
	for _, m := range s.host.All() {
		s.readings, seated = append(s.readings, s.readingLocked(m)), seated+m.Info().Taken
	}
	s.seated.Store(int64(seated))
	now := time.Now()
	s.ledger.Update(now, s.readings)
	s.reread = now.Add(time.Duration(len(s.readings)) * reusePerMatch)
}

// refreshLocked is readLocked unless the readings are recent.
func (s *Scheduler) refreshLocked() {
	if !time.Now().Before(s.reread) {
		s.readLocked()
	}
}

// nodeLocked returns the facts for the rule, which are valid until the next call. The caller holds making.
func (s *Scheduler) nodeLocked() *admission.Node {
	s.expireLocked()
	s.refreshLocked()
	n := &s.node
	n.Matches, n.Copies, n.Connections = s.host.Count(), s.cfg.Copies(), s.cfg.Connections()
	n.Overloaded, n.Coming = s.cfg.Overloaded(), n.Coming[:0]
	n.Saved = s.saved.count(time.Now())
	for _, r := range s.reserved {
		n.Coming = append(n.Coming, r.Claim)
	}
	for match, a := range s.accepted {
		if !a.copy && s.awaitsLocked(match, a) {
			n.Coming = append(n.Coming, a.claim)
		}
	}
	return n
}

// measureCPU returns admission.Node.Cores, and two arguments of admission.Ledger.Measure.
func measureCPU(cfg Config) (cores, used, foreign float64) {
	cores = cfg.Cores
	if cfg.CPU == nil {
		return cores, -1, 0
	}
	if m, ok := cfg.CPU.(resizable); ok && cores > 0 {
		cores = m.Cores()
	}
	used, available := cfg.CPU.Measure()
	if used == 0 && math.IsInf(available, 1) { // a sandbox that tells no idle time may still tell that of the process
		used = -1
	}
	return cores, used, max(0, cores-available)
}

// measureCosts is a part of Measure.
func (s *Scheduler) measureCosts() {
	cores, used, foreign := measureCPU(s.cfg)
	heirs, _ := s.partners.of(s.peers.ID(), s.nodes())
	sole := s.partners.soleHeir()
	players, connections := 0, s.cfg.Connections()
	for _, x := range s.peers.Staying() {
		if x.Meta.Region == s.cfg.Region {
			players += x.Load.Players
		}
	}
	s.making.Lock()
	defer s.making.Unlock()
	s.node.Cores = cores
	s.node.Peers, s.node.SoleHeir = len(heirs), sole
	s.readLocked()
	s.served = max(float64(players)+float64(s.seated.Load()), s.served*servedDecay)
	s.ledger.Measure(time.Now(), used, foreign, connections)
	n := s.nodeLocked()
	s.surplus.Store(new(s.ledger.Surplus(n)))
	s.cfg.Memory.ExpectGrowth(s.ledger.Growth(n), s.ledger.Friends(n))
}

// Refills reports whether quickplay may send further players to a match. It must not keep a node from becoming empty in
// a drain, or from recovering from overload. It is cheap.
func (s *Scheduler) Refills(match string) bool {
	surplus := s.surplus.Load()
	return !s.Draining() && !s.unready() && (surplus == nil || !(*surplus)[match])
}

// withDefaults fills in those of the game.
func (s *Scheduler) withDefaults(in roomRequest) roomRequest {
	if def, err := s.host.Games().Find(in.Game); err == nil {
		def = def.WithDefaults()
		in.Game, in.Seats, in.Hz = def.Name, cmp.Or(in.Seats, def.Seats), cmp.Or(in.Hz, def.Hz)
	}
	return in
}

func (s *Scheduler) classOf(in roomRequest) admission.Class {
	in = s.withDefaults(in)
	return admission.ClassOf(in.Game, in.Seats, in.Hz)
}

// claimLocked returns what a request asks for. The caller holds making.
func (s *Scheduler) claimLocked(in roomRequest) admission.Claim {
	named := in.Seats
	in = s.withDefaults(in)
	c := admission.Claim{Class: s.classOf(in), Seats: likelySeats(in.Match, in.Seats), Players: in.Players}
	c.Leaving = in.Leaving
	if in.Players > 0 && rooms.Code(in.Match) != "" && !in.running { // a room that is woken brings no player
		c.Kept = s.ledger.Keep(&s.node, c.Class, host.GroupSize(named, in.Seats))
	}
	return c
}

// checkLocked returns why this node cannot take a match. The caller holds making.
func (s *Scheduler) checkLocked(in roomRequest) admission.Shortage {
	if s.unready() && !in.Move {
		return admission.Runtime
	}
	n, claim := s.nodeLocked(), s.claimLocked(in)
	s.ledger.Hint(claim.Class, in.Cores)
	lacks := s.ledger.Check(n, claim, in.priority())
	if lacks == admission.Unmeasured && !in.Trial {
		lacks = ""
	}
	s.cfg.Memory.ExpectGrowth(s.ledger.Growth(n), s.ledger.Friends(n))
	if lacks == "" && !in.copied && s.lacksMemory(in, !in.Move) {
		lacks = admission.Memory
	}
	return s.debts.settle(time.Now(), in, lacks)
}

// measuredCores returns what matches like one have cost here, or 0. A node that has just been added cannot know.
func (s *Scheduler) measuredCores(in roomRequest) float64 {
	class := s.classOf(in)
	s.making.Lock()
	defer s.making.Unlock()
	return s.ledger.Measured(class)
}

func (s *Scheduler) hasCPUForStandby() bool {
	s.making.Lock()
	defer s.making.Unlock()
	return s.ledger.CheckStandby(s.nodeLocked()) == ""
}

// Admit lets a match be created or woken here. Unless room is kept for it, there must be room now. Call done once it
// runs or has failed. Errors are vocab.ErrFull and vocab.ErrUnreachable; after those, no room is kept any more.
func (s *Scheduler) Admit(ctx context.Context, c Claim) (done func(), err error) {
	in := c.request(Rules{Game: c.Spec.Game})
	in.Trial = true
	lacks := s.takeRoom(in)
	if lacks == admission.Unmeasured {
		_, _ = s.handleTrial(ctx, "", c.Spec) // the start reports an unknown game
		in.Trial = false
		lacks = s.takeRoom(in)
	}
	if lacks != "" {
		return nil, fullError(s.cfg.Region, lacks)
	}
	started, err := s.cfg.Memory.Admit(ctx)
	if err == nil {
		return func() {
			started()
			s.unreserve(c.Match)
		}, nil
	}
	s.unreserve(c.Match)
	if errors.Is(err, memory.ErrShort) {
		return nil, fullError(s.cfg.Region, admission.Memory)
	}
	return nil, peers.Unavailable("timed out waiting for other matches to start")
}

// takeRoom keeps room for a match until unreserve.
func (s *Scheduler) takeRoom(in roomRequest) (lacks admission.Shortage) {
	s.making.Lock()
	defer s.making.Unlock()
	r, held := s.reserved[in.Match]
	if !held {
		r.Claim, lacks = s.claimLocked(in), s.checkLocked(in)
	}
	if lacks == "" {
		r.admitted = true
		s.reserved[in.Match] = r
	}
	return lacks
}

// AdmitPlayers is host.Config.Room.
func (s *Scheduler) AdmitPlayers(m *host.Match, newcomers int, from host.Standing) error {
	s.making.Lock()
	defer s.making.Unlock()
	r, n := s.readingLocked(m), s.nodeLocked()
	players := r.Players + newcomers
	if from.Called { // the line has the order of those who wait
		n.Saved = 0
	}
	lacks := s.ledger.CheckPlayers(n, r.ID, players)
	s.saved.settle(time.Now(), r.ID, from, lacks)
	if lacks != "" {
		return fullError(s.cfg.Region, lacks)
	}
	s.ledger.Promise(r, players, time.Now().Add(time.Second)) // by when the seats are reserved
	return nil
}

// SavesSeats reports whether somebody waits in line for this node's next free seat, to join a running match.
func (s *Scheduler) SavesSeats() bool {
	s.making.Lock()
	defer s.making.Unlock()
	return s.saved.count(time.Now()) > 0
}

// Demand returns the share of this node's capacity that is asked for, given the number of players who wait for room
// in its region. From 1, the node is full.
func (s *Scheduler) Demand(waiting int) float64 {
	used := s.cfg.Memory.Status().Capacity
	s.making.Lock()
	defer s.making.Unlock()
	used = max(used, s.ledger.Used(s.nodeLocked()))
	if waiting == 0 {
		return used
	}
	return max(used, 1) + float64(waiting)/max(1, s.served)
}
