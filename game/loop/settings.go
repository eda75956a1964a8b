package loop

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"encoding/json/jsontext"
	"fmt"

	"github.com/overtime-server/overtime/game"
)

// isEmpty reports whether a player's request for settings is missing, null or an empty object.
func isEmpty(request []byte) bool {
	text := jsontext.Value(bytes.Clone(request))
	return len(text) == 0 || text.Compact() == nil && (string(text) == "null" || string(text) == "{}")
}

// RoomSettings returns the settings that game.Def.Room makes of a player's untrusted request. An error is for the
// player. It panics if Room does, or returns what is no JSON.
func RoomSettings(def *game.Def, request []byte) ([]byte, error) {
	switch {
	case def.Room == nil && isEmpty(request):
		return nil, nil
	case def.Room == nil:
		return nil, fmt.Errorf("rooms of %s have no settings (the game has no Def.Room)", def.Name)
	case string(request) == "null":
		request = nil
	}
	settings, err := def.Room(request)
	if err != nil || len(settings) == 0 {
		return nil, err
	}
	if !json.Valid(settings) {
		panic("its settings are not valid JSON")
	}
	return settings, nil
}

// ChooseSettings is RoomSettings for quickplay. key is equal for equal settings. Both are empty for the defaults.
func ChooseSettings(def *game.Def, request []byte) (settings []byte, key string, err error) {
	if isEmpty(request) {
		return nil, "", nil
	}
	if !def.QuickplaySettings {
		return nil, "", fmt.Errorf("quickplay of %s takes no settings (the game does not set %s)",
			def.Name, def.Language.Name("Def.QuickplaySettings"))
	}
	if settings, err = RoomSettings(def, request); err != nil {
		return nil, "", err
	}
	chosen, err := completeSettings(def, settings)
	if err != nil {
		return nil, "", fmt.Errorf("%w: %w", game.ErrSettings, err)
	}
	if defaults, _ := completeSettings(def, nil); bytes.Equal(chosen, defaults) { // a game may have none
		return nil, "", nil
	}
	sum := sha256.Sum256(chosen)
	return settings, hex.EncodeToString(sum[:16]), nil
}

func completeSettings(def *game.Def, settings jsontext.Value) ([]byte, error) {
	switch {
	case def.CompleteSettings != nil:
		return def.CompleteSettings(settings)
	case len(settings) == 0:
		return []byte("{}"), nil
	}
	settings = settings.Clone()
	err := settings.Canonicalize(jsontext.CanonicalizeRawInts(false))
	return settings, err
}
