package diagnostics

import (
	"fmt"
	"math"
)

// Cause is whom lag is due to.
type Cause string

// The causes.
const (
	NoLag   Cause = "none"
	Network Cause = "network" // the player's
	Node    Cause = "node"
	Game    Cause = "game"
)

// Cause returns whom an incident of this kind is due to.
func (k Kind) Cause() Cause {
	switch {
	case k == SlowTick:
		return Game
	case k <= Outage:
		return Node
	}
	return Network
}

// Noticeable is the shortest delay that counts as lag.
const Noticeable = 100

// Near is how far from the time of a complaint its cause may be.
const Near = minute

// highPing is the lowest round trip that counts as lag.
const highPing = 150

// severity is the delay that a player feels of an incident. Many short delays count as their share of two seconds. An
// absence counts little, because the player may have closed the game.
func (x *Incident) severity() int64 {
	switch x.Kind {
	case Reconnect:
		return min(max(x.Worst, 250), second)
	case Disconnect:
		return 250
	}
	return max(x.Worst, x.Total*sameIncident/max(sameIncident, x.To-x.From))
}

func (x *Incident) String() string {
	if x.Count > 1 {
		return fmt.Sprintf("%s (%d times)", x.describe("up to "+text(x.Worst)), x.Count)
	}
	return x.describe(text(x.Worst))
}

func (x *Incident) describe(delay string) string {
	switch x.Kind {
	case SlowTick:
		return "the game's logic took " + delay + " for a tick"
	case LateTick:
		return "the node ran a tick " + delay + " late"
	case HeldOutput:
		return "the node waited " + delay + " for its standby, disk or database"
	case NodeChange:
		if x.Worst == 0 {
			return "the match ran on node " + x.Node
		}
		return "the match continued on node " + x.Node + " after " + delay
	case Outage:
		return "the connections of nearly all players stalled for " + delay
	case Stall:
		return "the connection stalled for " + delay
	case Reconnect:
		if x.Worst == 0 {
			return "the player reconnected"
		}
		return "the player reconnected after " + delay
	}
	return "the connection was lost"
}

func text(ms int64) string {
	switch {
	case ms < second:
		return fmt.Sprintf("%d ms", ms)
	case ms < 2*minute:
		return fmt.Sprintf("%.1f s", float64(ms)/second)
	}
	return fmt.Sprintf("%d min", ms/minute)
}

// Verdict is the likeliest cause of lag at some time.
type Verdict struct {
	Cause    Cause
	Text     string // what has happened, without players' names
	Player   string // whose network it was
	From, To int64  // of that; 0 for NoLag

	weight float64
}

// Outweighs reports whether v explains a complaint better than another verdict about it.
func (v Verdict) Outweighs(other Verdict) bool { return v.weight > other.weight }

// Explain finds the cause of lag in a period, for the players of the log. It is the longest delay, of which one that is
// 4 s outside the period counts a quarter, and so on with the square. A ping counts as the delay of one way.
func (l *Log) Explain(from, to int64) Verdict {
	best := Verdict{Cause: NoLag, Text: "nothing was delayed noticeably"}
	consider := func(severity int64, v Verdict, text func() string) {
		distance := max(0, v.From-to, from-v.To)
		v.weight = float64(severity) / max(1, math.Pow(float64(distance)/sameIncident, 2))
		if distance <= Near && v.Outweighs(best) {
			v.Text = text()
			best = v
		}
	}
	incidents := func(list []Incident, player string) {
		for i := range list {
			if x := &list[i]; x.severity() >= Noticeable {
				consider(x.severity(), Verdict{Cause: x.Kind.Cause(), Player: player, From: x.From, To: x.To}, x.String)
			}
		}
	}
	incidents(l.Incidents, "")
	for _, p := range l.Players {
		incidents(p.Incidents, p.ID)
		for _, x := range p.Intervals {
			if x.Ping >= highPing {
				consider(x.Ping/2, Verdict{Cause: Network, Player: p.ID, From: x.From, To: x.To},
					func() string { return "the ping was " + text(x.Ping) })
			}
		}
	}
	return best
}
