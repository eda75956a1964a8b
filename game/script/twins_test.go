package script

import (
	"encoding/json"
	"fmt"
	"math"
	"reflect"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
)

// outcome is all that a tick has shown to anybody.
func outcome(sim *gametest.Sim) string {
	var b strings.Builder
	for _, row := range sim.Rows.All() {
		fmt.Fprint(&b, row.Channel, row.ID, row.Kind)
		for i, v := range sim.Rows.Values(row) {
			if sim.Def.Kinds[row.Kind].Fields[i].Text {
				fmt.Fprintf(&b, " %q", sim.Rows.TextOf(v))
			} else {
				fmt.Fprint(&b, " ", v)
			}
		}
		b.WriteByte('\n')
	}
	for _, m := range sim.Sent {
		fmt.Fprintf(&b, "%v %s\n", m.To, m.Data)
	}
	for _, p := range sim.Players {
		fmt.Fprintf(&b, "%+v %s\n", p, sim.Saves[p.Number])
	}
	fmt.Fprintf(&b, "%s %t %v %v %d", sim.Result, sim.Ended, sim.Emitted, sim.Match.(game.Scorer).Scores(nil),
		sim.Def.Bots(sim.Match))
	return b.String()
}

// act does something random to a match of the vault, and steps it.
func act(t *testing.T, sim *gametest.Sim, r *game.Rand) {
	if len(sim.Players) < 4 && r.Chance(1, 10) {
		number := sim.Join(game.Player{Name: fmt.Sprint("Zoë ", sim.Tick)})
		if r.Chance(1, 2) {
			sim.Saves[number] = []byte(`{"gold":9,"visits":3,"badges":["old"]}`)
		}
	}
	if len(sim.Players) < 3 && r.Chance(1, 30) {
		sim.Bot(50, 0)
	}
	for _, p := range append([]game.Player(nil), sim.Players...) {
		commands := []string{"draw#1 {}", "draw {}", "defuse#2 {}", "sell#3 {}", `taunt "ünïcode\ud83d"`, "taunt 5"}
		switch n := r.IntN(200); {
		case n == 0:
			sim.Leave(p.Number)
		case n < 3 && p.Online && !p.Bot:
			sim.Drop(p.Number)
		case n < 20 && !p.Online:
			sim.Return(p.Number)
		case n < 60:
			sim.Command(p.Number, []byte(commands[r.IntN(len(commands))]))
		case !p.Bot:
			sim.Input(p.Number, game.Input{Buttons: uint16(r.IntN(4)), Axes: [game.NumAxes]int16{int16(r.Uint64())}})
		}
	}
	if sim.Ended && r.Chance(1, 5) {
		check(t, sim.NextRound())
	}
	sim.Think()
	sim.Step()
}

func sell(offer Offer) (Price, error) {
	if offer.Card == 7 {
		return Price{}, fmt.Errorf("too hot")
	}
	return Price{int32(offer.Card)}, nil
}

var vaultServices = map[string]gametest.Service{"fence": gametest.Fake(sell)}

func startVault(t testing.TB) *Program {
	p, err := tryFile(t, "testdata/twins/vault.ts")
	check(t, err)
	return p
}

// playTwins fails unless the vault and its twin do the same in every tick. between is called before each.
func playTwins(t *testing.T, twin game.Def, seed uint64, ticks int, between func()) (rounds uint32) {
	var sims [2]*gametest.Sim
	var chance [2]*game.Rand
	for i, def := range []game.Def{vault(), twin} {
		var err error
		sims[i], err = gametest.New(def, game.Setup{Seed: seed, Settings: []byte(`{"goal":30}`)})
		check(t, err)
		sims[i].Services, chance[i] = vaultServices, game.NewRand(seed)
		sims[i].Saves = map[uint32][]byte{}
	}
	for range ticks {
		between()
		act(t, sims[0], chance[0])
		act(t, sims[1], chance[1])
		if want, got := outcome(sims[0]), outcome(sims[1]); got != want {
			t.Fatalf("seed %d, tick %d\nGo:\n%s\nTypeScript:\n%s", seed, sims[0].Tick, want, got)
		}
	}
	return sims[0].Setup.Round
}

