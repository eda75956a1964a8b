package script

import (
	"bytes"
	"slices"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/loop"
)

// In quarry, the handler of the settings and start set a field of each kind, and the steps change or empty them.
const quarry = `
const Tool = o.union('Tool', {}, { pick: { wear: o.int32 }, cart: { loads: o.list(o.int32) }, hand: {} });
const Rock = o.struct('Rock', { size: o.int32.show('all') });
const Match = o.struct('Match', { n: o.int32.show('all'), depth: o.int32, name: o.string, mood: o.oneOf('a', 'b'),
  tool: Tool, lucky: o.optional(Rock), heap: o.list(Rock), pair: o.array(Rock, 2), veins: o.map(o.string, Rock),
  floor: o.collection(o.int32, Rock), MORE });
export default o.rules(Match, {
  def: { name: 'quarry', VERSION },
  settings: o.settings(o.struct('Settings', { depth: o.int32 }), { depth: 5 }, (m, s) => { m.depth = s.depth; }),
  start(m, setup) {
    const rock = () => ({ size: 1 + Math.floor(setup.rand.range(0, 99)) });
    Object.assign(m, { name: 'new', mood: 'b', tool: { kind: 'cart', loads: [1] }, lucky: rock(), heap: [rock()] });
    m.pair = [rock(), rock()];
    m.veins.set('gold', rock());
    for (let i = 0; i < 100; i++) m.floor.set(i, rock());
    START
  },
  loaded(m) { m.name = m.name.toLowerCase(); },
  step(m, t) {
    m.n += Math.floor(t.rand.range(1, 9));
    if (t.n === 2) m.tool = { kind: 'pick', wear: m.n };
    if (t.n === 3) m.floor.delete(7);
    if (t.n !== 4) return;
    Object.assign(m, { depth: 0, name: '', mood: 'a', tool: { kind: 'hand' }, lucky: null, heap: [] });
    m.pair = [Rock(), Rock()];
    m.veins.clear();
    for (const key of [...m.floor.keys()]) m.floor.delete(key);
  },
});`

// newQuarry also returns how often Def.New has run.
func newQuarry(t *testing.T, version, more, inStart string) (def game.Def, starts *int) {
	def = start(t, strings.NewReplacer("VERSION", version, "MORE", more, "START", inStart).Replace(quarry)).Game()
	create, starts := def.New, new(int)
	def.Unattended = true
	def.New = func(s game.Setup) (game.Match, error) { *starts++; return create(s) }
	return def, starts
}

func quarryHeader(f journal.Format) journal.Header {
	return journal.Header{Match: "m", Epoch: 1, Game: "quarry", Version: 1, Seed: 7, Hz: 30, Every: 1, Seats: 4,
		Settings: []byte(`{"depth":9}`), Format: f}
}

func TestARunningMatchIsAdoptedWithoutItsStart(t *testing.T) {
	t.Parallel()
	def, starts := newQuarry(t, "version: 1", "", "")
	for f := journal.Format1; f <= journal.Latest(); f++ {
		owner, err := loop.NewCore(def, quarryHeader(f))
		check(t, err)
		var adopted, started []*loop.Core // from before each tick
		for tick := uint32(1); tick <= 7; tick++ {
			*starts = 0
			a, err := loop.Adopt(def, owner.Header(), bytes.Clone(owner.Save()))
			check(t, err)
			if *starts != 0 {
				t.Fatalf("format %d: start has run before tick %d", f, tick)
			}
			s, err := loop.Upgrade(def, owner.Header(), bytes.Clone(owner.Save()))
			check(t, err)
			if *starts != 1 || !bytes.Equal(a.Save(), s.Save()) {
				t.Fatalf("format %d: the state before tick %d differs from one after %d starts", f, tick, *starts)
			}
			adopted, started = append(adopted, a), append(started, s)
			for _, c := range slices.Concat(adopted, started, []*loop.Core{owner}) {
				check(t, c.Apply(&journal.Record{Tick: tick}))
			}
			for i, a := range adopted {
				raised := a.Header().Format != f // for the collection
				if a.Hash() != started[i].Hash() || !raised && a.Hash() != owner.Hash() {
					t.Fatalf("format %d: the copy from before tick %d differs after tick %d", f, i+1, tick)
				}
			}
		}
	}
}

func TestStartRunsForOtherFieldsOtherVersionsAndStoredStates(t *testing.T) {
	if testing.Short() {
		t.Skip("builds three games")
	}
	t.Parallel()
	def, _ := newQuarry(t, "version: 1", "", "")
	owner, err := loop.NewCore(def, quarryHeader(journal.Latest()))
	check(t, err)
	check(t, owner.Apply(&journal.Record{Tick: 1}))
	head, state := owner.Header(), owner.Save()

	wider, _ := newQuarry(t, "version: 1", "motto: o.string", "m.motto = 'from start';")
	c, err := loop.Adopt(wider, head, state)
	check(t, err)
	if !bytes.Contains(c.Save(), []byte("from start")) {
		t.Error("a new field of the same version lacks the value from start")
	}

	next, _ := newQuarry(t, "version: 2, loads: [1]", "", "return o.refuse('flooded');")
	if _, err := loop.Adopt(next, head, state); err == nil || !strings.Contains(err.Error(), "flooded") {
		t.Errorf("the next version takes the match over with the error %v", err)
	}
	next.Version, next.Loads = 1, nil
	if _, err := loop.Upgrade(next, head, state); err == nil || !strings.Contains(err.Error(), "flooded") {
		t.Errorf("other code of the same version loads the stored match with the error %v", err)
	}
}
