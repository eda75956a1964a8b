//go:build !wasip1

package structs

import (
	"fmt"
	"reflect"
	"unsafe"

	"github.com/overtime-server/overtime/game"
)

// brain implements game.Brain and game.Commander with Rules.Bot.
type brain struct {
	program *program
	bot     Bot
	reader  reader
	values  []int32 // of the rows, which a view only lends
}

func (p *program) newBrain(s game.BrainSetup) game.Brain {
	return &brain{program: p, bot: Bot{
		Hz: s.Hz, Skill: s.Skill, Rand: game.NewRand(s.Seed), Static: s.Static,
		controls: &p.rules.Input.controls, server: &p.server,
	}}
}

func (b *brain) Think(v game.View, me uint32) game.Input {
	b.bot.Player, b.bot.Tick, b.bot.commands = me, v.Tick(), nil
	if view := b.see(v); view != nil {
		b.program.rules.Bot(view, &b.bot)
	}
	return b.bot.input
}

// see returns a new state with all that a view has, or nil if no state has arrived yet.
func (b *brain) see(v game.View) unsafe.Pointer {
	l := b.program.layout
	var revisions game.Revisions
	if v, ok := v.(interface{ Revisions() game.Revisions }); ok {
		revisions = v.Revisions()
	}
	b.reader.reset(l, revisions)
	b.reader.text = func(value int32) string { return game.TextOf(v, value) }
	b.reader.updateCollections(l)
	b.values = b.values[:0]
	for kind := range uint8(len(l.kinds)) {
		if b.reader.remembers(kind) {
			continue
		}
		v.Each(kind, func(id uint32, row []int32) {
			b.values = append(b.values, row...)
			b.reader.add(kind, id, b.values[len(b.values)-len(row):])
		})
	}
	if len(b.reader.rows[l.root.parts[0].kind]) == 0 {
		return nil
	}
	view := l.state.alloc()
	b.reader.read(l, view)
	return view
}

func (b *brain) Commands(game.View, uint32) [][]byte { return b.bot.commands }

func (b *Bot) setInput(input any) {
	n := b.controls.node
	if n == nil || reflect.TypeOf(input) != n.typ {
		panic(fmt.Sprintf("structs: %T is not the type that Rules.Input declares", input))
	}
	p := n.alloc()
	n.value(p).Set(reflect.ValueOf(input))
	b.input = b.controls.encode(p)
}

func (b *Bot) send(name string, argument any) {
	if t := b.server.arguments[name]; t == nil || t != reflect.TypeOf(argument) {
		panic(fmt.Sprintf("structs: Rules.Commands has no command %q that takes a %T", name, argument))
	}
	if !b.server.wire.isFinite(reflect.ValueOf(argument)) {
		return // JSON has no NaN, and the handler would get 0
	}
	b.commands = append(b.commands, b.server.wire.append([]byte(name+" "), reflect.ValueOf(argument)))
}
