package predict

import (
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/overtime-server/overtime/game"
)

func TestUnansweredInputIsPlayedOnce(t *testing.T) {
	r := newRig(t, "")
	r.send(101, 4, 0)
	r.send(102, 6, 0)
	r.at(102).state(100, bodyAt(1000), row(body, 2, fields{fieldOwner: unpredicted}))
	r.equal(r.logic.player.tick.Clock, game.Clock{Tick: 7, Time: 449<<32 - 1, Hz: 10})
	r.frame.Held.Axes[0] = 8
	r.at(102.5).expect(places{1: 1014})
	r.steps = 0
	r.at(102.75).expect(places{1: 1016})
	r.send(103, 8, 0)
	r.at(103.5).expect(places{1: 1022})
	r.equal(r.steps, 1)
}

func TestCorrectionsFadeUnlessTheyAreTeleports(t *testing.T) {
	for x, drawn := range map[int32][2]float64{1060: {1000, 1037.9}, 1600: {1600, 1600}} {
		r := newRig(t, "")
		r.at(103).state(100, bodyAt(1000))
		r.expect(places{1: 1000})
		r.equal(r.state(101, bodyAt(x)).Corrections, 1)
		r.expect(places{1: drawn[0]})
		r.at(103.6).expect(places{1: drawn[1]})
		r.equal(r.state(102, bodyAt(x)).Corrections, 1)
	}
}

func TestCorrectionsFollowTheDescription(t *testing.T) {
	r := newRig(t, `{"types":{"a":"\"}"},"prediction":{"kinds":{"body":{"list":"cars","fade":200,"snap":2.5,`+
		`"axes":[{"field":0,"scale":100},{"field":1,"scale":100}]}}}}`)
	r.at(110).state(100, bodyAt(0))
	r.state(101, row(body, 1, fields{120, 160}))
	r.expect(places{1: 0})
	r.at(112).expect(places{1: 75.9})
	r.state(102, row(body, 1, fields{240, 320}))
	r.expect(places{1: 240}) // together they are longer than snap
	r.state(103, row(body, 1, fields{840, 320}))
	r.state(104, row(body, 1, fields{940, 320, fieldOwner: theirs, fieldLag: 50}))
	r.equal(r.Figures(), []Figures{{"cars", false, 2, 4, 2, 1}, {"cars", true, 1, 0.5, 0.5, 0}})
	_, recent := r.Inspect()
	r.equal(recent[0], Correction{[]float64{0, 0}, []float64{1.2, 1.6}, 11000})
}

func TestAJumpOfTheClockFades(t *testing.T) {
	r := newRig(t, "")
	r.at(102).state(100, shellAt(9, 0))
	r.expect(places{9: 20})
	r.skew = -300
	r.at(105).expect(places{9: 20})
	r.at(115).expect(places{9: 150})
	r.equal(r.update.Corrections, 0)
}

func TestInputDelayIsAtMostARoundTripAndATick(t *testing.T) {
	for trip, x := range map[float64]float64{6: 25, 0: 45, -1: 50} {
		r := newRig(t, `{"prediction":{"inputDelay":300}}`)
		r.frame.Trip = trip
		for tick := range uint32(5) {
			r.send(101+tick, 10, 0)
		}
		r.at(105.5).state(100, bodyAt(0))
		r.expect(places{1: x})
	}
}

func TestAProvisionalRowContinuesAsTheServers(t *testing.T) {
	r, id := newRig(t, ""), madeID(103, 0)
	r.at(102).state(100, bodyAt(1000))
	r.at(102.5).expect(places{1: 1000})
	r.frame.Held.Buttons = fire
	r.expect(places{1: 1000, id: 1000})
	r.send(103, 0, fire)
	r.frame.Held.Buttons = 0
	r.at(104.5).expect(places{1: 1000, id: 1015})
	r.equal(r.state(103, bodyAt(1000), shellAt(9, 1000)).Corrections, 0)
	r.expect(places{1: 1000, 9: 1015})
	r.equal(r.heard, []Event{{Type: Confirmed, Kind: shell, Provisional: id, ID: 9}})
	r.at(112).state(110, bodyAt(1000))
	r.expect(places{1: 1000, 9: hidden})
	r.at(140).expect(places{1: 1000})
	r.state(139, bodyAt(1000))
	r.equal(len(r.tracks), 1)
}

func TestTheNearestRowOfTheSameSideConfirms(t *testing.T) {
	confirmed := func(drawn bool, rows ...game.SightRow) (ids []uint32) {
		r := newRig(t, "")
		r.send(101, 0, fire)
		r.at(102).state(100, bodyAt(1000))
		if drawn {
			r.draw()
		}
		for _, e := range r.state(101, append(rows, bodyAt(1000))...).Events {
			ids = append(ids, e.ID)
		}
		return ids
	}
	r := newRig(t, "")
	r.equal(confirmed(true, row(shell, 7, fields{1000, fieldOwner: theirs})), "[]")
	r.equal(confirmed(true, shellAt(8, 50), shellAt(9, 1000)), "[9]")
	r.equal(confirmed(false, shellAt(9, 1000)), "[]")
}

