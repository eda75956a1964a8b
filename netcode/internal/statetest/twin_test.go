package statetest

import (
	"reflect"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
)

const (
	twinCell = 128
	// beyondSight is a distance along one axis at which nobody is sent a near element.
	beyondSight = reach + twinCell*5/4
	twinTeams   = 4 // counting none
)

// A twin is one of two matches that differ only in what a viewer may not see. Both edit the same base state in the same
// way. Each shows a copy of it with edits of its own, of which it keeps those that the model hides from the viewer.
type twin struct {
	*secretScenario
	public, secret editor

	base   reflect.Value // a state
	teams  teams         // of the base
	hidden int           // secret edits that were kept
}

func newTwin(sc *secretScenario, variant uint64) *twin {
	counter := func(last uint32) func() uint32 {
		return func() uint32 {
			last++
			return last
		}
	}
	w := &twin{secretScenario: sc}
	w.public = editor{game.NewRand(sc.seed), counter(0), func(player, team uint32) { w.teams[player] = team }}
	w.secret = editor{Rand: game.NewRand(sc.seed<<8 | variant + 1<<40), NewID: counter(1 << 14)}
	return w
}

func twinGame[S any](w *twin) game.Def {
	act := func(state *S, t *structs.Tick, player uint32, _ int) error {
		if player != w.viewer {
			w.editSecretly(reflect.ValueOf(state).Elem(), t)
		}
		return nil
	}
	ask := func(_ *S, t *structs.Tick, _ uint32, _ int) (Stamp, error) { return Stamp{Version: t.N}, nil }
	return structs.Rules[S]{
		Def: game.Def{
			Name: "twin", Version: 1, Hz: w.hz, Every: w.every, Pause: w.hz, SecretTeams: w.secretTeams,
			Near: game.Interest{Cell: twinCell, Reach: reach},
		},
		Step: func(state *S, t *structs.Tick) { w.step(reflect.ValueOf(state).Elem(), t) },
		Commands: []structs.Handler[S]{
			structs.Command("act", act).AllowSpectators(), structs.Request("ask", ask).AllowSpectators(),
		},
		Messages: []any{Stamp{}},
		Look: func(state *S, from func(player uint32, x, y float64)) {
			eyes := commonOf(reflect.ValueOf(state).Elem()).Eyes
			for player := uint32(1); player <= players; player++ {
				from(player, float64(eyes[player][0]), float64(eyes[player][1]))
			}
		},
	}.Game()
}

func commonOf(state reflect.Value) *Common {
	return state.Addr().Interface().(interface{ common() *Common }).common()
}

// often reports whether something happens in a tick, by the pace of that tick's phase.
func (w *twin) often(r *game.Rand, paces []int, tick uint32) bool {
	return r.Chance(paces[int(tick)/(w.hz*phaseSeconds)%len(paces)], 10*w.hz)
}

func (w *twin) step(state reflect.Value, t *structs.Tick) {
	if !w.base.IsValid() {
		w.base = reflect.New(state.Type()).Elem()
		w.public.start(&w.scenario, w.base, commonOf(w.base))
	}
	if w.often(w.public.Rand, w.publicPaces, t.N) || commonOf(state).Version == 0 {
		w.editPublicly(state, t)
	}
	if w.often(w.secret.Rand, w.secretPaces, t.N) {
		w.editSecretly(state, t)
	}
}

// editPublicly also takes back the secret edits.
func (w *twin) editPublicly(state reflect.Value, t *structs.Tick) {
	e, c := w.public, commonOf(w.base)
	e.editCommon(&w.scenario, c)
	e.edit(w.base)
	if c.Version == 0 || e.Rand.Chance(3, 4) { // or perhaps only some see the edit
		c.Version = t.N
	}
	state.Set(clone(w.base))
	for player := uint32(1); player <= players; player++ {
		t.SetTeam(player, w.teams[player])
	}
	if e.Rand.Chance(1, 4) {
		t.Send([...]game.Channel{game.All, game.Team(1), game.Own(1)}[e.Rand.IntN(3)], Stamp{Version: t.N})
	}
	if w.rounds && e.Rand.Chance(1, 30) {
		t.End(Stamp{Version: t.N})
	}
}

func (w *twin) editSecretly(state reflect.Value, t *structs.Tick) {
	r, now := w.secret.Rand, teams{}
	for _, p := range t.Players {
		if !p.Spectator {
			now[p.Number] = p.Team
		}
	}
	other, team := uint32(r.Range(int(w.viewer)+1, players)), uint32(r.IntN(twinTeams))
	foreign := func(team uint32) bool { return team == 0 || team != now[w.viewer] }
	switch choice := r.IntN(8); {
	case choice == 0:
		t.Send(game.Own(other), Stamp{Version: t.N})
	case choice == 1 && team != 0 && foreign(team):
		t.Send(game.Team(team), Stamp{Version: t.N})
	case choice == 2 && w.movesTeams && foreign(team) && foreign(now[other]):
		t.SetTeam(other, team)
	case choice == 3:
		commonOf(state).Eyes[other] = [2]int32{int32(r.IntN(side)), int32(r.IntN(side))}
	default:
		seen := w.seen(state, now)
		for range 4 {
			edited := clone(state)
			w.secret.edit(edited)
			edited = clone(edited)
			if reflect.DeepEqual(w.seen(edited, now), seen) {
				w.hidden++
				state.Set(edited)
			}
		}
	}
}

// seen returns what the viewer may see of a state.
func (w *twin) seen(state reflect.Value, now teams) tree {
	seen, eye := viewer{w.viewer, now}.tree(state), commonOf(state).Eyes[w.viewer]
	near, _ := seen["near"].([]any)
	seen["near"] = slices.DeleteFunc(append([]any{}, near...), func(element any) bool {
		dx, dy := element.(tree)["x"].(float64)-float64(eye[0]), element.(tree)["y"].(float64)-float64(eye[1])
		return w.viewer == 0 || max(dx, -dx, dy, -dy) > beyondSight
	})
	return seen
}

// clone returns an addressable deep copy. It leaves out nil elements, whose places in a list the model does not show.
func clone(v reflect.Value) reflect.Value {
	c := reflect.New(v.Type()).Elem()
	c.Set(v)
	switch kind := v.Kind(); {
	case kind == reflect.Struct:
		for i := range v.NumField() {
			c.Field(i).Set(clone(v.Field(i)))
		}
	case kind == reflect.Pointer && !v.IsNil():
		c.Set(clone(v.Elem()).Addr())
	case kind == reflect.Map && !v.IsNil():
		c.Set(reflect.MakeMap(v.Type()))
		for key, element := range v.Seq2() {
			c.SetMapIndex(key, clone(element))
		}
	case kind == reflect.Slice:
		c.SetZero()
		for _, element := range v.Seq2() {
			if element.Kind() != reflect.Pointer || !element.IsNil() {
				c.Set(reflect.Append(c, clone(element)))
			}
		}
	case kind == reflect.Array:
		for i := range v.Len() {
			c.Index(i).Set(clone(v.Index(i)))
		}
	}
	return c
}
