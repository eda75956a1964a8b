package script

import (
	"fmt"
	"os"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/loop"
)

// wasteful has handlers that take time or memory. A million passes of spin take 1 to 4 ms.
const wasteful = `
import { leak } from 'library';
const Match = o.struct('Match', { ticks: o.int32.show('all'), angle: o.float, x: o.int32, broken: o.bool,
  cells: o.list(o.struct('Cell', { a: o.uint32, b: o.uint32, name: o.string })) });
function spin(m, millions) {
  let x = 1;
  for (let i = 0; i < millions * 1e6; i++) x = Math.imul(x ^ i, 48271) ^ (x >>> 7);
  m.x = x;
}
export default o.rules(Match, { def: { name: 'wasteful', version: 1 },
  input: o.input(o.struct('Input', { slow: o.bool }), (m, t, player, input) => { if (input.slow) spin(m, 150); }),
  step(m, t) { m.ticks++; while (m.angle > 360 || m.broken && t.n > 3) m.angle -= 360; },
  commands: {
    say: o.command(o.int32, (m, t, player, n) => { console.log('said ' + n); }),
    spin: o.command(o.int32, (m, t, player, millions) => { spin(m, millions); console.log('spun'); }),
    loop: o.command(o.nothing, (m) => { for (;;) m.x = 0; }),
    asks: o.command(o.nothing, (m, t) => { for (;;) t.shuffle([]); }),
    turn: o.command(o.float, (m, t, player, angle) => { m.angle = angle; }),
    doom: o.command(o.nothing, (m) => { m.broken = true; }),
    fill: o.command(o.int32, (m, t, player, n) => { m.cells = Array(n).fill({ a: 1, b: 2, name: 'a cell of it' }); }),
    leak: o.command(o.int32, (m, t, player, mib) => { leak(mib); }),
    pow: o.command(o.nothing, () => {
      const bits = new Float64Array(1), words = new Int32Array(bits.buffer);
      let sum = 0;
      for (let i = 1; i <= 20000; i++) {
        bits[0] = i % 2 ? Math.pow(i / 977, 1 + i / 5021) : (i / 977) ** (1 + i / 5021);
        sum = (Math.imul(sum, 31) + words[0]) | 0;
      }
      console.log('sum ' + sum);
    }),
  } });`

func startWasteful(t testing.TB) *Program {
	return start(t, wasteful, "node_modules/library/index.js",
		"const kept = []; export function leak(mib) { kept.push(new Uint8Array(mib << 20).fill(1)); }")
}

func takesSeconds(t *testing.T) {
	if testing.Short() {
		t.Skip("takes several seconds of CPU time")
	}
}

// expect checks that the log has some texts, and lacks those that begin with "!".
func (x *table) expect(texts ...string) {
	x.t.Helper()
	log := x.log.String()
	for _, text := range texts {
		if bare, lacks := strings.CutPrefix(text, "!"); strings.Contains(log, bare) == lacks {
			x.t.Errorf("want %q in the log:\n%s", text, log)
		}
	}
}

func TestValueOnWhichStepLoopsCostsItsCommand(t *testing.T) {
	if testing.Short() {
		t.Skip("takes seconds: make test-long")
	}
	t.Parallel()
	x := newTable(t, startWasteful(t).Game())
	x.send("say 1")
	x.sendAs("bob", "turn 1e300", "say 2")
	x.step()
	x.step()
	x.expect("the handler step does not return", "player_id=bob", "said 1", "said 2", "!player_id=ann", "!removed")
}

func TestFloodOfValuesOnWhichStepLoopsCostsOnlyItsPlayer(t *testing.T) {
	if testing.Short() {
		t.Skip("takes seconds: make test-long")
	}
	t.Parallel()
	takesSeconds(t)
	p := startWasteful(t)
	x := newTable(t, p.Game())
	x.sendAs("bob", slices.Repeat([]string{"turn 1e300"}, 40)...)
	x.send("say 1")
	x.step()
	x.expect("said 1", "player removed", "!player_id=ann")
	if n := p.engines.Stats.Runaways.Load(); n > 7 {
		t.Errorf("the loop has run %d times", n)
	}
}

func TestStepThatLoopsByItselfEndsItsMatch(t *testing.T) {
	if testing.Short() {
		t.Skip("takes seconds: make test-long")
	}
	t.Parallel()
	p := startWasteful(t)
	x := newTable(t, p.Game())
	x.send("doom")
	for range 4 { // of which two do without their step
		x.step()
	}
	if failure := x.Step(); !strings.Contains(failure, "the handler step does not return") {
		t.Errorf("failure: %q", failure)
	}
	if n := p.engines.Stats.Runaways.Load(); n > 3*3 {
		t.Errorf("the loop has run %d times", n)
	}
}

