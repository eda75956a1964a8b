package statetest

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"sync"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
)

const (
	players = 3
	side    = 1000 // of the map of near elements
	reach   = 300
)

// Common is a part of every state. A field whose name begins with Lin is linear, and the list Near is tagged so.
type Common struct {
	Version    uint32   `show:"all"` // the last tick that changed anything but the positions of the crowd
	Crowd      []walker `show:"all"`
	Bag, Chest []item   `show:"all"`
	Texts      []string `show:"all"`
	Tiles      []int32  `show:"all"`

	Eyes  [players + 1][2]int32 // from where each player looks
	Asked bool                  // a command wants an edit in this tick
}

type walker struct {
	ID         uint32 `show:"id"`
	LinX, LinY int32  `show:"linear"`
	Health     int8   `show:"all"`
}

type item struct {
	ID   uint32 `show:"id"`
	Name string `show:"all"`
}

// Stamp is every message, reply and result. Its version is the tick that made it.
type Stamp struct {
	Version uint32
	Padding string
}

func (c *Common) common() *Common { return c }

// subject is a game with the record of what its players should see.
type subject struct {
	def     game.Def
	twin    func(*twin) game.Def // another game on the same types
	decoded sync.Map             // by player: the state that def.Brain has decoded last

	mu       sync.Mutex // guards the following
	replays  bool       // a standby is stepping ticks that are recorded already
	versions map[uint32][]*version
	latest   *version
}

// version is a state as each player should see it. A failover can make a second one for the same tick.
type version struct {
	tick  uint32
	trees [players + 1]tree
	teams teams
	eyes  [players + 1][2]int32
}

func newSubject[S any](sc *scenario) *subject {
	s := &subject{twin: twinGame[S], versions: map[uint32][]*version{}}
	common := func(state *S) *Common { return any(state).(interface{ common() *Common }).common() }
	ask := func(state *S, t *structs.Tick, _ uint32, padding int) (Stamp, error) {
		common(state).Asked = true
		return Stamp{t.N, strings.Repeat("x", padding)}, nil
	}
	s.def = structs.Rules[S]{
		Def: game.Def{
			Name: "random", Version: 1, Exact: true, Hz: sc.hz, Every: sc.every, Pause: sc.pause,
			Near: game.Interest{Cell: 128, Reach: reach},
		},
		Step:     func(state *S, t *structs.Tick) { s.step(sc, reflect.ValueOf(state).Elem(), common(state), t) },
		Commands: []structs.Handler[S]{structs.Request("ask", ask)},
		Messages: []any{Stamp{}},
		Look: func(state *S, from func(player uint32, x, y float64)) {
			for player, eye := range common(state).Eyes {
				from(uint32(player), float64(eye[0]), float64(eye[1]))
			}
		},
		Bot: func(view *S, b *structs.Bot) { s.decoded.Store(b.Player, view) },
	}.Game()
	return s
}

func (s *subject) step(sc *scenario, state reflect.Value, c *Common, t *structs.Tick) {
	e, last := editor{t.Rand, t.NewID, t.SetTeam}, uint32(sc.seconds*sc.hz)
	active := t.N <= last
	for i := 0; i < len(c.Crowd) && active; i++ {
		c.Crowd[i].LinX += int32(t.Rand.Range(-20, 20))
		c.Crowd[i].LinY += int32(t.Rand.Range(-20, 20))
	}
	if sc.chatter && active && c.Version != 0 && t.N%uint32(sc.hz/10) == 0 {
		for _, p := range t.Players {
			t.Send(game.Own(p.Number), Stamp{c.Version, strings.Repeat("chatter ", 40)})
		}
	}
	switch {
	case c.Version == 0:
		e.start(sc, state, c)
	case c.Asked, t.N == last, active && t.Rand.Chance(sc.editsPerSecond, sc.hz):
		e.editCommon(sc, c)
		for range t.Rand.Range(1, 6) {
			e.edit(state)
		}
	default:
		return
	}
	c.Version, c.Asked = t.N, false
	s.record(state, c, t)
	audiences := [...]game.Channel{game.All, game.Team(1), game.Own(1), game.Own(2)}
	if t.Rand.Chance(1, 4) {
		t.Send(audiences[t.Rand.IntN(len(audiences))], Stamp{Version: t.N})
	}
	if sc.rounds && t.N < last && t.Rand.Chance(1, 8*sc.editsPerSecond) {
		t.End(Stamp{Version: t.N})
	}
}

