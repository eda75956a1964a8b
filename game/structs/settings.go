package structs

import (
	"reflect"
	"unsafe"

	"github.com/overtime-server/overtime/game"
)

// A SettingsHandler is the value of Rules.Settings. Create one with [Settings].
type SettingsHandler[S any] struct {
	_ [0]*S // as in Handler
	settingsCallback
}

// settingsCallback is a SettingsHandler without its type.
type settingsCallback struct {
	typ    reflect.Type
	decode func(settings []byte) (any, error)
	apply  func(s unsafe.Pointer, settings []byte) error
	err    error
}

// Settings declares the struct C into which a match's JSON settings are decoded, on top of defaults. The handler
// validates the values and copies what the game needs into the state. If the settings have an unknown field or a wrong
// type, or the handler fails, the match is refused with an error that wraps [game.ErrSettings].
//
// Only fields with the tag show:"all" are public. Predicting clients have the defaults for the others.
func Settings[S, C any](defaults C, handler func(s *S, settings C) error) SettingsHandler[S] {
	typ := reflect.TypeFor[C]()
	if typ.Kind() != reflect.Struct {
		err := mistake(typ.String(), "the settings must be a struct")
		return SettingsHandler[S]{settingsCallback: settingsCallback{err: err}}
	}
	n, err := describe(typ, typ.Name(), nil)
	decode := func(settings []byte) (C, error) {
		c := defaults
		n.unshare(unsafe.Pointer(&c))
		if len(settings) == 0 {
			return c, nil
		}
		if inBrowser {
			err := parsePublicSettings(settings, n, unsafe.Pointer(&c))
			return c, err
		}
		err := decodeJSON(settings, &c)
		return c, err
	}
	return SettingsHandler[S]{settingsCallback: settingsCallback{
		typ:    typ,
		err:    err,
		decode: func(settings []byte) (any, error) { return decode(settings) },
		apply: func(s unsafe.Pointer, settings []byte) error {
			c, err := decode(settings)
			if err == nil {
				err = handler((*S)(s), c)
			}
			if err != nil {
				return settingsError{err}
			}
			return nil
		},
	}}
}

type settingsError struct{ cause error }

func (e settingsError) Error() string   { return game.ErrSettings.Error() + ": " + e.cause.Error() }
func (e settingsError) Unwrap() []error { return []error{game.ErrSettings, e.cause} }
