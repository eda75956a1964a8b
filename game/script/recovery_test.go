package script

import (
	"context"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"
)

func awaitStatus(t *testing.T, s *Server, what string, holds func(Status) bool) {
	t.Helper()
	for began := time.Now(); !holds(s.Status()); time.Sleep(5 * time.Millisecond) {
		if time.Since(began) > 2*time.Minute {
			t.Fatalf("never %s: %+v", what, s.Status())
		}
	}
}

func killAll(s *Server) {
	for _, id := range s.PIDs() {
		if p, err := os.FindProcess(id); err == nil {
			_ = p.Kill() // it may have ended
		}
	}
}

func TestInnocentCallsOutlastAStreamOfCrashes(t *testing.T) {
	for name, crash := range map[string]string{
		"exception":       "setTimeout(() => { throw new Error('bug'); }); await new Promise(() => {});",
		"exit":            "process.exit(1);",
		"signal":          "process.kill(process.pid, 'SIGKILL');",
		"after the reply": "setTimeout(() => process.exit(1), 20); return what;",
	} {
		t.Run(name, func(t *testing.T) {
			if testing.Short() && name != "exception" {
				t.Skip("starts many processes")
			}
			t.Parallel()
			s, log, err := tryServer(t, `const pause = () => new Promise((r) => setTimeout(r, 700));
				export default s.server({ onResult: pause, services: [s.serve(o.service('test', o.string, o.string),
					async (what) => { if (what === 'crash') { `+crash+` } await pause(); return what; })] });`)
			check(t, err)
			ctx, cancel := context.WithTimeout(t.Context(), 3*time.Minute)
			defer cancel()
			var guilty, innocent sync.WaitGroup
			innocent.Go(func() {
				if err := s.Call(ctx, "onResult", struct{}{}, new(any)); err != nil {
					t.Errorf("the round: %v\n%s", err, log)
				}
			})
			innocent.Go(func() {
				if got := outcomeOf(ctx, s, `"sound"`); got != `"sound"` {
					t.Errorf("a call of the same service: %s\n%s", got, log)
				}
			})
			guilty.Go(func() {
				for ctx.Err() == nil {
					outcomeOf(ctx, s, `"crash"`)
					time.Sleep(50 * time.Millisecond)
				}
			})
			innocent.Wait()
			status := s.Status()
			cancel()
			guilty.Wait()
			if status.Unready != "" || len(status.Problems) == 0 || status.Events["died"] == 0 {
				t.Errorf("%+v", status)
			}
		})
	}
}

func TestACrashingCallFailsWhereNoSecondProcessStarts(t *testing.T) {
	t.Parallel()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	check(t, err)
	check(t, l.Close())
	s, log, err := tryServer(t, fmt.Sprintf(`import { createServer } from 'node:net';
		createServer().listen(%d, '127.0.0.1');
		export default s.server({ services: [s.serve(o.service('test', o.string, o.string), async (what) => {
			await new Promise((r) => setTimeout(r, what === 'crash' ? 20 : 600));
			return what === 'crash' ? process.exit(1) : what;
		})] });`, l.Addr().(*net.TCPAddr).Port))
	check(t, err)
	sound := make(chan string, 1)
	go func() { sound <- outcomeOf(t.Context(), s, `"sound"`) }()
	guilty := outcomeOf(t.Context(), s, `"crash"`)
	if got := <-sound; got != `"sound"` || !strings.Contains(guilty, "this call ends the process") {
		t.Errorf("outcomes: %s; %s\n%s", got, guilty, log)
	}
}

func TestCallsThatIgnoreTheirSignalLoseTheirTurns(t *testing.T) {
	if testing.Short() {
		t.Skip("takes 10 s")
	}
	t.Parallel()
	s, log, err := tryServer(t, `export default s.server({ services: [s.serve(o.service('test', o.string, o.string),
		(what) => what || new Promise(() => console.log('waiting')), { concurrency: 2 })] });`)
	check(t, err)
	ctx, cancel := context.WithCancel(t.Context())
	outcome := make(chan string, 1)
	go func() { outcome <- outcomeOf(ctx, s, `""`) }()
	awaitLog(t, log, "waiting")
	cancel()
	if got := <-outcome + outcomeOf(t.Context(), s, `"next"`); got != `error: context canceled"next"` {
		t.Errorf("got %s", got)
	}
	if problems := fmt.Sprint(s.Status().Problems); !strings.Contains(problems, "service test: calls that still run") {
		t.Errorf("problems: %s", problems)
	}
}

func TestAServerThatCannotRestartIsNotReady(t *testing.T) {
	for name, fault := range map[string]string{
		"no database": "throw new Error('no database')",
		"ends by itself (server.ts:2: Error: later": "setTimeout(() => { throw new Error('later'); }, 100)",
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			broken := filepath.Join(t.TempDir(), "broken")
			s, _, err := tryServer(t, "\nif (fs.existsSync("+strconv.Quote(broken)+")) "+fault+`;
				export default s.server({ onDelete() {} });`)
			check(t, err)
			check(t, os.WriteFile(broken, nil, 0o644))
			killAll(s)
			awaitStatus(t, s, "unready", func(s Status) bool { return strings.Contains(s.Unready, name) })
			check(t, os.Remove(broken))
			check(t, s.Call(t.Context(), "onDelete", []string{"p"}, new(any)))
			if !testing.Short() || name == "no database" { // the other takes 5 s
				awaitStatus(t, s, "ready", func(s Status) bool { return s.Unready == "" })
			}
		})
	}
}

func TestAServerKeepsItsCodeWhenItsFolderChanges(t *testing.T) {
	t.Parallel()
	s, _, err := tryServer(t, `import leaf from 'leaf'; import { fileURLToPath } from 'node:url';
		export default s.server({ services: [s.serve(o.service('test', o.string, o.string), (what) => {
			if (what === 'replace') fs.writeFileSync(fileURLToPath(import.meta.url), 'export default 2');
			if (what === 'remove') fs.rmSync(fileURLToPath(import.meta.url));
			if (what === 'throw') throw new Error('here');
			return leaf;
		})] });`, "node_modules/leaf/index.js", "module.exports = 'leaf';")
	check(t, err)
	for _, change := range []string{`"replace"`, `"remove"`} {
		outcomeOf(t.Context(), s, change)
		killAll(s)
		got := outcomeOf(t.Context(), s, `""`) + outcomeOf(t.Context(), s, `"throw"`)
		if got != `"leaf"panic: server.ts:5: Error: here` {
			t.Errorf("after %s: %s", change, got)
		}
	}
}
