package rehearsal

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/matches/matchfile"
	"github.com/overtime-server/overtime/cluster/internal/storage/store"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
)

var (
	errNoSeat   = errors.New("the match is locked")
	errSaveType = errors.New("their type is unknown, because no join, leave or command without arguments has called " +
		"structs.Saved; call it in Join")
)

// venue is where the players of a game are tried: in a stored world, or in a new match.
type venue struct {
	games host.Games
	def   game.Def
	world *matchfile.File // may be nil
}

// open returns a stage whose match has no players.
func (v venue) open() (*stage, error) {
	s := newStage(v.games, v.def)
	return s, s.run(func() error {
		err := s.load(v.world)
		if err == nil {
			s.leave()
		}
		return err
	}).err
}

// rehearsePlayers lets each player of a sample visit with their save, and take their grants. The error says why they
// cannot be tried, or why their saves cannot be compared with the game's types.
func (v venue) rehearsePlayers(sample map[string]store.Sample, found func(string, outcome)) (unchecked error) {
	for i, player := range slices.Sorted(maps.Keys(sample)) {
		s, err := v.open() // each has the match to themselves, so that no finding is due to a thousand visitors
		if err != nil {
			return fmt.Errorf("a match without players cannot be prepared: %w", err)
		}
		if i == 0 {
			v.probe(s, sample[player].Data)
		}
		var skipped error
		o := s.run(func() error { skipped = s.visit(player, sample[player]); return nil })
		if o.err == nil && skipped != nil {
			unchecked = skipped
		}
		found(player, o)
	}
	return unchecked
}

// visit returns why a player's save is not checked, or nil.
func (s *stage) visit(player string, x store.Sample) (unchecked error) {
	own := store.Versions(s.games.SaveVersions(host.SaveName(s.def)))
	if !s.enter(journal.Join{ID: player, Name: "Rehearsal"}, x.Marked(own, s.def.Name)) {
		return errNoSeat
	}
	unchecked = s.reviewSave(x.Stored, own)
	for _, g := range x.Grants {
		s.rehearseGrant(g)
	}
	s.leave()
	return unchecked
}

func (s *stage) reviewSave(x store.Stored, own store.Versions) (unchecked error) {
	r, ok := s.reviewer()
	if !ok || s.err != nil || len(x.Data) == 0 {
		return nil
	}
	lines, checked, err := r.SaveLosses(x.Data)
	s.fail(err)
	if !x.Versions.After(own) { // else the members that this version lacks are kept
		s.warn(lines...)
	}
	if !checked {
		return errSaveType
	}
	return nil
}

// rehearseGrant delivers a waiting grant. That one of a later release waits for it is no finding.
func (s *stage) rehearseGrant(g store.Grant) {
	accepts := func(def game.Def) bool {
		return host.SaveName(def) == g.Game &&
			slices.ContainsFunc(def.Grants, func(k game.GrantKind) bool { return k.Name == g.Kind })
	}
	grant := game.Grant{To: g.Player, Kind: g.Kind, Data: s.games.MarkGrant(s.def, g.Kind, g.Data, g.Release)}
	switch r, ok := s.reviewer(); {
	case s.games.Precede(g.Release):
	case !slices.ContainsFunc(s.games, accepts):
		s.warn("grant " + g.Kind + " would wait: no game accepts it")
	case ok:
		s.warn(r.EventLosses(grant)...)
	}
	if accepts(s.def) {
		s.deliver(grant)
	}
}

// probe sends each command without arguments, and none, in a visit of its own, so that the game shows with which types
// it reads saves. No player has sent these commands, so their failures are no findings.
func (v venue) probe(s *stage, save []byte) {
	r, ok := s.reviewer()
	if !ok {
		return
	}
	for _, name := range append(r.CommandNames(), "") {
		scratch, err := v.open()
		if err != nil {
			return
		}
		scratch.run(func() error {
			const id = "rehearsal"
			scratch.enter(journal.Join{ID: id}, string(save))
			if name != "" {
				_ = scratch.match.Command(id, 1, []byte(name))
				scratch.tick()
			}
			scratch.leave()
			return nil
		})
	}
}
