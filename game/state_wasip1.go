package game

import "errors"

// In browsers, where rules are played ahead of the server, nothing is saved or loaded, and JSON would be more than the rules.

// SaveJSON is for servers.
func SaveJSON(b []byte, _ any) []byte { return b }

// LoadJSON is for servers.
func LoadJSON([]byte, any) error { return errors.New("load: not available in a browser") }

// OnlySettings is for servers: a browser has only the public settings.
func OnlySettings(...string) func(settings []byte) []byte { return nil }
