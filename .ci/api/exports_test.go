package main

import (
	"slices"
	"testing"

	"golang.org/x/tools/txtar"
)

func TestNewExports(t *testing.T) {
	released := txtar.Parse([]byte(`
-- game/loop/loop.go --
package loop
type Config struct{ Hz int }
type Replica interface{ Record() }
func (c *Config) Validate() {}
const Released = 1
`))
	now := txtar.Parse([]byte(`
-- game/game.go --
package game
func ForUsers() {}
-- schema/wire/wire.go --
package wire
func Generated() {}
-- game/loop/loop.go --
package loop
const Released, Limit = 1, 2
var ErrNew error
type Config struct{ Hz, Field int; *sync.Mutex; _ int }
type Replica interface{ Record(); Flush() }
type List[T any] struct{ Len int }
func (l *List[T]) Add() {}
func (c *Config) Validate() {}
func (c Config) Method(Parameter int) {}
-- game/fresh/fresh.go --
package fresh
func New() {}
`))
	want := []string{
		"game/fresh.New", "game/loop.Config.Field", "game/loop.Config.Method", "game/loop.Config.Mutex",
		"game/loop.ErrNew", "game/loop.Limit", "game/loop.List", "game/loop.Replica.Flush",
	}
	if got, err := newExports(released.Files, now.Files); err != nil || !slices.Equal(got, want) {
		t.Errorf("got %q, error %v", got, err)
	}
}
