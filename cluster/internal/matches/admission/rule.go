package admission

const (
	// Shares of the CPU time. A new match is admitted if most of it fits below the target, and all below the ceiling.
	targetShare  = 0.9
	ceilingShare = 0.97

	// requestShare is the most that is kept from matches for the requests of a crowd, which can be shed.
	requestShare = 0.2

	// Matches may have minShare of the cores, up to minCores, whatever else keeps those busy: the system shares them out.
	minShare = 0.25
	minCores = 0.5
	// idleShare of that minimum is so little that a node takes a match of any cost.
	idleShare = 0.2

	// A match of unknown cost counts as a core. It counts as lowGuess while no player has been sent to it, and once the
	// first seconds of its class have been measured.
	lowGuess = 1.0 / 8

	// SmallMatch is the number of players whose CPU time is admitted with their match.
	SmallMatch = 16
)

// Priority says how much of a node a request may use up.
type Priority uint8

// The priorities, lowest first.
const (
	Optional  Priority = iota // a new match, or rebalancing: it leaves room for a failover
	Preferred                 // a wake, or a party's match: it finds room that other new matches have left
	Owed                      // for players who have seats, such as a standby or a transfer: it may use the room for a failover
	Urgent                    // a match that has to leave its node, and may have nowhere else to go
)

// Shortage names what a node lacks, or is "". Nodes send it to each other.
type Shortage string

// The shortages.
const (
	Matches Shortage = "matches"
	Players Shortage = "players"
	Size    Shortage = "size" // it could not take the match even if it were empty
	CPU     Shortage = "cpu"
	Memory  Shortage = "memory"  // see Ledger.Growth
	Runtime Shortage = "runtime" // the processes that run the game do not work

	// Unmeasured says that the answer depends on the cost of the class; see Ledger.Estimate.
	Unmeasured Shortage = "unmeasured"
)

// Claim is a match that does not run here yet.
type Claim struct {
	Class   Class
	Seats   int // see Match
	Players int // who have been promised one
	Kept    Kept

	Leaving []string // rooms of parties, which give up their seats there for this match
}

// Node has the facts about a node that a Ledger does not keep.
type Node struct {
	MaxMatches, MaxPlayers int
	Cores                  float64 // 0: CPU time is not measured
	ReservedCores          float64 // that it gets however busy its machine is
	Peers                  int     // nodes that share the matches of one that fails
	SoleHeir               bool    // of another node, as one of two, or alone in one of two zones

	Matches     int // running
	Coming      []Claim
	Copies      int  // of other nodes' matches
	Saved       int  // seats that are only for players whom the line has called to a running match
	Connections int  // including spectators, and those that are passed on to other nodes
	Overloaded  bool // ticks are being dropped for lack of CPU time
}

// demand is what a node will carry once all that it has promised has arrived.
type demand struct {
	matches, seats, online int
	ticks                  float64
}

func (l *Ledger) demand(n *Node) demand {
	d := demand{matches: n.Matches}
	for _, c := range l.classes {
		d.seats, d.online = d.seats+c.seats, d.online+c.online
		d.ticks += max(c.matureCores, c.usual) + max(c.youngCores, c.expected)
	}
	d.seats = l.withRelayed(n, d.seats)
	for _, c := range n.Coming {
		c.Players = max(c.Players, c.Kept.Counted)
		d = l.with(d, c)
	}
	return d
}

// withRelayed returns the connections that a node has once some seats are in use.
func (l *Ledger) withRelayed(n *Node, seats int) int {
	return max(n.Connections, seats+min(l.unseated[0], l.unseated[1], n.Connections))
}

func (l *Ledger) with(d demand, claim Claim) demand {
	c := l.class(claim.Class)
	players := max(claim.Players, claim.Kept.Sure, min(c.players(), claim.Seats))
	return demand{d.matches + 1, d.seats + players, d.online + players, d.ticks + c.cores(players)}
}

// cores predicts the CPU time of the process, and the part of it that is due to matches.
func (l *Ledger) cores(n *Node, d demand, p Priority) (process, matches float64) {
	perPlayer := l.playerCores()
	other := l.other
	if n.Copies <= 2*n.Matches { // so that the ticks here say what the standbys can cost
		other = min(other, 2*l.ticks+maxPlayerCores*float64(n.Connections+n.Matches)+requestShare*n.Cores)
	}
	other += perPlayer * (float64(d.online) - l.connected)
	matches = d.ticks + perPlayer*float64(d.online)
	if n.Peers > 0 { // nodes fill up alike, so each match here comes with the standby of another
		other += d.ticks - l.ticks
		matches += min(l.other, float64(n.Copies)*d.ticks/float64(max(1, d.matches)))
	}
	// A sole heir runs twice the ticks. Its reserve of a third is enough for that only with what standbys use, and
	// those that get state differences use next to nothing.
	if (n.Peers == 1 || n.SoleHeir) && p < Owed {
		other = max(other, d.ticks/3)
	}
	return d.ticks + max(0, other), matches
}

