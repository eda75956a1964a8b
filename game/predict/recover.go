package predict

import (
	"errors"

	"github.com/overtime-server/overtime/game"
)

// TryPlay is like [Player.Play], but a panic of the game's logic makes it return no rows and an error. The next call
// then uses a new match, because See need not repair what a panic has left half done.
func (p *Player) TryPlay(s *State, to uint32, now game.Input) (rows []Row, err error) {
	defer catch(&err)
	if p.damaged {
		if err := p.newMatch(); err != nil {
			return nil, err
		}
	}
	p.damaged = true
	rows = p.Play(s, to, now)
	p.damaged = false
	return rows, nil
}

// catch turns a panic into an error. It must be deferred.
func catch(err *error) {
	text := "the game's logic panicked"
	switch v := recover().(type) {
	case nil:
		return
	case error:
		text += ": " + v.Error()
	case string:
		text += ": " + v
	}
	*err = errors.New(text)
}
