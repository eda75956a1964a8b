package crypt

import (
	"github.com/overtime-server/overtime/cmd/overtime/internal/starter/dungeon/hero"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
)

func (m *Crypt) say(t *structs.Tick, number uint32, text string) error {
	return hero.Say(t, number, &m.hero(number).talksUntil, text)
}

func (m *Crypt) whisper(t *structs.Tick, number uint32, w hero.Whisper) error {
	return w.Send(t, number, &m.hero(number).talksUntil)
}

// topics says what a crypt hears: the lines for everybody, and the whispers to its own players.
func (m *Crypt) topics() []game.TopicKey {
	keys := []game.TopicKey{hero.Chat.Of("")}
	for _, h := range m.Heroes {
		keys = append(keys, hero.Whispers.Of(h.id))
	}
	return keys
}

// heard passes a line on. Only the town keeps a history.
func (m *Crypt) heard(t *structs.Tick, _ string, s hero.Speech) {
	t.Send(game.All, hero.Said{Name: s.Name, Text: s.Text})
}

func (m *Crypt) heardWhisper(t *structs.Tick, to string, s hero.Speech) {
	for _, h := range m.Heroes {
		if h.id == to {
			t.Send(game.Own(h.Number), hero.Said{Name: s.Name, Text: s.Text, Private: true})
		}
	}
}
