package scripttest

import (
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestSeveralGames(t *testing.T) {
	f := newFolder(t)
	f.o.Ticks, f.o.Players = 40, 3
	f.copy("twins", "realm.ts", "realm.test.ts", "caves.ts", "islands.ts", "market.ts", "tag.ts")
	f.write("game.ts", "export { default } from './realm.ts';")
	f.expect(nil, "ok   game.ts\n", "ok   realm.test.ts\n", "pass 7")
	record, err := os.ReadFile(filepath.Join(f.dir, "testdata", "town", "v1.json"))
	if !strings.Contains(string(record), `"Name":"harbor"`) {
		t.Errorf("the town's record is %s: %v", record, err)
	}

	expectError := func(o Options, want string) {
		r := Run{Dir: f.dir, Log: slog.Default(), Stdout: io.Discard}
		if err := r.Test(t.Context(), o); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
	o := Options{Game: "town"}
	o.Name = "atlantis"
	expectError(o, `accepts "atlantis"`)
	f.write("testdata/v1.json", string(record))
	expectError(Options{}, "there are several now")
}

func TestMistakesWithTransfersAndGrants(t *testing.T) {
	const kinds = "const Gem = o.grant('gem', o.int32, { refund: true }), Trip = o.transfer('trip', o.oneOf('a', 'b'));"
	for want, rules := range map[string]string{
		"call sendFrom":   "grants: [Gem], step(m, t) { if (t.n === 5) Gem.send(t, 'ada', 1); }",
		"or it to grants": "step(m, t) { Gem.send(t, 'ada', 1); }",
		"b has arrived":   "handlers: [o.arrival(Trip, (m, t, v) => { if (v === 'b') throw new Error('b has arrived'); })]",
	} {
		t.Run(want, func(t *testing.T) {
			f := newFolder(t)
			f.o.Ticks = 300
			f.write("game.ts", "import * as o from 'overtime/game';"+kinds+"export default o.rules(o.struct('Match', {"+
				number+"}), { def: { name: 'g', version: 1 }, "+rules+" });")
			f.expect(ErrFailed, want)
		})
	}
}
