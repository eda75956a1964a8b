package conformance

import (
	"encoding/json"
	"fmt"
	"math"
	"reflect"
	"slices"
	"strings"

	"github.com/overtime-server/overtime/cmd/overtime/internal/conformance/tavern"
)

// The optional features that these scenarios need.
const (
	featureTree      = "tree"
	featureTypedRows = "typed-rows"
)

// typeScenarios check clients that are built with the generated types of the game tavern.
var typeScenarios = []Scenario{
	{Name: "tree-failover", About: "keeps its elements over a failover (optional)", run: treeFailover, heavy: true,
		timed: true},
	{Name: "tree", About: "has a tree with events and prediction (optional)", run: sameTypes, timed: true},
	{Name: "added-fields", About: "binds its types by name after fields are added (optional)", run: changed("added")},
	{Name: "tuned-fields", About: "reads other scales, lengths and number types (optional)", run: changed("tuned")},
	{Name: "own-element", About: "finds and predicts the player in any list (optional)", run: ownElement, timed: true},
	{Name: "unfit-seat", About: "keeps its seat when its types stop fitting (optional)", run: unfitSeat},
	{Name: "older-server", About: "is not outdated if the server is the older one (optional)", run: olderServer},
	{Name: "unfit-types", About: "is outdated if its types cannot be bound (optional)", run: unfitTypes},
}

// sameTypes plays the whole script, and breaks the connection on the way.
func sameTypes(t *trial) {
	r := t.single(nodeConfig{Tavern: true}, 0)
	link := t.relay(r.owner)
	d := t.start(task{Feature: featureTree, URL: link.url, Token: r.token("ada")})
	d.awaitMove("tree", tavern.Moves/2)
	link.cut()
	d.awaitMove("tree-draw", tavern.Moves)
	t.locked(func() {
		d.checkTrees("")
		d.checkTreeEvents()
		d.checkMotion()
	})
}

func treeFailover(t *trial) {
	r := t.cluster(nodeConfig{Tavern: true})
	d := t.start(task{Feature: featureTree, URL: r.owner.playURL(), Token: r.token("ada")})
	d.awaitMove("tree", tavern.Moves/4)
	r.protected(d)
	_ = r.owner.Kill()
	r.owner.down = true
	d.await("welcome", 1, "the client did not continue on the standby after its node was killed")
	d.awaitFrames(10, "the client did not continue after a failover")
	d.awaitMove("tree-draw", tavern.Moves)
	t.locked(func() {
		d.checkTrees("")
		d.checkTreeEvents()
	})
}

// changed returns a scenario in which the server has a later version of the game, which the client can read.
func changed(change string) func(*trial) {
	return func(t *trial) {
		const moves = 40
		nc := nodeConfig{Tavern: true, Change: change}
		r := t.single(nc, 0)
		d := t.start(task{Feature: featureTree, URL: r.owner.playURL(), Token: r.token("ada")})
		d.awaitMove("tree-draw", moves)
		want := map[string]any{"x": 50.0, "y": -100.0, "run": true}
		t.await(fmt.Sprint("the game did not receive the input ", want), func() bool {
			return reflect.DeepEqual(d.last("tree").State["heard"], want)
		})
		if reply := d.await("reply", 0, "the command buy got no reply"); reply.Text != "4" {
			t.fail("the reply to the command buy is %q, want 4", reply.Text)
		}
		if refused := d.await("reply", 1, "the refused command buy got no reply"); refused.Text != tavern.Refusal {
			t.fail("the error of the refused command buy is %q, want %q", refused.Text, tavern.Refusal)
		}
		d.awaitFrames(5, "the client did not continue after the game had refused a command")
		t.locked(func() { d.checkTrees(change) })
		_ = d.process.Kill()

		r.create(nc, 0)
		d = t.start(task{Feature: featureTypedRows, URL: r.owner.playURL(), Token: r.token("ada")})
		d.awaitMove("typed-rows", moves)
		t.locked(d.checkTypedRows)
	}
}

