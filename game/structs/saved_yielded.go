//go:build !wasip1

package structs

import (
	"bytes"
	"slices"

	"github.com/overtime-server/overtime/game/internal/behavior"
	"github.com/overtime-server/overtime/game/internal/cause"
)

// A seat that has given its save up to another match must not change it. Each handler's change is taken back, and
// checkSaves decides whether its event happens at all.
//
// With behavior.WaitsForSaves it never does. A timer, answer, outcome or arrival joins the waiting list until the save
// is back, and so does the end of the round meanwhile. Package loop holds the leaves and commands that have to wait.

// yieldedPlayers returns those whose seats have given their saves up.
func (m *match) yieldedPlayers() []uint32 {
	if r := m.recorder(); r != nil {
		return r.Yielded
	}
	return nil
}

func (m *match) isYielded(player uint32) bool { return slices.Contains(m.yieldedPlayers(), player) }

// pinYielded notes the live saves of those seats at the start of a Step.
func (m *match) pinYielded() {
	m.saves.yielded = nil
	if m.causes == nil {
		return
	}
	for _, player := range m.causes.Yielded {
		m.pin(player)
	}
}

// pin notes what a player's live save is, if it has to stay so.
func (m *match) pin(player uint32) {
	if !m.isYielded(player) {
		return
	}
	if live := m.liveSave(player); live != nil {
		if m.saves.yielded == nil {
			m.saves.yielded = map[uint32][]byte{}
		}
		m.saves.yielded[player] = Save(nil, live)
	}
}

// revertYielded takes back a change of a player's live save, if it is pinned.
func (m *match) revertYielded(player uint32) {
	before, pinned := m.saves.yielded[player]
	if !pinned {
		return
	}
	live := m.liveSave(player)
	last := m.saves.removed[player]
	if last != nil {
		delete(m.saves.removed, player)
		delete(m.saves.yielded, player)
		live = last
	}
	if live == nil || bytes.Equal(Save(nil, live), before) {
		return
	}
	changed, _ := m.tick.encodeSave(player, live) // a refusedWrite may have none
	m.refuseYielded(player, changed)
	if last != nil {
		return
	}
	m.script.settle() // or its copy would bring the change back
	m.script.loaded()
	if err := Load(before, m.liveSave(player)); err != nil {
		panic(err) // Save has made it of this type
	}
}

func (m *match) refuseYielded(player uint32, save []byte) {
	f := cause.SaveFault{Player: player, Reason: cause.SaveYielded, Text: cause.SaveYielded.Error()}
	m.saves.refused = append(m.saves.refused, refusedWrite{SaveFault: f, save: string(save)})
}

// waitsForSave reports whether an event that is declined for a reason waits until a save is back.
func (m *match) waitsForSave(why cause.Reason) bool {
	return why == cause.SaveYielded && m.has(behavior.WaitsForSaves)
}

// awaitSave has a timer wait for a player's save. From then on, its Due is the tick since which it has waited.
func (m *match) awaitSave(x timer, player uint32) {
	c := m.countWaiting()
	if !c.hasRoom(x) {
		m.wait(x, x.notice(), cause.SaveYielded) // which reports the loss
		return
	}
	x = x.awaiting(true, player)
	x.Due = min(x.Due, m.tick.N)
	m.release.Timers = append(m.release.Timers, x)
	c.add(x)
}

// AwaitedSaves implements running.Match.
func (m *match) AwaitedSaves() []cause.AwaitedSave { return m.countWaiting().awaited }

// resumeAwaiting runs the events whose saves are back or gone, in their order. It does so even if the round is over.
func (m *match) resumeAwaiting() {
	isBack := func(x cause.AwaitedSave) bool { return !m.isYielded(x.Player) }
	if !slices.ContainsFunc(m.AwaitedSaves(), isBack) {
		return
	}
	for _, x := range slices.Clone(m.release.Timers) {
		if player := x.detail().player; x.awaitsSave() && player != 0 && !m.isYielded(player) {
			m.runWaiting(x.ID)
		}
	}
}

// runWaiting takes a timer from the waiting list and fires it, unless another one has canceled it.
func (m *match) runWaiting(id uint32) {
	i := slices.IndexFunc(m.release.Timers, func(x timer) bool { return x.ID == id })
	if i < 0 {
		return
	}
	x := m.release.Timers[i]
	m.setWaiting(slices.Delete(m.release.Timers, i, i+1))
	m.runRemoved(x)
}

// awaitsSaves reports whether any event waits for a save.
func (m *match) awaitsSaves() bool {
	r := m.recorder()
	return r != nil && (r.Leaving || len(m.AwaitedSaves()) > 0)
}

// holdEnd has the end of the round wait for the events that wait for saves, and reports whether it does. As ever, the
// first end counts, and those events came first.
func (m *match) holdEnd(how ending, result []byte) bool {
	if m.tick.Predicting || m.tick.Intermission || !m.awaitsSaves() {
		return false
	}
	if !m.countWaiting().ends {
		u := unhandled{Trigger: onEnd, Name: string(how)}
		u.Answer.Request = result
		m.deferred.LastTimer++
		x := m.newWaiting(m.tick.N, m.deferred.LastTimer, u).awaiting(true, 0)
		m.setWaiting(append(m.release.Timers, x))
	}
	return true
}

// resumeEnd ends a round whose end has waited, once nothing else does.
func (m *match) resumeEnd() {
	if !m.countWaiting().ends || m.awaitsSaves() {
		return
	}
	isEnd := func(x timer) bool { return x.awaitsSave() && x.detail().player == 0 }
	m.runWaiting(m.release.Timers[slices.IndexFunc(m.release.Timers, isEnd)].ID)
}

// roundIsOver reports whether the game has ended its round before this Step, even if that end still waits.
func (m *match) roundIsOver() bool { return m.tick.Intermission || m.ending }

// keepAwaiting follows a change of version, which starts all waiting timers again. Those that await saves wait on.
func (m *match) keepAwaiting() {
	for _, x := range m.deferred.Timers {
		if x.awaitsSave() {
			m.release.Timers = append(m.release.Timers, x)
		}
	}
	m.deferred.Timers = slices.DeleteFunc(m.deferred.Timers, timer.awaitsSave)
	m.census = census{}
}
