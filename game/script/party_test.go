package script

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/hosting"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/game/script/internal/logic"
)

// The pool knows who has stalled an engine only by their party, since each request for a room is a new tenant.
func TestRequestsForRoomsAreOneParty(t *testing.T) {
	t.Parallel()
	p := start(t, `const Wish = o.struct('Wish', { size: o.int32 });
		export default o.rules(o.struct('M', { n: o.int32.show('all') }), { def: { name: 'rooms', version: 1 },
			step(m) { m.n++; }, room: o.room(Wish, () => ({})) });`)
	var parties [][]string
	def := logic.Game(p.declared[0], func() logic.Tenant {
		return func(party logic.Party) logic.Session {
			parties = append(parties, party.PlayerIDs())
			return p.engines.NewTenant().Open(party)
		}
	})
	parties = nil
	for _, request := range []string{`{"size":1}`, `{"size":2}`} {
		_, err := def.Room([]byte(request))
		check(t, err)
	}
	if len(parties) != 2 || len(parties[0]) == 0 || !slices.Equal(parties[0], parties[1]) {
		t.Errorf("parties: %q", parties)
	}
}

// entrance has the handlers that a guest reaches without a command.
const entrance = `
export default o.rules(o.struct('M', { n: o.int32.show('all') }), {
  def: { name: 'entrance', version: 1, renames: true },
  settings: o.settings(o.struct('Settings', { size: o.int32 }), {}, () => {}),
  start() {}, door() {}, join() {}, scores: () => [],
  renamed(m, t, player) { while (player.name === 'loop') m.n = 0; },
  commands: { say: o.command(o.int32, (m, t, player, n) => { console.log('said ' + n); }) } });`

func TestSessionsWithoutATickHaveAParty(t *testing.T) {
	t.Parallel()
	p := start(t, entrance)
	var settings, players []string
	def := logic.Game(p.declared[0], func() logic.Tenant {
		return func(party logic.Party) logic.Session {
			settings, players = append(settings, string(party.Settings())), slices.Clone(party.PlayerIDs())
			return p.engines.NewTenant().Open(party)
		}
	})
	setUp := func(text string) []string {
		settings = nil
		_, err := def.New(game.Setup{Seats: 2, Settings: []byte(text)})
		check(t, err)
		return settings
	}
	a := setUp(`{"size":1}`)
	again := setUp(`{"size":1}`)
	b := setUp(`{"size":2}`)
	if len(a) != 2 || !slices.Equal(a, again) || a[0] == a[1] || a[0] == b[0] || a[1] == b[1] {
		t.Errorf("settings: %q, %q and %q", a, again, b)
	}
	sim := newSim(t, def, 0)
	settings = nil
	sim.Join(game.Player{ID: "ann"})
	sim.Step()
	scorer, _ := hosting.Find[game.Scorer](sim.Match)
	scorer.Scores(nil)
	if !slices.Equal(players, []string{"ann"}) {
		t.Errorf("scores runs for %q", players)
	}
	check(t, sim.Knock(game.Visitor{Player: game.Player{ID: "guest"}}))
	if !slices.Equal(players, []string{"guest"}) {
		t.Errorf("door runs for %q", players)
	}
	if slices.Max(settings) != "" {
		t.Errorf("a running match has the settings %q", settings)
	}
}

func TestSlowDoorIsADebtOfItsVisitor(t *testing.T) {
	if testing.Short() {
		t.Skip("takes seconds: make test-long")
	}
	t.Parallel()
	def := start(t, `export default o.rules(o.struct('M', { n: o.int32.show('all') }), {
		def: { name: 'gate', version: 1 }, step() {},
		door(m, v) {
			while (v.name === 'loop') m.n = 0;
			for (let i = 0; v.name === 'slow' && i < 5e7; i++) m.n = (m.n * 31 + i) | 0;
		} });`).Game()
	for _, name := range []string{"loop", "slow"} {
		x := newTableOf(t, def, nil, "ann")
		knock := func(id, name string) string {
			reply, err := x.Knock(journal.Join{ID: id, Name: name}, 0)
			check(t, err)
			x.step()
			return fmt.Sprint((<-reply).Err)
		}
		for n := 0; !strings.Contains(knock("bob", name), "too much of the server's time"); n++ {
			if n == 40 || n == 2 && name == "loop" {
				t.Fatalf("%s: the door has run %d times", name, n+1)
			}
		}
		if got := knock("cy", "cy"); got != "<nil>" {
			t.Errorf("%s: another visitor gets %q", name, got)
		}
	}
}

func TestNameOnWhichAHandlerLoopsIsADebt(t *testing.T) {
	t.Parallel()
	x := newTableOf(t, start(t, entrance).Game(), nil, "ann")
	check(t, x.Attach("bob", loop.Attach{Who: journal.Join{ID: "bob", Name: "bob", Renames: true}}))
	x.step()
	_, err := x.Rename("bob", "loop")
	check(t, err)
	x.step()
	x.send("say 1", "say 2")
	x.sendAs("bob", "say 3", "say 4")
	x.step()
	x.expect("renamed does not return", "said 1", "said 2", "!said 4")
}
