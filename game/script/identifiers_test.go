package script

import (
	"strings"
	"testing"
)

func TestNamesOfOtherFrameworks(t *testing.T) {
	t.Parallel()
	game := func(version, field, name string) *Program {
		return start(t, `const Item = o.struct('Item', { `+field+` }), Later = o.struct('give-later', { `+field+` });
		const Given = o.struct('item-given', { _id: o.string });
		export default o.rules(o.struct('Match', { items: o.list(Item).show('all') }), {
			def: { name: 'g', version: `+version+` }, messages: [Given],
			commands: {
				'give-item': o.command(Item, (m, t, _, item) => { m.items.push(item); t.after(0.2, Later, item); }),
				7: o.request(o.nothing, o.string, (m) => m.items.map((item) => item.`+name+`).join()) },
			handlers: [o.timer(Later, (m, _, item) => void m.items.push(item)),
				o.handle(o.method('count-items', o.nothing, o.int32), (m) => m.items.length)] });`)
	}
	def := game("1", "_id: o.string.show('all')", "_id").Game()
	sim := newSim(t, def, 1)
	call(sim, "give-item", `{"_id":"axe"}`)
	migrate(t, sim, game("2, loads: [1]", "key: o.string.show('all').savedAs('_id')", "key").Game())
	sim.Run(10)
	expect(t, sim, "7", "{}", `"axe,axe"`)
	if count, err := sim.Invoke("count-items", []byte("{}")); string(count) != "2" {
		t.Errorf("got %s, %v", count, err)
	}
	types := string(def.TypeScript())
	for _, want := range []string{`"give-item": { argument`, `"7": {`, `"item-given": ItemGiven;`, "readonly _id: "} {
		if !strings.Contains(types, want) {
			t.Errorf("%s is missing in:\n%s", want, types)
		}
	}
}

func TestMistakesInNames(t *testing.T) {
	const game = `const none = o.command(o.nothing, () => {}), named = (name) => o.struct(name, { n: o.int32 });
		export default o.rules(o.struct('Match', { id: o.int32.show('all'), FIELD }), {
			def: { name: 'g', version: 1 }, RULES });`
	for _, c := range []struct{ field, rules, want string }{
		{"_id: o.int32", "", "Match._id would have the same name as id in C# and GDScript; rename one"},
		{"_a: o.int32, a_: o.int32", "", "Match.a_ would have the same name as _a"},
		{"_1: o.int32", "", `the field "_1": after any underscores, a name begins with a letter`},
		{"['__proto__']: o.int32", "", `the field "__proto__"`},
		{"", "commands: { 'go-on': none, go_on: none }", `"go_on": it would have the same name as go-on in C#`},
		{"", "commands: { 'go.on': none }", "has only letters, digits and _ - :"},
		{"", "commands: { 'go#on': none }", "has only letters, digits and _ - :"},
		{"", "messages: [named('GameOver'), named('game-over')]", "it would have the same name as gameOver"},
		{"", "messages: [named('game over')]", `struct "game over": a name begins with a letter`},
	} {
		t.Run(c.field+c.rules, func(t *testing.T) {
			t.Parallel()
			_, err := try(t, strings.NewReplacer("FIELD", c.field, "RULES", c.rules).Replace(game))
			if err == nil || !strings.Contains(err.Error(), c.want) {
				t.Errorf("got: %v", err)
			}
		})
	}
}
