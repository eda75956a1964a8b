package structs_test

import (
	"bytes"
	"errors"
	"maps"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/game/structs"
)

// Three versions of a farm. Each adds fields at every kind of place.

type (
	crop1 struct {
		Number uint32 `show:"id"`
		Size   int32
	}
	crop2 struct {
		Water  int32
		Number uint32 `show:"id"`
		Size   int32
	}
	cell1 struct{ Kind int8 }
	cell2 struct {
		Kind int8
		Wet  bool
	}
	dog2 struct{ Name string }
	dog3 struct {
		Name string
		Age  int32
	}

	farm1 struct {
		Gold   int32 `show:"all"`
		Crops  []crop1
		Barns  map[string]cell1
		Grid   [2]cell1
		Path   []cell1
		Well   *cell1
		Counts map[uint32]int
	}
	farm2 struct {
		Gold   int32 `show:"all"`
		Gems   int32 `round:"keep"`
		Crops  []crop2
		Barns  map[string]cell2
		Grid   [2]cell2
		Path   []cell2
		Well   *cell2
		Dog    dog2
		Counts map[uint32]int
	}
	farm3 struct {
		Gold   int32 `show:"all"`
		Gems   int32 `round:"keep"`
		Crops  []crop2
		Barns  map[string]cell2
		Grid   [2]cell2
		Path   []cell2
		Well   *cell2
		Dog    dog3
		Counts map[uint32]int
	}

	ripen struct{ Crop uint32 }
)

func farmDef(version uint32, loads ...uint32) game.Def {
	return game.Def{Name: "farm", Version: version, Loads: loads, Hz: 10, Seats: 2, SeatHold: 60, Exact: true}
}

func farmV1() game.Def {
	return structs.Rules[farm1]{
		Def:   farmDef(1),
		Start: func(m *farm1, _ game.Setup) error { m.Counts = map[uint32]int{}; return nil },
		Step: func(m *farm1, t *structs.Tick) {
			if m.Gold < 0 {
				t.End(nil)
			}
		},
	}.Game()
}

func farmV2() game.Def {
	return structs.Rules[farm2]{
		Def:   farmDef(2, 1),
		Start: func(m *farm2, _ game.Setup) error { m.Gems, m.Counts = 5, map[uint32]int{}; return nil },
		Handlers: []structs.Handler[farm2]{
			structs.Timer(func(m *farm2, _ *structs.Tick, e ripen) { m.Gold += int32(e.Crop) }),
			structs.Migration(2, func(m *farm2, t *structs.Tick, _ game.Migration) {
				m.Counts[2]++
				for _, c := range m.Crops {
					t.After(10, ripen{c.Number})
				}
			}),
		},
	}.Game()
}

func farmV3() game.Def {
	count := func(version uint32) structs.Handler[farm3] {
		return structs.Migration(version, func(m *farm3, _ *structs.Tick, _ game.Migration) {
			m.Counts[version] += 1 + 10*m.Counts[version+1] // which shows a wrong order
		})
	}
	return structs.Rules[farm3]{
		Def:      farmDef(3, 1, 2),
		Start:    func(m *farm3, _ game.Setup) error { m.Counts = map[uint32]int{}; return nil },
		Handlers: []structs.Handler[farm3]{count(3), count(2)},
	}.Game()
}

// lasting is a world that goes from version to version.
type lasting struct {
	*loop.Core
	t *testing.T
}

func newLasting(t *testing.T, def game.Def) *lasting {
	t.Helper()
	c, err := loop.NewCore(def, journal.Header{
		Match: "m", Game: def.Name, Version: def.Version, Hz: 10, Every: 1, Seats: 2, SeatHold: 600, Pause: 1,
		Format: journal.Latest(), Outbox: true, Name: "home", World: true,
	})
	if err != nil {
		t.Fatal(err)
	}
	w := &lasting{c, t}
	w.run(1)
	return w
}

