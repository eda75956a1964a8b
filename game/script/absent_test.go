package script

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/game/gametest"
)

// In parlor, which is turn-based, a bet costs everybody a chip. PAY takes it from a player p.
const parlor = `
const Save = o.struct('Save', { chips: o.int32 });
const Seat = o.struct('Seat', { number: o.uint32.show('player'), owes: o.int32, save: Save });
export default o.rules(o.struct('Match', { seats: o.list(Seat).show('all') }), {
  def: { name: 'parlor', version: 1, seats: 2, saves: true },
  join(m, _, { number }) { m.seats.push(Seat({ number })); },
  leave(m, _, player) { m.seats = m.seats.filter((p) => p.number !== player); },
  commands: { bet: o.command(o.nothing, (m, _, player) => { for (const p of m.seats) { PAY } }) },
  nextDeadline: () => 0,
  handlers: [o.playerSave(Save)],
});`

func TestCheckAdvisesOnAnAbsentPlayersSave(t *testing.T) {
	if testing.Short() {
		t.Skip("takes seconds: make test-long")
	}
	t.Parallel()
	run := func(pay string) (passed bool, report string) {
		entry, built := writeGame(t, strings.Replace(parlor, "PAY", pay, 1)), t.TempDir()
		check(t, Build(t.Context(), entry, built))
		var log, out logBuffer
		p, err := Start(built, Options{Log: log.logger(), Stderr: &log})
		check(t, err)
		defer p.Close()
		o := CheckOptions{Options: gametest.Options{Runs: 1, Ticks: 100}}
		passed, err = p.Check(filepath.Dir(entry), built, t.TempDir(), o, &out)
		check(t, err)
		return passed, out.String()
	}
	const advice = "fix: send the change as a grant"
	passed, report := run("p.save.chips--;")
	if passed || !strings.Contains(report, "(absent-save)") || !strings.Contains(report, advice) {
		t.Errorf("passed: %v\n%s", passed, report)
	}
	if passed, report = run("p.owes++; if (p.number === player) { p.save.chips -= p.owes; p.owes = 0; }"); !passed {
		t.Errorf("a game that follows the advice fails:\n%s", report)
	}
}
