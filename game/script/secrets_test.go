package script

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
)

func TestPlayersGetNoHandlerThatPredictionNeverRuns(t *testing.T) {
	t.Parallel()
	code, err := buildPrediction(t, writeGame(t, `
import { command as order } from 'overtime/game';
import { solve, shared } from './riddles.ts';
import answers from './answers.json' with { type: 'json' };
function command() { return 'kept-namesake'; }
function isRight(word) { return word === 'gone-function'; }
class Oracle { say() { return 'gone-class'; } }
const table = new Map([['a', 'gone-map']]);
function respawn(t) { t.log('kept-both'); }
function leave(m, t) { t.log('gone-shorthand'); }
const ask = order(o.string, (m, t, n, word) => { t.log([isRight(word), new Oracle().say(), table, answers] + ''); });
const common = { door: () => o.refuse('gone-spread'), start() { Object.keep = 'kept-start'; } };
const reused = { joined(m, t) { t.log('kept-member'); } };
const Alarm = o.struct('Alarm', { n: o.int32 }), alarm = o.timer(Alarm, (m, t) => t.log('gone-timer'));
Object.report?.([command.name, shared.name] + '');
`+predicted(`...common, ...reused, leave, commands: { ask, solve }, handlers: [alarm],
  join(m, t) { respawn(t); t.log('gone-join'); },
  bot: (m, b) => b.send('ask', 'gone-bot'),
  step(m, t) { respawn(t); reused.joined(m, t); t.log(command() + shared()); },
  named: () => o.refuse('gone-last')`),
		"riddles.ts", `import { request, string } from 'overtime/game';
function command() { return 'gone-namesake'; }
function respawn() { return 'kept-import'; }
export const shared = respawn, solve = request(string, string, () => command());`,
		"answers.json", `["gone-json"]`))
	check(t, err)
	if gone := regexp.MustCompile(`gone-\w+`).FindAll(code, -1); gone != nil {
		t.Errorf("the script has %q", gone)
	}
	for _, text := range []string{"namesake", "both", "start", "member", "import"} {
		if !bytes.Contains(code, []byte("kept-"+text)) {
			t.Errorf("the script lacks kept-%s", text)
		}
	}
	dir := t.TempDir()
	check(t, os.WriteFile(filepath.Join(dir, "game.mjs"), code, 0o600))
	cmd := exec.Command("node", "--input-type=module", "-e",
		`Object.report = console.log; (await import('./game.mjs')).default();`)
	cmd.Dir = dir
	if out, err := cmd.CombinedOutput(); err != nil || string(out) != "command,respawn\n" {
		t.Errorf("the functions that remain are called %s, %v", out, err)
	}
}

func TestAPlayerReadsOnlyTheShownPartOfAUnion(t *testing.T) {
	t.Parallel()
	def := start(t, `
const Item = o.union('Item', {}, { map: o.struct('Chart', { size: o.int32.show('all'), spot: o.string }) });
const Bag = o.struct('Bag', { items: o.list(Item).show('own') });
export default o.rules(o.struct('Match', { bags: o.map(o.uint32, Bag).show('own,player') }), {
  def: { name: 'g', version: 1, saves: true }, handlers: [o.playerSave(Bag)],
  join(m, t, p) { m.bags.set(p.number, Bag({ items: [{ kind: 'map', size: 77, spot: 'oak' }] })); } });`).Game()
	m, err := def.Unstarted(game.Setup{})
	check(t, err)
	x, _ := structs.Inspect(m)
	stored := x.FirstSave()
	later := bytes.ReplaceAll(bytes.ReplaceAll(stored, []byte("map"), []byte("key")), []byte("Map"), []byte("Key"))
	shown := structs.ShownSave([]game.Def{def}, stored)
	if !bytes.Contains(stored, []byte("oak")) || !bytes.Contains(shown, []byte("77")) {
		t.Errorf("%s is shown as %s", stored, shown)
	}
	for _, shown := range [][]byte{shown, structs.ShownSave([]game.Def{def}, later)} {
		if bytes.Contains(shown, []byte("oak")) {
			t.Errorf("a player reads %s", shown)
		}
	}
}
