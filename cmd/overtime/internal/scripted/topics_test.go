package scripted

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestTheNodePublishesInTheOrderOfItsCalls(t *testing.T) {
	if testing.Short() {
		t.Skip("takes seconds: make test-long")
	}
	source, built := copyTavern(t, `import { node, server } from 'overtime/server';
		import { Chat, heard } from './game.ts';
		export default server({ async handler(request) {
			const [, what, match] = new URL(request.url).pathname.split('/');
			const say = (n, key = 'all', text = '') => node.publish(Chat.of(key), { n, text });
			if (what === 'create') return new Response(await node.create());
			if (what === 'heard') return Response.json(await node.invoke(match, heard, {}));
			if (what === 'count') await Promise.all(Array.from({ length: 600 }, (_, i) => say(i + 1)));
			if (what === 'large') await say(0, 'other', 'x'.repeat(4090));
			if (what === 'flood') for (let i = 0; i < 100_000; i++) await say(0, 'other', 'x'.repeat(4000));
			return new Response('done');
		} });`), t.TempDir()
	succeed(t, os.WriteFile(filepath.Join(source, "game.ts"), []byte(`import * as o from 'overtime/game';
		export const Chat = o.topic('chat', o.struct('Line', { n: o.int32, text: o.string }));
		const Heard = o.struct('Heard', { all: o.int32.show('all'), inOrder: o.int32 });
		export const heard = o.method('heard', o.nothing, Heard);
		export default o.rules(o.struct('Match', { heard: Heard.show('all') }), {
			def: { name: 'g', version: 1, unattended: true },
			topics: () => [Chat.of('all')],
			handlers: [
				o.published(Chat, (m, t, key, line) => { if (line.n === ++m.heard.all) m.heard.inOrder++; }),
				o.handle(heard, (m) => m.heard),
			],
		});`), 0o644))
	succeed(t, Compile(t.Context(), source, built))
	node := startTavern(t, built, t.TempDir())
	get := func(path string) reply { return fetch(t.Context(), "GET", node.URL()+path, "") }
	heard := "/heard/" + get("/create").text
	get(heard).want(t, 200, `"all":0`)
	get("/large").want(t, 400, "the maximum is 4096")
	get("/flood").want(t, 503, "too many publications on topic chat")
	get("/count").want(t, 200, "done")
	eventually(t, "the lines", func() bool { return strings.Contains(get(heard).text, `"all":600`) })
	get(heard).want(t, 200, `"inOrder":600`)
}
