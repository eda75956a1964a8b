package game

import "errors"

// In browsers, where rules are played ahead of the server, nothing is saved or loaded, and JSON would be more than the rules.

// SaveJSON returns b unchanged. A prediction module never saves its state.
func SaveJSON(b []byte, _ any) []byte { return b }

// LoadJSON returns an error. A prediction module never loads a state.
func LoadJSON([]byte, any) error { return errors.New("load: not available in a browser") }

// OnlySettings returns nil. A prediction module receives only the public settings.
func OnlySettings(...string) func(settings []byte) []byte { return nil }
