package sim

import (
	"context"
	"flag"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/netcode/client"
)

const playersTabs = 4

// TestSimPlayers takes random steps of players and operators on real nodes, and compares the nodes with a model after
// each. rapid shrinks a failure to a short script, which can be added to TestSimPlayerScripts.
func TestSimPlayers(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	for _, c := range []struct {
		name       string
		nodes      int
		few, share uint64 // runs by default, and the seeds of -simseeds for each run
		options    []func(*playersRun)
	}{{"single", 1, 7, 2, nil}, {"cluster", 3, 2, 8, nil}, {"unconfirmed", 1, 3, 8, []func(*playersRun){unconfirmed}}} {
		t.Run(c.name, func(t *testing.T) {
			runs := c.few
			if *simtest.SeedCount > 0 {
				runs = max(1, *simtest.SeedCount/c.share)
			}
			setFlags(t, map[string]any{
				"rapid.checks": runs, "rapid.steps": 150, "rapid.seed": *simtest.FirstSeed<<32 + uint64(c.nodes),
				"rapid.nofailfile": true,
			})
			var failed []string // a script that begins like this need not run again
			var failure string
			rapid.Check(t, func(rt *rapid.T) {
				script := drawScript(rt)
				if failure == "" || len(script) < len(failed) || !slices.Equal(script[:len(failed)], failed) {
					steps, text := runPlayers(t, c.nodes, script, c.options...)
					if text == "" {
						return
					}
					failed, failure = script[:steps], text
				}
				rt.Fatal(failure)
			})
		})
	}
}

// unconfirmed gives a run the previous release's formats.
func unconfirmed(r *playersRun) { r.format = journal.Previous }