func unfitTypes(t *trial) {
	for _, c := range []struct{ change, feature, what string }{
		{"renamed", featureTree, "a list has another name"},
		{"renamed", featureTypedRows, "a kind has another name"},
		{"hidden", featureTree, "a field has become hidden"},
		{"private", featureTree, "a list has become hidden"},
		{"message", featureTree, "a field of a message has another name"},
		{"reply", featureTree, "a reply has another type"},
		{"retyped", featureTree, "a list has another type"},
		{"retyped", featureTypedRows, "a field has another type"},
		{"input", featureTree, "a field of the input has another name"},
		{"command", featureTree, "a field of a command has another name"},
	} {
		// Quickplay refuses a client that does not state the version of its types.
		d := t.start(task{Feature: c.feature, Server: t.startNode(nodeConfig{Tavern: true, Change: c.change}).Players})
		var e event
		t.await("the client did not end although "+c.what, func() (ok bool) { e, ok = d.ended(); return ok })
		if !e.Outdated || strings.Contains(e.Text, outdatedWithoutPage) {
			t.fail("%s, but the status has outdated %t and the text %q; want true and the cause",
				c.what, e.Outdated, e.Text)
		}
		t.locked(func() {
			sendsFirst := c.change == "command" || c.change == "reply"
			if !sendsFirst && slices.ContainsFunc(d.all, func(e event) bool { return e.Phase == "playing" }) {
				t.fail("the client was playing although %s", c.what)
			}
		})
		_ = d.process.Kill()
	}
}

// unfitSeat has a player return whose client has ended in the middle of the match, as they would after an update.
func unfitSeat(t *trial) {
	r := t.single(nodeConfig{Tavern: true, Change: "command"}, 0)
	job := task{Feature: featureTree, URL: r.owner.playURL(), Token: r.token("ada")}
	for range 2 {
		d := t.start(job)
		if got := d.await("welcome", 0, "the driver printed no welcome").Player; got != tavern.Me {
			t.fail("the player has returned as number %d, want %d: the client gave up its seat", got, tavern.Me)
		}
		t.await("the client did not end although a command has changed", func() bool { _, ok := d.ended(); return ok })
	}
}

func olderServer(t *trial) {
	d := t.start(task{Feature: featureTree, Server: t.startNode(nodeConfig{Tavern: true, Change: "older"}).Players})
	var e event
	t.await("the client did not end although its types do not fit", func() (ok bool) { e, ok = d.ended(); return ok })
	if e.Outdated {
		t.fail("the client asks for an update, although it is newer than the server: %s", e.Text)
	}
}

// ownElement has the player move between two lists of the same type.
func ownElement(t *trial) {
	r := t.single(nodeConfig{Tavern: true, Change: "benched"}, 0)
	d := t.start(task{Feature: featureTree, URL: r.owner.playURL(), Token: r.token("ada")})
	t.await("the player is not predicted in both lists", func() bool {
		newest, ahead := 0.0, map[string]bool{}
		for _, e := range d.all {
			if e.Event != "tree" && e.Event != "tree-draw" {
				continue
			}
			list := "players"
			if at(e.State, "bench", 0) != nil {
				list = "bench"
			}
			if e.Player != tavern.Me {
				t.fail("in a %s event, the player is in %s, but their own element has the number %d",
					e.Event, list, e.Player)
			}
			x, _ := at(mine(map[string]any{"players": e.State[list]}), "pos", "x").(float64)
			if e.Event == "tree" {
				newest = x
			} else if x > newest {
				ahead[list] = true
			}
		}
		return len(ahead) == 2
	})
}

func (e event) moves() int {
	moves, _ := e.State["moves"].(float64)
	return int(min(max(moves, 0), tavern.Moves))
}

func (d *driver) awaitMove(name string, move int) {
	d.t.await(fmt.Sprintf("no %s event shows move %d of the game", name, move), func() bool {
		return d.last(name).moves() >= move
	})
}

// at follows a path of names and indexes into decoded JSON. It returns nil if there is nothing.
func at(value any, path ...any) any {
	for _, step := range path {
		list, _ := value.([]any)
		members, _ := value.(map[string]any)
		if i, isIndex := step.(int); isIndex && i >= 0 && i < len(list) {
			value = list[i]
		} else {
			value = members[fmt.Sprint(step)]
		}
	}
	return value
}

