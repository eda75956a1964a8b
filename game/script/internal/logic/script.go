package logic

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"time"
	"unsafe"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/behavior"
	"github.com/overtime-server/overtime/game/internal/cause"
	"github.com/overtime-server/overtime/game/internal/dynamic"
	"github.com/overtime-server/overtime/game/script/internal/copying"
	"github.com/overtime-server/overtime/game/structs"
)

// script is the dynamic.Script of one match.
type script struct {
	exchange
	state     unsafe.Pointer
	matchTick *structs.Tick
	host      dynamic.Host

	stepping bool // between Begin and End
	opened   bool // the request or the engine has a copy of the state
	stale    bool // and handlers have run on it, or are queued
	inputs   bool // and input has, whose removed saves only the next call or the last copy reports

	runs struct{ changes, looks, sights recent } // by the kind of session

	replaced uint32 // see Stateful
	known    facts
	granted  map[uint32]game.Viewpoint // by player, as of their last question; only those that are not zero
	doorTime time.Duration             // see DoorTime
}

// facts are the results of the handlers that only read the state, for as long as that stays as it is. Each may be nil.
type facts struct {
	scores         *[]game.Score
	listing        *[]byte
	bots, deadline *uint32
	sights         *sights
	topics         *[]game.TopicKey
	viewpoints     map[uint32]viewpoint // by player
}

func (p *program) newScript(state unsafe.Pointer, tick *structs.Tick, host dynamic.Host) dynamic.Script {
	s := &script{state: state, matchTick: tick, host: host}
	s.exchange = exchange{program: p, script: s, tenant: p.newTenant(), recent: &s.runs.changes}
	p.State.Normalize(state)
	return s
}

func (s *script) forget() { s.known = facts{} }

// Begin implements dynamic.Script. Players may have come or gone.
func (s *script) Begin() { s.stepping, s.known.sights = true, nil }

// End implements dynamic.Script.
func (s *script) End() {
	s.stepping = false
	s.discard()
}

// Changed implements dynamic.Script.
func (s *script) Changed() {
	s.replaced++
	s.forget()
}

func (s *script) discard() {
	s.close()
	s.opened, s.stale = false, false
	s.inputs = false
	s.settings = nil
}

// Waited implements dynamic.Script.
func (s *script) Waited() int64 {
	waited := s.waited
	s.waited = 0
	return int64(waited)
}

// DoorTime implements dynamic.Script.
func (s *script) DoorTime() int64 {
	took := s.doorTime
	s.doorTime = 0
	return int64(took)
}

// Sync implements dynamic.Script.
func (s *script) Sync() {
	if s.stale {
		_ = s.copyBack(false) // input cannot refuse
	}
}

// Settle implements dynamic.Script.
func (s *script) Settle() {
	if s.stale || s.inputs {
		_ = s.copyBack(true) // likewise
	}
	s.discard()
}

func (s *script) copyBack(last bool) error {
	s.begin(opCopy)
	s.stale = false
	return s.flush(last)
}

// Run implements dynamic.Script.
func (s *script) Run(handler int, c dynamic.Call) (result any, refusal error) {
	h := &s.Handlers[handler]
	switch h.Role {
	case dynamic.Scores, dynamic.Bots, dynamic.NextDeadline:
		return s.query(handler), nil
	case dynamic.Topics:
		return s.hears(handler), nil
	case dynamic.Viewpoint:
		return s.viewpoint(handler, c.Subject.(dynamic.Viewer)), nil
	case dynamic.Command, dynamic.Method, dynamic.Settings, dynamic.Receive, dynamic.Published:
		if err := h.Argument.Check(c.Argument); err != nil {
			return nil, dynamic.Malformed{Cause: err}
		}
	case dynamic.Door:
		visitor := []string{c.Subject.(game.Visitor).ID}
		return nil, s.look(handler, visitor, func(w *copying.Writer) {
			writeSubject(w, c.Subject)
			if c.Argument != nil {
				h.Argument.Write(w, c.Argument)
			}
		}, nil)
	case dynamic.Listing:
		return s.listing(handler), nil
	}
	if !s.stepping {
		defer s.discard()
	}
	s.noteSettings(handler, c)
	s.prepare(h.Role, c)
	s.inputs = h.Role == dynamic.Input && s.save != nil
	if h.Role == dynamic.Input {
		s.call(handler, c.Number)
		h.Argument.Write(&s.request, c.Argument)
		return nil, nil
	}
	s.call(handler, 0)
	s.writeArguments(handler, c)
	if t := h.Result; t != nil {
		s.readResult = func(r *copying.Reader) { result = t.Value(readNew(t, r)).Addr().Interface() }
	}
	if s.stepping && h.Role != dynamic.Step {
		refusal = s.flush(false)
	} else {
		refusal = s.copyBack(true)
		s.discard()
	}
	return result, refusal
}

