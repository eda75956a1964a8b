package structs

import (
	"reflect"
	"unsafe"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/dynamic"
)

// topics is Rules.Topics.
func (h scripted) topics(s unsafe.Pointer) []game.TopicKey {
	result, _ := h.run(s, dynamic.Call{})
	return *result.(*[]game.TopicKey)
}

// hear is the handler of Published.
func (h scripted) hear(s unsafe.Pointer, t *Tick, p *game.Publication) error {
	value := reflect.New(h.Argument)
	if err := t.decode(p.Data, value.Interface()); err != nil {
		return err
	}
	return h.try(s, dynamic.Call{Argument: value.UnsafePointer(), Subject: p.Key})
}
