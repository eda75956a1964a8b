package host

import (
	"fmt"

	"github.com/overtime-server/overtime/game/loop"
)

// CallKey identifies a call of the match, on whichever node it runs. Any goroutine.
func (m *Match) CallKey(c loop.Call) string {
	return fmt.Sprintf("%s-%016x-%d", m.Config().ID, c.Owner, c.Number)
}
