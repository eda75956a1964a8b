package script

import (
	"strings"
	"testing"
)

func TestASubclassAddsFields(t *testing.T) {
	t.Parallel()
	def := start(t, `
		class Entity extends o.struct('Entity', { id: o.uint32.show('id'), hp: o.int32.show('all') }) {
			static speed = 2;
			constructor(fields) { super({ hp: 10, ...fields }); }
			get alive() { return this.hp > 0; }
			describe() { return 'hp ' + this.hp; }
		}
		class Monster extends Entity.extend('Monster', { rage: o.int32 }) {
			describe() { return super.describe() + ', rage ' + this.rage; }
		}
		class Boss extends Monster.extend('Boss', { title: o.string.show('all') }) {
			constructor(title) { super({ id: 1, rage: 5, title }); }
			describe() { return this.title + ': ' + super.describe(); }
		}
		const Coin = Entity.extend('Coin', { worth: o.int32 });
		const Place = o.struct('Point', { x: o.int32 }).extend('Place', { y: o.int32 });
		const Match = o.struct('Match', { bosses: o.list(Boss).show('all'), coin: Coin, place: Place,
			kept: o.collection(o.uint8, Boss), monster: Monster });
		const act = (f) => o.request(o.nothing, o.string, (m) => {
			f(m);
			const [b] = m.bosses;
			return [b.describe(), b.alive, b instanceof Entity, b instanceof Monster, m.coin instanceof Monster,
				m.coin.describe(), m.coin.worth, Object.values(m.place), m.kept.get(1).describe(), Boss.speed].join('|');
		});
		export default o.rules(Match, { def: { name: 'g', version: 1 }, commands: {
			make: act((m) => {
				m.bosses.push(new Boss('king'));
				m.kept.set(1, new Boss('queen'));
				m.coin = new Coin({ hp: 1, worth: 3 });
				m.place = Place({ y: 4 });
			}),
			look: act(() => {}),
			slice: o.command(o.nothing, (m) => { m.monster = new Boss('jack'); }),
		} });`).Game()
	const want = "king: hp 10, rage 5|true|true|true|false|hp 1|3|0,4|queen: hp 10, rage 5|2"
	sim := newSim(t, def, 1)
	expect(t, sim, "make", "{}", want)
	migrate(t, sim, def)
	expect(t, sim, "look", "{}", want)
	expect(t, sim, "slice", "{}", "an instance of Boss would come back as a plain Monster")
	const client = "export interface Boss {\n  readonly id: number;\n  readonly hp: number;\n  readonly title: string;\n}"
	if types := string(def.TypeScript()); !strings.Contains(types, client) {
		t.Errorf("no %s in\n%s", client, types)
	}
}
