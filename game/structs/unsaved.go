//go:build !wasip1

package structs

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/behavior"
	"github.com/overtime-server/overtime/game/internal/cause"
	"github.com/overtime-server/overtime/game/journal"
)

// An event whose save cannot be written does not happen. This file finds such saves, and the host runs the tick again;
// see cause.Remedy.

// saveChecks is derived from the state.
type saveChecks struct {
	// blameless has images of live saves as they were before the running handler. One that cannot be written, as after
	// a release that adds fields, is no fault while it stays as it is. It is nil before the first Step.
	blameless map[uint32][]byte
	yielded   map[uint32][]byte // images of the live saves that must not change, as of this Step
	refused   []refusedWrite    // in the running handler
	event     *unhandled        // that it handles, if that is an answer, an outcome or an arrival
	sent      []game.Grant      // by it; the zero Grant is a transfer with data
}

// refusedWrite is a call of SetSaved or Tick.Save that has failed.
type refusedWrite struct {
	cause.SaveFault
	save   string // "" if it cannot be encoded
	silent bool   // the game has got no error
}

// tooLarge is errSaveNotKept for a save above a limit in bytes.
type tooLarge struct {
	save  string
	limit int
}

func (tooLarge) Error() string { return errSaveNotKept.Error() }

// checkSize follows journal.Header.SaveLimitFor.
func (m *match) checkSize(player uint32, save []byte) error {
	limit := m.rules.Def.SaveLimit()
	if r := m.recorder(); r != nil {
		limit = r.SaveLimit
	} else if !m.has(behavior.LongValues) && !m.rules.Def.LargeSaves {
		limit = game.MaxSave
	}
	if limit == 0 || len(save) <= limit || m.has(behavior.LongValues) && len(save) <= len(m.tick.Tick.Saved(player)) {
		return nil
	}
	return tooLarge{string(save), limit}
}

// longestField returns the name of the field that takes the most bytes of a save, or "" if that is no JSON object.
func longestField(save string) (name string) {
	var fields map[string]json.RawMessage
	plain, _ := journal.SplitNote([]byte(save))
	_ = json.Unmarshal(plain, &fields) // see above
	for _, key := range slices.Sorted(maps.Keys(fields)) {
		if len(fields[key]) > len(fields[name]) {
			name = key
		}
	}
	return name
}

// putSave hands a save to the host.
func (m *match) putSave(player uint32, data []byte) error {
	if m.isYielded(player) && !bytes.Equal(m.tick.Tick.Saved(player), data) {
		m.refuseYielded(player, data)
		return cause.SaveYielded
	}
	if err := m.checkSize(player, data); err != nil {
		return err
	}
	m.noteBalance(player)
	if m.tick.Tick.Save(player, data); !bytes.Equal(m.tick.Tick.Saved(player), data) {
		return errSaveNotKept
	}
	return nil
}

// faultOf reports whether an error of a write is due to what the game has put into the save.
func faultOf(player uint32, err error) (f cause.SaveFault, ok bool) {
	if e, large := errors.AsType[tooLarge](err); large {
		text := fmt.Sprintf("the save would have %d bytes, the maximum is %d", len(e.save), e.limit)
		if field := longestField(e.save); field != "" {
			text += "; its longest field is " + field
		}
		return cause.SaveFault{Player: player, Reason: cause.SaveTooLarge, Text: text}, true
	}
	return cause.SaveFault{Player: player, Reason: cause.SaveInvalid, Text: errSaveUnwritable.Error()},
		errors.Is(err, errSaveUnwritable)
}

// fault has the tick run again. To a host that cannot do so, such as that of overtime dev, it is a panic.
func (m *match) fault(f cause.SaveFault) {
	if m.causes == nil {
		panic(fmt.Sprintf("structs: player %d: %s", f.Player, f.Text))
	}
	m.causes.Faults = append(m.causes.Faults, f)
}

