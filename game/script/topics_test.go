package script

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/game"
)

const topicGame = `
	const Mood = o.topic('mood', o.struct('Mood', { is: o.oneOf('calm', 'echo', 'wild') }));
	const Tally = o.topic('tally', o.int32);
	const Stray = o.topic('stray', o.int32);
	export default o.rules(o.struct('Hall', { heard: o.list(o.string).show('all') }), {
		def: { name: 'hall', version: 1 },
		topics: (m) => (m.heard.length > 5 ? [Mood] : [Mood.of('a')]),
		publishes: [Tally],
		join: (m, t) => t.publish(Tally.of('x'.repeat(300)), 1),
		commands: {
			count: o.command(o.int32, (m, t, _, n) => t.publish(Tally.of('all'), n) ??
				(n < 0 ? o.refuse('no') : undefined)),
			stray: o.command(o.int32, (m, t, _, n) => t.publish(Stray.of('all'), n)),
			fill: o.command(o.int32, (m) => void m.heard.push(...'abcdef')),
		},
		handlers: [o.published(Mood, (m, t, key, mood) => {
			t.log(key + ' ' + mood.is);
			if (mood.is === 'echo') t.log(t.publish(Tally.of('all'), 0).$refused);
		})],
	});`

func TestTopicsInTypeScript(t *testing.T) {
	t.Parallel()
	def := start(t, topicGame).Game()
	sim := newSim(t, def, 1)
	sim.Step()
	if len(sim.Logged) != 1 || !strings.Contains(sim.Logged[0], "has 300 bytes") {
		t.Errorf("a join that returns the refusal of publish has logged %q", sim.Logged)
	}
	call(sim, "count", "-1")
	call(sim, "count", "2")
	if got := fmt.Sprintf("%s", sim.Published); got != "[{{tally all} 2}]" {
		t.Errorf("published %s", got)
	}

	sim.Logged = nil
	for _, is := range []string{"calm", "of a later version", "echo"} {
		check(t, sim.Deliver(game.TopicKey{Topic: "mood", Key: "a"}, map[string]string{"is": is}))
	}
	sim.Step()
	want := []string{"a calm", "a echo", "the handler of a publication cannot publish"}
	if len(sim.Logged) != 5 || !slices.Equal(sim.Logged[:3], want) || !strings.Contains(sim.Logged[3], "mood dropped") {
		t.Errorf("logged %q", sim.Logged)
	}

	for command, want := range map[string]string{"stray": "or it to publishes", "fill": "a topic with a key"} {
		func() {
			defer func() {
				if got := fmt.Sprint(recover()); !strings.Contains(got, want) {
					t.Errorf("%s: got %s, want %q", command, got, want)
				}
			}()
			call(newSim(t, def, 1), command, "1")
		}()
	}
}
