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

// topics says what a crypt hears.
func (m *Crypt) topics() []game.TopicKey { return []game.TopicKey{hero.Chat.Of("")} }

// heard passes a line on. Only the town keeps a history.
func (m *Crypt) heard(t *structs.Tick, _ string, s hero.Speech) {
	t.Send(game.All, hero.Said{Name: s.Name, Text: s.Text})
}