// noteSettings names the session of a handler that sets up the match, by that handler and what it gets.
func (s *script) noteSettings(handler int, c dynamic.Call) {
	switch h := &s.Handlers[handler]; h.Role {
	case dynamic.Settings:
		w := copying.Writer{Bytes: fmt.Append(nil, s.Index, h.Role)}
		h.Argument.Write(&w, c.Argument)
		s.settings = w.Bytes
	case dynamic.Start:
		setup := c.Subject.(game.Setup)
		s.settings = fmt.Appendf(nil, "%d%s%q%s", s.Index, h.Role, setup.Name, setup.Settings)
	}
}

// noteParty keeps the people of the tick, also for the handlers that read the state after it.
func (s *script) noteParty() {
	s.party = s.party[:0]
	for i := range s.tick.Players {
		if p := &s.tick.Players[i]; !p.Bot {
			s.party = append(s.party, p.ID)
		}
	}
}

// prepare adds what a handler needs before its call: the state, the tick, and the random numbers.
func (s *script) prepare(role dynamic.Role, c dynamic.Call) {
	s.forget()
	queued := s.buffers != nil && len(s.calls) > 0
	if !s.opened {
		s.openCopy(role, c)
	}
	if !queued {
		s.writeRand()
	}
	s.opened, s.stale = true, true
}

func (s *script) openCopy(role dynamic.Role, c dynamic.Call) {
	s.begin(opOpen)
	s.writeState(s.state)
	s.tick, s.rand = nil, nil
	s.replays = true // or it cannot be told, without a tick
	switch role {
	case dynamic.Start:
		s.rand = game.NewRand(c.Subject.(game.Setup).Seed)
	case dynamic.Settings, dynamic.Loaded, dynamic.Postpone:
	default:
		s.tick, s.rand = s.matchTick, s.matchTick.Rand
		tracker := cause.Of(s.tick.Tick)
		s.replays = tracker != nil && !tracker.New
		s.adoptTenant(tracker)
		s.noteParty()
		w := s.begin(opTick)
		host := cmp.Or(tracker, cause.Hidden(s.tick.Tick)) // a predicted tick has none
		for _, b := range [...]behavior.Behavior{behavior.FittedValues, behavior.InheritedSaves, behavior.ExactClasses} {
			w.Bool(host == nil || b.In(host.Format))
		}
		writeTick(w, s.tick, s.Def.Clock)
	}
}

// adoptTenant makes the match one tenant, although each round and each restore has a new script.
func (s *script) adoptTenant(tracker *cause.Tracker) {
	if tracker == nil {
		return
	}
	kept, _ := tracker.Tenant.(keptTenant)
	if kept.program != s.program {
		kept = keptTenant{s.program, s.newTenant()} // which is not charged with the start
		tracker.Tenant = kept
	}
	s.tenant = kept.tenant
}

// keptTenant is a tenant of one program's engines. A match that continues in another program needs a new one.
type keptTenant struct {
	program *program
	tenant  Tenant
}