func TestBurstOfLoopsRunsTwo(t *testing.T) {
	if testing.Short() {
		t.Skip("takes seconds: make test-long")
	}
	t.Parallel()
	p := startWasteful(t)
	x := newTable(t, p.Game())
	x.sendAs("bob", "loop", "asks")
	x.sendAs("bob", slices.Repeat([]string{"loop"}, 40)...)
	x.send("say 1")
	x.step()
	x.expect("command loop does not return", "command asks does not return")
	x.expect("said 1", "player removed", "!player_id=ann")
	if n := p.engines.Stats.Runaways.Load(); n != 2 {
		t.Errorf("%d loops have run", n)
	}
}

func TestALoopWakesTheWatchdogOfAnIdleEngine(t *testing.T) {
	takesSeconds(t)
	t.Parallel()
	x := newTable(t, startWasteful(t).Game())
	time.Sleep(2 * time.Second) // see sleepAfter in js/node/watchdog.ts
	x.send("loop")
	x.step()
	x.expect("the handler command loop does not return")
}

func TestSlowCommandsDelayThoseOfTheirPlayer(t *testing.T) {
	if testing.Short() {
		t.Skip("takes seconds: make test-long")
	}
	t.Parallel()
	def, node := startWasteful(t).Game(), new(loop.Governor)
	x, other := newTableOf(t, def, node, "ann"), newTableOf(t, def, node, "ann", "bob")
	for sent := 0; strings.Count(x.log.String(), "spun") == sent; sent++ {
		if sent == 100 {
			t.Fatal("no command has had to wait")
		}
		x.send("spin 150")
		x.step()
	}
	other.send("say 1", "say 2")
	other.sendAs("bob", "say 3", "say 4")
	other.step()
	other.expect("!said 2", "said 3", "said 4")
	x.expect("!removed", "!dropped")
}

func TestSlowInputRemovesItsPlayer(t *testing.T) {
	if testing.Short() {
		t.Skip("takes seconds: make test-long")
	}
	t.Parallel()
	takesSeconds(t)
	x := newTable(t, startWasteful(t).Game())
	for i := 0; i < 50 && !strings.Contains(x.log.String(), "removed"); i++ {
		x.press(1)
	}
	x.expect("have taken too much time", "player_id=bob", "!player_id=ann")
}

func TestLargeStateIsNotTheHandlersCost(t *testing.T) {
	if testing.Short() {
		t.Skip("takes seconds: make test-long")
	}
	t.Parallel()
	takesSeconds(t)
	x := newTable(t, startWasteful(t).Game())
	x.send("fill 2000000")
	x.step()
	x.send("say 1")
	x.step()
	x.expect("said 1", "!ERROR", "!removed")
	if x.StateSize() < 32<<20 {
		t.Errorf("the state has %d bytes", x.StateSize())
	}
}

// The cheap match must not have to wait for the end of any loop, which a busy machine delays as much as its ticks.
func TestLoopsInNineRoomsStopNoOtherMatch(t *testing.T) {
	if testing.Short() {
		t.Skip("takes seconds: make test-long")
	}
	t.Parallel()
	takesSeconds(t)
	p, node := startWasteful(t), new(loop.Governor)
	var rooms []*table
	for range 9 {
		rooms = append(rooms, newTableOf(t, p.Game(), node, "guest"))
	}
	other := newTableOf(t, p.Game(), node, "ann")
	var loops sync.WaitGroup
	for _, x := range rooms {
		x.sendAs("guest", "loop")
		loops.Go(func() { x.Step() })
	}
	ticks := 0
	for p.engines.Stats.Runaways.Load() == 0 {
		other.send("say 1")
		other.step()
		if p.engines.Stats.Stalls.Load() > 0 {
			ticks++
		}
		time.Sleep(5 * time.Millisecond)
	}
	loops.Wait()
	other.expect("!ERROR")
	if ticks < 10 {
		t.Errorf("ticks of the other match: %v", ticks)
	}
	if !slices.ContainsFunc(rooms, func(x *table) bool { return strings.Contains(x.log.String(), "player removed") }) {
		t.Error("the guest has stayed in all rooms")
	}
}

func TestEngineThatLeaksIsRetired(t *testing.T) {
	t.Parallel()
	p := startWasteful(t)
	x := newTable(t, p.Game())
	first := p.PIDs()[0]
	for i := 0; p.engines.Stats.Retired.Load() == 0; i++ {
		if i == 60 {
			t.Fatalf("no engine was retired: %+v", p.Status())
		}
		x.sendAs([]string{"ann", "bob"}[i%2], "leak 16")
		x.step()
	}
	for slices.Contains(p.PIDs(), first) {
		x.step()
		time.Sleep(10 * time.Millisecond)
	}
	x.expect("!ERROR")
	if p.Status().Events["died"] != 0 {
		t.Errorf("status: %+v", p.Status())
	}
}

