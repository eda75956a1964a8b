// Package driving lets a test in TypeScript drive matches of gametest.Sim. The other half is js/test.
//
// Each request is a line of JSON, and so is its response.
package driving

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
	"github.com/overtime-server/overtime/game/script/internal/declaration"
)

// protocol is the version of requests and responses; js/test/child.ts has it too.
const protocol = 1

// A request has an operation, and those of the other fields that it needs.
type request struct {
	Protocol int
	Op       string
	Match    int // from the response to "new"

	Player    uint32
	Name      string // of a game, a player or a command
	Value     json.RawMessage
	Seed      uint64
	Seats     int
	ID        string
	Team      uint32
	Spectator bool
	Claims    string
	Skill     int
	Call      int
	Failure   string // of a call, in place of Value
	Refused   bool
}

type response struct {
	Value   any    `json:"value,omitempty"`
	Refused string `json:"refused,omitempty"` // by the game
	Error   string `json:"error,omitempty"`
}

// refusal is the game's answer to a visitor.
type refusal struct{ error }

type server struct {
	def      game.Def
	declared *declaration.Game
	matches  []*match
}

// Serve answers requests until in ends.
func Serve(def game.Def, declared *declaration.Game, in io.Reader, out io.Writer) error {
	s := &server{def: def, declared: declared}
	requests, responses := json.NewDecoder(in), json.NewEncoder(out)
	for {
		var text json.RawMessage
		if err := requests.Decode(&text); errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return fmt.Errorf("reading a request of overtime/test: %w", err)
		}
		value, err := s.handle(text)
		r := response{Value: value}
		if errors.As(err, new(refusal)) {
			r = response{Refused: err.Error()}
		} else if err != nil {
			r = response{Error: err.Error()}
		}
		if err := responses.Encode(r); err != nil {
			return err
		}
	}
}

func (s *server) handle(text []byte) (value any, err error) {
	var q request
	if err := json.Unmarshal(text, &q); err != nil {
		return nil, fmt.Errorf("an argument has the wrong type: %w", err)
	}
	var m *match
	defer func() {
		p := recover()
		if p == nil {
			return
		}
		value, err = nil, fmt.Errorf("%v", p)
		if m != nil { // it has stopped within a tick
			m.broken = err
		}
	}()
	switch {
	case q.Protocol != protocol:
		return nil, errors.New(`overtime/test is from another release than this command: use "npx overtime"`)
	case q.Op == "new":
		return s.create(&q)
	case q.Match < 1 || q.Match > len(s.matches):
		return nil, fmt.Errorf("there is no match %d", q.Match)
	}
	if broken := s.matches[q.Match-1].broken; broken != nil {
		return nil, fmt.Errorf("the match has failed earlier: %w", broken)
	}
	m = s.matches[q.Match-1]
	return m.do(&q)
}

func (s *server) create(q *request) (any, error) {
	if q.Name != s.def.Name {
		return nil, fmt.Errorf("game.ts has the game %s, not %s: set the option dir to that game's folder",
			s.def.Name, q.Name)
	}
	sim, err := gametest.New(s.def, game.Setup{Seed: q.Seed, Seats: q.Seats, Settings: q.Value})
	if err != nil {
		return nil, err
	}
	sim.Saves = map[uint32][]byte{}
	s.matches = append(s.matches, &match{sim: sim, declared: s.declared})
	return map[string]int{"match": len(s.matches), "hz": sim.Setup.Hz}, nil
}
