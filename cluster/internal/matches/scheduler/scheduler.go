package scheduler

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/memory"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/matches/admission"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/nodes/member"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/cluster/internal/nodes/place"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/loop"
)

// Config is what a Scheduler is made from.
type Config struct {
	Log        *slog.Logger
	Peers      *peers.Peers
	Host       Host
	Region     string         // of this node
	MaxMatches int            // that run here at once
	MaxPlayers int            // seats, and connections
	Memory     *memory.Budget // may be nil
	Cores      float64        // that the process may use; 0: CPU time does not count
	CPU        loop.CPUMeter  // nil: only the time of ticks counts; it may be a resizable

	ReservedCores float64 // see admission.Node

	// Format returns the format that matches get. nil means journal.Previous.
	Format func() journal.Format
	// Connections returns how many connections of players are open here.
	Connections func() int
	// Overloaded reports whether the matches here are being slowed down for lack of CPU.
	Overloaded func() bool
	// Unready reports whether the processes that run the game do not work. It takes no lock, and may be nil.
	Unready func() bool
	// Copies returns the number of matches of which there is a copy here, and Copied whether a match is one of them.
	Copies func() int
	Copied func(match string) bool
	// Crowded reports whether this node would refuse to become the standby or the witness of a match, because it has a
	// part in too many. It may be nil.
	Crowded func(match string) bool
}

// resizable is a meter that knows the present value of Config.Cores.
type resizable interface{ Cores() float64 }

// Host has the matches of this node; see host.Host.
type Host interface {
	All() []*host.Match
	Get(match string) *host.Match
	Count() int
	Sizes() map[int]int
	Made(match string) (sum [sha256.Size]byte, ok bool)
	Games() host.Games
	Loading(name string, version, rollback uint32, spec vocab.MatchSpec) (game.Def, bool)
}

// Scheduler finds nodes for matches. All methods may be called from any goroutine.
type Scheduler struct {
	cfg   Config // static
	peers *peers.Peers
	host  Host

	draining atomic.Bool // this node drains or stops: it takes part in nothing new
	tickP99  atomic.Int64
	seated   atomic.Int64                    // seats that were taken at the last reading
	surplus  atomic.Pointer[map[string]bool] // see admission.Ledger.Surplus
	ticks    tickTimes                       // owned by the caller of Measure
	arrivals arrivals                        // locks itself
	partners partners                        // locks itself

	spilled atomic.Uint64 // standbys that were not found among the partners

	making   sync.Mutex               // guards the following
	reserved map[string]reservation   // by match
	starting map[string]chan struct{} // matches in Use; closed when that returns
	accepted map[string]*accepted     // by match
	stopping bool
	ledger   *admission.Ledger
	debts    debts
	saved    savedSeats
	node     admission.Node // see nodeLocked
	readings []admission.Match
	reread   time.Time                         // when those are too old
	served   float64                           // players that the region holds; see servedDecay
	trials   map[admission.Class]chan struct{} // closed at their end

	mu   sync.Mutex           // guards the following
	held map[string]time.Time // matches that room for a copy is kept for, and since when
}

// New makes the Scheduler of a node.
func New(cfg Config) *Scheduler {
	return &Scheduler{
		cfg: cfg, peers: cfg.Peers, host: cfg.Host,
		reserved: map[string]reservation{}, starting: map[string]chan struct{}{}, held: map[string]time.Time{},
		accepted: map[string]*accepted{}, trials: map[admission.Class]chan struct{}{},
		ledger: admission.New(time.Now()), debts: debts{}, saved: savedSeats{},
		node: admission.Node{
			MaxMatches: cfg.MaxMatches, MaxPlayers: cfg.MaxPlayers, Cores: cfg.Cores, ReservedCores: cfg.ReservedCores,
		},
	}
}

// Methods are what other nodes may call.
func (s *Scheduler) Methods() []peers.Handler {
	return []peers.Handler{
		peers.Handle(reserveMethod, s.handleReserve),
		peers.Handle(standMethod, s.handleStand),
		peers.Handle(surveyMethod, s.handleSurvey),
		peers.Handle(offerMethod, s.handleOffer),
		peers.Handle(releaseMethod, s.handleRelease),
		peers.Handle(trialMethod, s.handleTrial),
	}
}

