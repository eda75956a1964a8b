package develop

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/overtime-server/overtime/game"
)

// Bounds of held.events. Beyond the first, commands and admin events are dropped; beyond the second, all events.
const (
	maxHeldCommands = 256
	maxHeldEvents   = 4096
)

const pausedReply = "the match is paused because the game logic has failed; it continues when a fix is saved"

// held has the events that a paused match has not seen. They are in a file too, because the fix runs in another
// process, and the saved state must remain the game's own.
type held struct {
	file    string
	replies bool // the game is on structs, so a command with an id waits for a reply
	say     func(kind, text string)

	events  []game.Event
	read    bool // the file has been looked for
	dropped int
}

func (o *Order) heldFile(name string, seed uint64) string {
	return filepath.Join(o.States, fmt.Sprintf("%s.held-%x", name, seed))
}

// before returns the events that wait, followed by those of a tick.
func (h *held) before(events []game.Event) []game.Event {
	if !h.read {
		h.read = true
		if b, err := os.ReadFile(h.file); err == nil && json.Unmarshal(b, &h.events) != nil {
			h.say("state", "the commands and joins that waited for the fix cannot be read, and are lost")
		}
	}
	if len(h.events) == 0 {
		return events
	}
	return slices.Concat(h.events, events)
}

// add keeps the events of a tick that has had no effect. A command that awaits a reply is refused instead, since its
// client would give up before the fix.
func (h *held) add(t *game.Tick) {
	if len(t.Events) == 0 {
		return
	}
	for _, e := range t.Events {
		if !h.refuse(t, e) {
			h.keep(e)
		}
	}
	b, _ := json.Marshal(h.events) // numbers and bytes
	err := os.WriteFile(h.file+".new", b, 0o600)
	if err == nil {
		err = os.Rename(h.file+".new", h.file)
	}
	if err != nil {
		h.say("state", "commands and joins cannot wait for the fix: "+err.Error())
	}
}

func (h *held) refuse(t *game.Tick, e game.Event) bool {
	head, _, _ := bytes.Cut(e.Data, []byte(" "))
	_, id, awaited := bytes.Cut(head, []byte("#"))
	if !h.replies || e.Kind != game.EventCommand || !awaited {
		return false
	}
	reply, _ := json.Marshal(struct { // of strings
		ID    string `json:"id"`
		Error string `json:"error"`
	}{game.CutText(string(id), maxCallID), pausedReply})
	t.Send(game.Own(e.Player), reply)
	return true
}

// maxCallID is how much of an id package structs repeats in a reply.
const maxCallID = 32

func (h *held) keep(e game.Event) {
	if e.Kind == game.EventLeave { // as after an operator's pause, the game hears nothing else of that player
		joined := false
		h.events = slices.DeleteFunc(h.events, func(k game.Event) bool {
			joined = joined || k.Kind == game.EventJoin && k.Player == e.Player
			return k.Player == e.Player
		})
		if joined {
			return
		}
	}
	isCommand := e.Kind == game.EventCommand || e.Kind == game.EventAdmin
	if len(h.events) >= maxHeldEvents || isCommand && len(h.events) >= maxHeldCommands {
		if h.dropped++; h.dropped == 1 {
			h.say("state", "too much waits for the fix, so further commands are dropped")
		}
		return
	}
	e.Data = slices.Clone(e.Data)
	h.events = append(h.events, e)
}

// clear forgets the events that wait.
func (h *held) clear() {
	if h.before(nil); h.events != nil {
		h.events, h.dropped = nil, 0
		_ = os.Remove(h.file) // it is missing if it could not be written
	}
}
