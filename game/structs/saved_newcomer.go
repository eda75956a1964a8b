//go:build !wasip1

package structs

import (
	"reflect"
	"unsafe"

	"github.com/overtime-server/overtime/game"
)

// Rules.Join does not run for a player who is online through a release. So the defaults of their save's new fields come
// from a scratch match.

// newcomer returns the save that Rules.Join makes for a player who has none, or nil. m must be a match that is thrown
// away afterwards. t supplies the time, random numbers and ids.
func (m *match) newcomer(t game.Tick, p game.Player) (save any) {
	if m.playerSave == nil || m.rules.Join == nil {
		return nil
	}
	defer func() { _ = recover() }() // then there are no defaults
	defer func() { save = m.playerSave.locate(m.state, p.Number) }()
	t.Host = &scratchHost{ids: t.Host}
	m.tick.Tick, m.seats, m.saves.joining = &t, append(m.seats, seat{p.Number, p.Team}), p.Number
	m.rules.Join(m.state, &m.tick, p)
	return nil
}

// scratchHost discards what game logic does.
type scratchHost struct {
	ids  game.Host // may be nil
	last uint32
}

func (h *scratchHost) NewID() uint32 {
	if h.ids != nil {
		return h.ids.NewID()
	}
	h.last++
	return h.last
}

func (*scratchHost) Inputs(uint32) []game.Input   { return nil }
func (*scratchHost) Send(game.Channel, []byte)    {}
func (*scratchHost) SetTeam(_, _ uint32)          {}
func (*scratchHost) Kick(uint32, string)          {}
func (*scratchHost) End([]byte)                   {}
func (*scratchHost) Finish([]byte)                {}
func (*scratchHost) CallOff([]byte, bool)         {}
func (*scratchHost) Lineup() game.Lineup          { return nil }
func (*scratchHost) SetAbsent(uint32, bool)       {}
func (*scratchHost) FinalScore(uint32, int32)     {}
func (*scratchHost) Lock(bool)                    {}
func (*scratchHost) Saw(_, _ uint32) []int32      { return nil }
func (*scratchHost) Saved(uint32) []byte          { return nil }
func (*scratchHost) Save(uint32, []byte)          {}
func (*scratchHost) Call(game.Call) error         { return game.ErrCallRefused }
func (*scratchHost) Transfer(game.Transfer) error { return game.ErrCallRefused }
func (*scratchHost) Emit(string, []byte)          {}
func (*scratchHost) Log(string, ...any)           {}
func (*scratchHost) Reseed()                      {}

// reloadLiveSaves gives the seated players the saves that they would have if they joined this version. earlier is the
// state that has been loaded, or nil if it has this version's fields.
func (m *match) reloadLiveSaves(earlier []byte, forwards bool) {
	if m.playerSave == nil || len(m.seats) == 0 {
		return
	}
	var scratch game.Match
	added := m.addedToSave(earlier)
	if len(added) > 0 {
		create := m.newMatch
		if m.unstarted {
			create = m.newUnstarted
		}
		scratch, _ = create(m.setup) // as it has before
	}
	for _, s := range m.seats {
		live := m.liveSave(s.Number)
		if live == nil {
			continue
		}
		defaults := live
		if x := matchOf(scratch); x != nil {
			if made := x.newcomer(*m.tick.Tick, m.tick.Tick.Player(s.Number)); made != nil {
				defaults = made
			}
		}
		by := m.tick.writerOf(s.Number)
		if by == sameVersion && forwards { // only a server marks the saves
			by = earlierVersion
		}
		err := m.replaceLiveSave(s.Number, defaults, by)
		if len(m.tick.Tick.Saved(s.Number)) == 0 { // as without a store, and in a state of package gametest
			err = convertSave(live)
			for _, field := range added {
				if to, from := field(addressOf(live)), field(addressOf(defaults)); to.IsValid() && from.IsValid() {
					earlierVersion.fill(to, from, nil)
				}
			}
		}
		if _, failed := err.(conversionPanic); failed {
			panic(err) // the match stays as it was
		}
	}
}

func addressOf(pointer any) unsafe.Pointer { return reflect.ValueOf(pointer).UnsafePointer() }

// fieldOf returns a part of a struct, or the zero Value if a nil pointer is on the way.
type fieldOf func(unsafe.Pointer) reflect.Value

// addedToSave returns the parts of the struct of PlayerSave that a saved state lacks.
func (m *match) addedToSave(state []byte) []fieldOf {
	s, d := open(state)
	if d.err != nil || s.bind(m.full.root, "") != nil {
		return nil
	}
	return s.find(m.playerSave.argument).added(func(p unsafe.Pointer) unsafe.Pointer { return p })
}

// find returns the part of a bound schema that is loaded into a type, or nil.
func (s *schema) find(t reflect.Type) *schema {
	if s == nil || s.target == nil {
		return nil
	}
	if s.target.typ == t {
		return s
	}
	for _, f := range s.fields {
		if found := f.find(t); found != nil {
			return found
		}
	}
	return s.elem.find(t)
}

// added is addedToSave for a part of that struct, whose address at returns.
func (s *schema) added(at func(unsafe.Pointer) unsafe.Pointer) (list []fieldOf) {
	if s == nil || s.target == nil {
		return nil
	}
	inner := func(offset uintptr) func(unsafe.Pointer) unsafe.Pointer {
		return func(p unsafe.Pointer) unsafe.Pointer {
			if p = at(p); p == nil {
				return nil
			} else if s.kind == reflect.Pointer {
				return *(*unsafe.Pointer)(p)
			}
			return unsafe.Add(p, offset)
		}
	}
	add := func(n *node, offset uintptr) {
		list = append(list, func(p unsafe.Pointer) reflect.Value {
			return reflect.NewAt(n.typ, inner(offset)(p)).Elem()
		})
	}
	for _, f := range s.missing {
		add(f.node, f.offset)
	}
	for _, f := range s.fields {
		list = append(list, f.added(inner(f.offset))...)
	}
	if s.kind == reflect.Pointer {
		return s.elem.added(inner(0))
	}
	for i := 0; s.kind == reflect.Array && i < s.target.length; i++ {
		if offset := uintptr(i) * s.target.elem.typ.Size(); i < s.length {
			list = append(list, s.elem.added(inner(offset))...)
		} else {
			add(s.target.elem, offset)
		}
	}
	return list
}
