package scheduler

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/matches/admission"
	"github.com/overtime-server/overtime/cluster/internal/matches/balance"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/nodes/member"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/cluster/internal/nodes/place"
)

const (
	// RebalanceTime is how long a node waits for a match or copy that it has accepted. A migration takes some ticks,
	// which at 1 Hz are seconds.
	RebalanceTime = 20 * time.Second
	// restTime is how long a match stays on a node that has accepted it.
	restTime = time.Minute
)

// Report is a node's true load.
type Report struct {
	Matches  balance.Node      `json:"matches"`
	Copies   balance.Node      `json:"copies"`
	Open     bool              `json:"open"`     // it may accept offers
	Short    bool              `json:"short"`    // of memory: it accepts only matches whose copies it has
	Versions map[string]uint32 `json:"versions"` // by game
}

// offer proposes a match, or its copy, to a node with less load.
type offer struct {
	roomRequest
	From balance.Node `json:"from"`
	Copy bool         `json:"copy,omitempty"`
}

// accepted is an offer that this node has accepted within restTime, or whose match runs here.
type accepted struct {
	at      time.Time
	sender  string
	weight  float64
	claim   admission.Claim
	copy    bool
	arrived bool
}

// Weight is what a match adds to the load of its node.
func Weight(m *host.Match) float64 { return weight(m.Header().Seats) }

// Region is this node's region, as far as gossip tells.
type Region struct {
	Stable   time.Duration     // since a node has come, gone or begun to drain; 0 while one here does not answer
	Zones    map[string]string // by node
	Lighter  []string          // some nodes that seem to have less load than this one
	Partners []string          // must not be modified
}

// Region makes no calls. With each new value of round, other nodes get their turn in Lighter.
func (s *Scheduler) Region(round string) Region {
	self, own, nodes := s.peers.ID(), s.Load(), s.nodes()
	partners, since := s.partners.of(self, nodes)
	r := Region{Stable: time.Since(since), Zones: map[string]string{}, Partners: partners}
	for _, x := range nodes {
		if x.Region != s.cfg.Region {
			continue
		}
		if r.Zones[x.ID] = x.Zone; x.ID == self {
			continue
		}
		if s.peers.Status(x.ID) != peers.Alive {
			r.Stable = 0
		}
		if other, _ := s.peers.Node(x.ID); !x.Draining && s.seemsLighter(own, other.Load) {
			r.Lighter = append(r.Lighter, x.ID)
		}
	}
	r.Lighter = place.Rendezvous(self+round, r.Lighter)[:min(len(r.Lighter), place.Width)]
	return r
}

// seemsLighter saves the calls of a survey in a cluster that is even. Gossip has no weights, so it assumes that the
// other node's matches are as large as those here, unless the players say otherwise.
func (s *Scheduler) seemsLighter(own, other member.Load) bool {
	var u usage
	for seats, matches := range s.host.Sizes() {
		u.add(matches, seats)
	}
	load := float64(u.weighed) / seatsPerMatch
	return own.Matches > 1 && (own.Matches > s.cfg.MaxMatches ||
		balance.Uneven(load, load*float64(other.Matches)/float64(own.Matches)) ||
		balance.Uneven(float64(own.Players)/seatsPerMatch, float64(other.Players)/seatsPerMatch))
}

// Survey asks nodes for their loads, and returns the answers that came, in the same order.
func (s *Scheduler) Survey(ctx context.Context, nodes []string) []Report {
	ctx, cancel := context.WithTimeout(ctx, askTime)
	defer cancel()
	reports := make([]Report, len(nodes))
	var all sync.WaitGroup
	for i, node := range nodes {
		all.Go(func() {
			if r, err := peers.Call(ctx, s.peers, node, surveyMethod, peers.Nothing{}); err == nil {
				r.Matches.ID, r.Copies.ID = node, node
				reports[i] = r
			}
		})
	}
	all.Wait()
	return slices.DeleteFunc(reports, func(r Report) bool { return r.Matches.ID == "" })
}

