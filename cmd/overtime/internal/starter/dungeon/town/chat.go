package town

import (
	"errors"
	"slices"
	"strings"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
)

const (
	chatLines   = 40
	lineBytes   = 200
	lineSeconds = 24 * 3600
	chatBurst   = 5 // lines that a player can say at once; after that, one per second
)

// Line is an entry of the chat. The town's own lines have no name.
type Line struct {
	ID     uint32 `show:"id"`
	Player uint32 `show:"all"`
	Name   string `show:"all"`
	Text   string `show:"all"`

	timer uint32   // of its Expiry; since version 2
	about []string // the ids of the players whom it names; since version 3
}

// Expiry is the timer that removes a line.
type Expiry struct{ Line uint32 }

func (m *Town) say(t *structs.Tick, number uint32, text string) error {
	if text = strings.TrimSpace(text); text == "" {
		return errors.New("say something")
	}
	v, second := m.villager(number), uint32(t.Hz)
	until := max(v.talksUntil, t.N) + second
	if until > t.N+chatBurst*second {
		return errors.New("you are talking too fast")
	}
	v.talksUntil = until
	ids := []string{t.Player(number).ID}
	m.write(t, Line{Player: number, Name: v.Name, Text: game.CutText(text, lineBytes), about: ids})
	return nil
}

// write adds a line to the chat, and drops the oldest if that is full.
func (m *Town) write(t *structs.Tick, line Line) {
	if len(m.Chat) >= chatLines {
		t.Cancel(m.Chat[0].timer)
		m.Chat = slices.Delete(m.Chat, 0, 1)
	}
	line.ID = t.NewID()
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