func (w *lasting) run(ticks int, events ...journal.Event) {
	w.t.Helper()
	for range ticks {
		if err := w.Apply(&journal.Record{Tick: w.Tick() + 1, Events: events}); err != nil {
			w.t.Fatal(err)
		}
		events = nil
	}
}

// deploy changes the version, and then loads the result once more, as a standby does.
func (w *lasting) deploy(def game.Def) {
	w.t.Helper()
	w.run(1) // which also drops the bytes of Save that the test has outdated
	def.Loads = append(slices.Clip(def.Loads), w.Header().Version)
	for range 2 {
		c, err := loop.Upgrade(def, w.Header(), w.Save())
		if err != nil {
			w.t.Fatal(err)
		}
		w.Core = c
	}
}

func stateOf[S any](w *lasting) (s *S) {
	w.Look(func(_ uint32, m game.Match) { s = structs.State[S](m) })
	return s
}

func TestLaterFieldsSurviveARollback(t *testing.T) {
	w, wet := newLasting(t, farmV2()), cell2{1, true}
	*stateOf[farm2](w) = farm2{
		Gold: 1, Gems: 0, Crops: []crop2{{7, 1, 1}, {8, 2, 2}, {9, 3, 3}}, Barns: map[string]cell2{"a": wet, "b": wet},
		Grid: [2]cell2{1: wet}, Path: []cell2{wet, wet}, Well: &wet, Dog: dog2{"Rex"},
	}
	w.deploy(farmV1())
	old := stateOf[farm1](w)
	old.Gold, old.Crops = 2, []crop1{{4, 4}, {3, 30}, {1, 1}}
	old.Grid[1].Kind, old.Path[0].Kind, old.Barns["c"] = 5, 5, cell1{5}
	delete(old.Barns, "a")
	w.deploy(farmV2())
	want := farm2{
		Gold: 2, Gems: 0, Crops: []crop2{{0, 4, 4}, {9, 3, 30}, {7, 1, 1}},
		Barns: map[string]cell2{"b": wet, "c": {Kind: 5}}, Grid: [2]cell2{1: {5, true}},
		Path: []cell2{{Kind: 5}, wet}, Well: &wet, Dog: dog2{"Rex"},
	}
	if got := *stateOf[farm2](w); !reflect.DeepEqual(got, want) {
		t.Errorf("got  %+v\nwant %+v", got, want)
	}
	if bytes.Count(w.Save(), []byte("Rex")) != 1 {
		t.Error("the state still has what was set aside")
	}
}

func TestLaterFieldsSurviveEveryWayBack(t *testing.T) {
	versions := []game.Def{1: farmV1(), 2: farmV2(), 3: farmV3()}
	for _, way := range [][]int{{2}, {1}, {2, 1}, {1, 2}, {2, 1, 2}, {1, 2, 1}, {2, 1, 2, 1, 2}} {
		w := newLasting(t, farmV3())
		want := farm3{Gems: 3, Crops: []crop2{{7, 1, 1}}, Dog: dog3{"Rex", 4}, Counts: map[uint32]int{}}
		*stateOf[farm3](w) = want
		for _, version := range append(way, 3) {
			w.deploy(versions[version])
		}
		if got := *stateOf[farm3](w); !reflect.DeepEqual(got, want) {
			t.Errorf("by way of %v: %+v", way, got)
		}
	}
}

// The earlier version does not know which field is the id.
func TestLaterVersionTagsAnID(t *testing.T) {
	type before struct {
		Gold  int32 `show:"all"`
		Items []struct{ Serial uint32 }
	}
	type item struct {
		Serial uint32 `show:"id"`
		Level  int32
	}
	type after struct {
		Gold  int32 `show:"all"`
		Items []item
	}
	later := structs.Rules[after]{Def: farmDef(2, 1)}.Game()
	w := newLasting(t, later)
	stateOf[after](w).Items = []item{{4, 7}}
	w.deploy(structs.Rules[before]{Def: farmDef(1)}.Game())
	w.deploy(later)
	if items := stateOf[after](w).Items; items[0].Level != 7 {
		t.Errorf("%+v", items)
	}
}

