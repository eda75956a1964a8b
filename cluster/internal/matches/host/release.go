package host

import (
	"hash/crc32"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
)

// A Release says which program has sent a grant or a transfer. It has the versions of all its games, by 31 bits of a
// hash of their names, so that each fits a number in the store. It is empty if the program is not known.
type Release = map[uint32]uint32

func releaseKey(name string) uint32 { return crc32.ChecksumIEEE([]byte(name)) >> 1 }

// Release returns that of these games. A build of overtime dev counts as its author's version.
func (l Games) Release() Release {
	r := Release{}
	for _, def := range l {
		r[releaseKey(def.Name)] = def.ClientVersion()
	}
	return r
}

// ReleaseOf returns the latest release that may have made the pending calls of a match.
func (l Games) ReleaseOf(m *Match) Release {
	r, i := l.Release(), m.Info()
	r[releaseKey(i.Game)] = max(r[releaseKey(i.Game)], i.LaterVersion)
	return r
}

// Precede reports whether a release has a later version of any of these games.
func (l Games) Precede(r Release) bool {
	for _, def := range l {
		if r[releaseKey(def.Name)] > def.ClientVersion() {
			return true
		}
	}
	return false
}

// Mark returns the data of a grant or a transfer as one of these games is to get it from a release. The mark of
// journal.MarkSave tells a game on structs whether members that it lacks are new, or have been removed.
func (l Games) Mark(to game.Def, data []byte, from Release) []byte {
	if to.TypeInfo == "" || len(from) == 0 {
		return data
	}
	version := to.ClientVersion()
	if l.Precede(from) {
		version = max(version+1, from[releaseKey(to.Name)])
	}
	return []byte(journal.MarkSave(string(data), version))
}

// MarkGrant is Mark for a grant. It leaves data as it is if the game's type has all of it.
func (l Games) MarkGrant(to game.Def, kind string, data []byte, from Release) []byte {
	for _, k := range to.Grants {
		if k.Name == kind && to.TypeInfo != "" && k.Check != nil && !passes(k.Check, data) {
			return l.Mark(to, data, from)
		}
	}
	return data
}

// passes leaves a panic in a type's own decoder to the match, which reports it.
func passes(check func([]byte) error, data []byte) bool {
	defer func() { _ = recover() }()
	return check(data) == nil
}