func TestTwinsDoTheSame(t *testing.T) {
	if testing.Short() {
		t.Skip("takes seconds: make test-long")
	}
	t.Parallel()
	twin, own := startVault(t).Game(), vault()
	if !reflect.DeepEqual(twin.Kinds, own.Kinds) {
		t.Errorf("kinds:\n%+v\n%+v", own.Kinds, twin.Kinds)
	}
	if got, want := twin.TypeScript(), own.TypeScript(); string(got) != string(want) {
		t.Errorf("the clients' types:\n%s\n%s", want, got)
	}
	for seed := range uint64(3) {
		if rounds := playTwins(t, twin, seed, 500, func() {}); rounds < 2 {
			t.Errorf("seed %d has only one round", seed)
		}
	}
	for _, def := range []game.Def{own, twin} {
		if _, err := def.New(game.Setup{Settings: []byte(`{"goal":0}`)}); err == nil ||
			!strings.HasSuffix(err.Error(), "the goal must be positive") {
			t.Errorf("invalid settings: %v", err)
		}
		sim := newSim(t, def, 1)
		err := sim.Knock(game.Visitor{Player: game.Player{Name: "Police"}, Free: 3})
		if err == nil || err.Error() != "no police, even with 3 free" || sim.Knock(game.Visitor{}) != nil {
			t.Errorf("the door: %v", err)
		}
		if public := def.PublicSettings(nil); string(public) != `{"goal":40}` {
			t.Errorf("public settings: %s", public)
		}
	}
}

func TestVerify(t *testing.T) {
	if testing.Short() {
		t.Skip("takes seconds: make test-long")
	}
	t.Parallel()
	options := gametest.Options{Runs: 2, Ticks: 150, Services: vaultServices}
	check(t, gametest.Verify(startVault(t).Game(), options))

	closure := start(t, `
const next = (() => { let n = 0; return () => n++; })();
export default o.rules(o.struct('Match', { n: o.int32.show('all') }), {
  def: { name: 'g', version: 1 }, step(m) { m.n = next(); } });`)
	if gametest.Verify(closure.Game(), options) == nil {
		t.Error("state in a closure is not found")
	}
}

func TestMathHasTheSameBits(t *testing.T) {
	t.Parallel()
	sim := newSim(t, start(t, `
const bits = (x: number) => String(new BigUint64Array(Float64Array.of(x).buffer)[0]);
export default o.rules(o.struct('Match', { n: o.int32.show('all') }), { def: { name: 'g', version: 1 }, commands: {
  trig: o.request(o.array(o.float, 2), o.list(o.string), (_m, _t, _p, [x, y]) =>
    [o.sinFloat(x), o.cosFloat(x), o.atan2Float(y, x)].map(bits)),
} });`).Game(), 1)
	r := game.NewRand(1)
	values := []float64{0, math.Copysign(0, -1), math.Pi / 4, math.Pi / 2, math.Pi, 1e22, math.MaxFloat64, 5e-324,
		math.Ldexp(6381956970095103, 797)} // the closest to a multiple of Pi/2
	for range 400 {
		values = append(values, math.Ldexp(float64(int64(r.Uint64())), r.Range(-70, -55)+r.IntN(2)*r.IntN(1000)))
	}
	for i, x := range values {
		y := values[(i*7+1)%len(values)]
		argument, _ := json.Marshal([]float64{x, y})
		want := fmt.Sprintf(`"value":["%d","%d","%d"]`, math.Float64bits(game.SinFloat(x)),
			math.Float64bits(game.CosFloat(x)), math.Float64bits(game.Atan2Float(y, x)))
		if got := call(sim, "trig", string(argument)); got != want {
			t.Fatalf("%v, %v:\n%s\nwant\n%s", x, y, got, want)
		}
	}
}
