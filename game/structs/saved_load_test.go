package structs_test

import (
	"bytes"
	"encoding/json"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
	"github.com/overtime-server/overtime/game/structs"
)

type pouch1 struct {
	Silver int
	Tokens int `json:",omitempty"`
	Seeds  map[string]int
	Home   *struct{ Beds int }
}

type pouch2 struct {
	Silver int `json:",omitempty"`
	Tokens int `json:",omitempty"`
	Seeds  map[string]int
	Home   *struct{ Beds, Doors int }
	Copper int
	Energy int
	Pets   map[string]int
}

func (p *pouch2) ConvertOldSave() {
	if p.Silver < 0 {
		panic("debts")
	}
	p.Copper, p.Silver = p.Copper+100*p.Silver, 0
}

const (
	oldPouch  = `{"Silver":5,"Seeds":{"rye":1},"Home":{"Beds":2}}`
	newPouch  = `{"Tokens":3,"Seeds":{"oat":9},"Home":{"Beds":1,"Doors":4},"Copper":10,"Energy":50,"Pets":{}}`
	wantPouch = `{"Seeds":{"rye":1},"Home":{"Beds":2,"Doors":4},"Copper":500,"Energy":50,"Pets":{}}`
)

// pouchRules gives new players a value.
func pouchRules[T any](version uint32, first string) structs.Rules[depotState[T]] {
	type S = depotState[T]
	return structs.Rules[S]{
		Def: game.Def{Name: "pouch", Version: version, Saves: true},
		Join: func(s *S, t *structs.Tick, p game.Player) {
			s.Held = map[uint32]*T{p.Number: new(T)}
			_ = json.Unmarshal([]byte(first), s.Held[p.Number])
			t.Emit("joined", p.Number)
		},
		Handlers: []structs.Handler[S]{structs.PlayerSave(func(s *S, n uint32) *T { return s.Held[n] })},
	}
}

func enterWith(t *testing.T, def game.Def, save string) *gametest.Sim {
	d := depot{T: t}
	d.open(def, []byte(save))
	return d.sim
}

func wantSave(t *testing.T, got []byte, want string) {
	t.Helper()
	if string(got) != want {
		t.Errorf("the save is %s, want %s", got, want)
	}
}

func TestASaveIsConvertedAlikeEverywhere(t *testing.T) {
	v1, v2 := pouchRules[pouch1](1, `{"Silver":1}`).Game(), pouchRules[pouch2](2, newPouch).Game()
	wantSave(t, enterWith(t, v2, oldPouch).Saves[1], wantPouch)

	for _, stored := range []bool{true, false} {
		online := enterWith(t, v1, oldPouch)
		if !stored {
			clear(online.Saves)
		}
		if err := migrateSim(online, v2); err != nil || len(online.Emitted) != 1 {
			t.Fatalf("%v, with the events %v", err, online.Emitted)
		}
		wantSave(t, online.Saves[1], wantPouch)
	}

	var p pouch2
	encode, err := structs.OpenSave([]game.Def{v2}, []byte(oldPouch), -1, &p)
	if err != nil || p.Copper != 500 || p.Energy != 50 {
		t.Fatalf("%+v, %v", p, err)
	}
	p.Energy = 0
	updated, _ := encode()
	wantSave(t, enterWith(t, v2, string(updated)).Saves[1], strings.Replace(wantPouch, ":50,", ":0,", 1))

	back := depot{T: t, writer: 2} // gives no first silver again
	back.open(v1, []byte(wantPouch))
	wantSave(t, enterWith(t, v2, string(back.sim.Saves[1])).Saves[1], wantPouch)
}

func TestDefaultsOfAGameThatStartsOnlyWithAName(t *testing.T) {
	r := pouchRules[pouch2](2, newPouch)
	r.Start = func(*depotState[pouch2], game.Setup) error { return game.ErrSettings }
	var p pouch2
	if _, err := structs.OpenSave([]game.Def{r.Game()}, []byte(oldPouch), -1, &p); err != nil || p.Energy != 50 {
		t.Errorf("%+v, %v", p, err)
	}
}

func TestJoinedSeesTheSave(t *testing.T) {
	r := pouchRules[pouch2](2, newPouch)
	r.Joined = func(s *depotState[pouch2], _ *structs.Tick, p game.Player) { s.Held[p.Number].Copper++ }
	wantSave(t, enterWith(t, r.Game(), oldPouch).Saves[1], strings.Replace(wantPouch, "500", "501", 1))
}