func TestLaterTimersRunDownInSleep(t *testing.T) {
	w := newLasting(t, farmV1())
	stateOf[farm1](w).Crops = []crop1{{Number: 7}}
	w.deploy(farmV2())
	w.deploy(farmV1())
	w.Sleep(1000)
	if w.run(1); w.IdleUntil() != w.Tick()+uint32(3600*w.Header().Hz) { // to see whether version 2 is back
		t.Errorf("the world still waits for tick %d", w.IdleUntil())
	}
	w.deploy(farmV2())
	if w.run(1); stateOf[farm2](w).Gold != 7 {
		t.Error("the timer has not fired")
	}
}

// shopFarm makes a purchase in its first tick, and refunds it if that is refused.
func shopFarm() game.Def {
	shop := structs.Service[int32, bool]{Name: "shop"}
	return structs.Rules[farm1]{
		Def: farmDef(2, 1),
		Step: func(m *farm1, t *structs.Tick) {
			if t.N == 1 {
				m.Gold = 3
				shop.Call(t, 7)
			}
		},
		Handlers: []structs.Handler[farm1]{
			structs.Answer(shop, func(m *farm1, _ *structs.Tick, price int32, _ bool, err error) error {
				if errors.Is(err, game.ErrCallRefused) {
					m.Gold += price
				}
				return nil
			}),
		},
	}.Game()
}

// refusedPurchase returns a farm that has gone back to a version without the shop while its purchase was under way.
func refusedPurchase(t *testing.T) *lasting {
	w := newLasting(t, shopFarm())
	w.deploy(farmV1())
	const refused = 3
	w.run(2, journal.Event{Kind: journal.EventAnswer, Number: 1, Data: []byte{refused, '?'}})
	return w
}

func TestAnswersWaitForTheLaterVersion(t *testing.T) {
	w, later := refusedPurchase(t), shopFarm()
	for _, def := range []game.Def{later, farmV1(), later} {
		w.deploy(def)
	}
	if w.run(1); stateOf[farm1](w).Gold != 10 || len(w.Calls()) > 0 {
		t.Errorf("the gold is %d", stateOf[farm1](w).Gold)
	}
}

func TestWaitingAnswersOutlastARound(t *testing.T) {
	w := refusedPurchase(t)
	stateOf[farm1](w).Gold = -1
	w.run(10)
	w.deploy(shopFarm())
	if w.run(1); w.Round() != 2 || stateOf[farm1](w).Gold != 7 {
		t.Errorf("the gold is %d in round %d", stateOf[farm1](w).Gold, w.Round())
	}
}

func TestMigrationsRunOnce(t *testing.T) {
	versions := []game.Def{1: farmV1(), 2: farmV2(), 3: farmV3()}
	for _, way := range [][]int{
		{1, 3}, {1, 2, 3}, {1, 2, 1, 2, 3}, {1, 3, 1, 2, 3}, {1, 2, 1, 3}, {2, 1, 3}, {3, 1, 3},
	} {
		w, want := newLasting(t, versions[way[0]]), map[uint32]int{}
		for _, version := range way[1:] {
			w.deploy(versions[version])
		}
		for version := way[0] + 1; version <= 3; version++ {
			want[uint32(version)] = 1
		}
		if got := stateOf[farm3](w).Counts; !maps.Equal(got, want) {
			t.Errorf("by way of %v: %v", way, got)
		}
	}
}

