package gametest

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/calls"
	"github.com/overtime-server/overtime/game/loop"
)

// A Cluster runs several matches together, and delivers transfers, grants, publications and players' saves between
// them. Create one with [NewCluster].
//
// Each call of [Cluster.Step] advances every match by one tick, regardless of its tick rate. The clock advances by a
// tick of the first game. If a transfer starts in one step, the sender gets its outcome in the next, and it arrives in
// the step after that. A publication arrives in the next step. Unlike on a server, the names of matches are not trimmed
// or normalized.
type Cluster struct {
	Games   []game.Def
	Matches []*Sim // in the order of their creation, including those that have ended

	// Saves holds the players' saves after the last Step. A test may set one before its player enters a match.
	Saves map[SaveKey][]byte

	// Refuse, if not nil, is called for each transfer. An error refuses the transfer, as a full server would.
	Refuse func(from *Sim, x game.Transfer) error

	// Services holds fakes for the services of all matches that are created from now on; see Sim.Services.
	Services map[string]Service

	// Grants holds the grants that wait for their players, oldest first. Each Step delivers them again. A test may
	// append one. A grant that a game sends is refused unless its player has entered a match, or has a save.
	Grants []game.Grant

	clock    game.Clock // for steps
	steps    uint32
	known    map[string]bool            // ids of the players who have entered
	seats    map[*Sim]map[uint32]string // ids of the players whose saves each match has
	accepted []accepted
	open     map[*Sim]string // the matches of Quickplay, with their key; see loop.ChooseSettings

	deliveries []*loop.Delivery // for the next step
}

// A SaveKey identifies one player's save in Cluster.Saves.
type SaveKey struct {
	Name   string // Def.SaveName, or else Def.Name
	Player string // game.Player.ID
}

// accepted is a transfer whose sender is about to learn that.
type accepted struct {
	to      *Sim
	arrival game.Arrival
	players []game.Player
}

// NewCluster returns a Cluster that hosts the given games, and has no matches yet.
func NewCluster(games ...game.Def) *Cluster {
	c := &Cluster{Games: games, Saves: map[SaveKey][]byte{}, Services: map[string]Service{}, known: map[string]bool{},
		seats: map[*Sim]map[uint32]string{}, open: map[*Sim]string{}}
	c.clock = game.Clock{Time: DefaultTime, Hz: game.DefaultHz}
	if len(games) > 0 {
		c.clock.Hz = games[0].WithDefaults().Hz
	}
	return c
}

// Match returns the running match with the destination's name, or else creates a match. The default game is the first.
// It returns an error if there is no such game, if to.Existing forbids a new match, or if Def.Named or Def.New fails.
func (c *Cluster) Match(to game.Destination) (*Sim, error) {
	i := slices.IndexFunc(c.Games, func(g game.Def) bool { return g.Name == to.Game || to.Game == "" })
	if i < 0 {
		return nil, fmt.Errorf("no such game: %q", to.Game)
	}
	def := loop.WithSharedSaves(c.Games)[i]
	setup := game.Setup{Seed: uint64(len(c.Matches) + 1), Name: to.Name, Settings: to.Settings}
	if to.Name != "" {
		for _, s := range c.Matches {
			if s.Def.Name == def.Name && s.Setup.Name == to.Name && !s.harness.Over() {
				return s, nil
			}
		}
		if def.Named == nil {
			return nil, fmt.Errorf("game %s has no named matches (it has no Def.Named)", def.Name)
		}
		if to.Existing {
			return nil, errors.New(calls.RefusedMissing)
		}
		var err error
		if setup.Settings, err = def.Named(to.Name); err != nil {
			return nil, err
		}
	}
	s, err := New(def, setup)
	if err == nil {
		s.Services = c.Services
		s.store = func(number uint32) { c.store(s, number) }
		s.carry = c.notePublication
		s.SetTime(c.Now())
		c.Matches, c.seats[s] = append(c.Matches, s), map[uint32]string{}
	}
	return s, err
}

// Enter adds a player and their save to the match that [Cluster.Match] returns for the destination, unless they have a
// seat there. It returns the match and the player's number. It returns an error if p.ID is empty, Match fails, the
// match has kicked the player, its door refuses them, or another match does not let them go. Like [Sim.Join], it
// ignores the number of seats.
//
// As on a server, only one seat at a time can change a save. The player first leaves another match that has it, in a
// tick of its own. If they are in the lineup of that match's running round, Enter fails instead. A seat in a turn-based
// match stays without the save, until they enter that match again, no other seat has it, or an event has waited for it
// for a minute.
//
// If the player waits for a service in the other match, a server refuses them until that is over. Enter runs that match
// instead, until the call has its answer or times out.
func (c *Cluster) Enter(to game.Destination, p game.Player) (*Sim, uint32, error) {
	return c.EnterWith(to, p, "")
}

