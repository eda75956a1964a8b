package matchmaker

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"time"
)

// Bounds of what a ticket may hold.
const (
	maxSize       = 255  // players of one match, as in a game's seats
	MostSize      = 2000 // of a game that takes more (game.Def.MostSeats)
	MaxTeams      = 32
	MaxParty      = 64 // players of one ticket
	MaxRegions    = 64 // distinct regions that the tickets of a queue name at any moment
	maxAttributes = 16 // of one player
	MaxLatency    = 60_000
	maxSkill      = 1e9
	maxText       = 64 // bytes of an id, a name of a region, queue or game, an attribute's key or value
)

// Errors of Queue. They come wrapped with what is wrong; their text may go to the caller.
var (
	ErrInvalid  = errors.New("invalid ticket")
	ErrExists   = errors.New("ticket already exists")
	ErrNotFound = errors.New("no such ticket")
	ErrFull     = errors.New("queue is full")
	ErrAssigned = errors.New("ticket is already assigned")
	ErrProposal = errors.New("no such proposal") // it was dissolved: delete the match that was made for it
	ErrBackfill = errors.New("invalid backfill request")
)

// BusyError says that a player waits already.
type BusyError struct {
	Player string
	Ticket string // the ticket that the player is in
	Queue  string // its queue
}

func (e *BusyError) Error() string {
	return fmt.Sprintf("player %s is already in ticket %s of queue %s", e.Player, e.Ticket, e.Queue)
}

// Player is one member of a ticket.
type Player struct {
	ID         string            `json:"id"`                   // 1 to 64 printable ASCII bytes without space
	Skill      float64           `json:"skill,omitempty"`      // any scale, -1e9 to 1e9; counted in thousandths
	Latency    map[string]int    `json:"latency_ms,omitempty"` // round trip to each region that the player can use; none: every region suits
	Attributes map[string]string `json:"attributes,omitempty"`

	Roles   []string            `json:"roles,omitempty"`   // of QueueRules.Roles, in order of preference; none: any
	Choices map[string][]string `json:"choices,omitempty"` // acceptable values of QueueRules.Choices; none: any
}

// Request is what Add takes. Size, Teams and Layout say which match the ticket is for; a queue's rules may say so instead, and
// then the ticket leaves them out or agrees.
type Request struct {
	ID      string   `json:"-"`                // the ticket's, chosen by the caller; 1 to 64 printable ASCII bytes
	Game    string   `json:"game,omitempty"`   // "": the rules' one, or the node's default
	Size    int      `json:"size,omitempty"`   // players of the match, all teams together
	Teams   int      `json:"teams,omitempty"`  // equal teams that Size is divided into; default 1
	Layout  []int    `json:"layout,omitempty"` // size of each team, instead of Size and Teams
	Players []Player `json:"players"`          // the party, 1 to MaxParty; it stays in one team
}

// State of a ticket.
type State uint8

// States of a ticket. Only Waiting and Proposed are live: their players may not be in another ticket.
const (
	Waiting  State = iota + 1 // Cycle looks at it
	Proposed                  // held while its match is created
	Assigned                  // final; kept for a while so that it can be asked
	Expired                   // final; kept likewise
)

func (s State) String() string {
	switch s {
	case Waiting:
		return "waiting"
	case Proposed:
		return "proposed"
	case Assigned:
		return "assigned"
	case Expired:
		return "expired"
	}
	return "unknown"
}

// Ticket is what Get returns, a copy.
type Ticket struct {
	ID       string
	State    State
	Game     string
	Layout   []int // of the match that it waits for
	Players  []string
	Teams    []int     // of the players, from 1, once it is Assigned; 0: the match has none
	Since    time.Time // waits since, by this node's clock
	Ended    time.Time // when it became Assigned or Expired; zero before
	Proposal string    // while Proposed
	Match    string    // to which it is assigned
	Reason   string    // why it is Expired
}

// ticket is one entry of a queue.
type ticket struct {
	id      string
	seq     uint64        // order of arrival in this queue; never used twice
	since   int64         // Unix nanoseconds
	ended   int64         // when it became Assigned or Expired
	rests   int64         // while Waiting: Cycle leaves it out until then; 0: it does not
	credit  time.Duration // the part of its wait that does not count towards the timeout
	parked  bool          // see Queue.Park
	state   State
	players []member
	skill   int64     // mean of the party, thousandths
	reach   []latency // by region, what the slowest of the party has; regions that all of them can use
	open    bool      // no player named a region: any suits
	attrs   []attribute
	game    string
	pool    string // see Queue.Isolate
	own     shape  // what the ticket itself asked for; zero: nothing
	group   *group // of the tickets that it can play with at all; nil once final

	wishes  []wish  // by player; nil if nobody has sent any
	mixes   []mix   // the sets of seats that the party can fill in a team
	roles   roleSet // that occur in them
	choices uint64  // the combinations that all its players accept

	proposal string
	match    string
	reason   string
}