// limit returns a share of the CPU time that other programs leave, less what a priority must leave. least is for
// matches.
func (l *Ledger) limit(n *Node, share float64, p Priority) (cores, least float64) {
	available := max(n.Cores-l.foreign, min(n.ReservedCores, n.Cores))
	cores, least = share*available, min(minShare*n.Cores, minCores)
	if p >= Owed || n.Peers == 0 {
		return cores, least
	}
	heirs := float64(max(2, n.Peers)) // the last of two nodes runs no standbys
	if n.SoleHeir {
		heirs = 2
	}
	return cores * heirs / (heirs + 1), least * heirs / (heirs + 1)
}

func (l *Ledger) hasCPU(n *Node, before, after demand, p Priority) bool {
	if n.Overloaded || n.Cores == 0 {
		return !n.Overloaded
	}
	was, matchesWere := l.cores(n, before, p)
	is, matches := l.cores(n, after, p)
	target, least := l.limit(n, targetShare, p)
	ceiling, _ := l.limit(n, ceilingShare, p)
	idle := matchesWere <= idleShare*least && (n.Copies == 0 || was <= least)
	return idle || matches <= least || is <= ceiling && (p > Optional || (was+is)/2 <= target)
}

// Check returns why a node cannot take a match.
func (l *Ledger) Check(n *Node, claim Claim, p Priority) Shortage {
	before := l.demand(n)
	after := l.with(before, claim)
	staying := before.seats - l.vacated(claim)
	newcomers := p == Optional || len(claim.Leaving) > 0
	switch {
	case claim.Players > n.MaxPlayers:
		return Size
	case after.matches > n.MaxMatches:
		return Matches
	case p == Urgent:
		return ""
	case newcomers && staying > 0 && staying+n.Saved+max(1, after.seats-before.seats) > n.MaxPlayers:
		return Players
	case !l.hasCPU(n, before, after, p):
		return CPU
	case l.Knows(claim.Class):
		return ""
	}
	c := l.class(claim.Class)
	guess := func(players int) float64 {
		if players == 0 || c.played > 0 {
			return lowGuess
		}
		return 1
	}
	guesses := float64(c.awaited)*guess(1) + float64(c.young-c.awaited)*guess(0)
	for _, x := range n.Coming {
		if x.Class == claim.Class {
			guesses += guess(x.Players)
		}
	}
	before.ticks, after.ticks = before.ticks+guesses, after.ticks+guesses+guess(claim.Players)
	if !l.hasCPU(n, before, after, p) {
		return Unmeasured
	}
	return ""
}

// vacated returns the seats here that the players of a claim will give up.
func (l *Ledger) vacated(claim Claim) (seats int) {
	for _, room := range claim.Leaving {
		if e := l.entries[room]; e != nil {
			seats += e.seats
		}
	}
	return min(seats, claim.Players)
}

// CheckStandby returns why a node should not be the standby of a further match. Its cost has been counted already.
func (l *Ledger) CheckStandby(n *Node) Shortage {
	if d := l.demand(n); !l.hasCPU(n, d, d, Owed) {
		return CPU
	}
	return ""
}

// CheckPlayers returns why a running match cannot have so many players.
func (l *Ledger) CheckPlayers(n *Node, match string, players int) Shortage {
	more, cores := players, 0.0
	if e := l.entries[match]; e != nil {
		if players > e.given() && l.given(n)+players-e.given() > n.MaxPlayers { // what is typical may have grown
			return Players
		}
		c := l.class(e.Class)
		more, cores = players-e.seats, c.cores(players)-c.cores(e.seats)
	}
	if more <= 0 {
		return ""
	}
	before := l.demand(n)
	after := demand{before.matches, before.seats + more, before.online + more, before.ticks + cores}
	switch {
	case after.seats+n.Saved > n.MaxPlayers:
		return Players
	case players > SmallMatch && !l.hasCPU(n, before, after, Owed):
		return CPU
	}
	return ""
}

// given returns the seats of a node that belong to somebody.
func (l *Ledger) given(n *Node) (seats int) {
	for _, c := range l.classes {
		seats += c.given
	}
	seats = l.withRelayed(n, seats)
	for _, c := range n.Coming {
		seats += max(c.Players, c.Kept.Sure)
	}
	return seats
}

// Growth returns the bytes by which the saved states on a node, with those of its standbys, are expected to grow.
func (l *Ledger) Growth(n *Node) int {
	bytes := 0.0
	for _, c := range l.classes {
		bytes += max(0, float64(c.matches)*c.growth()-float64(c.grown))
	}
	for _, c := range n.Coming {
		bytes += l.class(c.Class).growth()
	}
	return int(bytes) * (1 + min(1, n.Peers))
}

// Used returns the largest share in use of the room for matches, players and CPU time. From 1, the node is full.
func (l *Ledger) Used(n *Node) float64 {
	d := l.demand(n)
	used := max(float64(d.matches)/float64(n.MaxMatches), float64(d.seats)/float64(n.MaxPlayers))
	if n.Cores > 0 {
		process, matches := l.cores(n, d, Optional)
		target, least := l.limit(n, targetShare, Optional)
		used = max(used, min(process/max(target, least), matches/least))
	}
	if n.Overloaded {
		return max(used, 1)
	}
	return used
}
