package scripttest

import (
	"io"
	"log/slog"
	"os"
	"strings"
	"testing"
)

func TestTruncatedStringIsNamed(t *testing.T) {
	if testing.Short() {
		t.Skip("takes seconds: make test-long")
	}
	const (
		fields = "poem: o.string.show('all')"
		rules  = "step(m) { m.poem = 'x'.repeat(2000); }"
	)
	f := newFolder(t)
	f.game(fields, "version: 1", strings.Replace(rules, "2000", "20000", 1))
	f.expect(ErrFailed, "truncated in state.poem", "the maximum is 16384")

	f.game(fields, "version: 1", rules+", commands: { say: o.command(o.string, () => {}) }")
	f.write("game.test.ts", `import assert from 'node:assert/strict';
		import { test } from 'node:test';
		import { simulate } from 'overtime/test';
		import game from './game.ts';
		test('sizes', () => {
			const sim = simulate(game), ann = sim.join();
			sim.call(ann, 'say', 'x'.repeat(17000));
			sim.step(30);
			assert.equal(sim.view(ann).poem.length, 2000);
		});`)
	self, err := os.Executable()
	check(t, err)
	var stderr strings.Builder
	r := Run{Dir: f.dir, Log: slog.Default(), Stdout: io.Discard, Stderr: &stderr, Env: os.Environ(), Executable: self}
	check(t, r.Test(t.Context(), Options{Options: f.o}))
	if want := "a command is too long for clients to send"; !strings.Contains(stderr.String(), want) {
		t.Errorf("the warnings lack %q: %s", want, &stderr)
	}
}