// It is not parallel, because the limit is that of the process.
func TestEnginesStayWithinTheirShareOfMemory(t *testing.T) {
	p := startWasteful(t)
	x := newTable(t, p.Game())
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(200 << 20))
	x.send("leak 180") // less than any engine may grow
	for end := time.Now().Add(time.Minute); p.engines.Stats.Retired.Load() == 0; time.Sleep(time.Millisecond) {
		x.step()
		if time.Now().After(end) {
			t.Fatalf("no engine was retired: %+v", p.Status())
		}
	}
	x.step()
	x.expect("!ERROR")
}

func TestProgramWithoutEnginesSaysSoAndRecovers(t *testing.T) {
	t.Parallel()
	out, entry := t.TempDir(), writeGame(t, "export default o.rules(o.struct('M', { n: o.int32.show('all') }), "+
		"{ def: { name: 'plain', version: 1 }, step(m) { m.n++; } });")
	check(t, Build(t.Context(), entry, out))
	node, err := FindNode()
	check(t, err)
	link := out + "/node"
	check(t, os.Symlink(node, link))
	var log logBuffer
	p, err := Start(out, Options{Log: log.logger(), Stderr: &log, Node: link})
	check(t, err)
	defer p.Close()
	await := func(ready bool) {
		for end := time.Now().Add(time.Minute); (p.Status().Unready == "") != ready; time.Sleep(10 * time.Millisecond) {
			if time.Now().After(end) {
				t.Fatalf("status: %+v\n%s", p.Status(), &log)
			}
		}
	}
	check(t, os.Remove(link))
	engine, err := os.FindProcess(p.PIDs()[0])
	check(t, err)
	check(t, engine.Kill())
	await(false)
	if s := p.Status(); !strings.Contains(s.Unready, link) || s.Events["failed_starts"] == 0 {
		t.Errorf("status: %+v", s)
	}
	check(t, os.Symlink(node, link))
	await(true)
	newTable(t, p.Game()).step()
}

// The sum is that of Node.js 20 and 22.
func TestPowHasTheSameBitsInEveryNode(t *testing.T) {
	t.Parallel()
	x := newTable(t, startWasteful(t).Game())
	x.send("pow")
	x.step()
	x.expect("sum -1050395303")
}

// BenchmarkOtherMatch reports the share of its ticks that a match runs in 12 s, while one guest, or nine, keep sending
// a command in each of nine rooms.
func BenchmarkOtherMatch(b *testing.B) {
	for _, command := range []string{"loop", "spin", "asks", "turn 1e300"} {
		for _, guests := range []int{1, 9} {
			b.Run(fmt.Sprintf("%s, %d guests", command, guests), func(b *testing.B) {
				b.ReportMetric(100*shareOfTicks(b, command, guests), "%ticks")
			})
		}
	}
}

func shareOfTicks(b *testing.B, command string, guests int) float64 {
	const hz, lasts = 30, 12 * time.Second
	p, node := startWasteful(b), new(loop.Governor)
	if command == "spin" { // for 0.4 s
		sim := newSim(b, p.Game(), 1)
		least := time.Hour
		for range 20 {
			began := time.Now()
			call(sim, "spin", "2")
			least = min(least, time.Since(began))
		}
		command = fmt.Sprint("spin ", int(2*400*time.Millisecond/least))
	}
	open := func(id string) *loop.Match {
		cfg := loop.Config{ID: "m", Game: p.Game(), Hz: hz, Governor: node, Log: new(logBuffer).logger()}
		cfg.Format = journal.Latest()
		m, err := loop.Start(cfg, noSink{})
		check(b, err)
		b.Cleanup(func() { m.Retire(loop.OverMoved, "") })
		check(b, m.Attach(id, loop.Attach{Who: journal.Join{ID: id, Name: id}}))
		return m
	}
	var rooms []*loop.Match
	for i := range 9 {
		rooms = append(rooms, open(fmt.Sprint("guest", i%guests)))
	}
	other := open("ann")
	const warmUp = 5
	for n := range uint32(warmUp) {
		time.Sleep(200 * time.Millisecond)
		check(b, other.Command("ann", n+1, []byte("say 1")))
	}
	before, _ := other.Work()
	began := time.Now()
	for n := uint32(1); time.Since(began) < lasts; n++ {
		for i, m := range rooms {
			_ = m.Command(fmt.Sprint("guest", i%guests), n, []byte(command)) // the guest may have been removed
		}
		check(b, other.Command("ann", warmUp+n, []byte("say 1")))
		time.Sleep(200 * time.Millisecond)
	}
	after, _ := other.Work()
	return float64(after-before) / (hz * time.Since(began).Seconds())
}

type noSink struct{}

func (noSink) Joined(loop.Link, loop.Seat)            {}
func (noSink) Refused(loop.Link, loop.Refusal)        {}
func (noSink) Gone(loop.Link, loop.Departure, string) {}
func (noSink) Frame(*loop.Frame)                      {}
func (noSink) Over(loop.Outcome, string)              {}