// Report returns the load of this node.
func (s *Scheduler) Report() Report {
	short := !s.cfg.Memory.Spare(0)
	s.making.Lock()
	defer s.making.Unlock()
	maps.DeleteFunc(s.accepted, func(match string, a *accepted) bool {
		return time.Since(a.at) >= restTime && (a.copy || s.host.Get(match) == nil)
	})
	r := s.reportLocked()
	r.Short = short
	return r
}

func (s *Scheduler) handleSurvey(context.Context, string, peers.Nothing) (Report, error) {
	return s.Report(), nil
}

// reportLocked includes what is on its way here. The caller holds making.
func (s *Scheduler) reportLocked() Report {
	spare := !s.unready() && s.ledger.CheckStandby(s.nodeLocked()) == ""
	used, copies, coming := s.usageLocked(), s.cfg.Copies(), 0
	r := Report{
		Matches: balance.Node{Load: float64(used.weighed) / seatsPerMatch, Count: used.matches, Limit: s.cfg.MaxMatches},
		Copies:  balance.Node{Load: float64(copies), Count: copies, Limit: int(partnerShare * float64(s.cfg.MaxMatches))},
	}
	for match, a := range s.accepted {
		if !s.awaitsLocked(match, a) {
			continue
		}
		if coming++; a.copy {
			r.Copies = r.Copies.With(1, a.weight)
		} else {
			r.Matches = r.Matches.With(1, a.weight)
		}
	}
	r.Open, r.Versions = spare && !s.draining.Load() && coming < balance.MaxMoves, map[string]uint32{}
	for _, def := range s.host.Games() {
		r.Versions[def.Name] = def.Version
	}
	return r
}

// awaitsLocked reports whether what was accepted is still on its way. The caller holds making.
func (s *Scheduler) awaitsLocked(match string, a *accepted) bool {
	a.arrived = a.arrived || s.host.Get(match) != nil || a.copy && s.cfg.Copied(match)
	return !a.arrived && time.Since(a.at) < RebalanceTime
}

// Offer reports whether the receiver of a planned move accepts a match, or with onlyCopy its copy.
func (s *Scheduler) Offer(ctx context.Context, m *host.Match, move balance.Move, onlyCopy bool) bool {
	ctx, cancel := context.WithTimeout(ctx, askTime)
	defer cancel()
	in := offer{s.moveRequest(m), move.From, onlyCopy}
	in.Players = m.Info().Taken
	if !s.knows(move.To, in.Format) {
		return false
	}
	ok, err := peers.Call(ctx, s.peers, move.To, offerMethod, in)
	return ok && err == nil
}

func (s *Scheduler) handleOffer(_ context.Context, sender string, in offer) (bool, error) {
	in.Move, in.copied = false, s.cfg.Copied(in.Match) // the match does not have to move
	in.running = true
	spare := in.copied || s.cfg.Memory.Spare(in.Bytes)
	s.making.Lock()
	r := s.reportLocked()
	own, a := r.Matches, &accepted{at: time.Now(), sender: sender, weight: weight(in.Seats), copy: in.Copy}
	if in.Copy {
		own, a.weight = r.Copies, 1
	} else {
		a.claim, spare = s.claimLocked(in.roomRequest), spare && s.checkLocked(in.roomRequest) == ""
	}
	ok := r.Open && spare && balance.Improves(in.From, own, a.weight)
	if ok {
		s.accepted[in.Match] = a
	}
	s.making.Unlock()
	return ok && (in.copied || s.cfg.Memory.CheckCopy(in.Match, in.Bytes, true) == nil), nil
}

// Sender returns the node whose offer has brought a match here, or "". rests says that the match must stay for now.
func (s *Scheduler) Sender(match string) (node string, rests bool) {
	s.making.Lock()
	defer s.making.Unlock()
	if a := s.accepted[match]; a != nil && !a.copy {
		return a.sender, time.Since(a.at) < restTime
	}
	return "", false
}