// Reserve has the node that suits a new match best keep room for it, or renews that. Errors: vocab.ErrRegion,
// vocab.ErrDraining, vocab.ErrFull, and vocab.ErrUnreachable if a node that may have room does not answer.
func (s *Scheduler) Reserve(ctx context.Context, c Claim) (node string, err error) {
	return s.ReserveWith(ctx, c, Rules{Game: c.Spec.Game})
}

// ReserveWith is Reserve for a match that needs certain rules.
func (s *Scheduler) ReserveWith(ctx context.Context, c Claim, rules Rules) (string, error) {
	match, regions := c.Match, c.Regions
	if len(regions) == 0 {
		regions = []string{c.Spec.Region}
	}
	all := s.nodes()
	reachable := slices.DeleteFunc(slices.Clone(all), func(x place.Node) bool { return s.peers.Status(x.ID) != peers.Alive })
	var tiers [][]string
	var refusal error // of the first region that has a node
	for _, region := range regions {
		ranked, err := place.Candidates(reachable, match, region)
		if err == nil {
			tiers = append(tiers, ranked)
			continue
		}
		err = apiError(err, region)
		if silent, _ := place.Candidates(all, match, region); len(silent) > 0 {
			err = peers.NoAnswer(silent[0])
		}
		if refusal == nil || errors.Is(refusal, vocab.ErrRegion) {
			refusal = err
		}
	}
	if tiers == nil {
		return "", refusal
	}
	what := c.request(rules)
	what.Trial, what.Cores = true, s.measuredCores(what)
	node, _, err := s.reserve(ctx, what, regions[0], tiers...)
	return node, err
}

// Successors returns the nodes that may take this node's matches, now or when they answer again.
func (s *Scheduler) Successors() (ids []string) {
	for _, x := range s.peers.Staying() {
		if s.cfg.Region == "" || x.Meta.Region == s.cfg.Region {
			ids = append(ids, x.ID)
		}
	}
	return ids
}

// Stayers asks the other nodes whether they stay, and returns those that confirm it. A node drains before it asks, so
// of two nodes that leave together at least one learns of the other, however slow gossip is.
func (s *Scheduler) Stayers(ctx context.Context) map[string]bool {
	var asks []place.Ask
	for _, x := range s.peers.Staying() {
		if s.peers.Status(x.ID) == peers.Alive {
			asks = append(asks, place.Ask{Node: x.ID})
		}
	}
	stays := map[string]bool{}
	for _, r := range s.ask(ctx, standMethod, roomRequest{}, asks) {
		stays[r.Node] = r.Status != place.Refused
	}
	return stays
}

// Target has one of the candidates keep room for a match that is moved away from here, and tells that node that the
// match is about to come. unfit are candidates that cannot load the match.
func (s *Scheduler) Target(ctx context.Context, m *host.Match, candidates []string) (node string, unfit []string, err error) {
	if len(candidates) == 0 {
		return "", nil, errors.New("no reachable node accepts matches")
	}
	nodes := slices.DeleteFunc(s.nodes(), func(x place.Node) bool { return !slices.Contains(candidates, x.ID) })
	ranked, err := place.Candidates(nodes, m.ID(), "")
	if err != nil {
		return "", nil, apiError(err, "")
	}
	node, unfit, err = s.reserve(ctx, s.moveRequest(m), s.cfg.Region, ranked)
	if err == nil && !s.Expect(m.ID(), node) {
		err = fmt.Errorf("node %s is draining or unreachable", node)
	}
	return node, unfit, err
}

func (s *Scheduler) moveRequest(m *host.Match) roomRequest {
	h := m.Header()
	in := roomRequest{Match: m.ID(), Seats: h.Seats, Hz: h.Hz, Bytes: m.StateSize(), Move: true, Rules: RulesOf(m)}
	s.making.Lock()
	defer s.making.Unlock()
	in.Cores = s.ledger.CoresOf(in.Match)
	return in
}

// reported has the shortages in the order in which they displace each other in an error.
var reported = []admission.Shortage{
	admission.Size, "", admission.Matches, admission.CPU, admission.Players, admission.Memory, admission.Runtime,
}