// TestSimPlayerScripts has the scripts with which TestSimPlayers has found faults, and some for each way into a second
// match.
func TestSimPlayerScripts(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	const (
		// Only a sign-in before the confirmation gives a player two seats with one save. The later one, of tab 1,
		// has the lease.
		twoSeats = "secondDevice 0 0; quickplay 0 0; room 1 0; signIn 1 0; "
		duel     = "queue 0 0; queue 1 0; "
	)
	for _, c := range []struct{ name, script string }{
		{"a second tab takes the save from the first",
			"secondDevice 0 0; secondDevice 1 0; room 0 0; save 0 0; quickplay 1 0; save 1 0; reconnect 0 0; save 0 0"},
		{"a new match removes the player from both seats of a sign-in", twoSeats + "backend 0 1; save 0 0"},
		{"a sign-in leaves a seated guest their save",
			"secondDevice 0 0; room 0 0; quickplay 1 0; signIn 1 0; save 1 0; save 0 0; wait 0 0"},
		{"a guest with a save of their own keeps their seat",
			"signIn 0 0; room 0 0; save 0 0; room 1 0; save 1 0; signIn 1 0; quickplay 0 0; save 1 0; save 0 0"},
		{"a duel keeps its players until one has left",
			duel + "save 0 0; room 0 0; closeTab 0 0; quickplay 0 0; join 0 2; leave 1 0; quickplay 0 0; save 0 0"},
		{"a duel keeps the player who went first", duel + "closeTab 0 0; leave 1 0; room 0 0; queue 0 0; queue 1 0"},
		{"a player declines a further round by entering another match",
			duel + "round 0 0; room 0 0; score 1 0; round 1 0"},
		{"a further round keeps its players after its opening", duel + "round 0 0; wait 0 1; room 0 0"},
		{"a further round keeps its players once somebody leads", duel + "round 0 0; score 0 0; room 1 0"},
		{"a player who returns to an earlier seat can save", twoSeats + "quickplay 1 0; save 1 0"},
		{"a guest's token does not rename the account",
			"secondDevice 0 0; room 0 0; signIn 1 0; oldToken 1 0; join 1 0; secondDevice 2 0"},
		{"the guest of another account can name a new one", "signIn 0 0; oldToken 0 0; signIn 0 1; signIn 1 1"},
		{"an account can save after a guest has signed in",
			"secondDevice 0 0; room 0 0; room 1 0; leave 1 0; signIn 1 0; save 0 0"},
		{"a sign-in keeps a save that is not stored yet",
			"secondDevice 0 0; room 1 0; join 0 0; save 1 0; save 0 0; signIn 1 0; wait 0 0"},
		{"a guest and their account wait once", "secondDevice 0 0; queue 0 1; queue 1 1; signIn 1 0; queue 2 1"},
		{"an account is not matched while its guest plays",
			"queue 0 0; queue 1 0; signIn 0 0; queue 2 0; queue 0 0; wait 0 0"},
		{"a closed tab is absent although it has polled other nodes", "queue 3 0; wait 3 3; guest 3 3; queue 3 0"},
		{"deleted points do not return with the player",
			"quickplay 0 0; score 0 3; leave 0 0; delete 0 0; join 0 0; round 0 0; score 0 0; round 0 0"},
		{"deleted points do not return with a sign-in",
			"secondDevice 0 0; quickplay 0 0; join 1 0; score 1 3; delete 1 1; signIn 1 0; round 0 0"},
		{"a party of a guest and their account ends", "secondDevice 0 0; room 0 0; join 1 0; party 0 0; signIn 1 0"},
		{"a deleted player is not matched", "queue 0 0; signIn 0 0; delete 0 1; queue 1 0; wait 0 0"},
		{"a guest's ticket does not rename the account",
			"queue 0 0; signIn 0 0; wait 0 0; queue 1 0; leave 0 0; reconnect 0 0; signIn 2 0"},
		{"a private match does not rename an account",
			"signIn 0 0; quickplay 0 0; score 0 0; round 0 0; backend 0 1; score 0 1; round 0 0; secondDevice 1 0"},
		{"a save waits until the player has left the later match",
			twoSeats + "save 0 0; leave 0 0; restart 0 1; leave 1 0"},
		{"a deferred save does not replace a newer one", twoSeats + "save 0 0; save 1 0; leave 1 0; wait 0 0"},
		{"a deleted player returns to an empty save",
			"quickplay 0 0; save 0 0; delete 0 1; closeTab 0 0; join 0 0; save 0 0; closeTab 0 0; join 0 0; wait 0 0"},
		{"a new match begins with a deferred save", twoSeats + "save 0 0; leave 0 0; closeTab 1 0; room 0 0"},
		{"a return to its own seat does not delay a deferred save",
			twoSeats + "closeTab 0 0; quickplay 0 0; save 0 0; leave 1 0"},
		{"a route changes a save between matches",
			"updateSave 0 0; quickplay 0 0; save 0 0; updateSave 0 1; closeTab 0 0; updateSave 0 2; join 0 0; " +
				"leave 0 0; updateSave 0 0; join 0 0; save 0 0; wait 0 0"},
		{"a route does not take the save from an earlier seat",
			twoSeats + "leave 1 0; updateSave 0 0; quickplay 0 0; save 0 0"},
		{"a guest and their account are two players after a deletion",
			"signIn 0 0; delete 0 0; updateSave 0 1; oldToken 0 0; quickplay 0 0; updateSave 0 0; save 0 0; wait 0 0"},
		{"a ban outlasts a deletion under each id",
			"signIn 0 0; ban 0 0; delete 0 1; unban 0 0; quickplay 0 0; oldToken 0 0; quickplay 0 0; unban 0 0; " +
				"signIn 0 1; quickplay 0 0"},
		{"an outdated seat cannot undo a save", twoSeats + "join 1 0; join 1 1; save 1 0; join 1 0; save 1 0"},
	} {
		t.Run(c.name, func(t *testing.T) {
			for _, nodes := range []int{1, 3} {
				if _, failure := runPlayers(t, nodes, strings.Split(c.script, "; ")); failure != "" {
					t.Errorf("%d nodes: %s", nodes, failure)
				}
			}
		})
	}
}

func TestSimLargeSaves(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	script := "updateSave 0 0; updateSave 1 0; quickplay 0 0; quickplay 1 0; save 1 0; " +
		"restart 0 1; restart 1 1; restart 2 1; restart 0 0; save 0 0; leave 0 0; updateSave 0 0; quickplay 0 0"
	large := func(r *playersRun) { r.padding = strings.Repeat("x", 10_000) }
	if _, failure := runPlayers(t, 3, strings.Split(script, "; "), large); failure != "" {
		t.Error(strings.ReplaceAll(failure, "xxxxxxxxxx", ""))
	}
}

