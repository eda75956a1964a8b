package failover

import (
	"context"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/matches/guard"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/game/loop"
)

// Whoever has a group's turn drives its guard. The group's goroutine has it, except while it waits. In that time, the
// match's goroutine and the readers of links may take it for the two events of each tick on the owner: that it was
// stepped, and that it was acknowledged. That saves two wake-ups. They run no game logic, and never wait for the turn.

// longestWait is how long a group's goroutine waits if nothing is due, in ms.
const longestWait = 60_000

// timerMargin is how long before its time a group's timer is put off if nothing will be due then, in ms.
const timerMargin = 250

// run is the group's goroutine. It ends with the node, or when the match is long over.
func (g *group) run() {
	defer g.end()
	defer context.AfterFunc(g.f.peers.Life(), g.inbox.ring)()
	if g.f.host.Contain(g.match, "standby", host.HangTime, g.drive) != nil {
		g.abandonCopy()
		g.drive(nil)
	}
}

// drive handles events until the group ends. It defers nothing, because run takes its place if the copy hangs.
func (g *group) drive(w *loop.Watch) {
	g.watch = w
	life := g.f.peers.Life()
	g.runActions()
	for {
		due := g.deadline() <= g.now()
		if !due && life.Err() == nil {
			g.await()
		}
		if life.Err() != nil {
			return
		}
		g.runPostponed()
		if due || g.inbox.empty() {
			g.guard.Tick(g.now())
		} else {
			g.read()
		}
		g.runActions()
		g.waitForLoading()
		g.pace()
		if g.evicted || g.guard.Done(g.now()) { // not before the first event: a new guard has no part yet
			return
		}
	}
}

func (g *group) deadline() int64 { return min(g.guard.Deadline(), g.paceDeadline()) }

// await gives up the turn until there may be something to do.
func (g *group) await() {
	g.setTimer(g.now())
	g.turn.Unlock()
	<-g.inbox.wake
	g.f.frozen()
	g.turn.Lock()
}

// setTimer makes sure that the goroutine wakes by its deadline. Every tick moves that deadline, so the timer follows it
// only when it is about to fire in vain.
func (g *group) setTimer(now int64) {
	at := min(g.deadline(), now+longestWait)
	if at < g.wakesAt || g.wakesAt <= now || at > g.wakesAt && g.wakesAt <= now+timerMargin {
		g.wakesAt = at
		g.timer.Reset(time.Duration(at-now) * time.Millisecond)
	}
}

// log tells the group that its match has stepped a tick. Called by the match's goroutine.
func (g *group) log(tick uint32) {
	if !g.handleNow(&event{kind: eventTick, tick: tick}) {
		g.inbox.log(tick)
	}
}

// handleNow handles a tick or an acknowledgement on the caller's goroutine. It reports false, and has done nothing,
// unless the group waits and its match is in a steady state.
func (g *group) handleNow(e *event) bool {
	g.f.frozen()
	if !g.turn.TryLock() {
		return false
	}
	defer g.turn.Unlock()
	if len(g.postponed) > 0 || !g.inbox.empty() {
		return false
	}
	now := g.now()
	g.noteCaughtUp(now)
	if candidate, _ := g.guard.Candidates(); g.running == nil || g.move != nil || candidate != "" || g.overdue(now) {
		return false
	}
	g.handle(now, e)
	g.lookAtStandby(now)
	actions := g.guard.Actions()
	for ; len(actions) > 0 && actions[0].Kind == guard.ActRelease; actions = actions[1:] {
		g.releaseTicks(now, actions[0].Index)
	}
	if g.postponed = append(g.postponed, actions...); len(actions) > 0 {
		g.inbox.ring()
	}
	g.setTimer(now)
	return true
}

// runPostponed runs the actions that handleNow has left to the goroutine.
func (g *group) runPostponed() {
	g.shareList()
	for i := range g.postponed {
		g.runAction(&g.postponed[i])
	}
	g.postponed = nil
}

func (f *Failover) frozen() {
	if f.cfg.Frozen != nil {
		f.cfg.Frozen()
	}
}