// reserve has the best node of the first tier with room keep that for a match. unfit are nodes that cannot load it.
// region is for the error.
func (s *Scheduler) reserve(ctx context.Context, what roomRequest, region string,
	tiers ...[]string) (node string, unfit []string, err error) {
	shortage, search := 0, place.NewSearch(tiers...)
	for asks := search.Next(); asks != nil; asks = search.Next() {
		for _, r := range s.ask(ctx, reserveMethod, what, asks) {
			search.Answer(r.Reservation)
			switch {
			case r.unfit:
				unfit = append(unfit, r.Node)
			case r.err != nil:
				err = peers.NoAnswer(r.Node)
			default:
				shortage = max(shortage, slices.Index(reported, r.lacks))
			}
		}
	}
	if node, ok := search.Winner(); ok {
		return node, unfit, nil
	}
	return "", unfit, cmp.Or(err, fullError(region, reported[shortage]))
}

// Want says which nodes are wanted for a match of this node.
type Want struct {
	Standby, Witness bool
	Current          string   // the standby that there is, if only a witness is wanted
	Taken            []string // nodes that have a part already: an offer of one of them would be in vain
	Slow             []string // not as standby: these were too slow just now. A witness only votes
	Only             []string // if not nil, no other nodes are asked
	Rules            Rules    // that a standby must have
	Partner          bool     // no standby is wanted but a partner that has room
	Fallback         string   // a node of Taken that may be the standby if no other can: the witness; may be ""
	Bytes            int      // of the saved state
}

// Companions returns a standby and a witness for a match of this node; "" where one is not wanted or there is none. unfit says that a node could
// not be the standby since it lacks the rules.
func (s *Scheduler) Companions(match string, want Want) (standby, witness string, unfit bool) {
	self, nodes := s.peers.ID(), s.nodes()
	partners, _ := s.partners.of(self, nodes)
	nodes = slices.DeleteFunc(nodes, func(x place.Node) bool {
		unwanted := slices.Contains(want.Taken, x.ID) || want.Only != nil && !slices.Contains(want.Only, x.ID)
		return x.ID != self && x.ID != want.Current && unwanted
	})
	standby = want.Current
	if want.Standby {
		standby, unfit = s.findStandby(match, want, nodes, partners)
	}
	if want.Witness && standby != "" {
		ranked, trips := place.PartnerWitnesses(nodes, self, standby, match, partners), s.peers.RoundTrips()
		if len(trips) > 0 { // a failover waits for the witness
			distance := func(id string) time.Duration { return trips[s.peers.RegionOf(id)] }
			slices.SortStableFunc(ranked, func(a, b string) int { return cmp.Compare(distance(a), distance(b)) })
		}
		witness = s.firstThere(match, ranked)
	}
	switch {
	case !want.Standby:
		standby = ""
	case standby == "" && want.Fallback != "":
		want.Only, want.Taken, want.Fallback, want.Witness = []string{want.Fallback}, nil, "", false
		standby, _, _ = s.Companions(match, want)
	}
	return standby, witness, unfit
}

// findStandby has the partner with the fewest copies keep room for another one. If all partners are down, busy or of
// another version of the game, any of the nodes will do.
func (s *Scheduler) findStandby(match string, want Want, nodes []place.Node, partners []string) (string, bool) {
	usable := func(id string) bool { return id != want.Current && !slices.Contains(want.Slow, id) }
	what := roomRequest{Match: match, Rules: want.Rules, Bytes: want.Bytes, Partner: true}
	ready := slices.DeleteFunc(place.Rendezvous(match, partners), func(id string) bool {
		return !usable(id) || s.peers.Status(id) != peers.Alive ||
			!slices.ContainsFunc(nodes, func(x place.Node) bool { return x.ID == id })
	})
	if standby, _ := s.holdCopy(what, ready); standby != "" || want.Partner {
		return standby, false
	}
	self := s.peers.ID()
	free := slices.DeleteFunc(slices.Clone(nodes), func(x place.Node) bool { return !usable(x.ID) })
	far, near := place.Standbys(free, self, self) // in the same order for all matches, so that few nodes are used
	what.Partner = false
	standby, unfit := s.holdCopy(what, far, near)
	if standby != "" && !slices.Contains(partners, standby) {
		s.spilled.Add(1)
	}
	return standby, unfit
}