// drawScript leaves some actions out of each script, so that the others meet more often.
func drawScript(rt *rapid.T) (script []string) {
	var names []string
	omitted := map[string]bool{}
	for _, a := range playersActions {
		names = append(names, slices.Repeat([]string{a.name}, a.weight)...)
		omitted[a.name] = evenly(rt, 4) == 3
	}
	rt.Repeat(map[string]func(*rapid.T){"step": func(rt *rapid.T) {
		if name, tab, n := names[evenly(rt, len(names))], evenly(rt, playersTabs), evenly(rt, 4); !omitted[name] {
			script = append(script, fmt.Sprint(name, " ", tab, " ", n))
		}
	}})
	return script
}

// evenly draws a number below n. rapid's own generators prefer small ones.
func evenly(rt *rapid.T, n int) int {
	return rapid.Custom(func(rt *rapid.T) int {
		i, limit := 0, 1
		for ; limit < n || limit%n != 0 && limit < 4*n; limit *= 2 {
			if i *= 2; rapid.Bool().Draw(rt, "bit") {
				i++
			}
		}
		return i * n / limit
	}).Draw(rt, "number")
}

// setFlags changes flags until the end of a test. rapid has no other configuration.
func setFlags(t *testing.T, values map[string]any) {
	for name, value := range values {
		f := flag.Lookup(name)
		old := f.Value.String()
		t.Cleanup(func() { _ = f.Value.Set(old) })
		if err := f.Value.Set(fmt.Sprint(value)); err != nil {
			t.Fatal(err)
		}
	}
}

// runPlayers takes steps of the form "ACTION TAB N" on new nodes; see playersAction. All tabs begin as guests. It
// returns the first violation, if any, and the number of steps up to it.
func runPlayers(t *testing.T, nodes int, script []string, options ...func(*playersRun)) (steps int, failure string) {
	simtest.Run(t, *simtest.FirstSeed, func(w *simtest.World) {
		ctx, cancel := context.WithCancel(context.Background())
		r := &playersRun{
			DiskWorld: &simtest.DiskWorld{World: w}, ctx: ctx,
			ids: map[*modelPlayer]string{}, places: map[*modelMatch]client.Place{},
		}
		defer func() {
			cancel()
			r.all.Wait()
			switch v := recover().(type) {
			case nil:
			case violation:
				failure = fmt.Sprintf("%s\nscript: %s", v, strings.Join(r.taken, "; "))
				r.PrintLog()
			default:
				panic(v)
			}
		}()
		for _, option := range options {
			option(r)
		}
		r.startNodes(nodes)
		r.accounts = []*modelPlayer{r.newPlayer("ann", false), r.newPlayer("bob", false)}
		r.member = r.newPlayer("member", false)
		r.member.chosen, r.ids[r.member] = true, "cat@example.com"
		for i := range playersTabs {
			d := &playersTab{modelDevice: &modelDevice{}, name: fmt.Sprint("tab", i)}
			d.host = w.Net.Host(d.name)
			r.tabs, r.model.devices = append(r.tabs, d), append(r.model.devices, d.modelDevice)
			r.guest(d, 0)
		}
		for _, step := range script {
			steps++
			r.take(step)
		}
	})
	return steps, failure
}

func (r *playersRun) take(step string) {
	var name string
	var tab, n int
	_, err := fmt.Sscan(step, &name, &tab, &n)
	i := slices.IndexFunc(playersActions, func(a playersAction) bool { return a.name == name })
	if err != nil || i < 0 {
		r.T.Fatalf("invalid step %q", step)
	}
	r.taken = append(r.taken, strings.TrimSpace(step))
	fmt.Fprintf(r.Log, "%s step %s\n", r.Clock(), step)
	if !playersActions[i].do(r, r.tabs[tab], n) {
		r.taken = r.taken[:len(r.taken)-1]
		return
	}
	for r.takeSeats(2) || r.takeSeats(3) {
	}
	time.Sleep(1200 * time.Millisecond) // a board can be a second old
	r.settleDeferred()
	r.check()
	r.checkSeat(r.tabs[tab])
}