// beginSaves starts a Step.
func (m *match) beginSaves() {
	m.saves.payments, m.saves.event = payments{}, nil
	m.pinYielded()
	if m.saves.blameless != nil {
		return
	}
	m.saves.blameless, m.saves.refused, m.saves.sent = map[uint32][]byte{}, nil, nil
	for _, s := range m.seats {
		if live := m.liveSave(s.Number); live != nil {
			m.saves.blameless[s.Number] = Save(nil, live)
		}
	}
}

// commitLiveSave is writeLiveSave at a point after which the game cannot correct the save.
func (m *match) commitLiveSave(player uint32) {
	s, err := &m.saves, m.writeLiveSave(player)
	if err == nil {
		delete(s.blameless, player)
		return
	}
	if s.removed[player] != nil {
		delete(s.removed, player)
		defer m.commitLiveSave(player) // they may have a new one
	}
	f, ok := faultOf(player, err)
	if !ok || s.blameless == nil || bytes.Equal(s.written[player].image, s.blameless[player]) {
		return
	}
	if m.causes != nil && slices.Contains(m.causes.Watched, player) {
		f.Event = m.causes.Current
	}
	m.fault(f)
}

// tryWrite returns the fault that writing a save would have.
func (m *match) tryWrite(player uint32, save any) (cause.SaveFault, bool) {
	if m.tick.decodeSave(player, newOf(m.playerSave.argument)) != nil {
		return cause.SaveFault{}, false
	}
	data, err := m.tick.encodeSave(player, save)
	if err != nil {
		return faultOf(player, errSaveUnwritable)
	}
	return faultOf(player, m.checkSize(player, data))
}

// excuseOutgrown lets a player in whose stored save is too large in this version's form, so that they can make room.
func (m *match) excuseOutgrown(player uint32) {
	live := m.liveSave(player)
	if live == nil || len(m.tick.Tick.Saved(player)) == 0 {
		return
	}
	if f, outgrown := m.tryWrite(player, live); outgrown {
		m.saves.blameless[player], f.Event.Kind = Save(nil, live), cause.Join
		m.notify(f.Notice())
	}
}

// runJoined lets a player in whose save is too large after Rules.Joined, provided that it has changed nothing else.
// Its change is stored once they make room. If they leave before, it is as if it had not run.
func (m *match) runJoined(p game.Player) {
	live := m.loadedSave(p.Number)
	if live == nil || m.causes == nil || !slices.Contains(m.causes.Watched, p.Number) {
		m.rules.Joined(m.state, &m.tick, p)
		return
	}
	effects := func() []byte {
		save, kept := reflect.ValueOf(live).Elem(), reflect.New(m.playerSave.argument).Elem()
		kept.Set(save)
		save.SetZero()
		defer save.Set(kept)
		b := fmt.Append(nil, m.causes.Calls.CallCount(), len(m.saves.sent), len(m.release.Timers))
		return Save(Save(b, &m.deferred), m.typed)
	}
	before := effects()
	m.rules.Joined(m.state, &m.tick, p)
	if live = m.loadedSave(p.Number); live == nil || !bytes.Equal(before, effects()) {
		return
	}
	if f, _ := m.tryWrite(p.Number, live); f.Reason == cause.SaveTooLarge {
		m.excuseOutgrown(p.Number)
	}
}

// noteWrite follows SetSaved and Tick.Save. A later write for the same player makes up for one that has failed.
func (m *match) noteWrite(player uint32, err error, silent bool) {
	s := &m.saves
	s.refused = slices.DeleteFunc(s.refused, func(w refusedWrite) bool {
		return w.Player == player && w.Reason != cause.SaveYielded
	})
	if f, ok := faultOf(player, err); ok {
		large, _ := errors.AsType[tooLarge](err)
		s.refused = append(s.refused, refusedWrite{f, large.save, silent})
	}
	if err != nil {
		s.failed = err
	}
}

