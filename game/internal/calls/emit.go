package calls

import (
	"encoding/json"
	"fmt"

	"github.com/overtime-server/overtime/game"
)

// maxEmitsInTick is half of what an outbox keeps.
const maxEmitsInTick = 1024

// EmitLimit returns how many events a tick may emit. Commands, answers and invocations pile up during an interruption
// and then arrive in one tick, so each of them adds to the limit.
func EmitLimit(t *game.Tick) int {
	return min(game.MaxEmits*(1+len(t.Events)+len(t.Answers)+len(t.Invocations)), maxEmitsInTick)
}

// AdmitEmit returns why an event is dropped, or nil. earlier counts the events that its tick has emitted.
func AdmitEmit(name string, data []byte, earlier, limit int) error {
	switch {
	case name == "" || len(name) > game.MaxEventName:
		return fmt.Errorf("the name is %d bytes long, must be 1 to %d", len(name), game.MaxEventName)
	case len(data) > game.MaxEventData:
		return fmt.Errorf("the data of %s is %d bytes, the maximum is %d", name, len(data), game.MaxEventData)
	case len(data) > 0 && !json.Valid(data):
		return fmt.Errorf("the data of %s is not valid JSON", name)
	case earlier >= limit:
		return fmt.Errorf("the maximum is %d events in this tick", limit)
	}
	return nil
}
