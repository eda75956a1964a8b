package playback

import (
	"reflect"
	"slices"
	"testing"

	"github.com/overtime-server/overtime/game"
)

// A game's functions expect its own type of match, which a playback is not.
func TestGameIsNeverGivenThePlayback(t *testing.T) {
	for field := range reflect.TypeFor[game.Def]().Fields() {
		f := field.Type
		if f.Kind() != reflect.Func || !slices.Contains(slices.Collect(f.Ins()), reflect.TypeFor[game.Match]()) {
			continue
		}
		p := &playback{recording: &recording{}}
		reflect.ValueOf(&p.recording.def).Elem().FieldByName(field.Name).Set(reflect.MakeFunc(f, nil))
		if !reflect.ValueOf(p.def()).FieldByName(field.Name).IsNil() {
			t.Errorf("Def.%s is kept; clear it here, and let develop.Guard unwrap its match", field.Name)
		}
	}
}
