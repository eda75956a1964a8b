//go:build !wasip1

package structs

import (
	"bytes"
	"cmp"
	"errors"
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
	if bytes.Equal(settled, converted) && !bytes.Contains(stored, []byte("null")) {
		return encode, nil // nothing is missing, so the game need not run
	}
	if defaults := newOf(t); slices.ContainsFunc(games, func(def game.Def) bool { return defaultSave(def, defaults) }) {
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
func defaultSave(def game.Def, save any) (ok bool) {
	defer func() { _ = recover() }() // then it has not
	def = def.WithDefaults()
	m, err := def.New(game.Setup{Seats: def.Seats, Hz: def.Hz})
	x, isJoiner := m.(joiner)
	if err != nil || !isJoiner {
		return false
	}
	p := game.Player{Number: 1}
	made := x.newcomer(game.Tick{N: 1, Rand: game.NewRand(1), Players: []game.Player{p}, Clock: game.Clock{Hz: def.Hz}}, p)
	data, err := encodeStored(made)
	return made != nil && errors.Join(err, unmarshal(data, save)) == nil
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
