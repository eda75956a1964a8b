// Package saves keeps the saves of a match's players, with their leases and the receipts of their grants. It decides
// which of them the game may change, and hands those that the store needs to package pending. The package is pure, and
// does not know the game. Nothing in it is safe for concurrent use.
package saves

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/behavior"
	"github.com/overtime-server/overtime/game/internal/cause"
	"github.com/overtime-server/overtime/game/internal/codec"
	"github.com/overtime-server/overtime/game/internal/pending"
	"github.com/overtime-server/overtime/game/journal"
)

// State is the saves of a match's players. The zero value is that of a new match.
type State struct {
	seated  []holder // one for each player, ascending by number
	parting []holder // who have left, and whose saves the game may still write; see ReturnLeases
}

// holder is a player with their save. The last three fields are as in journal.Join.
type holder struct {
	number uint32
	hold   hold
	bot    bool
	id     string
	left   *game.Player // as they were when they were removed; an older format does not store that
	leave  waitingLeave

	lease    uint64
	save     string
	receipts string

	stored codec.SaveCache // derived from save
}

// Facts say in which tick of which match a transition happens, and whom it tells of its effects.
type Facts struct {
	Head *journal.Header
	Def  *game.Def
	N    uint32

	Pending *pending.State // gets the saves that the store needs
	Causes  *cause.Tracker // gets notices, and learns which saves are yielded
	Log     Log
}

// A Log takes remarks for the match's log.
type Log interface {
	Remark(kind, format string, args ...any)
}

// A Tick is what lasts for one tick. The caller sets the Facts before each transition.
type Tick struct {
	Facts
	departed  []holder
	oversized []string // ids of the players whose last save was too large or yielded
	dropped   uint32
}

// Oversized returns the ids of the players whose last save was too large or yielded.
func (t *Tick) Oversized() []string { return t.oversized }

// Dropped returns a player whose yielded save the game has tried to change, or 0.
func (t *Tick) Dropped() uint32 { return t.dropped }

// left returns who has left in a tick, which may be nil.
func (t *Tick) left() []holder {
	if t == nil {
		return nil
	}
	return t.departed
}

func (t *Tick) has(b behavior.Behavior) bool { return b.In(t.Head.Format) }

func (t *Tick) notify(n cause.Notice) { t.Causes.Notices = append(t.Causes.Notices, n) }

const nearLimitPercent = 80

// Stored reports whether the players of a match have saves.
func Stored(def *game.Def, head *journal.Header) bool { return def.Saves && head.HasStore() }

// Join adds the player with the highest number.
func (s *State) Join(number uint32, who *journal.Join) {
	p := holder{number: number, id: who.ID, bot: who.Bot, lease: who.Lease, save: who.Save, receipts: who.Receipts}
	s.seated = append(s.seated, p)
}

// ResumeSave gives a player who comes back the save that they left with, if the store does not have it yet.
func (s *State) ResumeSave(t *Tick, number uint32) {
	p := s.find(number)
	if waiting, ok := t.Pending.SaveOf(p.lease); ok {
		p.save, p.receipts = waiting.Data, waiting.Receipts
	}
}

// Leave removes a player. Their save can be read and written until ReturnLeases.
func (s *State) Leave(t *Tick, seat game.Player) {
	if i, ok := s.index(seat.Number); ok {
		s.seated[i].left = &seat
		t.departed = append(t.departed, s.seated[i])
		s.seated = slices.Delete(s.seated, i, i+1)
	}
}

func (s *State) index(number uint32) (i int, ok bool) {
	for high := len(s.seated); i < high; { // package slices would copy each holder that it compares
		if middle := (i + high) / 2; s.seated[middle].number < number {
			i = middle + 1
		} else {
			high = middle
		}
	}
	return i, i < len(s.seated) && s.seated[i].number == number
}

// find returns the player with a number, or nil.
func (s *State) find(number uint32) *holder {
	if i, ok := s.index(number); ok {
		return &s.seated[i]
	}
	return nil
}

func findIn(list []holder, number uint32) *holder {
	for i := range list {
		if list[i].number == number {
			return &list[i]
		}
	}
	return nil
}

// presentOrLeaving also finds a player whose game.EventLeave is in this tick.
func (s *State) presentOrLeaving(t *Tick, number uint32) *holder {
	return cmp.Or(s.find(number), findIn(t.left(), number), findIn(s.parting, number))
}

// all yields the seated players, and then the parting ones.
func (s *State) all(yield func(*holder) bool) {
	for _, list := range [...][]holder{s.seated, s.parting} {
		for i := range list {
			if !yield(&list[i]) {
				return
			}
		}
	}
}

// Of returns the marked save of a player who is present or leaving; see journal.MarkSave.
func (s *State) Of(t *Tick, number uint32) string {
	if p := s.presentOrLeaving(t, number); p != nil {
		return p.save
	}
	return ""
}

// Edit lets a test change the marked saves of the seated and parting players, between ticks.
func (s *State) Edit(f func(number uint32, save *string)) {
	for p := range s.all {
		f(p.number, &p.save)
	}
}

// Save applies a game.Tick.Save.
func (s *State) Save(t *Tick, number uint32, data []byte) {
	p := s.presentOrLeaving(t, number)
	old, later := p.split()
	switch {
	case !Stored(t.Def, t.Head):
		t.Log.Remark("player save discarded", "saves require Def.Saves and a store on every node")
		return
	case len(data) > t.Head.SaveLimitFor(len(old)):
		t.notify(cause.Notice{Kind: cause.Unsaved, Player: number, Why: "player save too large: " + t.saveSize(data)})
		if p != nil {
			t.oversized = append(t.oversized, p.id)
		}
		return
	case p == nil || old == string(data):
		return
	case p.hold == yielded:
		t.notify(YieldFault(number).Notice())
		t.oversized, t.dropped = append(t.oversized, p.id), number
		return
	case len(data)*100 > t.Head.SaveLimit()*nearLimitPercent:
		t.notify(cause.Notice{Kind: cause.NearLimit, Player: number, Why: t.saveSize(data)})
	}
	t.oversized = slices.DeleteFunc(t.oversized, func(id string) bool { return id == p.id })
	p.save = journal.MarkSave(string(data), later)
	if p.lease == 0 {
		if !p.bot {
			t.Log.Remark("player save not stored", "player %d is a spectator, or joined before the game had saves",
				number)
		}
		return
	}
	if s.find(number) == nil {
		s.passOn(t, p)
	}
	t.queueSave(p)
}

// split is journal.SplitSave for a player, who may be nil.
func (p *holder) split() (data string, later uint32) {
	if p == nil {
		return "", 0
	}
	return journal.SplitSave(p.save)
}

func (t *Tick) saveSize(data []byte) string {
	return fmt.Sprintf("%d bytes, the maximum is %d", len(data), t.Head.SaveLimit())
}

func (t *Tick) queueSave(p *holder) {
	who := journal.Join{ID: p.id, Lease: p.lease, Save: p.save, Receipts: p.receipts}
	if t.Pending.QueueSave(pending.Facts{Head: t.Head, Tick: t.N}, &who) {
		t.Log.Remark("player save lost", "more than %d are waiting for the store", pending.SaveLimit(t.Head))
	}
}
