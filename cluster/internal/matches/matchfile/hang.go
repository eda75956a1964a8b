package matchfile

import (
	"errors"
	"fmt"
	"strings"

	"github.com/overtime-server/overtime/cluster/internal/base/sandbox"
	"github.com/overtime-server/overtime/game"
)

// Hang notes that a version of the game has not returned from a call for a match. Each further attempt could cost a
// core, so that version does not load the match again.
type Hang struct {
	Version uint32 `json:"version"`
	Cause   string `json:"cause"`
}

// refusal returns why a version of the game must not load the match, or nil.
func (f *File) refusal(def game.Def) error {
	if f.Hang.Cause == "" || f.Hang.Version != def.Version {
		return nil
	}
	remedy := "deploy a fix with a new Version"
	if f.Header.World {
		remedy += fmt.Sprintf(", or try again with POST /v1/worlds/%s/retry", f.Header.Match)
	}
	cause, _, _ := strings.Cut(f.Hang.Cause, " < ") // the log has the rest of the stack
	return Unloadable{fmt.Errorf("version %d has hung on it (%s): %s", def.Version, cause, remedy)}
}

// AppendHang adds a Hang to the bytes of the file, if a version of the game has failed to load it for that reason.
// Otherwise it returns nil.
func (f *File) AppendHang(file []byte, def game.Def, err error) []byte {
	failed, _ := errors.AsType[Unloadable](err)
	hang, hung := errors.AsType[*sandbox.Hang](failed.Cause)
	if !hung || hang.Early || f.Reverted {
		return nil
	}
	d := f.Description
	d.Hang = Hang{def.Version, hang.Error()}
	return AppendDescription(Intact(file), &d)
}

// StopAfterHang turns the file of a world that has just hung into one that sleeps without players, and that this
// version of the game does not load. It runs no game logic, so it drops the Records. Errors are those of Evict.
func (f *File) StopAfterHang(games Games, cause string) error {
	def, _ := f.Game(games) // it has just run the world
	f.Hang = Hang{def.Version, cause}
	_, err := f.Evict(def, true) // the state keeps the saves until they are released
	return err
}
