package loop

import (
	"fmt"
	"slices"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
)

// dealer notes the generator's state at the start of each tick, and shuffles.
type dealer struct {
	states []game.Rand
	deck   []int
	step   func(*game.Tick) // instead of the shuffle
}

func (d *dealer) Step(t *game.Tick) {
	d.states, d.deck = append(d.states, *t.Rand), []int{0, 1, 2}
	if d.step != nil {
		d.step(t)
		return
	}
	t.Shuffle(len(d.deck), func(i, j int) { d.deck[i], d.deck[j] = d.deck[j], d.deck[i] })
}

func (d *dealer) Rows(*game.Rows)      {}
func (d *dealer) Save(b []byte) []byte { return fmt.Append(b, d.deck) }
func (d *dealer) Load([]byte) error    { return nil }

func newDealer(t *testing.T, key journal.Key) (*Core, *dealer) {
	return newDealerIn(t, journal.Latest(), key)
}

func newDealerIn(t *testing.T, format journal.Format, key journal.Key) (*Core, *dealer) {
	d, def := new(dealer), counterDef(nil)
	def.New, def.Unattended = func(game.Setup) (game.Match, error) { return d, nil }, true
	c, err := NewCore(def, journal.Header{Game: def.Name, Version: def.Version, Hz: 30, Every: 1, Seats: 4, Seed: 7,
		Format: format, Key: key})
	ok(t, err)
	return c, d
}

func deal(t *testing.T, c *Core) { ok(t, c.Apply(&journal.Record{Tick: c.tick + 1})) }

func TestMatchWithoutAKeyKeepsItsNumbers(t *testing.T) {
	c, d := newDealer(t, journal.Key{})
	deal(t, c)
	deal(t, c)
	want := game.NewRand(7)
	first := *want
	for range d.deck {
		want.Uint64()
	}
	if !slices.Equal(d.states, []game.Rand{first, *want}) {
		t.Errorf("states %v", d.states)
	}
}

func TestKeyedNumbersOfFormat8FollowFromTheKeyAlone(t *testing.T) {
	c, d := newDealerIn(t, journal.Format8, journal.Key{1})
	deal(t, c)
	continued := d.states[0]
	for range d.deck {
		continued.Uint64()
	}
	if d.states[0] == *game.NewRand(7) || c.rand == continued {
		t.Error("a shuffle follows from the seed, or from the state at the start of its tick")
	}
	standby, copied := newDealerIn(t, journal.Format8, journal.Key{1})
	ok(t, standby.Load(c.Save()))
	standby.rand = game.Rand{}
	deal(t, c)
	deal(t, standby)
	if c.Hash() != standby.Hash() || d.states[1] != copied.states[0] {
		t.Error("a tick's numbers depend on those of the tick before")
	}
	other, o := newDealerIn(t, journal.Format8, journal.Key{31: 1})
	if deal(t, other); o.states[0] == d.states[0] || other.roundSeed(2) == c.roundSeed(2) {
		t.Error("two keys give the same numbers")
	}
}

func TestGeneratorKeepsItsStateForARound(t *testing.T) {
	starts := map[game.Rand]bool{*game.NewRand(7): true}
	for _, key := range []journal.Key{{1}, {2}} {
		c, d := newDealerIn(t, journal.Latest(), key)
		d.step = func(t *game.Tick) { t.Rand.Uint64() }
		for round := uint32(1); round <= 2; round++ {
			d.states = nil
			ok(t, c.begin(round, nil))
			deal(t, c)
			deal(t, c)
			want := d.states[0]
			if starts[want] || want == *game.NewRand(c.roundSeed(round)) {
				t.Errorf("round %d begins with a state that is known", round)
			}
			starts[want] = true
			want.Uint64()
			if d.states[1] != want {
				t.Errorf("round %d: the second tick does not continue the first", round)
			}
		}
	}
}

