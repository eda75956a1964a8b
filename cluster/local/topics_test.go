package local

import (
	"slices"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
)

func TestLocalMatchHearsItself(t *testing.T) {
	shout := structs.Topic[string]{Name: "shout"}
	def := structs.Rules[mine]{
		Def:    game.Def{Name: "mine", Version: 1},
		Topics: func(*mine) []game.TopicKey { return []game.TopicKey{shout.Of("here")} },
		Commands: []structs.Handler[mine]{
			structs.Command("shout", func(_ *mine, t *structs.Tick, _ uint32, key string) error {
				return shout.Publish(t, key, "echo")
			}),
		},
		Handlers: []structs.Handler[mine]{
			structs.Published(shout, func(m *mine, _ *structs.Tick, key, text string) {
				m.Answers = append(m.Answers, key+" "+text)
			}),
		},
	}.Game()
	onDevice(t, func(t *testing.T, d *device) {
		m := d.open(def, Options{})
		defer m.Close()
		d.enter(m, "Ada").command(`shout "there"`, `shout "here"`)
		if got := look(t, m).Answers; !slices.Equal(got, []string{"here echo"}) {
			t.Errorf("the match has heard %q", got)
		}
	})
}
