package screen

import (
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/cluster/internal/matches/replays/segment"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/arena"
	"github.com/overtime-server/overtime/game/structs"
)

type (
	gunner struct {
		Number uint32  `show:"player"`
		X, Y   float64 `show:"linear"`
		Yaw    float64 `show:"angle,linear"`
		Name   string  `show:"all"`
		Plan   int32   `show:"team"`
		Shots  int32   `show:"own"`
	}
	controls struct{ X, Y float64 }
	gunners  []gunner

	gallery struct {
		Gunners gunners `show:"predict,past"`
	}
	unpredicted struct {
		Gunners gunners `show:"past"`
	}
	nearby struct {
		Gunners gunners `show:"predict=4,past"`
	}

	// nextGallery has more fields, a renamed one, and a list that changes the ids of all rows.
	nextGallery struct {
		Drones []struct {
			ID uint32  `show:"id"`
			X  float64 `show:"linear"`
		} `show:"predict"`
		Gunners []struct {
			Armor  int32   `show:"all"`
			Number uint32  `show:"player"`
			X, Y   float64 `show:"linear"`
			Facing float64 `show:"angle,linear"`
			Name   string  `show:"all"`
			Plan   int32   `show:"team"`
			Shots  int32   `show:"own"`
			Ammo   int32   `show:"own"`
		} `show:"predict,past"`
	}
	renamedOwner struct {
		Gunners []struct {
			Number uint32 `show:"id"`
			Holder uint32 `show:"owner"`
		} `show:"predict"`
	}
	renamedPosition struct {
		Gunners []struct {
			Number uint32  `show:"player"`
			East   float64 `show:"x,linear"`
			Y      float64 `show:"linear"`
		} `show:"predict=4"`
	}
	renamedGallery struct {
		Soldiers gunners `show:"predict,past"`
	}
)

// rulesOf lets everybody fire at all others in each tick. They change teams now and then.
func rulesOf[S any](list func(*S) *gunners, hit func(tick uint32, target gunner)) structs.Rules[S] {
	return structs.Rules[S]{
		Def: game.Def{Name: "gallery", Version: 1},
		Join: func(s *S, _ *structs.Tick, p game.Player) {
			*list(s) = append(*list(s), gunner{Number: p.Number, X: 2 * float64(p.Number)})
		},
		Input: structs.Input(func(s *S, t *structs.Tick, player uint32, in controls) {
			g := &(*list(s))[player-1]
			g.X, g.Y, g.Yaw, g.Shots = g.X+in.X/8, g.Y+in.Y/8, g.Yaw+0.3, g.Shots+1
			g.Name, g.Plan = fmt.Sprint(player, " in ", t.N/20), int32(t.N)
			t.SetTeam(player, (player+t.N/50)%3)
		}),
		Step: func(s *S, t *structs.Tick) {
			for _, g := range (*list(s))[suspect:] {
				hit(t.N, structs.Saw(t, suspect, g))
			}
		},
	}
}

func galleryGame(every int) game.Def {
	r := rulesOf(func(m *gallery) *gunners { return &m.Gunners }, func(uint32, gunner) {})
	r.Def.Every = every
	r.Handlers = append(r.Handlers,
		structs.Sees(func(_ *gallery, _ uint32, g *gunner) bool { return (g.Shots/15+int32(g.Number))%3 > 0 }))
	return r.Game()
}

// nextArena has another level, and a further field.
func nextArena() game.Def {
	def := arena.Game()
	def.Static = func(game.Setup) []byte { return []byte("another level") }
	def.Kinds = slices.Clone(def.Kinds)
	body := &def.Kinds[arena.KindBody]
	body.Fields = append(slices.Clone(body.Fields), game.Field{Name: "armor", Bits: 8})
	return def
}

func compose(t *testing.T, r *recording, today game.Def) (sent, screen map[uint32]map[uint32]shown) {
	sent, screen = map[uint32]map[uint32]shown{}, map[uint32]map[uint32]shown{}
	for i := range r.segments {
		now := r.track(t, i)
		track, err := Compose(today, r.static, r.track(t, i-1), now)
		must(t, err)
		decode(t, now, sent)
		decode(t, track, screen)
	}
	return sent, screen
}

