package gametest

import (
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/loop"
)

// JoinWith is [Sim.Join] for a player who brings options as JSON, or none. As a server does, it first checks them, and
// asks the door. The error is what the player would be told.
func (s *Sim) JoinWith(p game.Player, options string) (uint32, error) {
	options, err := s.admit(p, options)
	if err != nil {
		return 0, err
	}
	return s.join(p, options), nil
}

// admit returns the options with which a player joins, unless they are refused.
func (s *Sim) admit(p game.Player, request string) (options string, err error) {
	if options, err = loop.CheckOptions(&s.Def, []byte(request)); err != nil {
		return "", err
	}
	if options == loop.NoOptions {
		options = ""
	}
	return options, s.knock(game.Visitor{Player: p}, options)
}

// Listing returns what the list of public rooms would show of the match, or nil for a game without Def.Listing. The
// error says why a server would leave it out.
func (s *Sim) Listing() ([]byte, error) {
	if s.Def.Listing == nil {
		return nil, nil
	}
	return loop.ReadListing(&s.Def, s.Match)
}

// Knock returns what the game's door says to a visitor: nil, or the reason to refuse them. It fills in v.Free and
// v.Now. [Sim.Join] does not ask the door, whereas a [Cluster] does.
func (s *Sim) Knock(v game.Visitor) error { return s.knock(v, "") }

func (s *Sim) knock(v game.Visitor, options string) error {
	if s.Def.Door == nil {
		return nil
	}
	v.Free = max(0, s.harness.FreeSeats())
	if s.Def.Clock {
		v.Now = s.Now()
	}
	return loop.AskDoor(&s.Def, s.Match, v, options)
}