func (s *subject) record(state reflect.Value, c *Common, t *structs.Tick) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.replays {
		return
	}
	v := &version{tick: t.N, eyes: c.Eyes}
	for _, p := range t.Players {
		v.teams[p.Number] = p.Team
	}
	for player := uint32(1); player <= players; player++ {
		v.trees[player] = viewer{player, v.teams}.tree(state)
	}
	s.versions[t.N], s.latest = append(s.versions[t.N], v), v
}

// editor changes a state at random, and deterministically.
type editor struct {
	Rand    *game.Rand
	NewID   func() uint32
	SetTeam func(player, team uint32)
}

func (e editor) start(sc *scenario, state reflect.Value, c *Common) {
	e.fill(state, "")
	for i, near := 0, state.FieldByName("Near"); i < sc.near && near.IsValid(); i++ {
		e.add(near)
	}
	for range sc.crowd {
		c.Crowd = append(c.Crowd, walker{ID: e.NewID()})
	}
	for range 20 {
		c.Bag = append(c.Bag, item{e.NewID(), e.text(8)})
	}
	for range sc.texts {
		c.Texts = append(c.Texts, e.text(100))
	}
	for range sc.tiles {
		c.Tiles = append(c.Tiles, int32(e.Rand.Uint64()))
	}
}

func (e editor) editCommon(sc *scenario, c *Common) {
	switch e.Rand.IntN(12) {
	case 0:
		c.Bag, c.Chest = c.Chest, c.Bag
	case 1:
		c.Texts = append(c.Texts, e.text(30))
	case 2:
		if !sc.fixedTeams { // a change of team takes a keyframe
			e.SetTeam(uint32(e.Rand.Range(1, players)), uint32(e.Rand.IntN(3)))
		}
	case 3, 4:
		c.Eyes[e.Rand.Range(1, players)] = [2]int32{int32(e.Rand.IntN(side)), int32(e.Rand.IntN(side))}
	case 5:
		for i := 0; i < len(c.Crowd); i += 3 {
			c.Crowd[i].Health = int8(e.Rand.Uint64())
		}
	}
}

func (e editor) text(length int) string {
	letters := []rune("abcdefghijklmnopqrstuvwxyz \"ü")
	text := make([]rune, length)
	for i := range text {
		text[i] = letters[e.Rand.IntN(len(letters))]
	}
	return string(text)
}

// fill gives a value random contents. name is that of its field.
func (e editor) fill(v reflect.Value, name string) {
	switch kind := v.Kind(); {
	case name == "Common":
	case name == "ID":
		e.unique(v)
	case name == "Owner":
		v.SetUint(uint64(e.Rand.IntN(players + 1)))
	case name == "X" || name == "Y":
		v.SetInt(int64(e.Rand.IntN(side)))
	case kind == reflect.Bool:
		v.SetBool(e.Rand.Chance(1, 2))
	case kind == reflect.Int64:
		v.SetInt(int64(e.Rand.Uint64()))
	case v.CanInt():
		v.SetInt(int64(e.Rand.Uint64()) >> e.Rand.Range(12, 63)) // exact as a number of JavaScript
	case v.CanUint():
		v.SetUint(e.Rand.Uint64() >> e.Rand.Range(32, 63))
	case v.CanFloat():
		v.SetFloat(float64(e.Rand.Range(-4000, 4000)) / 4)
	case kind == reflect.String:
		v.SetString(e.text(e.Rand.IntN(12)))
	case kind == reflect.Struct:
		for i := range v.NumField() {
			e.fill(v.Field(i), v.Type().Field(i).Name)
		}
	case kind == reflect.Array:
		for i := range v.Len() {
			e.fill(v.Index(i), "")
		}
	case kind == reflect.Pointer:
		if v.SetZero(); e.Rand.Chance(3, 4) {
			v.Set(e.make(v.Type().Elem()).Addr())
		}
	default:
		v.SetZero()
		most := 4
		if name == "Near" || v.Kind() == reflect.Slice && isScalar(v.Type().Elem()) {
			most = 50
		}
		for range e.Rand.IntN(most) {
			e.add(v)
		}
	}
}