func (m *match) noteSent(g game.Grant) {
	if !m.tick.Predicting {
		m.saves.sent = append(m.saves.sent, g)
	}
}

// duplicates reports whether the running handler has sent away what a failed write was to take from a save. Whatever
// else it does after an error, such as mailing the item to that player, is its way of handling it.
func (m *match) duplicates(w refusedWrite) bool {
	id, stored := m.tick.presentOrLeaving(w.Player).ID, m.tick.Tick.Saved(w.Player)
	away := func(g game.Grant) bool { return g.To != id && (g.From == "" || g.From == id) }
	return slices.ContainsFunc(m.saves.sent, away) &&
		(len(stored) == 0 || w.save == "" || w.silent || shrinks(m.balance(stored), m.balance([]byte(w.save))))
}

// isHandler reports whether an event is that of a [Handler], which can be refused or wait.
func isHandler(id cause.ID) bool { return id.Kind >= cause.Arrival && id.Kind != cause.Input }

// checkSaves follows the handler of an event, or with the zero ID Rules.Step.
func (m *match) checkSaves(id cause.ID) {
	s := &m.saves
	for _, player := range m.yieldedPlayers() {
		m.revertYielded(player)
	}
	for _, w := range s.refused {
		w.Event = id
		preventable := id.Kind != 0 || m.seated(w.Player) // by removing them before Step
		request := id.Kind == cause.Command || id.Kind == cause.Method
		yielded := w.Reason == cause.SaveYielded && request || preventable && m.waitsForSave(w.Reason)
		if w.silent && isHandler(id) || yielded || preventable && m.duplicates(w) {
			m.fault(w.SaveFault)
			continue
		}
		n := w.Notice()
		if n.Kind == cause.Dropped && s.event != nil {
			n.Data = s.event.notice().Data
		}
		m.notify(n)
	}
	s.event = nil
	if s.refused = nil; m.causes == nil {
		return
	}
	for _, player := range m.causes.Watched {
		if m.playerSave == nil || s.absent[player] || !m.seated(player) {
			continue
		}
		if live := m.playerSave.locate(m.state, player); live != nil {
			m.checkWatched(id, player, live)
		}
	}
}

// overflow sums up the handlers of a Step that have made one save too large. After exactOverflows of them, a timer that
// grows the save as much waits without the cost of encoding it.
type overflow struct {
	fault cause.SaveFault
	count int
	size  int // of the smallest image
}

const exactOverflows = 8

func (m *match) checkWatched(id cause.ID, player uint32, live any) {
	image, before := Save(nil, live), m.saves.blameless[player]
	if bytes.Equal(image, before) {
		return
	}
	o := m.overflows[player]
	f, failed := o.fault, true
	waits := id.Kind == cause.Timer // as does every event that is tried again
	if !waits || o.count < exactOverflows || len(image) < o.size || len(image) <= len(before) {
		f, failed = m.tryWrite(player, live)
	}
	if failed && f.Reason == cause.SaveTooLarge {
		if m.overflows == nil {
			m.overflows = map[uint32]overflow{}
		}
		m.overflows[player] = overflow{f, o.count + 1, min(cmp.Or(o.size, len(image)), len(image))}
	}
	if failed {
		f.Event = id
		m.fault(f)
		m.script.settle() // or its copy would bring the change back
		m.script.loaded()
	}
	if !failed || before == nil || Load(before, live) != nil { // the next handlers are judged without a bad change
		m.saves.blameless[player] = image
	}
}

// Misfit implements dynamic.Host.
func (m *match) Misfit(problem string) { m.notify(cause.Notice{Kind: cause.Misfit, Why: problem}) }

// notify reports something to the operator.
func (m *match) notify(n cause.Notice) {
	r := m.recorder()
	if r == nil {
		m.tick.Log(n.Kind.String(), "event", n.What, "err", n.Why)
		return
	}
	r.Notices = append(r.Notices, n)
}
