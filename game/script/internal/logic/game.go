// Package logic turns the handlers of a game in TypeScript into requests for an engine, and their responses into what
// the same handlers would have done in Go.
//
// An ordinary tick is one request: the state, each player's input, the step, and the state again. What a handler does
// with its tick comes back as a list of effects. Only a method with a result, such as after, needs a question, and so
// does an element of a collection that no recent tick has read.
package logic

import (
	"cmp"
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"time"
	"unsafe"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/dynamic"
	"github.com/overtime-server/overtime/game/script/internal/copying"
	"github.com/overtime-server/overtime/game/script/internal/declaration"
	"github.com/overtime-server/overtime/game/structs"
)

// A Session is a series of requests for which an engine keeps its objects; see engine.Session.
type Session interface {
	Request(request []byte, limit time.Duration, last bool) (reply []byte, question bool, err error)
	Answer(answer []byte) (reply []byte, question bool, err error)
	Close() (waited time.Duration)
}

// A Tenant opens the sessions of one match, on one goroutine; see engine.Tenant.
type Tenant func(Party) Session

// A Party says for whom a session runs; see engine.Party.
type Party interface {
	PlayerIDs() []string
	Settings() []byte
	Withdrawn() bool
}

// A Runaway is the error of a Session whose request had to be stopped.
type Runaway interface {
	error
	// Culprit returns the index of the call within the request, or a negative number, and what it has done.
	// The number is progressCopying if no handler was running.
	Culprit() (call int, what string)
	// Position returns the lines that were running, innermost first, or "" if they are not known.
	Position() string
}

// program is what the matches of a game share. It does not change.
type program struct {
	*declaration.Game
	newTenant func() Tenant
	save      *copying.Type // of playerSave, or nil
}

// Game returns the definition of a declared game, whose handlers run in the sessions of tenants. Any goroutine may call
// newTenant. As with structs.Rules.Game, the definition's Err names a mistake in the declaration.
func Game(declared *declaration.Game, newTenant func() Tenant) game.Def {
	p := &program{Game: declared, newTenant: newTenant}
	rules := dynamic.Rules[*structs.Tick, *structs.Bot]{
		Def: p.Def, State: p.State.Go, InputDelay: p.InputDelay, Messages: zeros(p.Messages), Reveal: zeros(p.Reveal),
		NewScript: p.newScript,
	}
	if p.Result != nil {
		rules.Result = reflect.Zero(p.Result.Go).Interface()
	}
	answered := map[string]bool{}
	for i, h := range p.Handlers { // those that are not for package structs are the last, so the indexes agree
		switch {
		case h.Role == declaration.Bot:
			rules.Bot = func(view unsafe.Pointer, b *structs.Bot) { p.think(i, view, b) }
			continue
		case h.Role == declaration.Room:
			rules.Def.Room = func(request []byte) ([]byte, error) { return p.room(i, request) }
			continue
		case h.Role == declaration.Named:
			rules.Def.Named = func(name string) ([]byte, error) { return p.named(i, name) }
			continue
		case h.Role == dynamic.Answer:
			answered[h.Name] = true
		case h.Service != nil:
			answered[h.Service.Name] = true
		case h.Role == dynamic.PlayerSave:
			p.save = h.Argument
			if h.Converts {
				h.Convert = func(save unsafe.Pointer) { p.convert(i, save) }
			}
		}
		rules.Handlers = append(rules.Handlers, h.Handler)
	}
	for _, s := range p.Services {
		if !answered[s.Name] {
			rules.Def.Services = append(rules.Def.Services, s.Name)
		}
	}
	def := structs.Dynamic(rules)
	for i := range def.Grants {
		p.refineKind(&def.Grants[i])
	}
	return def
}

// refineKind gives a kind of grant what the type that the game has declared says beyond its Go type.
func (p *program) refineKind(kind *game.GrantKind) {
	receives := func(h declaration.Handler) bool { return h.Role == dynamic.Receive && h.Name == kind.Name }
	t, check := p.Handlers[slices.IndexFunc(p.Handlers, receives)].Argument, kind.Check
	kind.Choices = declaration.EnumsOf(t)
	kind.Check = func(data []byte) error {
		value := t.New()
		return cmp.Or(check(data), json.Unmarshal(data, t.Value(value).Addr().Interface()), t.Check(value))
	}
}

func zeros(types []*copying.Type) (values []any) {
	for _, t := range types {
		values = append(values, reflect.Zero(t.Go).Interface())
	}
	return values
}

// alone runs a handler that has no match. write appends its arguments.
func (p *program) alone(handler int, x *exchange, write func(*copying.Writer), read func(*copying.Reader)) error {
	x.program, x.readResult = p, read
	if x.tenant == nil {
		// Its callers are unknown, so they count as one player: once a call has stalled an engine, the next ones keep
		// away from the matches. No id of a player has a space.
		x.tenant, x.party = p.newTenant(), []string{fmt.Sprint("handler ", p.Index, handler)}
	}
	defer x.close()
	x.writeRand()
	x.call(handler, 0)
	x.request.Uint32(0)
	write(&x.request)
	return x.flush(true)
}

// botMemory is structs.Bot.Memory.
type botMemory struct {
	json   string // since no engine keeps anything
	tenant Tenant
	runs   recent
}

// think is structs.Rules.Bot.
func (p *program) think(handler int, view unsafe.Pointer, b *structs.Bot) {
	memory, known := b.Memory.(*botMemory)
	if !known {
		memory = &botMemory{tenant: p.newTenant()}
		b.Memory = memory
	}
	x := &exchange{bot: b, rand: b.Rand, tenant: memory.tenant, recent: &memory.runs}
	_ = p.alone(handler, x, func(w *copying.Writer) { // it cannot refuse
		for _, n := range [...]uint32{b.Player, b.Tick, uint32(b.Hz), uint32(b.Skill)} {
			w.Uint32(n)
		}
		w.String(memory.json)
		x.writeState(view)
	}, func(r *copying.Reader) { memory.json = r.String() })
}

// room is game.Def.Room.
func (p *program) room(handler int, request []byte) (settings []byte, err error) {
	t := p.Handlers[handler].Argument
	argument := t.New()
	if len(request) > 0 {
		err = structs.DynamicDecode(request, t.Value(argument).Addr().Interface())
	}
	if err = cmp.Or(err, t.Check(argument)); err != nil {
		return nil, fmt.Errorf("settings: %w", err)
	}
	err = p.alone(handler, &exchange{}, func(w *copying.Writer) { t.Write(w, argument) },
		func(r *copying.Reader) { settings = []byte(r.String()) })
	return settings, err
}

// named is game.Def.Named.
func (p *program) named(handler int, name string) (settings []byte, err error) {
	err = p.alone(handler, &exchange{}, func(w *copying.Writer) { w.String(name) },
		func(r *copying.Reader) { settings = jsonOrNil(r.String()) })
	return settings, err
}

// convert is structs.SaveConverter.
func (p *program) convert(handler int, save unsafe.Pointer) {
	t := p.Handlers[handler].Argument
	_ = p.alone(handler, &exchange{}, func(w *copying.Writer) { t.Write(w, save) }, // it cannot refuse
		func(r *copying.Reader) {
			converted := readNew(t, r)
			t.KeepZeros(converted, save) // new fields get their defaults afterwards
			t.Value(save).Set(t.Value(converted))
		})
}
