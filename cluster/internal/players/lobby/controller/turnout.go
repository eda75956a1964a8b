package controller

import (
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/cluster/internal/players/lobby"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/loop"
)

const (
	reportTime = 2 * shareEvery // within which the leader hears that a player has left
	reportFor  = time.Minute    // after the end of a match, its report is dropped if no leader has taken it
)

// followed is a match from a queue that runs on this node, or has just ended here. The reporting goroutine owns it.
type followed struct {
	match    *host.Match
	read     *loop.Info
	presence map[string]lobby.Presence // as of read
	unsent   map[string]lobby.Presence // and the transient ones
	urgent   bool                      // some of unsent affect their player's next ticket
	ended    time.Time
}

// turnout has the matches whose lineups this node reports to the leader. The zero value is ready. It locks itself.
type turnout struct {
	mu  sync.Mutex
	all map[*host.Match]*followed
}

// follow adds a match, if it is from a queue. It is kept beyond its end, which may come as soon as a player leaves.
func (t *turnout) follow(m *host.Match) {
	if m.Labels[QueueLabel] == "" {
		return
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.all == nil {
		t.all = map[*host.Match]*followed{}
	}
	if t.all[m] == nil {
		t.all[m] = &followed{match: m, presence: map[string]lobby.Presence{}, unsent: map[string]lobby.Presence{}}
	}
}

// list returns the matches, after dropping those that have nothing more to report.
func (t *turnout) list() []*followed {
	t.mu.Lock()
	defer t.mu.Unlock()
	maps.DeleteFunc(t.all, func(_ *host.Match, f *followed) bool {
		return !f.ended.IsZero() && (len(f.unsent) == 0 || time.Since(f.ended) > reportFor)
	})
	return slices.Collect(maps.Values(t.all))
}

// update reads the conduct of the players. banned says who is banned.
func (f *followed) update(banned func(player string) bool) {
	i := f.match.Info()
	if i == f.read {
		return
	}
	f.read = i
	if i.Outcome != 0 && f.ended.IsZero() {
		f.ended = time.Now()
	}
	conduct, k := i.Conduct(), 0
	cheated := cheatedIn(conduct, banned)
	for _, e := range i.Lineup {
		x := loop.PlayerConduct{}
		if k < len(conduct.Players) && conduct.Players[k].ID == e.ID {
			x, k = conduct.Players[k], k+1
		}
		stranded := i.Strands(conduct, x) || cheated(x)
		if p := presence(i, e, x, stranded, f.match.Config().SeatHold); !loop.IsStandIn(e.ID) && p != f.presence[e.ID] {
			f.presence[e.ID], f.unsent[e.ID] = p, p
			f.urgent = f.urgent || p == lobby.Stranded || p >= lobby.Away
		}
	}
}

// cheatedIn returns what says whether a player has a banned opponent, and nobody banned on their own side. Those are
// the players whom the store spares a loss of rating.
func cheatedIn(c loop.Conduct, banned func(player string) bool) func(loop.PlayerConduct) bool {
	tookPart := func(p loop.PlayerConduct) bool { return p.Came && p.Part != loop.PartNone }
	teams := map[uint32]bool{} // of the banned; 0 is no team
	for _, p := range c.Players {
		if tookPart(p) && banned(p.ID) {
			teams[p.Team] = true
		}
	}
	return func(p loop.PlayerConduct) bool {
		return len(teams) > 0 && tookPart(p) && !banned(p.ID) && (p.Team == 0 || !teams[p.Team])
	}
}

// presence says what an entry of a lineup means to the lobby. hold is the match's seat hold.
func presence(i *loop.Info, e game.Entry, x loop.PlayerConduct, stranded bool, hold time.Duration) lobby.Presence {
	finished := i.Outcome == loop.OverFinished || i.Lingering
	switch {
	case finished && e.Replacement && e.Status == game.StatusExpected && !x.Blamed:
		return lobby.Stranded // it has ended while they were on their way
	case i.Outcome != 0 && i.Outcome != loop.OverFinished && i.Outcome != loop.OverEmpty:
		return lobby.Done // the server has moved or ended the match
	case stranded:
		return lobby.Stranded
	case x.Replaced:
		return lobby.Replaced
	case x.Blamed && x.Came:
		return lobby.Left
	case x.Blamed:
		return lobby.NoShow
	case e.Status == game.StatusPlaying:
		return lobby.Playing
	case e.Status == game.StatusAbsent:
		return lobby.Unknown // nobody has come, so this node or the lobby may have been out of everybody's reach
	case i.Outcome != 0, i.Lingering:
	case e.Status == game.StatusExpected:
		return lobby.Awaited
	case e.Status == game.StatusAway && e.Early && !e.Finished && len(i.Playing) > 0 && hold <= loop.CasualSeatHold:
		return lobby.Away
	}
	return lobby.Done
}

// reportTurnout sends the changes of lineups to the leader until the node ends: urgent ones at once, and others once a
// second.
func (c *Controller) reportTurnout() {
	ticker := time.NewTicker(shareEvery)
	defer ticker.Stop()
	for sent := (time.Time{}); ; {
		select {
		case <-c.peers.Life().Done():
			return
		case <-ticker.C:
		}
		for _, m := range c.host.All() {
			c.turnout.follow(m)
		}
		var changed []*followed
		due := time.Since(sent) > time.Second-shareEvery/2
		for _, f := range c.turnout.list() {
			f.update(c.banned)
			if len(f.unsent) > 0 {
				changed = append(changed, f)
				due, f.urgent = due || f.urgent, false
			}
		}
		if due && changed != nil {
			sent = time.Now()
			c.sendReports(changed)
		}
	}
}

// sendReports stops at the first failure. What is unsent stays so.
func (c *Controller) sendReports(changed []*followed) {
	for leader := c.Status().Leader; leader != "" && len(changed) > 0; {
		var reports []lobby.Report
		for players := 0; players < perCommand && len(reports) < len(changed); {
			f := changed[len(reports)]
			r := lobby.Report{Queue: f.match.Labels[QueueLabel], Match: f.read.ID, Players: f.unsent}
			reports, players = append(reports, r), players+len(f.unsent)
		}
		ctx, cancel := c.peers.Within(peers.CallTime)
		_, err := peers.Call(ctx, c.peers, leader, turnoutMethod, reports)
		cancel()
		if err != nil {
			return
		}
		for _, f := range changed[:len(reports)] {
			maps.DeleteFunc(f.unsent, func(_ string, p lobby.Presence) bool { return !p.Transient() })
		}
		changed = changed[len(reports):]
	}
}

// countArrivals has the matcher count the tickets that it has assigned lately as used or unused.
func (t *term) countArrivals() {
	t.match(func(m *lobby.Matcher) { m.CountArrivals(t.now(), time.Duration(t.c.ticketHold.Load())) })
}
