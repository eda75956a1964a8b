package structs

import (
	"errors"
	"reflect"
	"unsafe"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/dynamic"
	"github.com/overtime-server/overtime/game/internal/heapsort"
)

// Prediction has no events, sends only predicted messages, and saves nothing. Leaving all that out keeps the module
// small.

const inBrowser = true

var errBrowser = errors.New("structs: not available in a browser")

type (
	server    struct{ wire wireTypes }
	isolation struct{}
	liveSaves struct{}
	encoder   struct{}
)

func (m *match) input(player uint32, in game.Input) {
	m.rules.Input.apply(m.state, &m.tick, player, in)
}

func (*match) During(uint32) (restore func())              { return func() {} }
func (*match) Misfit(string)                               {}
func (*match) SetTimerEvent(uint32, any)                   {}
func (*match) SaveRemoved(uint32, unsafe.Pointer)          {}
func (*match) SaveAdded(uint32)                            {}
func (*match) recovers() bool                              { return false }
func registerConverter(reflect.Type, func(unsafe.Pointer)) {}

// messageName returns the name of a message's type, which it declares when it is first sent. The server reports
// mistakes.
func (t *Tick) messageName(_ any, v reflect.Value) string {
	if !v.IsValid() {
		return ""
	}
	if t.server.wire == nil {
		t.server.wire = wireTypes{}
	}
	if _, ok := t.server.wire[v.Type()]; !ok {
		_ = t.server.wire.declare(v.Type(), "", nil)
	}
	return dynamic.LowerCamel(nameOf(v.Type()))
}

// marshal is json.Marshal for a type that encodes itself, without that package.
func marshal(v any) ([]byte, error) {
	if m, ok := v.(jsonMarshaler); ok {
		return m.MarshalJSON()
	}
	text, err := v.(textMarshaler).MarshalText()
	return appendString(nil, string(text)), err
}

func (*program) prepareServer(*game.Def) error { return nil }
func (*match) handleEvents(*game.Tick) bool    { return true }

func (*match) Save(b []byte) []byte                { return b }
func (*match) Load([]byte) error                   { return errBrowser }
func (*Tick) send(game.Channel, any)               {}
func (*Tick) encodeFor(audience, any) []byte       { return nil }
func (*match) runHandlers(*game.Tick)              {}
func (*match) dropUnsaved()                        {}
func (*server) lastMigration() uint32              { return 0 }
func (*match) answerRefused()                      {}
func (*match) carryOver([]byte) error              { return nil }
func (*Tick) call(service, any, []byte)            {}
func (*Tick) transfer(game.Transfer, any)          {}
func (*Tick) startTimer(float64, any) uint32       { return 0 }
func (*Tick) startDateTimer(game.Time, any) uint32 { return 0 }
func (*Tick) grant(game.Grant, any, bool, bool)    {}
func (*Tick) cancelTimer(uint32) bool              { return false }
func (*node) differ(_, _ unsafe.Pointer) bool      { return false }
func (*Bot) setInput(any)                          {}
func (*Bot) send(string, any)                      {}

func decodeArgument([]byte, any, bool) error            { return errBrowser }
func decodeJSON([]byte, any) error                      { return errBrowser }
func (*Tick) decode([]byte, any) error                  { return errBrowser }
func (*Tick) decodeAnswer(*game.Answer, any, any) error { return errBrowser }

func (*Tick) publish(game.TopicKey, any) error { return nil }
func newPublication(game.TopicKey, any) (game.Publication, error) {
	return game.Publication{}, errBrowser
}

// Save returns b unchanged. A prediction module never saves its state.
func Save(b []byte, _ any) []byte { return b }

// Load returns an error. A prediction module never loads a state.
func Load([]byte, any) error { return errBrowser }

// Prediction keeps no rows.
type (
	cache       struct{}
	cacheLayout struct{}
)

func (*compiler) planCache()                        {}
func (*cache) take(uint64)                          {}
func (*cache) contest(uint64)                       {}
func (*cache) usesCache(*table, int) bool           { return false }
func (*writer) omits(game.Channel) bool             { return false }
func (*writer) writeCached(*layout, unsafe.Pointer) {}
func (*writer) cachedList(*container, int)          {}

// Prediction copies the entries of a map at each visit, which takes less code.
type (
	mapVisitor struct{}
	mapEntry   = entry
)

func (*table) open(e entry) entry { return e }

func (*mapVisitor) unsorted(t *table, p unsafe.Pointer) []entry { return t.of.entries(p) }

func (*mapVisitor) sorted(t *table, p unsafe.Pointer) []entry {
	entries, kind := t.of.entries(p), t.of.key.kind
	heapsort.Sort(len(entries), func(i, j int) bool {
		a, b := entries[i].key, entries[j].key
		if kind == reflect.String {
			return *(*string)(a) < *(*string)(b)
		}
		return loadBits(kind, a) < loadBits(kind, b)
	}, func(i, j int) { entries[i], entries[j] = entries[j], entries[i] })
	return entries
}

func (*Tick) readSave(uint32, any) error       { return nil }
func (*Tick) writeSave(uint32, any, any) error { return nil }
func (*match) saveBytes(uint32, []byte)        {}
func (*match) imageSaves()                     {}
func (*match) findLiveSaves()                  {}
func (*match) abandoned() bool                 { return false }
func (m *match) runStep()                      { m.rules.Step(m.state, &m.tick) }
func (*match) unjoined(*game.Tick) []uint32    { return nil }
func (*match) holdEnd(ending, []byte) bool     { return false }
func (m *match) roundIsOver() bool             { return m.tick.Intermission }
func (*match) endStep()                        {}
func (*match) followHost(*game.Tick)           {}

// No test observes a prediction module.
type observation struct{}

func (*match) isObserved() bool       { return false }
func (*match) beforeRounding() bool   { return true }
func (*match) guardsMessages() bool   { return true }
func (*match) noteSaw(*table, uint32) {}

func (t *Tick) messageWriter() wireWriter { return wireWriter{types: t.server.wire, infinities: true} }
