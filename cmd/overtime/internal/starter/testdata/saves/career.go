// The tutorial adds this file to a new game. netcode/web/browser/journey.test.ts runs the result.

package main

// Career is what a player keeps from one match to the next.
type Career struct {
	Coins int32 `show:"all"`
}

// career tells the server where a player's save is.
func (m *Match) career(number uint32) *Career {
	for _, p := range m.Players {
		if p.Number == number {
			return &p.Career
		}
	}
	return nil
}