// holdCopy has one node keep room for a copy, see place.NewSearch. unfit says that some node lacks the rules.
func (s *Scheduler) holdCopy(what roomRequest, tiers ...[]string) (node string, unfit bool) {
	search := place.NewSearch(tiers...)
	for asks := search.Next(); asks != nil; asks = search.Next() {
		for _, r := range s.ask(s.peers.Life(), standMethod, what, asks) {
			if what.Partner && r.Load >= otherVersionPenalty {
				r.Status = place.Refused
			}
			search.Answer(r.Reservation)
			unfit = unfit || r.unfit
		}
	}
	node, _ = search.Winner()
	return node, unfit
}

// Count adds to the counters of a node that is in a cluster.
func (s *Scheduler) Count(c *vocab.ClusterCounters) {
	c.Totals["standby_not_partner"] = s.spilled.Load()
}

// firstThere returns the first of some nodes that answers and takes part in new things; "" if none does. A node that has just died is among
// those that membership knows for seconds. A witness needs no rules.
func (s *Scheduler) firstThere(match string, ranked []string) string {
	for len(ranked) > 0 {
		asks := make([]place.Ask, min(place.Width, len(ranked)))
		for i := range asks {
			asks[i].Node = ranked[i]
		}
		for _, r := range s.ask(s.peers.Life(), standMethod, roomRequest{Match: match}, asks) {
			if r.Status != place.Refused {
				return r.Node
			}
		}
		ranked = ranked[len(asks):]
	}
	return ""
}

// Expect tells a node that a match is about to be moved to it. It is false if the node leaves, which gossip may not have told yet,
// or cannot be asked.
func (s *Scheduler) Expect(match, node string) bool {
	got := s.ask(s.peers.Life(), standMethod, roomRequest{Match: match, Move: true}, []place.Ask{{Node: node}})
	return got[0].Status != place.Refused
}

// nodes is what placement knows of all nodes.
func (s *Scheduler) nodes() []place.Node {
	var list []place.Node
	for _, x := range s.peers.Nodes() {
		if x.State != member.Alive {
			continue
		}
		if x.Load == (member.Load{}) {
			x.Load.FreeMatches = 1 // it has not said anything yet; it is asked before anything is placed there
		}
		zone, host := siteOf(x.Meta)
		list = append(list, place.Node{
			ID: x.ID, Region: x.Meta.Region, Zone: zone, Host: host, Draining: x.Load.Draining,
			Matches: x.Load.Matches, Free: x.Load.FreeMatches,
			Load: float64(x.Load.Players) / float64(max(1, x.Load.Players+x.Load.FreePlayers)),
		})
	}
	return list
}

func apiError(err error, region string) error {
	switch {
	case errors.Is(err, place.ErrNoRegion):
		return fmt.Errorf("%w: %.40q", vocab.ErrRegion, region)
	case errors.Is(err, place.ErrDraining):
		return vocab.ErrDraining
	default:
		return fullError(region, admission.Matches)
	}
}

// reply is a node's answer to a roomRequest. Its status is place.Refused if unfit, lacks or err is set.
type reply struct {
	place.Reservation
	unfit bool // the node cannot load the match
	lacks admission.Shortage
	err   error // the node did not answer
}

// ask asks nodes in parallel for room for a match (reserveMethod) or for its copy (standMethod).
func (s *Scheduler) ask(ctx context.Context, method roomMethod, what roomRequest, asks []place.Ask) []reply {
	replies := make([]reply, len(asks))
	var all sync.WaitGroup
	for i, a := range asks {
		all.Go(func() {
			if !s.knows(a.Node, what.Format) {
				replies[i] = reply{Reservation: place.Reservation{Node: a.Node, Status: place.Refused}, unfit: true}
				return
			}
			in := what
			in.Hold, in.Limit = a.Hold, a.Limit
			got, err := s.callRoom(ctx, a.Node, method, in)
			if err != nil {
				got.Status = place.Refused
			}
			if errors.Is(err, vocab.ErrUnreachable) {
				s.peers.Suspect(a.Node)
			}
			answer := place.Reservation{Node: a.Node, Status: got.Status, Load: got.Load}
			replies[i] = reply{answer, got.Unfit, got.Lacks, err}
		})
	}
	all.Wait()
	return replies
}
