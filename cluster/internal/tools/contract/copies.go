package contract

import (
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/overtime-server/overtime/game"
)

// An installed client has its own copy of the logic that it predicts, and may have one of the level.

// describeCopies sets Static and Predicts, as far as a match starts with the default settings.
func (c *Contract) describeCopies(def game.Def) {
	defer func() { _ = recover() }() // the game needs settings
	def = def.WithDefaults()
	setup := game.Setup{Seed: 1, Round: 1, Hz: def.Hz, Seats: def.Seats}
	if def.Static != nil {
		setup.Static = def.Static(setup)
		sum := sha256.Sum256(setup.Static)
		c.Static = fmt.Sprintf("%x", sum[:8])
	}
	if m, err := def.New(setup); err == nil {
		_, c.Predicts = m.(game.Seer)
	}
}

// KeptBy returns a released version whose running matches keep the clients of old under current, or 0.
func KeptBy(old, current Contract, released []Contract) uint32 {
	for _, c := range released {
		if c.Game == old.Game && c.Pinned != nil && c.MinClient <= old.Version && old.Version <= c.Version &&
			slices.Contains(current.Pinned, c.Version) {
			return c.Version
		}
	}
	return 0
}

// StaticDiffers reports whether new matches are known to have other static data than the clients of old were built for.
func StaticDiffers(old, current Contract) bool {
	return old.Static != "" && old.Static != current.Static
}

// LogicChange says why the clients of old may predict with other logic than current has, or returns "".
func LogicChange(old, current Contract) string {
	switch {
	case !current.Predicts:
		return ""
	case old.Sources != nil && current.Sources != nil:
		all := maps.Clone(old.Sources)
		maps.Copy(all, current.Sources)
		maps.DeleteFunc(all, func(file, _ string) bool { return old.Sources[file] == current.Sources[file] })
		if len(all) > 0 {
			return "the code has changed in " + strings.Join(slices.Sorted(maps.Keys(all)), ", ")
		}
	case old.Version != current.Version:
		return "the version has changed"
	}
	return ""
}