func TestAssignedStateLastsUntilAReseed(t *testing.T) {
	daily := *game.NewRand(20260101)
	for name, c := range map[string]struct {
		format journal.Format
		then   func(*game.Tick)
		kept   bool
	}{
		"nothing":  {journal.Latest(), func(*game.Tick) {}, true},
		"format 8": {journal.Format8, func(*game.Tick) {}, false},
		"Reseed":   {journal.Latest(), func(t *game.Tick) { t.Host.(game.Reseeder).Reseed() }, false},
		"Shuffle":  {journal.Latest(), func(t *game.Tick) { t.Shuffle(2, func(int, int) {}) }, false},
	} {
		var next []game.Rand
		for _, key := range []journal.Key{{1}, {2}} {
			owner, d := newDealerIn(t, c.format, key)
			d.step = func(t *game.Tick) {
				*t.Rand = daily
				c.then(t)
			}
			deal(t, owner)
			standby, copied := newDealerIn(t, c.format, key)
			ok(t, standby.Load(owner.Save()))
			deal(t, standby)
			next = append(next, copied.states[0])
		}
		if (next[0] == daily) != c.kept || (next[0] == next[1]) != c.kept {
			t.Errorf("%s: two matches go on with %v", name, next)
		}
	}
}

func TestRestoredWorldDrawsOtherNumbers(t *testing.T) {
	for _, key := range []journal.Key{{1}, {}} {
		drawn := map[uint64]bool{}
		for _, next := range []journal.Key{{}, {2}, {3}} {
			c, _ := newDealer(t, key)
			c.head.World = true
			head := c.Header()
			if next != (journal.Key{}) {
				head.Key = next
				_, err := c.Replace(head, nil)
				ok(t, err)
			}
			drawn[c.rand.Uint64()] = true
		}
		if len(drawn) != 3 {
			t.Errorf("with the key %x, three lives of a world draw %v", key[0], drawn)
		}
	}
}

func TestRevivedWorldDrawsOtherNumbers(t *testing.T) {
	for name, c := range map[string]struct {
		format   journal.Format
		key      journal.Key
		restored bool
		want     int
	}{
		"revived":  {journal.Latest(), journal.Key{1}, true, 3},
		"failover": {journal.Latest(), journal.Key{1}, false, 1},
		"seeded":   {journal.Latest(), journal.Key{}, true, 1},
		"earlier":  {journal.Format11, journal.Key{1}, true, 1},
	} {
		plain, shuffled := map[uint64]bool{}, map[game.Rand]bool{}
		for life := range byte(3) {
			core, _ := newDealerIn(t, c.format, c.key)
			core.head.World = true
			core.head.Match, core.head.Name = "w", "town"
			deal(t, core)
			cfg := Config{ID: "w", Epoch: 2, Game: core.def, Restored: c.restored, Key: journal.Key{2, life}}
			_, err := continued(cfg, core, noSink{})
			ok(t, err)
			plain[core.rand.Uint64()] = true
			deal(t, core)
			shuffled[core.rand] = true
		}
		if len(plain) != c.want || len(shuffled) != c.want {
			t.Errorf("%s: three lives have %d numbers and %d shuffles, want %d", name, len(plain), len(shuffled), c.want)
		}
	}
}

func TestImportedWorldGetsANewKey(t *testing.T) {
	for _, format := range []journal.Format{journal.Format7, journal.Latest()} {
		c, _ := newDealer(t, journal.Key{1})
		c.head.World = true
		carryScore(c)
		seed, head := c.roundSeed(2), c.Header()
		head.Format, head.Key = format, journal.Key{}
		target, _ := newDealer(t, journal.Key{})
		target.head = head
		head.Key = journal.Key{2}
		_, err := c.Replace(head, target.Save())
		ok(t, err)
		newest := format == journal.Latest()
		if c.hasKey() != newest || c.head.Key == (journal.Key{1}) || carriesScores(c) != newest {
			t.Errorf("format %d has the key %x, and carries %v", format, c.head.Key, carriesScores(c))
		}
		if c.roundSeed(2) != seed {
			t.Errorf("format %d: the seed of a round has changed", format)
		}
	}
}

func TestShuffleIsUniform(t *testing.T) {
	c, d := newDealer(t, journal.Key{1})
	counts := map[string]int{}
	for range 6000 {
		deal(t, c)
		counts[fmt.Sprint(d.deck)]++
	}
	for order, n := range counts {
		if len(counts) != 6 || n < 900 || n > 1100 {
			t.Errorf("%s comes %d times in 6000, among %d orders", order, n, len(counts))
		}
	}
}