func TestAConversionThatPanicsLosesNothing(t *testing.T) {
	const debts = `{"Silver":-1,"Seeds":null,"Home":null}`
	v2 := pouchRules[pouch2](2, newPouch).Game()
	s := enterWith(t, v2, debts)
	wantSave(t, s.Saves[1], debts)
	if len(s.Players) > 0 {
		t.Error("the player has a seat")
	}
	defer func() {
		if recover() == nil {
			t.Error("the migration has succeeded")
		}
	}()
	_ = migrateSim(enterWith(t, pouchRules[pouch1](1, "{}").Game(), debts), v2)
}

type convertsACopy struct{ Gold int }

func (convertsACopy) ConvertOldSave() {}

func TestAConversionNeedsAPointer(t *testing.T) {
	if err := pouchRules[convertsACopy](1, "{}").Game().Err; err == nil || !strings.Contains(err.Error(), "(s *") {
		t.Error(err)
	}
}

type taggedPouch struct {
	Jewels int    `save:"Gems"`
	Cache  int    `save:"-"`
	Diary  string `json:",omitempty"`
}

// Clients and v0.5.0 read with package json, and a type that shares the value may lack the tags.
func TestSaveTagsDoNotChangeTheJSON(t *testing.T) {
	const want = `{"Jewels":5,"Cache":2}`
	def := pouchRules[taggedPouch](1, want).Game()
	grant, _ := structs.Marshal(taggedPouch{Jewels: 5, Cache: 2})
	for _, data := range [][]byte{
		grant, enterWith(t, def, "").Saves[1], enterWith(t, def, `{"Gems":5,"Cache":2}`).Saves[1],
	} {
		var compact bytes.Buffer
		_ = json.Compact(&compact, data)
		wantSave(t, compact.Bytes(), want)
		var shared struct{ Jewels int }
		if err := structs.Unmarshal(data, &shared); err != nil || shared.Jewels != 5 {
			t.Errorf("a type without tags reads %+v, %v", shared, err)
		}
	}
	wantSave(t, enterWith(t, def, want).Saves[1], want)

	full := `{"Jewels":5,"Cache":2,"Diary":"` + strings.Repeat("x", game.MaxDefaultSave-40) + `"}`
	wantSave(t, enterWith(t, pouchRules[taggedPouch](1, full).Game(), "").Saves[1], full)
}

func TestATagThatNamesAnotherFieldIsIgnored(t *testing.T) {
	type value struct {
		Jewels int `save:"Gems"`
		Gems   int
	}
	g := func(d *depot, v uint32) game.Def { return depotOf[value](d, v) }
	newDepot(t, "timer", g, 1, `{"Jewels":1,"Gems":2}`).want(`{"Jewels":1,"Gems":2}`)
}

// Another type may have left a field out, and a game may tell an old save or a new player by a zero.
func TestOnlyAnEarlierSaveGetsDefaults(t *testing.T) {
	type purse struct {
		Format, Gold int
		Bag          map[string]int
	}
	const first = `{"Format":2,"Gold":100,"Bag":{}}`
	for writer, want := range map[uint32]string{
		1: first, 2: `{"Format":0,"Gold":0,"Bag":null}`, 3: `{"Format":0,"Gold":0,"Bag":{}}`,
	} {
		d := depot{T: t, writer: writer}
		d.open(pouchRules[purse](2, first).Game(), []byte("{}"))
		wantSave(t, d.sim.Saves[1], want)
	}
}

func TestAShorterArrayLosesNothing(t *testing.T) {
	long := func(d *depot, v uint32) game.Def {
		type value struct{ A [2]int }
		return depotOf[value](d, v)
	}
	type value struct{ A [1]int }
	const full = `{"A":[1,2]}`
	for _, kind := range []string{"timer", "grant", "arrival", "answer"} {
		d := newDepot(t, kind, long, 1, full)
		d.deploy(depotOf[value], 2)
		d.want("")
		d.deploy(long, 3)
		d.want(full)
	}
	def := pouchRules[value](2, "{}").Game()
	wantSave(t, enterWith(t, def, full).Saves[1], full)
	wantSave(t, enterWith(t, def, `{"A":[1,0]}`).Saves[1], `{"A":[1]}`)
	if _, err := structs.OpenSave(nil, []byte(full), -1, new(value)); err == nil {
		t.Error("the save opens outside a match")
	}
}

func FuzzOpenSave(f *testing.F) {
	for _, seed := range []string{oldPouch, ` {"Home":null,"home":{}} `, "null", "[]", " ", `{"Energy":1.5}`} {
		f.Add([]byte(seed), 1)
	}
	games := []game.Def{pouchRules[pouch2](2, newPouch).Game()}
	f.Fuzz(func(t *testing.T, stored []byte, writer int) {
		if encode, err := structs.OpenSave(games, stored, writer%2, new(pouch2)); err == nil {
			if data, err := encode(); err != nil || structs.Unmarshal(data, new(pouch2)) != nil {
				t.Errorf("%q becomes %q: %v", stored, data, err)
			}
		}
	})
}
