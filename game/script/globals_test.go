package script

import (
	"strings"
	"testing"
)

func TestGlobalsAreTheSameOnEveryNode(t *testing.T) {
	t.Parallel()
	p := start(t, `import { age } from 'kit';
const word = /\w/g;
`+asking(`[typeof navigator, typeof sessionStorage, typeof localStorage, typeof BroadcastChannel, typeof File,
		typeof PerformanceObserver, new Event('x').timeStamp, new Date(5).constructor === Date,
		structuredClone(new Date(5)).constructor === Date, new Intl.DateTimeFormat('de').format(0),
		Intl.DateTimeFormat().resolvedOptions().timeZone, new Intl.NumberFormat().format(1234), word.exec('ab')[0],
		age() === performance.now(), new URL('http://a/b').pathname]`),
		"node_modules/kit/index.js", "export const age = () => Date.now();")
	const want = `"value":"undefined,undefined,undefined,undefined,undefined,undefined,0,true,true,1.1.1970,UTC,` +
		`1,234,a,true,/b"`
	sim := newSim(t, p.Game(), 1)
	for range 2 {
		if got := call(sim, "ask", "{}"); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestBuffersHaveOnlyTheirOwnBytes(t *testing.T) {
	t.Parallel()
	p := start(t, `
const dirty = (make) => Array.from({ length: 200 }, () => {
  const bytes = new Uint8Array(make().buffer), found = bytes.some((b) => b !== 0);
  bytes.fill(7);
  return found;
}).includes(true);
`+asking(`[...[Buffer.from('x'), Buffer.from([1]), Buffer.from(new Uint8Array(1)), Buffer.from('eA==', 'base64'),
		Buffer.concat([Buffer.of(1)]), Buffer.copyBytesFrom(new Uint8Array(1)),
		Buffer.allocUnsafe(1), Buffer.of(1).constructor.from('x'), new TextEncoder().encode('x'),
	].filter((b) => b.buffer.byteLength !== 1).map((b) => b.buffer.byteLength),
	dirty(() => Buffer.allocUnsafe(500)), dirty(() => Buffer.allocUnsafeSlow(500)),
	dirty(() => Buffer.from('z'.repeat(1000), 'hex')), Reflect.set(Buffer, 'poolSize', 99)]`))
	expect(t, newSim(t, p.Game(), 1), "ask", "{}", `"value":"false,false,false,false"`)
}

func TestNothingReadsTheMachineOrOutlastsItsMatch(t *testing.T) {
	t.Parallel()
	def := start(t, `
const seen = new Map(), opened = new Date(0);
const of = (run) => o.command(o.nothing, () => { run(); });
export default o.rules(o.struct('Match', { n: o.int32.show('all') }), { def: { name: 'g', version: 1 }, commands: {
  format: of(() => new Intl.DateTimeFormat().format()),
  parts: of(() => Intl.DateTimeFormat('de').formatToParts(undefined)),
  byConstructor: of(() => new opened.constructor()),
  timeout: of(() => AbortSignal.timeout(1)),
  insert: of(() => seen.getOrInsert(1, 2)),
  compute: of(() => seen.getOrInsertComputed(1, () => 2)),
  date: of(() => opened.setUTCHours(1)),
  global: of(() => { globalThis.count = 1; }),
  math: of(() => { Math.random = () => 4; }),
} });`).Game()
	for command, want := range map[string]string{
		"format": "the present date", "parts": "the present date", "byConstructor": "the present date",
		"timeout": "use t.after", "insert": "keep it in the state", "compute": "keep it in the state",
		"date": "keep it in the state", "global": "keep it in the state", "math": "keep it in the state",
	} {
		x := newTable(t, def)
		x.send(command)
		x.step()
		if log := x.log.String(); !strings.Contains(log, want) || !strings.Contains(log, "game.ts:") {
			t.Errorf("%s: the log lacks %q, or the place:\n%s", command, want, log)
		}
	}
}

func TestDateNowNeedsAClock(t *testing.T) {
	t.Parallel()
	const source = `
export default o.rules(o.struct('Match', { n: o.int32.show('all') }), { def: { name: 'g', version: 1, clock: CLOCK },
  commands: { ask: o.request(o.nothing, o.bool, (m, t) => Date.now() === t.now) } });`
	_, err := try(t, strings.Replace(source, "CLOCK", "false", 1))
	if err == nil || !strings.Contains(err.Error(), "game.ts:3: Date.now() needs clock: true") {
		t.Errorf("without a clock: %v", err)
	}
	expect(t, newSim(t, start(t, strings.Replace(source, "CLOCK", "true", 1)).Game(), 1), "ask", "{}", `"value":true`)
}