// mine returns the element of the player who is tested.
func mine(state map[string]any) any {
	players, _ := state["players"].([]any)
	return at(players, slices.IndexFunc(players, func(p any) bool { return at(p, "number") == float64(tavern.Me) }))
}

// difference describes the first value that differs and whose path is not ignored, or returns "".
func difference(path string, got, want any, ignored func(path string) bool) string {
	gotList, _ := got.([]any)
	gotMap, _ := got.(map[string]any)
	wantList, _ := want.([]any)
	wantMap, _ := want.(map[string]any)
	var steps []any
	for i := 0; len(gotList) == len(wantList) && i < len(wantList); i++ {
		steps = append(steps, i)
	}
	for name := range wantMap {
		if _, ok := gotMap[name]; !ok || len(gotMap) != len(wantMap) {
			steps = nil
			break
		}
		steps = append(steps, name)
	}
	if ignored(path) || reflect.DeepEqual(got, want) {
		return ""
	}
	if steps == nil {
		return fmt.Sprintf("%s is %.200s, want %.200s", path, asJSON(got), asJSON(want))
	}
	for _, step := range steps {
		if text := difference(fmt.Sprint(path, ".", step), at(got, step), at(want, step), ignored); text != "" {
			return text
		}
	}
	return ""
}

func asJSON(value any) string {
	text, _ := json.Marshal(value) // it was decoded from JSON
	return string(text)
}

// checkTrees compares each tree with the script, apart from what depends on input or, on screen, is interpolated.
func (d *driver) checkTrees(change string) {
	for _, e := range slices.Concat(d.events["tree"], d.events["tree-draw"]) {
		want := tavern.At(e.moves()).View()
		if change == "tuned" {
			want["board"] = append(want["board"].([]any), slices.Repeat([]any{0.0}, 7)...)
		}
		if own, ok := mine(want).(map[string]any); ok && e.Event == "tree-draw" {
			own["gold"] = at(mine(e.State), "gold") // a predicted element has the numbers of the newest state
		}
		ignored := func(path string) bool {
			return path == "state.heard" || strings.HasSuffix(path, ".pos.x") || strings.HasSuffix(path, ".spent") ||
				e.Event == "tree-draw" && (strings.HasSuffix(path, ".pos.y") || path == "state.props.0.x")
		}
		if text := difference("state", e.State, want, ignored); text != "" {
			d.t.fail("in a %s event after move %d, %s", e.Event, e.moves(), text)
		}
		if e.Player != tavern.Me {
			d.t.fail("in a %s event, the player's own element has the number %d, want %d", e.Event, e.Player, tavern.Me)
		}
	}
}

func (d *driver) checkTypedRows() {
	for _, e := range d.events["typed-rows"] {
		state := tavern.At(e.moves()).View()
		want := map[string]any{
			"moves": state["moves"], "y": at(mine(state), "pos", "y"), "secret": at(mine(state), "secret"),
			"hp": at(state, "boss", "hp"), "cell": at(state, "board", 4),
		}
		if text := difference("rows", e.State, want, func(string) bool { return false }); text != "" {
			d.t.fail("after move %d, %s", e.moves(), text)
		}
	}
}

// checkMotion checks that the tree on screen is interpolated, and that all parts of the player's element are predicted.
func (d *driver) checkMotion() {
	number := func(value any, path ...any) float64 { n, _ := at(value, path...).(float64); return n }
	var newest event
	var frames, between, ahead int
	for _, e := range d.all {
		if e.Event == "tree" {
			newest = e
		}
		if e.Event != "tree-draw" || e.moves() == tavern.Moves {
			continue
		}
		x, spent := number(mine(e.State), "pos", "x"), number(mine(e.State), "purse", "spent")
		if math.Abs(x-spent) > tavern.Speed {
			d.t.fail("the parts of the player's element are apart on screen: pos.x is %v, and purse.spent %v", x, spent)
		}
		frames++
		if x > number(mine(newest.State), "pos", "x") {
			ahead++
		}
		if number(e.State, "props", 0, "x") > float64(e.moves()*tavern.PropSpeed) {
			between++
		}
	}
	if between <= frames/2 || ahead <= frames/2 {
		d.t.fail("of %d frames, the prop is interpolated in %d and the player is predicted in %d; want most of them",
			frames, between, ahead)
	}
}
