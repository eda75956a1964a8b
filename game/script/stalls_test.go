package script

import (
	"runtime"
	"strings"
	"sync"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/loop"
)

func TestLoopIsLoggedWithItsLine(t *testing.T) {
	takesSeconds(t)
	t.Parallel()
	def := start(t, `import { spin } from './board';
		const Tock = o.struct('Tock', {});
		export default o.rules(o.struct('Match', { n: o.float.show('all') }), { def: { name: 'loops', version: 1 },
			handlers: [o.timer(Tock, () => {})],
			commands: {
				computes: o.command(o.nothing, (m) => spin(() => m.n++)),
				asks: o.command(o.nothing, (m, t) => spin(() => t.cancel(t.after(1, Tock, {})))),
			} });`,
		"board.ts", "export function spin(f: () => unknown) {\n  for (;;) f();\n}").Game()
	for _, command := range []string{"computes", "asks"} {
		x := newTable(t, def)
		x.send(command)
		x.step()
		x.expect(command+" does not return", "board.ts:2")
	}
}

func TestThrownValueIsLoggedWithItsContent(t *testing.T) {
	t.Parallel()
	def := start(t, `const throws = (make: () => unknown) => o.command(o.nothing, () => { throw make(); });
		const Match = o.struct('Match', { n: o.int32.show('all') });
		export default o.rules(Match, { def: { name: 'throws', version: 1 }, commands: {
			plain: throws(() => ({ code: 7n, reason: 'no tiles' })),
			bare: throws(() => Object.assign(Object.create(null), { all: new Map([[1, new Error('no tiles')]]) })),
			cycle: throws(() => { const a = { reason: 'no tiles', self: {} }; return a.self = a; }),
			cause: throws(() => new Error('cannot draw', { cause: { reason: 'no tiles' } })),
			custom: throws(() => ({ toString: () => 'no tiles' })),
			large: throws(() => ({ reason: 'no tiles', text: 'x'.repeat(1e5), list: new Array(1e5).fill({}) })),
		} });`).Game()
	for command := range strings.FieldsSeq("plain bare cycle cause custom large") {
		x := newTable(t, def)
		x.send(command)
		x.step()
		x.expect("no tiles", "!object Object", "!"+strings.Repeat("x", 2000))
	}
}

func TestPublicationOnWhichAHandlerLoopsRunsInFewMatches(t *testing.T) {
	takesSeconds(t)
	t.Parallel()
	p := start(t, `const Chat = o.topic('chat', o.string);
		export default o.rules(o.struct('Match', { n: o.float.show('all') }), { def: { name: 'chat', version: 1 },
			topics: () => [Chat.of('')],
			handlers: [o.published(Chat, (m, t, _, s) => { while (s === 'loop') m.n++; t.log('heard ' + s); })],
		});`)
	var lines []*loop.Delivery
	for _, text := range []string{`"loop"`, `"next"`} {
		d, err := loop.NewDelivery(game.Publication{TopicKey: game.TopicKey{Topic: "chat"}, Data: []byte(text)})
		check(t, err)
		lines = append(lines, d)
	}
	var rooms []*table
	for range 12 {
		rooms = append(rooms, newTable(t, p.Game()))
	}
	var ticks sync.WaitGroup
	for _, x := range rooms {
		for _, d := range lines {
			check(t, x.Deliver(d))
		}
		ticks.Go(func() { x.Step() })
	}
	ticks.Wait()
	for _, x := range rooms {
		x.expect("heard next")
	}
	// The engines that run it together may all reach their limit.
	if n := int(p.engines.Stats.Runaways.Load()); n == 0 || n > 2*max(2, runtime.GOMAXPROCS(0)) {
		t.Errorf("the loop has been stopped %d times", n)
	}
}