// unique makes an id or a map key. Those of 64 bits are equal in their lower half.
func (e editor) unique(v reflect.Value) {
	switch id := e.NewID(); {
	case v.Kind() == reflect.String:
		v.SetString(fmt.Sprint("key-", id))
	case v.Kind() == reflect.Uint64:
		v.SetUint(1<<63 | uint64(id)<<32 | 7)
	case v.CanInt():
		v.SetInt(int64(id%200) - 100)
	default:
		v.SetUint(uint64(id))
	}
}

func (e editor) make(t reflect.Type) reflect.Value {
	v := reflect.New(t).Elem()
	e.fill(v, "")
	return v
}

// add adds an element to a slice or a map.
func (e editor) add(v reflect.Value) {
	element := e.make(v.Type().Elem())
	if v.Kind() == reflect.Slice {
		v.Set(reflect.Append(v, element))
		return
	}
	if v.IsNil() {
		v.Set(reflect.MakeMap(v.Type()))
	}
	key := reflect.New(v.Type().Key()).Elem()
	e.unique(key)
	v.SetMapIndex(key, element)
}

// edit makes one change somewhere in a value.
func (e editor) edit(v reflect.Value) {
	switch kind, choice := v.Kind(), e.Rand.IntN(8); {
	case kind == reflect.Struct:
		e.editStruct(v)
	case kind == reflect.Pointer && !v.IsNil() && choice > 1:
		e.edit(v.Elem())
	case kind == reflect.Array:
		e.edit(v.Index(e.Rand.IntN(v.Len())))
	case kind != reflect.Slice && kind != reflect.Map:
		e.fill(v, "")
	case v.Len() == 0 || choice < 2:
		e.add(v)
	case kind == reflect.Map:
		e.editMap(v, choice)
	default:
		e.editSlice(v, choice)
	}
}

func (e editor) editStruct(v reflect.Value) {
	i := e.Rand.IntN(v.NumField())
	switch field := v.Field(i); {
	case isScalar(field.Type()) || v.Type().Field(i).Name == "Common":
		e.fill(field, v.Type().Field(i).Name)
	case i > 0 && v.Field(i-1).Type() == field.Type() && e.Rand.Chance(1, 2):
		other := reflect.ValueOf(v.Field(i - 1).Interface())
		v.Field(i - 1).Set(field)
		field.Set(other)
	default:
		e.edit(field)
	}
}

func (e editor) editSlice(v reflect.Value, choice int) {
	i, j := e.Rand.IntN(v.Len()), e.Rand.IntN(v.Len())
	switch choice {
	case 2, 3:
		v.Set(reflect.AppendSlice(v.Slice(0, i), v.Slice(i+1, v.Len())))
	case 4:
		reflect.Swapper(v.Interface())(i, j)
	default:
		e.edit(v.Index(i))
	}
}

func (e editor) editMap(v reflect.Value, choice int) {
	keys := v.MapKeys()
	slices.SortFunc(keys, func(a, b reflect.Value) int { return cmp.Compare(fmt.Sprint(a), fmt.Sprint(b)) })
	key, other := keys[e.Rand.IntN(len(keys))], keys[e.Rand.IntN(len(keys))]
	element := reflect.New(v.Type().Elem()).Elem()
	element.Set(v.MapIndex(key))
	v.SetMapIndex(key, reflect.Value{})
	switch choice {
	case 2:
	case 3: // it takes the place of another one
		v.SetMapIndex(other, element)
	default:
		e.edit(element)
		v.SetMapIndex(key, element)
	}
}

func isScalar(t reflect.Type) bool { return t.Kind() < reflect.Array || t.Kind() == reflect.String }
