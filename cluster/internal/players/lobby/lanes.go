package lobby

import (
	"maps"
	"strings"
)

// Need is what somebody wants capacity for.
type Need struct {
	Kind    string   `json:"kind"`            // equal for those who would be refused alike; it has a space
	Regions []string `json:"regions"`         // the preferred one first; only "" in a cluster without regions
	Fills   bool     `json:"fills,omitempty"` // a free seat in a running match will do

	Own bool `json:"own,omitempty"` // the limit is one of a group of players, and none of the nodes; see Apart

	// For a seat in one running match:
	World bool `json:"world,omitempty"` // that is a world
	Joins bool `json:"joins,omitempty"` // it is none, so the player completes a group; see line.lead
}

// NewNeed returns the need for a new match of some sort and game. regions is empty in a cluster without any.
func NewNeed(sort, game string, regions []string) Need {
	if len(regions) == 0 {
		regions = []string{""}
	}
	return Need{Kind: sort + " " + game, Regions: regions}
}

const seatKind = "seat "

// NeedSeatIn returns the need for a seat in one running match. key stands for the match.
func NeedSeatIn(key, region string, world bool) Need {
	return Need{Kind: seatKind + key, Regions: []string{region}, Fills: true, World: world, Joins: !world}
}

// NeedWake is NeedSeatIn for a match that has to be woken or created first. See NewNeed for regions.
func NeedWake(key string, regions []string) Need {
	n := NewNeed("", "", regions)
	n.Kind = seatKind + key
	return n
}

// Apart returns the need with a lane of its own for a group. Those who wait for one match cannot be set apart.
func (n Need) Apart(group string) (own Need, ok bool) {
	if ok = !strings.HasPrefix(n.Kind, seatKind); ok {
		n.Kind, n.Own = n.Kind+" for "+group, true
	}
	return n, ok
}

// anyNode reports whether a further node could meet the need.
func (n Need) anyNode() bool { return !n.Own && (!n.Fills || !strings.HasPrefix(n.Kind, seatKind)) }

// numberedIn names the counts in which a need has a position, an estimate and a pace. The first one is shown.
func (n Need) numberedIn() []string {
	if n.World || n.Joins {
		return []string{n.Kind}
	}
	return n.Regions
}

// Access says where a Need may be met without passing anybody.
type Access struct {
	Create []string `json:"create,omitempty"` // regions for a new match
	Fill   []string `json:"fill,omitempty"`   // regions for a free seat; with Need.Fills, they include Create
	Drain  []string `json:"drain,omitempty"`  // those of Fill in which one match is left to run empty
}

// None reports whether there is no such region.
func (a Access) None() bool { return len(a.Create)+len(a.Fill) == 0 }

// Outcome is the result of an attempt to get capacity. Nodes exchange these values.
type Outcome string

// The outcomes.
const (
	Served    Outcome = "served"
	Full      Outcome = "full"      // there is no capacity for a new match
	NoSeats   Outcome = "no_seats"  // seats are short, so players who fill free ones would take that capacity
	Limited   Outcome = "limited"   // there is no capacity for this Need.Kind, which says nothing about others
	Unwelcome Outcome = "unwelcome" // Full, but there are free seats for other players
	NotFound  Outcome = "missing"   // the player has no open request, as between two polls
	Gone      Outcome = "gone"      // they have hung up, or have failed for a reason of their own
)

// Refused reports whether capacity was lacking.
func (o Outcome) Refused() bool { return o == Full || o == NoSeats || o == Limited || o == Unwelcome }

// Closed is a set of lanes in which somebody waits, so that nobody who has come later may use them. Each region has a
// lane for new matches, one for all seats, and one for each Need.Kind.
type Closed map[string]bool

const (
	matchLane = "matches"
	seatLane  = "seats"
	drainLane = "drain" // see Access.Drain
)

func lane(kind, region string) string { return kind + "\n" + region }

// Seats reports whether somebody waits because the nodes of a region are short of seats.
func (c Closed) Seats(region string) bool { return c[lane(seatLane, region)] }

// Access returns what is left for a need.
func (c Closed) Access(n Need) Access {
	return access(n, func(kind, region string) bool { return c[lane(kind, region)] })
}

func access(n Need, closed func(kind, region string) bool) (a Access) {
	for _, region := range n.Regions {
		if closed(n.Kind, region) || closed(seatLane, region) {
			continue
		}
		if !closed(matchLane, region) {
			a.Create = append(a.Create, region)
		}
		if n.Fills {
			a.Fill = append(a.Fill, region)
		}
		if n.Fills && closed(drainLane, region) {
			a.Drain = append(a.Drain, region)
		}
	}
	return a
}

// lanesOf returns the lanes that a refused need waits in.
func lanesOf(n Need, why Outcome) Closed {
	c := Closed{}
	for _, region := range n.Regions {
		if why != Unwelcome {
			c[lane(n.Kind, region)] = true
		}
		if why != Limited {
			c[lane(matchLane, region)] = true
		}
		if why == NoSeats {
			c[lane(seatLane, region)] = true
		}
	}
	return c
}

// closures are closed lanes, also by the preferred region of those who wait in them.
type closures struct {
	closed   Closed
	closedBy map[string]Closed
}

func newClosures() closures { return closures{Closed{}, map[string]Closed{}} }

func (c closures) merge(home string, lanes Closed) {
	if c.closedBy[home] == nil {
		c.closedBy[home] = Closed{}
	}
	maps.Copy(c.closedBy[home], lanes)
	maps.Copy(c.closed, lanes)
}
