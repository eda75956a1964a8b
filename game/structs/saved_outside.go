//go:build !wasip1

package structs

import (
	"bytes"
	"cmp"
	"reflect"
	"slices"

	"github.com/overtime-server/overtime/game"
)

// OpenSave loads a stored save into a pointer as a match of one of some games would: with its [SaveConverter], and with
// the values that Rules.Join gives new fields. later says that a later version has written it. encode returns what to
// store once the value has been changed. cluster.ReadSave and cluster.UpdateSave call OpenSave.
//
// The error says that the save does not fit. Any goroutine may call it. A prediction module does not have it.
func OpenSave(games []game.Def, stored []byte, later bool, save any) (encode func() ([]byte, error), err error) {
	t := reflect.TypeOf(save).Elem()
	encode = func() ([]byte, error) { return encodeSave(stored, save, later) }
	if len(stored) == 0 {
		return encode, nil
	}
	if err := cmp.Or(checkConverter(t), Unmarshal(stored, save)); err != nil {
		return nil, err
	}
	prepareConversion(save)
	decoded, failed := encode()
	if err := cmp.Or(failed, convertSave(save)); err != nil {
		return nil, err
	}
	converted, err := encode()
	if err != nil {
		return nil, err
	}
	settled := withoutNew(t, stored, decoded, converted)
	defaults := newOf(t)
	if slices.ContainsFunc(games, func(def game.Def) bool { return defaultSave(def, defaults) }) {
		fillingFor(later).fill(reflect.ValueOf(save).Elem(), reflect.ValueOf(defaults).Elem(), stored)
	}
	loaded, err := encode()
	whole := encode
	return func() ([]byte, error) {
		next, err := whole()
		return withoutNew(t, settled, loaded, next), err
	}, err
}

// defaultSave decodes a new player's save into a pointer, and reports whether the game has made one.
func defaultSave(def game.Def, save any) bool {
	if def.TypeInfo == "" { // a game on rows
		return false
	}
	m, _ := def.New(game.Setup{Name: typesOnly})
	x, ok := m.(interface{ FirstSave() []byte })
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
	def, player := p.rules.Def.WithDefaults(), game.Player{Number: 1}
	try := func(name string) {
		defer func() { _ = recover() }() // then there is no data
		m, err := p.newMatch(game.Setup{Name: name, Seats: def.Seats, Hz: def.Hz})
		if err != nil {
			return
		}
		if name == typesOnly {
			makeMaps(reflect.ValueOf(m.(*match).typed))
		}
		t := game.Tick{N: 1, Rand: game.NewRand(1), Players: []game.Player{player}, Clock: game.Clock{Hz: def.Hz}}
		if made := m.(joiner).newcomer(t, player); made != nil {
			data, _ = encodeStored(made) // likewise
		}
	}
	try("")
	if data == nil {
		try(typesOnly)
	}
	return data
}

// withoutNew returns next without the fields that stored lacks and that are as in before. They get their defaults when
// the player joins, since those may depend on the player, the match or the date.
func withoutNew(t reflect.Type, stored, before, next []byte) []byte {
	t = pointee(t)
	if storedKind(t) != reflect.Struct || !bytes.HasPrefix(next, []byte("{")) || !bytes.HasPrefix(before, []byte("{")) {
		return next
	}
	fields := storedFields(t)
	had, _ := matchMembers(fields, parseObject(stored))
	was, _ := matchMembers(fields, parseObject(before))
	found, rest := matchMembers(fields, parseObject(next))
	var list []jsonMember
	for i, m := range found {
		if m.value != nil && (had[i].value != nil || !bytes.Equal(m.value, was[i].value)) {
			list = append(list, jsonMember{m.name, withoutNew(fields[i].typ, had[i].value, was[i].value, m.value)})
		}
	}
	return encodeObject(append(list, rest...))
}