// member is a player inside a ticket.
type member struct {
	id    string
	skill int64 // thousandths
	team  int   // from 1, once the ticket is assigned; 0: its match has no teams

	roles roleList
	role  uint8 // scratch of casting
}

// wish is the roles and choices that a player has sent. They are resolved again when the rules change.
type wish struct {
	roles   []string
	choices map[string][]string
}

func wishesOf(players []Player) (wishes []wish) {
	if !slices.ContainsFunc(players, func(p Player) bool { return len(p.Roles)+len(p.Choices) > 0 }) {
		return nil
	}
	for _, p := range players {
		w := wish{slices.Clone(p.Roles), maps.Clone(p.Choices)}
		for name, values := range w.choices {
			w.choices[name] = slices.Clone(values)
		}
		wishes = append(wishes, w)
	}
	return wishes
}

func (t *ticket) wish(player int) wish {
	if t.wishes == nil {
		return wish{}
	}
	return t.wishes[player]
}

// latency is the round trip to the region in a slot of the queue's table.
type latency struct {
	region uint8
	ms     uint16
}

// attribute is a value that all players of a ticket share, or the fact that they differ.
type attribute struct {
	key, value string
	mixed      bool
}

func (t *ticket) live() bool { return t.state == Waiting || t.state == Proposed }

// total is the sum of the party's skills in thousandths.
func (t *ticket) total() int64 {
	var sum int64
	for _, m := range t.players {
		sum += m.skill
	}
	return sum
}

// thousandths makes a skill exact, so that sums do not depend on their order.
func thousandths(skill float64) int64 { return int64(math.Round(skill * 1000)) }

// check reports the first thing wrong with a request by itself, without a queue's rules.
func (r Request) check() error {
	switch {
	case !validID(r.ID):
		return fmt.Errorf("%w: its id %s", ErrInvalid, idFault(r.ID))
	case r.Game != "" && !validID(r.Game):
		return fmt.Errorf("%w: game %s", ErrInvalid, idFault(r.Game))
	case len(r.Players) == 0:
		return fmt.Errorf("%w: it has no players", ErrInvalid)
	case len(r.Players) > MaxParty:
		return fmt.Errorf("%w: it has %d players, the maximum is %d", ErrInvalid, len(r.Players), MaxParty)
	}
	seen := make(map[string]bool, len(r.Players))
	for i, p := range r.Players {
		if err := p.check(); err != nil {
			return fmt.Errorf("%w: player %d: %s", ErrInvalid, i+1, err)
		}
		if seen[p.ID] {
			return fmt.Errorf("%w: player %s is listed twice", ErrInvalid, p.ID)
		}
		seen[p.ID] = true
	}
	return nil
}

func (p Player) check() error {
	switch {
	case !validID(p.ID):
		return fmt.Errorf("id %s", idFault(p.ID))
	case !(math.Abs(p.Skill) <= maxSkill): // not a number, too
		return fmt.Errorf("skill must be -%.0e to %.0e", maxSkill, maxSkill)
	case len(p.Latency) > MaxRegions:
		return fmt.Errorf("%d regions, the maximum is %d", len(p.Latency), MaxRegions)
	case len(p.Attributes) > maxAttributes:
		return fmt.Errorf("%d attributes, the maximum is %d", len(p.Attributes), maxAttributes)
	}
	for region, ms := range p.Latency {
		if !validID(region) {
			return fmt.Errorf("latency_ms: region %.64q %s", region, idFault(region))
		}
		if ms < 0 || ms > MaxLatency {
			return fmt.Errorf("latency_ms must map region names to 0 to %d milliseconds", MaxLatency)
		}
	}
	for k, v := range p.Attributes {
		if !validID(k) {
			return fmt.Errorf("attributes: key %.64q %s", k, idFault(k))
		}
		if len(v) > maxText {
			return fmt.Errorf("attributes: the value of %s %s", k, lengthFault(v))
		}
	}
	names := slices.Sorted(maps.Keys(p.Choices))
	err := cmp.Or(checkNames("roles", p.Roles, maxRoles, idFault), checkNames("choices", names, maxChoices, idFault))
	for _, name := range names {
		err = cmp.Or(err, checkNames("choices."+name, p.Choices[name], maxCombinations, valueFault))
	}
	return err
}