func TestARemovedRowIsHidden(t *testing.T) {
	r := newRig(t, "")
	r.send(101, 0, sweep)
	r.at(103).state(100, shellAt(9, 1000))
	r.equal(r.draw().Rows, []Override{{ID: 9, Kind: shell, Mode: Hide}})
}

func TestOnlyChangesAreReported(t *testing.T) {
	r := newRig(t, "")
	modes := func() (all []Mode) {
		for _, o := range r.draw().Rows {
			all = append(all, o.Mode)
		}
		return all
	}
	r.at(102).state(100, bodyAt(0), shellAt(9, 0))
	r.equal(modes(), []Mode{Show, Show})
	r.at(103.5).receive(&Change{Tick: 101, Rows: []game.SightRow{shellAt(9, 10)}})
	r.equal(modes(), []Mode{Move})
	r.equal(modes(), "[]")
	r.frame.Off = true
	r.equal(modes(), []Mode{Release, Release})
}

func TestAQuietMatchIsPredictedFromItsLocalTick(t *testing.T) {
	r := newRig(t, "")
	r.at(102).state(100, bodyAt(0))
	r.frame.Resting, r.frame.Held.Axes[0] = 300, 10
	r.at(302.5).expect(places{1: 5})
}

func TestPredictionResumesAfterAPanic(t *testing.T) {
	r := newRig(t, `{"prediction":{"button":32768}}`)
	r.send(102, 0, crash)
	r.send(103, 0, 0)
	for tick := range uint32(2) {
		r.equal(r.at(104).state(100+tick, shellAt(9, 0)).Buttons, 0)
		r.expect(places{})
	}
	r.equal(r.state(102, shellAt(9, 0)).Buttons, 32768)
	r.draw()
	r.at(106).state(105, shellAt(9, 30))
	r.at(107).state(106, shellAt(9, 40))
	r.draw()
	r.at(111).state(110, shellAt(9, 80))
	r.expect(places{9: 90})
	r.equal(r.heard, []Event{{Type: Warning,
		Data: []byte("a prediction was skipped: the game's logic panicked: crashed")}})
}

func TestTextsAreAskedForUntilTheyCome(t *testing.T) {
	r := newRig(t, "").at(1)
	named := func(name int32, texts map[int32]string) []int32 {
		c := &Change{Tick: r.world.Tick + 1, Rows: []game.SightRow{row(body, 1, fields{fieldName: name})}, Texts: texts}
		wanted := r.WantedTexts(c)
		r.receive(c)
		return wanted
	}
	r.equal(named(5, nil), "[5]")
	r.draw()
	r.equal(named(5, map[int32]string{5: "Ada"}), "[5]")
	r.equal(r.draw().Rows[0].Values[fieldName], 5)
	r.equal(named(5, nil), "[]")
	r.equal(r.logic.state.Text(5), "Ada")
	for name := range int32(5000) {
		named(name, map[int32]string{name: "Bob"})
	}
	r.equal(len(r.world.strings) < 2500, true)
}

// One client gets changes in any order. The other gets whole states, and redraws every row.
func TestShortcutsChangeNothingOnScreen(t *testing.T) {
	random, world := rand.New(rand.NewPCG(1, 2)), map[uint32]game.SightRow{}
	quick, plain := newRig(t, ""), newRig(t, "")
	for tick := uint32(10); tick < 2000; tick++ {
		c := &Change{Tick: tick, Rows: []game.SightRow{{Kind: ackRow, Values: []int32{max(0, int32(tick)-11)}}}}
		for _, n := range random.Perm(10)[:random.IntN(3)] {
			id := uint32(n + 1)
			r := row(uint8(n%2), id, fields{random.Int32N(99), fieldSpeed: random.Int32N(2),
				fieldOwner: random.Int32N(3), fieldLag: 40 * random.Int32N(3)})
			r.Channel = world[id].Channel
			if random.IntN(2) == 0 {
				delete(world, id)
				c.Dropped, r.Channel = append(c.Dropped, id), game.Team(1+random.Uint32N(2))
			}
			if random.IntN(3) > 0 {
				world[id], c.Rows = r, append(c.Rows, r, r)
			}
		}
		quick.at(float64(tick + 2)).receive(c)
		plain.at(float64(tick+2)).state(tick, slices.Collect(maps.Values(world))...)
		quick.equal(quick.world.Rows, plain.world.Rows)
		axis, buttons := int16(random.IntN(4)/3), uint16(random.IntN(8)/7)
		quick.send(tick+2, axis, buttons)
		plain.send(tick+2, axis, buttons)
		for _, part := range []float64{2.1, 2.6} {
			plain.last.valid = false
			quick.at(float64(tick) + part).draw()
			plain.at(float64(tick) + part).draw()
			quick.equal(quick.overrode, plain.overrode)
		}
	}
}