// EnterWith is [Cluster.Enter] for a player who brings options as JSON; see [Sim.JoinWith].
func (c *Cluster) EnterWith(to game.Destination, p game.Player, options string) (*Sim, uint32, error) {
	if p.ID == "" {
		return nil, 0, errNoID
	}
	s, err := c.Match(to)
	if err != nil {
		return nil, 0, err
	}
	return c.enter(s, p, options)
}

var errNoID = errors.New("a player of a Cluster needs an ID")

func (c *Cluster) enter(s *Sim, p game.Player, options string) (*Sim, uint32, error) {
	number := s.numberOf(p.ID)
	if number == 0 {
		if s.harness.Bans(p.ID) {
			return nil, 0, errors.New("the player was removed from the match")
		}
		if err := c.finishLeave(s, p); err != nil {
			return nil, 0, err
		}
		options, err := s.admit(p, options)
		if err != nil {
			return nil, 0, err
		}
		if err := c.evict(p, s); err != nil {
			return nil, 0, err
		}
		number, c.known[p.ID] = s.join(p, options), true
		c.load(s, number)
		return s, number, nil
	}
	if s.harness.Yielded(number) {
		if err := c.evict(*s.Player(number), s); err != nil {
			return nil, 0, err
		}
		c.renew(s, number)
	}
	if s.harness.Leaving(number) && !s.Player(number).Online {
		s.Reload(number)
	}
	return s, number, nil
}

// Where returns the newest match in which the player with the given ID has a seat, and their number in that match. It
// returns nil and 0 if there is none.
func (c *Cluster) Where(id string) (*Sim, uint32) {
	for _, s := range slices.Backward(c.Matches) {
		if number := s.numberOf(id); number != 0 && !s.harness.Over() {
			return s, number
		}
	}
	return nil, 0
}

// Step calls [Sim.Think] and [Sim.Step] for every running match, and then delivers their transfers. A match that has
// ended is stepped only to receive its pending answers, outcomes and arrivals. There is no pause between rounds.
func (c *Cluster) Step() {
	c.steps++
	c.carryPublications()
	for _, s := range c.Matches {
		if s.Ended && !s.harness.Over() && !s.harness.AwaitsSaves() {
			if err := s.NextRound(); err != nil {
				panic(err) // the same settings made the first round
			}
		}
		if !s.harness.Gone() {
			s.Clock = game.Clock{Tick: s.Tick + 1, Time: c.Now(), Hz: s.Setup.Hz}
			c.renewFree(s)
			c.renewAwaited(s)
			s.Think()
			c.stepWithGrants(s)
		}
	}
	for _, a := range c.accepted {
		kept := func(p game.Player) bool { return !c.receive(a.to, p) }
		for _, number := range a.to.Arrive(a.arrival, slices.DeleteFunc(a.players, kept)...) {
			c.load(a.to, number)
		}
	}
	c.accepted = nil
	for i, s := range c.Matches {
		for len(s.Transfers) > 0 && !s.harness.Delays(s.transfers[0]) {
			err := c.offer(s, game.Origin{Match: fmt.Sprint("m", i+1), Game: s.Def.Name, Name: s.Setup.Name})
			if err != nil {
				err = fmt.Errorf("%w: %w", game.ErrCallRefused, err)
			}
			s.Settle(0, err)
		}
	}
}

// Run calls [Cluster.Step] n times.
func (c *Cluster) Run(n int) {
	for range n {
		c.Step()
	}
}

// offer accepts the oldest transfer of a match, or returns why it is refused.
func (c *Cluster) offer(s *Sim, from game.Origin) error {
	if c.Refuse != nil {
		if err := c.Refuse(s, s.Transfers[0]); err != nil {
			return err
		}
	}
	destination := s.Transfers[0].To
	destination.Game = cmp.Or(destination.Game, s.Def.Name)
	to, err := c.Match(destination)
	if err != nil {
		return err
	}
	if to == s {
		return errors.New(calls.RefusedSelf)
	}
	x, _ := loop.ParseTransfer(s.transfers[0].Request) // the match has written it
	x.From = from
	a := accepted{to: to, arrival: game.Arrival{Kind: x.Kind, From: from, Data: x.Data}}
	for i := range x.Players {
		t := &x.Players[i]
		t.ID = cmp.Or(t.ID, fmt.Sprint(from.Match, "-", t.Number)) // those of Sim.Bot have none
		a.players = append(a.players, game.Player{ID: t.ID, Name: t.Name, Bot: t.Bot, Claims: t.Claims})
	}
	if err := to.edited().Refusal(&x, c.arriving(to)); err != nil {
		return err
	}
	c.accepted = append(c.accepted, a)
	return nil
}

// arriving returns the ids of the players who are on their way to a match.
func (c *Cluster) arriving(s *Sim) (ids []string) {
	for _, a := range c.accepted {
		for i := 0; a.to == s && i < len(a.players); i++ {
			ids = append(ids, a.players[i].ID)
		}
	}
	return ids
}