func (s *script) writeArguments(handler int, c dynamic.Call) {
	h, w := &s.Handlers[handler], &s.request
	w.Uint32(c.Number)
	writeSubject(w, c.Subject)
	if c.Argument != nil {
		h.Argument.Write(w, c.Argument)
	}
	switch {
	case c.Err != nil:
		writeOutcome(w, c.Err, c.Err.Error())
	case h.Role == dynamic.GrantOutcome:
		w.Uint8(callAnswered)
	case c.Reply != nil:
		w.Uint8(callAnswered)
		h.Reply.Write(w, c.Reply)
	}
}

// look runs a handler that must not change the state, on a copy of its own. write and read may be nil.
func (s *script) look(handler int, party []string, write func(*copying.Writer), read func(*copying.Reader)) error {
	s.Sync()
	x := &exchange{program: s.program, tenant: s.tenant, party: party, recent: &s.runs.looks, readResult: read}
	door := s.Handlers[handler].Role == dynamic.Door
	defer func() {
		x.close()
		s.waited += x.waited
		if door {
			s.doorTime += x.spent
		}
	}()
	x.begin(opOpen)
	x.writeState(s.state)
	x.call(handler, 0)
	x.request.Uint32(0)
	if write != nil {
		write(&x.request)
	}
	return x.flush(!door) // an engine does not time the last call of a session
}

// query returns the result of a handler that has no argument but the state.
func (s *script) query(handler int) any {
	number := func(known **uint32) *uint32 {
		if *known == nil {
			_ = s.look(handler, s.party, nil, func(r *copying.Reader) { *known = new(r.Uint32()) }) // it cannot refuse
		}
		return *known
	}
	switch s.Handlers[handler].Role {
	case dynamic.Bots:
		return number(&s.known.bots)
	case dynamic.NextDeadline:
		return number(&s.known.deadline)
	}
	if s.known.scores == nil {
		_ = s.look(handler, s.party, nil, func(r *copying.Reader) { s.known.scores = readScores(r) }) // likewise
	}
	return s.known.scores
}

func (s *script) listing(handler int) *[]byte {
	if s.known.listing == nil { // it cannot refuse
		_ = s.look(handler, s.party, nil, func(r *copying.Reader) { s.known.listing = new([]byte(r.String())) })
	}
	return s.known.listing
}

// sights says for all elements with a Sees handler which players see them.
type sights struct {
	players []uint32
	index   map[element]int
	seen    []byte // for each element in the order of the copy, 1 or 0 for each player
}

// element has its type, since a struct has the address of its first field.
type element struct {
	typ reflect.Type
	at  unsafe.Pointer
}

// Sees implements dynamic.Script. Its first call for a state asks about all elements and players.
func (s *script) Sees(handler int, players []uint32, player uint32, at unsafe.Pointer) bool {
	if s.known.sights == nil {
		s.known.sights = s.askSights(players)
	}
	v := s.known.sights
	i, found := v.index[element{s.Handlers[handler].Argument.Go, at}]
	k, seated := slices.BinarySearch(v.players, player)
	return found && seated && v.seen[i*len(v.players)+k] != 0
}

func (s *script) askSights(players []uint32) *sights {
	v := &sights{players: players, index: map[element]int{}}
	x := &exchange{program: s.program, tenant: s.tenant, party: s.party, recent: &s.runs.sights}
	x.readResult = func(r *copying.Reader) { v.seen = slices.Clone(r.Sized()) }
	defer func() {
		x.close()
		s.waited += x.waited
	}()
	w := x.begin(opSees)
	writeNumbers(w, players)
	count := 0
	w.Visit = func(t *copying.Type, at unsafe.Pointer) {
		v.index[element{t.Go, at}] = count
		count++
	}
	x.writeState(s.state)
	for i := range s.Handlers { // for the engine to name one by its index
		x.calls = append(x.calls, call{handler: i})
	}
	_ = x.flush(true) // they cannot refuse
	return v
}
