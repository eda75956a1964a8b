package loop

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"encoding/json/jsontext"
	"errors"
	"fmt"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/behavior"
	"github.com/overtime-server/overtime/game/internal/codec"
	"github.com/overtime-server/overtime/game/journal"
)

// A request for a seat brings a player's options to Match.Knock. If the door lets them in, the match keeps the options
// for the connection, which has none, and then with the seat.

// NoOptions stands for a request without options, which ends those of the player's earlier request.
const NoOptions = "{}"

// OptionsFormat is the first format of matches that take options.
const OptionsFormat = journal.Format(behavior.PlayerOptions)

const earlyMatchText = "this match has begun before the server could take options: choose another one"

// CheckOptions returns a player's untrusted options as Match.Knock takes them: without spaces, NoOptions for none, and
// "" in a game that has none. The error is for the player.
func CheckOptions(def *game.Def, request []byte) (string, error) {
	text := jsontext.Value(bytes.Clone(request))
	if len(text) == 0 || text.Kind() == 'n' {
		text = jsontext.Value(NoOptions)
	}
	switch err := text.Format(); {
	case err != nil || text.Kind() != '{':
		return "", errors.New("options must be a JSON object")
	case def.Options == nil && string(text) == NoOptions:
		return "", nil
	case def.Options == nil:
		return "", fmt.Errorf("game %s declares no options", def.Name)
	case len(text) > game.MaxOptions:
		return "", fmt.Errorf("options have %d bytes as JSON, the maximum is %d", len(text), game.MaxOptions)
	}
	if _, err := def.Options(text); err != nil {
		return "", fmt.Errorf("options: %w", err)
	}
	return string(text), nil
}

// optionsOf returns the options of somebody who knocks or joins: those that they bring, or else those that are kept.
func (p *planner) optionsOf(who *journal.Join) string {
	if who.Options == NoOptions || !p.core.has(behavior.PlayerOptions) {
		return ""
	}
	return cmp.Or(who.Options, p.core.contest.Options(who.ID, who.Spectator))
}

// keepOptions replaces those that are kept for somebody.
func (p *planner) keepOptions(who *journal.Join, options string) {
	if options != "" || p.core.contest.Options(who.ID, who.Spectator) != "" {
		kept := journal.Join{ID: who.ID, Spectator: who.Spectator, Options: options}
		p.event(journal.Event{Kind: journal.EventOptions, Join: kept})
	}
}

// Options implements hosting.Extras.
func (h host) Options(number uint32) string {
	if p := h.c.find(number); p != nil {
		return p.who.Options
	}
	return ""
}

// appendOptions writes those of the players and spectators who are in the match.
func (c *Core) appendOptions(b []byte) []byte {
	for _, p := range c.players {
		if p.who.Options != "" && c.has(behavior.PlayerOptions) {
			b = codec.AppendText(binary.LittleEndian.AppendUint32(b, p.number), p.who.Options)
		}
	}
	return b
}

func (c *Core) loadOptions(r *codec.Reader) {
	for r.Len() > 0 && !r.Failed() {
		p := c.find(r.Uint32())
		if p == nil {
			r.Require(false)
			return
		}
		p.who.Options = r.Text()
	}
}
