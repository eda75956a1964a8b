//go:build !wasip1

package arena

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"

	"github.com/overtime-server/overtime/game"
)

// ParseMap reads and checks a map that Def.Static made.
func ParseMap(b []byte) (*Map, error) {
	m := new(Map)
	if err := json.Unmarshal(b, m); err != nil {
		return nil, fmt.Errorf("arena: map: %w", err)
	}
	if err := m.index(); err != nil {
		return nil, fmt.Errorf("arena: map: %w", err)
	}
	return m, nil
}

// staticMap implements Def.Static.
func staticMap(s game.Setup) []byte {
	b, err := json.Marshal(generate(s.Seats))
	if err != nil {
		panic(err) // strings and integers always marshal
	}
	return b
}

// parseSettings reads settings; nil or no bytes are all defaults. Unknown fields are errors, so that a typing mistake shows.
func parseSettings(b []byte, crowd bool) (s Settings, err error) {
	if len(b) > 0 {
		d := json.NewDecoder(bytes.NewReader(b))
		d.DisallowUnknownFields()
		if err := d.Decode(&s); err != nil {
			return s, fmt.Errorf("%w: %v", game.ErrSettings, err)
		}
		if _, err := d.Token(); err != io.EOF {
			return s, fmt.Errorf("%w: more than one value", game.ErrSettings)
		}
	}
	s = s.withDefaults(crowd)
	switch {
	case s.Mode != "ffa" && s.Mode != "teams":
		return s, fmt.Errorf(`arena: %w: mode %q, want "ffa" or "teams"`, game.ErrSettings, s.Mode)
	case s.Fog && s.Mode != "teams":
		return s, fmt.Errorf(`arena: %w: fog needs mode "teams"`, game.ErrSettings)
	case s.Minutes < 1 || s.Minutes > 60:
		return s, fmt.Errorf("%w: minutes %d, want 1 to 60", game.ErrSettings, s.Minutes)
	case *s.ScoreLimit < 0 || *s.ScoreLimit > 1000:
		return s, fmt.Errorf("%w: score_limit %d, want 0 to 1000", game.ErrSettings, *s.ScoreLimit)
	}
	return s, nil
}

// encode writes a result.
func encode(r Result) []byte {
	b, err := json.Marshal(r)
	if err != nil {
		panic(err) // integers and valid strings always marshal
	}
	return b
}

// mind is Def.Brain: bots are no part of the rules that browsers get.
func mind(s game.BrainSetup) game.Brain {
	if !json.Valid(s.Static) {
		return idle{}
	}
	return newBrain(s)
}