func TestScreenHasTargetsWhereSawHadThem(t *testing.T) {
	ownGunner := func(_ map[uint32]shown, id uint32) bool { return id<<6>>6 == suspect }
	ownBody := func(rows map[uint32]shown, id uint32) bool {
		for _, r := range rows {
			if r.kind.Name == "self" && uint32(r.values[arena.SelfBody]) == id {
				return true
			}
		}
		return false
	}
	plain := rulesOf(func(m *unpredicted) *gunners { return &m.Gunners }, func(uint32, gunner) {}).Game()
	for name, x := range map[string]struct {
		then, today game.Def
		predicted   func(rows map[uint32]shown, id uint32) bool
	}{
		"rows":                    {arena.Game(), arena.Game(), ownBody},
		"rows after a release":    {arena.Game(), nextArena(), ownBody},
		"structs":                 {galleryGame(1), galleryGame(1), ownGunner},
		"every third tick":        {galleryGame(3), galleryGame(3), ownGunner},
		"structs after a release": {galleryGame(1), structs.Rules[nextGallery]{}.Game(), ownGunner},
		"no prediction":           {plain, plain, nil},
	} {
		t.Run(name, func(t *testing.T) {
			r := record(t, x.then, arena.ButtonRifle)
			sent, screen := compose(t, r, x.today)
			moved, own := 0, 0
			for _, s := range r.shots {
				if screen[s.tick] == nil || len(s.values) == 1 { // no state frame, or the part with the plan
					continue
				}
				if got := screen[s.tick][s.row].values; !slices.Equal(got, s.values) {
					t.Fatalf("tick %d: row %d is %v, and Saw had %v", s.tick, s.row, got, s.values)
				}
				if !slices.Equal(sent[s.tick][s.row].values, s.values) {
					moved++
				}
			}
			for tick, rows := range sent {
				for id, row := range rows {
					if x.predicted == nil || !moves(row.kind) || !x.predicted(rows, id) {
						continue
					}
					if own++; !reflect.DeepEqual(screen[tick][id], row) {
						t.Fatalf("tick %d: the player's own row is %v, want %v", tick, screen[tick][id], row)
					}
				}
			}
			if moved < 20 || own == 0 && x.predicted != nil {
				t.Errorf("the lag has mattered for %d shots, and %d rows were the player's", moved, own)
			}
			wantNothingNew(t, sent, screen)
		})
	}
}

func moves(k game.Kind) bool {
	return slices.ContainsFunc(k.Fields, func(f game.Field) bool { return f.Linear })
}

// wantNothingNew checks that the player has just been sent each row of the screen, apart from its interpolation.
func wantNothingNew(t *testing.T, sent, screen map[uint32]map[uint32]shown) {
	same := func(a, b shown) bool {
		ok := a.kind.Name == b.kind.Name && a.texts == b.texts
		for i, f := range a.kind.Fields {
			ok = ok && (f.Linear || a.values[i] == b.values[i])
		}
		return ok
	}
	for tick, rows := range screen {
		for id, row := range rows {
			had := false
			for age := range min(tick, 13) {
				had = had || same(row, sent[tick-age][id])
			}
			if !had {
				t.Fatalf("tick %d: the player was not sent row %d: %v %q", tick, id, row.values, row.texts)
			}
		}
	}
}

func TestOthersArePredictedByTheirDistance(t *testing.T) {
	targets := map[uint32][]gunner{}
	def := rulesOf(func(m *nearby) *gunners { return &m.Gunners }, func(tick uint32, g gunner) {
		targets[tick] = append(targets[tick], g)
	}).Game()
	sent, screen := compose(t, record(t, def, structs.Predicting), def)
	x := slices.IndexFunc(def.Kinds[0].Fields, func(f game.Field) bool { return f.Name == "x:1000" })
	present := map[bool]int{}
	for tick := uint32(30); tick < 240; tick++ {
		for _, g := range targets[tick] {
			got := screen[tick][g.Number].values[x]
			if d := float64(got) - 1000*g.X; d < -2.5 || d > 2.5 { // Saw has the positions before they are rounded
				t.Fatalf("tick %d: gunner %d is at %d, and Saw had %.3f", tick, g.Number, got, g.X)
			}
			present[got == sent[tick][g.Number].values[x]]++
		}
	}
	if min(present[true], present[false]) < 20 {
		t.Errorf("drawn in the present: %v", present)
	}
}

type panicking struct{ game.Match }

func (panicking) See(*game.Sight) { panic("broken See") }

func TestWhatCannotBeDrawnIsAnError(t *testing.T) {
	r, inNew, inSee := record(t, galleryGame(1), 0), galleryGame(1), galleryGame(1)
	inNew.New = func(game.Setup) (game.Match, error) { panic("broken New") }
	inSee.New = func(game.Setup) (game.Match, error) { return panicking{}, nil }
	for want, def := range map[string]game.Def{
		"broken New": inNew, "broken See": inSee, "the place of state/gunners": structs.Rules[renamedGallery]{}.Game(),
		"field holder": structs.Rules[renamedOwner]{}.Game(), "field east": structs.Rules[renamedPosition]{}.Game(),
	} {
		if _, err := Compose(def, nil, nil, r.track(t, 1)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("error %v, want one with %q", err, want)
		}
	}
	cut := r.track(t, 1)
	cut.Ticks = cut.Ticks[1:]
	if _, err := Compose(galleryGame(1), nil, nil, cut); !errors.Is(err, segment.ErrDamaged) {
		t.Errorf("without its keyframes: error %v", err)
	}
}

func TestSegmentOfAnotherVersionIsNotContinued(t *testing.T) {
	def := galleryGame(1)
	r, other := record(t, def, 0), record(t, arena.Game(), 0)
	alone, err := Compose(def, nil, nil, r.track(t, 1))
	must(t, err)
	after, err := Compose(def, nil, other.track(t, 0), r.track(t, 1))
	if must(t, err); !reflect.DeepEqual(alone, after) {
		t.Error("the segment before has made a difference")
	}
}
