//go:build !wasip1

package structs

import (
	"cmp"
	"reflect"
	"slices"

	"github.com/overtime-server/overtime/game"
)

// OpenSave loads a stored save into a pointer as a match of one of some games would: with its [SaveConverter], and with
// the values that Rules.Join gives new fields. writer is -1 if an earlier version has written it, 1 for a later one,
// and else 0. encode returns what to store once the value has been changed. cluster.ReadSave and cluster.UpdateSave
// call OpenSave.
//
// The error says that the save does not fit. Any goroutine may call it. A prediction module does not have it.
func OpenSave(games []game.Def, stored []byte, writer int, save any) (encode func() ([]byte, error), err error) {
	t, by, later := reflect.TypeOf(save).Elem(), saveWriter(writer), []byte(nil)
	encode = func() ([]byte, error) { return fullMerging.encodeSave(later, save) }
	if len(stored) == 0 {
		return encode, nil
	}
	data, defaults := adapt(t, stored), newOf(t)
	if by == earlierVersion {
		err = checkArrays(t, stored)
	}
	mayHaveMore := func(def game.Def) bool { return def.MergedSaves || savesMore(def, t) }
	if by == laterVersion || slices.ContainsFunc(games, mayHaveMore) {
		later = data
	}
	if err := cmp.Or(err, checkConverter(t), loadSave(data, save)); err != nil {
		return nil, err
	}
	if by != sameVersion && slices.ContainsFunc(games, func(def game.Def) bool { return defaultSave(def, defaults) }) {
		by.fill(reflect.ValueOf(save).Elem(), reflect.ValueOf(defaults).Elem(), data)
	}
	return encode, nil
}

// savesMore reports whether the PlayerSave of a game has a field that a type lacks.
func savesMore(def game.Def, t reflect.Type) bool {
	if def.Unstarted == nil { // a game on rows
		return false
	}
	m, _ := def.Unstarted(game.Setup{})
	x, ok := Inspect(m)
	return ok && x.SaveType() != nil && x.SaveType() != t && len(lackedFields(t, x.SaveType())) > 0
}

// defaultSave decodes a new player's save into a pointer, and reports whether the game has made one.
func defaultSave(def game.Def, save any) bool {
	if def.Unstarted == nil { // a game on rows
		return false
	}
	m, _ := def.Unstarted(game.Setup{})
	x, ok := Inspect(m)
	return ok && unmarshal(x.FirstSave(), save) == nil
}

// FirstSave returns the save that Rules.Join makes for a new player, or nil.
func (m *match) FirstSave() []byte {
	if m.playerSave == nil {
		return nil
	}
	return m.firstSave()
}

// makeFirstSave does without Start if that fails, as it may without the name or the settings of a real match.
func (p *program) makeFirstSave() (data []byte) {
	defer func() { _ = recover() }() // then there is no data
	for _, create := range [...]func(game.Setup) (game.Match, error){p.newMatch, p.newUnstarted} {
		if _, made := p.firstPlayer(create); made != nil {
			if data, _ = encodeStored(made); data != nil {
				break
			}
		}
	}
	return data
}

// firstPlayer lets a new player join a scratch match, and returns that with their live save, or nil if they get none.
func (p *program) firstPlayer(create func(game.Setup) (game.Match, error)) (m *match, save any) {
	defer func() { _ = recover() }()
	def, player := p.rules.Def.WithDefaults(), game.Player{Number: 1}
	created, err := create(game.Setup{Seats: def.Seats, Hz: def.Hz})
	if err != nil {
		return nil, nil
	}
	m = matchOf(created)
	if m.unstarted {
		makeMaps(reflect.ValueOf(m.typed))
	}
	t := game.Tick{N: 1, Rand: game.NewRand(1), Players: []game.Player{player}, Clock: game.Clock{Hz: def.Hz}}
	return m, m.newcomer(t, player)
}
