package town

import (
	"slices"

	"github.com/overtime-server/overtime/cmd/overtime/internal/starter/dungeon/hero"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
)

const (
	chatLines   = 40
	lineSeconds = 24 * 3600
)

// Line is an entry of the chat. The town's own lines have no name.
type Line struct {
	ID     uint32    `show:"id"`
	Player uint32    `show:"all"`
	Name   string    `show:"all"`
	Text   string    `show:"all"`
	Time   game.Time `show:"all"` // so that a page can sort its whispers in; since version 4

	timer uint32   // of its Expiry; since version 2
	about []string // the ids of the players whom it names; since version 3
}

// Expiry is the timer that removes a line.
type Expiry struct{ Line uint32 }

func (m *Town) say(t *structs.Tick, number uint32, text string) error {
	return hero.Say(t, number, &m.villager(number).talksUntil, text)
}

func (m *Town) whisper(t *structs.Tick, number uint32, w hero.Whisper) error {
	return w.Send(t, number, &m.villager(number).talksUntil)
}

// topics says what the town hears.
func (m *Town) topics() []game.TopicKey { return []game.TopicKey{hero.Chat.Of("")} }

// heard gets the lines from all crypts, and from the town itself.
func (m *Town) heard(t *structs.Tick, _ string, s hero.Speech) {
	m.write(t, Line{Player: m.numberOf(s.From), Name: s.Name, Text: s.Text, about: []string{s.From}})
}

// numberOf returns 0 for a player who is not in town.
func (m *Town) numberOf(id string) uint32 {
	for _, v := range m.Villagers {
		if v.id == id {
			return v.Number
		}
	}
	return 0
}

// write adds a line to the chat, and drops the oldest if that is full.
func (m *Town) write(t *structs.Tick, line Line) {
	if len(m.Chat) >= chatLines {
		t.Cancel(m.Chat[0].timer)
		m.Chat = slices.Delete(m.Chat, 0, 1)
	}
	line.ID, line.Time = t.NewID(), t.Now()
	line.timer = t.After(lineSeconds, Expiry{line.ID})
	m.Chat = append(m.Chat, line)
}

func (m *Town) expire(_ *structs.Tick, e Expiry) {
	m.Chat = slices.DeleteFunc(m.Chat, func(line Line) bool { return line.ID == e.Line })
}

// Forget removes the lines of a deleted player, and those that name them. It takes all ids that the player had.
var Forget = structs.Method[[]string, struct{}]{Name: "forget"}

func (m *Town) forget(_ *structs.Tick, ids []string) (struct{}, error) {
	for _, id := range ids {
		m.Chat = slices.DeleteFunc(m.Chat, func(line Line) bool { return slices.Contains(line.about, id) })
	}
	return struct{}{}, nil
}

// expireOldLines is the migration to version 2. Version 1 kept its lines for ever, so they have no timers.
func (m *Town) expireOldLines(t *structs.Tick, _ game.Migration) {
	for i := range m.Chat {
		m.Chat[i].timer = t.After(lineSeconds, Expiry{m.Chat[i].ID})
	}
}

// identifyVillagers is the migration to version 4.
func (m *Town) identifyVillagers(t *structs.Tick, _ game.Migration) {
	for i, v := range m.Villagers {
		m.Villagers[i].id = t.Player(v.Number).ID
	}
}