// A migration's timer waits through a rollback to a version without timers, and lasts 10 s at any tick rate.
func TestTimersSurviveRollbacksAndTickRates(t *testing.T) {
	w, fast := newLasting(t, farmV1()), farmV1()
	stateOf[farm1](w).Crops = []crop1{{Number: 7}}
	w.deploy(farmV2())
	w.run(19) // with the tick of deploy, 2 s
	fast.Hz, fast.Seats = 40, 1
	w.deploy(fast)
	if h := w.Header(); h.Hz != 40 || h.Seats != 1 || h.SeatHold != 60*40 || h.Pause != 4 {
		t.Errorf("the header is %+v", h)
	}
	w.run(119) // 3 s
	w.deploy(farmV2())
	for _, want := range []int32{0, 7} {
		if w.run(49); stateOf[farm2](w).Gold != want {
			t.Fatalf("tick %d: the gold is not %d", w.Tick(), want)
		}
	}
}

func TestHeldSeatsKeepTheirTime(t *testing.T) {
	w, fast := newLasting(t, farmV1()), farmV2()
	w.run(1000)
	w.run(1, journal.Event{Kind: game.EventJoin, Player: 1}, journal.Event{Kind: game.EventJoin, Player: 2})
	w.run(200, journal.Event{Kind: game.EventDrop, Player: 1})
	fast.Hz, fast.Seats, fast.SeatHold = 20, 1, 30
	w.deploy(fast)
	for _, want := range []int{2, 1} {
		if w.run(199); len(w.Players()) != want {
			t.Fatalf("tick %d: the players are %v", w.Tick(), w.Players())
		}
	}
}

// Only kept fields outlast a round that the earlier version has ended.
func TestRoundsDuringARollback(t *testing.T) {
	w := newLasting(t, farmV2())
	m := stateOf[farm2](w)
	m.Gems, m.Dog.Name = 9, "Rex"
	w.deploy(farmV1())
	stateOf[farm1](w).Gold = -1
	w.run(10)
	w.deploy(farmV2())
	if m = stateOf[farm2](w); w.Round() != 2 || m.Gems != 9 || m.Dog.Name != "" {
		t.Errorf("round %d: %+v", w.Round(), m)
	}
}

// Nodes of v0.4.0 must compute the same hashes for such a game.
func TestStateWithoutMigrationsHasNoTrace(t *testing.T) {
	w, next := newLasting(t, farmV1()), farmV1()
	next.Version, next.Loads = 2, []uint32{1}
	for _, def := range []game.Def{next, farmV1(), next} {
		w.deploy(def)
		if traced := bytes.Contains(w.Save(), []byte("$release")); traced != (def.Version == 1) {
			t.Errorf("version %d: %q", def.Version, w.Save())
		}
	}
}

func TestMigrationMistakes(t *testing.T) {
	with := func(version uint32, f func(*structs.Tick)) game.Def {
		return structs.Rules[farm1]{Def: farmDef(2, 1), Handlers: []structs.Handler[farm1]{
			structs.Migration(version, func(_ *farm1, t *structs.Tick, _ game.Migration) { f(t) }),
		}}.Game()
	}
	if err := with(3, nil).Err; err == nil || !strings.Contains(err.Error(), "raise Def.Version") {
		t.Errorf("a migration to a later version: %v", err)
	}
	w := newLasting(t, farmV1())
	w.run(1, journal.Event{Kind: game.EventJoin, Player: 1})
	for name, f := range map[string]func(*structs.Tick){
		"End":    func(t *structs.Tick) { t.End(nil) },
		"Finish": func(t *structs.Tick) { t.Finish(nil) },
		"Kick":   func(t *structs.Tick) { t.Kick(1, "") },
	} {
		if _, err := loop.Upgrade(with(2, f), w.Header(), w.Save()); err == nil {
			t.Errorf("a migration may call %s", name)
		}
	}
}

func TestOldestRollback(t *testing.T) {
	def := farmV3()
	for minimum, want := range []uint32{1, 1, 2, 0} {
		if def.MinRollback = uint32(minimum); def.OldestRollback() != want {
			t.Errorf("with MinRollback %d it is %d", minimum, def.OldestRollback())
		}
	}
	if def.MinRollback, def.Reversible = 0, false; def.OldestRollback() != 0 {
		t.Error("a game on rows is reversible by default")
	}
}
