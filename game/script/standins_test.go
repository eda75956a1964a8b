package script

import (
	"strings"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
)

// In tower, each version adds a subclass of the last one, with which players join. Version 2 also moves hp to the
// base, and gives the things in a bag a field.
const tower = `
const { uint32, int32 } = o, version = VERSION, since = (n, fields) => (version >= n ? fields : {});
class Entity extends o.struct('Entity', { id: uint32.show('id'), owner: uint32.show('owner'),
  ...since(2, { hp: int32 }) }) {}
class Rat extends Entity.extend('Rat', {}) {}
class Ghost extends Rat.extend('Ghost', {}) {}
class King extends Rat.extend('King', { crowns: int32 }) {}
const Save = o.struct('Save', { gold: int32, pets: o.list(o.anyOf(Rat, ...(version > 1 ? [King] : []))) });
const Thing = o.struct('Thing', { id: uint32, ...since(2, { runes: int32 }) });
class Hero extends Entity.extend('Hero', { save: Save, bag: o.list(Thing), ...(version === 1 && { hp: int32 }) }) {}
class Mage extends Hero.extend('Mage', { mana: int32 }) {}
class Lich extends Mage.extend('Lich', { souls: int32 }) {}
class Decoy extends Hero.extend('Decoy', {}) {}
const heroes = [Hero, Mage, Lich].slice(0, version);
const Any = o.anyOf(...heroes.map((c) => c.player()), Rat, ...(version > 1 ? [Decoy, Ghost, King] : []));
const all = (m) => [...m.entities.values()], heroOf = (m, n) => all(m).find((e) => e instanceof Hero && e.owner === n);
const add = (m, e) => (m.entities.push ? m.entities.push(e) : m.entities.set(e.id, e));
const text = (e) => [e.constructor.name, e.hp, e.save?.gold, e.mana, e.souls, e.bag?.[0]?.runes, e.crowns]
  .filter((x) => x).join(' ');
const act = (f) => o.request(o.nothing, o.string, (m) => {
  f(m, heroOf(m, 1));
  return [all(m), [...m.kennel.values()], heroOf(m, 1).save.pets].map((list) => list.map(text)).join('|');
});
export default o.rules(o.struct('Tower', { entities: CONTAINER.show('all'), kennel: o.collection(int32, Any) }), {
  def: { name: 'tower', version, loads: [1, 2].slice(0, version - 1), saves: true },
  join(m, _, { number }) {
    const hero = new heroes[version - 1]({ id: number, owner: number, hp: 5, bag: [Thing({ id: 1 })] });
    add(m, Object.assign(hero, since(2, { mana: 7 }), since(3, { souls: 9 })));
  },
  leave(m, _, number) {
    const hero = heroOf(m, number);
    m.entities.push ? m.entities.splice(m.entities.indexOf(hero), 1) : m.entities.delete(hero.id);
  },
  commands: {
    look: act(() => {}),
    fight: act((_, hero) => { hero.hp--; hero.save.gold++; if (hero instanceof Mage) hero.mana--; }),
    carve: act((_, hero) => (hero.bag[0].runes = 3)),
    summon: act((m) => {
      add(m, new Decoy({ id: 7, owner: 1 }));
      add(m, new Ghost({ id: 8 }));
      m.kennel.set(1, new King({ crowns: 2 }));
    }),
    adopt: act((m, hero) => hero.save.pets.push(m.kennel.get(1))),
    send: o.command(Any, () => {}),
  },
  handlers: [o.playerSave(Save), ...(version > 1 ? [o.sees(Ghost, () => false)] : [])],
});`

func towerOf(t *testing.T, version, container string) game.Def {
	return start(t, strings.NewReplacer("VERSION", version, "CONTAINER", container).Replace(tower)).Game()
}

func enterTower(t *testing.T, def game.Def, save []byte) *gametest.Sim {
	sim := newSim(t, def, 0)
	sim.Saves, sim.LaterSaves = map[uint32][]byte{1: save}, map[uint32]bool{}
	sim.Join(game.Player{ID: "ann"})
	return sim
}

func TestTheNearestClassStandsInAfterARollback(t *testing.T) {
	t.Parallel()
	for _, container := range []string{"o.map(uint32, Any)", "o.list(Any)"} {
		t.Run(container, func(t *testing.T) {
			t.Parallel()
			first, second := towerOf(t, "1", container), towerOf(t, "2", container)
			third := towerOf(t, "3", container)
			sim := enterTower(t, third, nil)
			bob := sim.Join(game.Player{ID: "bob"})
			expect(t, sim, "carve", "{}", `"Lich 5 7 9 3,Lich 5 7 9||"`)
			migrate(t, sim, second)
			expect(t, sim, "fight", "{}", `"Mage 4 1 6 3,Mage 5 7||"`)
			migrate(t, sim, first)
			expect(t, sim, "fight", "{}", `"Hero 3 2,Hero 5||"`)
			migrate(t, sim, first)
			sim.Leave(bob)
			expect(t, sim, "fight", "{}", `"Hero 2 3||"`)
			if save := string(sim.Saves[1]); !strings.Contains(save, `"gold":3`) {
				t.Errorf("the save is %s", save)
			}
			migrate(t, sim, third)
			expect(t, sim, "look", "{}", `"Lich 2 3 6 9 3||"`)
		})
	}
}

func TestAStandInMovesWithItsData(t *testing.T) {
	t.Parallel()
	first, second := towerOf(t, "1", "o.list(Any)"), towerOf(t, "2", "o.list(Any)")
	sim := enterTower(t, second, nil)
	expect(t, sim, "summon", "{}", `"Mage 5 7,Decoy,Ghost|King 2|"`)
	migrate(t, sim, first)
	expect(t, sim, "adopt", "{}", `"Hero 5,Entity,Entity|Rat|Rat"`) // neither a second hero, nor a secret that shows
	for _, member := range []string{"$variant", "$VARIANT"} {
		expect(t, sim, "send", `{"kind":"Rat","`+member+`":"King<Rat {}"}`, `there is no kind \"unknown\"`)
	}
	expect(t, enterTower(t, second, sim.Saves[1]), "look", "{}", `"Mage 5 7||King 2"`)
	migrate(t, sim, second)
	expect(t, sim, "look", "{}", `"Mage 5 7,Decoy,Ghost|King 2|King 2"`)
}
