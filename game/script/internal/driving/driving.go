// Package driving lets a test in TypeScript drive a gametest.Sim or a gametest.Cluster. The other half is js/test.
//
// Each request is a line of JSON, and so is its response.
package driving

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
	"github.com/overtime-server/overtime/game/script/internal/declaration"
)

// protocol is the version of requests and responses; js/test/child.ts has it too.
const protocol = 2

// A request has an operation, and those of the other fields that it needs.
type request struct {
	Protocol int
	Op       string
	Match    int // from 1, in the order of their creation
	Cluster  int // likewise

	Player    uint32
	Name      string // of a player, a command, a method or a grant
	Key       game.TopicKey
	To        game.Destination // without its settings, which are in Settings
	Settings  json.RawMessage
	Games     []string
	Grants    []grant
	Entries   []game.Entry
	State     []byte    // as package copying writes it
	Time      game.Time // or a duration
	Seen      uint32
	Value     json.RawMessage
	Seed      uint64
	Seats     int
	ID        string
	Team      uint32
	Spectator bool
	Claims    string
	Options   json.RawMessage
	Skill     int
	Call      int
	Failure   string // of a call, in place of Value; or of all transfers
	Refused   bool
}

type response struct {
	Value   any    `json:"value,omitempty"`
	Refused string `json:"refused,omitempty"` // by the game
	Error   string `json:"error,omitempty"`
}

// refusal is the game's answer to a visitor, a name, a grant or a method.
type refusal struct{ error }

type server struct {
	defs     []game.Def
	declared []*declaration.Game // parallel to defs
	matches  []*match
	clusters []*cluster
}

// Serve answers requests until in ends. declared is parallel to defs.
func Serve(defs []game.Def, declared []*declaration.Game, in io.Reader, out io.Writer) error {
	s := &server{defs: defs, declared: declared}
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
	broken := new(error) // of the match or the cluster
	defer func() {
		if p := recover(); p != nil { // it has stopped within a tick
			value, err = nil, fmt.Errorf("%v", p)
			*broken = err
		}
	}()
	var do func(*request) (any, error)
	switch {
	case q.Protocol != protocol:
		return nil, errors.New(`overtime/test is from another release than this command: use "npx overtime"`)
	case q.Op == "new":
		do = s.create
	case q.Op == "newCluster":
		do = s.createCluster
	case q.Match >= 1 && q.Match <= len(s.matches):
		do, broken = s.matches[q.Match-1].do, s.matches[q.Match-1].broken
	case q.Cluster >= 1 && q.Cluster <= len(s.clusters):
		do, broken = s.clusters[q.Cluster-1].do, &s.clusters[q.Cluster-1].broken
	default:
		return nil, fmt.Errorf("there is no match %d, nor a cluster %d", q.Match, q.Cluster)
	}
	if *broken != nil {
		return nil, fmt.Errorf("the match has failed earlier: %w", *broken)
	}
	return do(&q)
}

// find returns the index of a game.
func (s *server) find(name string) (int, error) {
	i := slices.IndexFunc(s.defs, func(def game.Def) bool { return def.Name == name })
	if i < 0 {
		return 0, fmt.Errorf("game.ts has no game %s: export it there, or set the option dir to its folder", name)
	}
	return i, nil
}

func (s *server) create(q *request) (any, error) {
	i, err := s.find(q.To.Game)
	if err != nil {
		return nil, err
	}
	def, setup := s.defs[i], game.Setup{Seed: q.Seed, Seats: q.Seats, Settings: q.Settings, Name: q.To.Name}
	if setup.Name != "" && (def.Named == nil || q.Settings != nil) {
		return nil, errors.New("a match with a name needs named in the rules, which gives it its settings")
	} else if setup.Name != "" {
		if setup.Settings, err = def.Named(setup.Name); err != nil {
			return nil, refusal{err}
		}
	}
	sim, err := gametest.New(def, setup)
	if err != nil {
		return nil, err
	}
	return s.adopt(sim, new(error)).news(), nil
}

// adopt gives a new Sim its number.
func (s *server) adopt(sim *gametest.Sim, broken *error) *match {
	if sim.Saves == nil {
		sim.Saves = map[uint32][]byte{}
	}
	i, _ := s.find(sim.Def.Name) // it has been made of one
	m := &match{number: len(s.matches) + 1, sim: sim, declared: s.declared[i], broken: broken}
	s.matches = append(s.matches, m)
	return m
}
