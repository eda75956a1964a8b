// Package contract describes what the clients of a game depend on, and finds what a new version breaks. It is pure.
package contract

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/literals"
	"github.com/overtime-server/overtime/game/textfile"
)

// format numbers the meaning of a contract's paths and types. Authors keep contracts, so every format stays readable.
const format = 1

// Contract is what clients of one version of a game read and send.
type Contract struct {
	Format    int    `json:"format"`
	Game      string `json:"game"`
	Version   uint32 `json:"version"`
	MinClient uint32 `json:"min_client"`

	// Pinned lists the versions whose running matches keep their clients: game.Def.Loads, and Version itself. It is
	// empty without game.Def.Pinned.
	Pinned []uint32 `json:"pinned,omitempty"`

	LargePayloads bool `json:"large_payloads,omitempty"`

	// Of a match with the default settings.
	Static   string `json:"static,omitempty"`   // a checksum of the result of game.Def.Static
	Predicts bool   `json:"predicts,omitempty"` // clients can run the game's logic

	// Types has the type of each value by its path, such as state.players[].name. A path begins with state, input,
	// commands, replies, messages or result; in a game on rows, with rows. [] stands for any element of a list or map.
	//
	// A type is bool, string, float, angle, rotation, int8 to uint64, bigint, biguint, struct, list, "map by string",
	// "map by number" or any; on rows, it is kind, number or text. It may begin with "optional ", and end with
	// ", shown to own" or ", shown to team".
	Types map[string]string `json:"types"`

	// Named has the values whose Go type is a named integer or string, by path. {} stands for the keys of a map.
	Named map[string]Named `json:"named,omitempty"`

	// Sources has a checksum of each Go file of a game that predicts. The overtime command adds them.
	Sources map[string]string `json:"sources,omitzero"`

	// Enums has the constants of all enums in the game's module, by Go type, whether or not clients see them. Like
	// those of Named, they are added by the overtime command.
	Enums map[string]map[string]string `json:"enums,omitzero"`

	// Constants has the values of the constants that the game shows to clients, as in TypeScript. The overtime command
	// adds them together with Enums.
	Constants map[string]string `json:"constants,omitempty"`
}

// Named is a type that may have constants. A program cannot see those, so the overtime command adds them from the
// source; see package cmd/overtime/internal/enums.
type Named struct {
	GoType    string            `json:"go_type"`
	Enum      bool              `json:"enum"`      // generated types have its constants
	Constants map[string]string `json:"constants"` // Go literals by name; nil if the source was not read
}

// MarshalJSON implements json.Marshaler. It leaves out what only the source can tell, unless that was read.
func (n Named) MarshalJSON() ([]byte, error) {
	if n.Constants == nil {
		return json.Marshal(map[string]string{"go_type": n.GoType})
	}
	type plain Named
	return json.Marshal(plain(n))
}

// Of returns the contract of a valid game.
func Of(def game.Def) Contract {
	c := Contract{Format: format, Game: def.Name, Version: def.ClientVersion(), MinClient: def.MinClient}
	c.LargePayloads = def.LargePayloads
	if def.Pinned {
		c.Pinned = append(slices.Clone(def.Loads), c.Version)
	}
	c.describeCopies(def)
	if def.ClientTypes != nil {
		c.Types, c.Named = def.ClientTypes(), map[string]Named{}
		for key, goType := range c.Types {
			if path, ok := strings.CutPrefix(key, "#"); ok {
				c.Named[path] = Named{GoType: goType}
				delete(c.Types, key)
			}
		}
		return c
	}
	c.Types = map[string]string{}
	for _, k := range def.Kinds {
		c.Types["rows."+k.Name] = "kind"
		for _, f := range k.Fields {
			path := "rows." + k.Name + "." + f.Name
			if c.Types[path] = "number"; f.Text {
				c.Types[path] = "text"
			}
		}
	}
	return c
}

// JSON returns the contract of a valid game as a file, with one line for each type.
func JSON(def game.Def, set literals.Set) []byte {
	c := Of(def)
	c.addLiterals(set)
	text, _ := json.MarshalIndent(c, "", "  ") // it has only strings and numbers
	return append(text, '\n')
}

// Parse reads what JSON has written, also after Windows PowerShell has redirected it as UTF-16.
func Parse(file []byte) (c Contract, err error) {
	if file, err = textfile.Decode(file); err != nil {
		return c, err
	}
	switch err := json.Unmarshal(file, &c); {
	case err != nil || c.Format == 0 || c.Game == "" || len(c.Types) == 0:
		return c, errors.New(`not the output of "types --lang json"`)
	case c.Format > format:
		return c, fmt.Errorf("format %d needs a newer version of Overtime", c.Format)
	}
	return c, nil
}
