package script

import (
	"context"
	"errors"
	"fmt"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/overtime-server/overtime/game"
)

// serverLibrary is the first line of each server.ts that a test writes.
const serverLibrary = library + "import * as s from 'overtime/server'; import * as fs from 'node:fs';"

// tryServer builds and starts a server.ts that consists of serverLibrary and source. files has other names, each with
// its content. The source folder is gone by then, and the built one has been moved.
func tryServer(t *testing.T, source string, files ...string) (*Server, *logBuffer, error) {
	needTools(t)
	dir, out := t.TempDir(), t.TempDir()
	tools, _ := filepath.Abs("node_modules/esbuild")
	files = append([]string{"game.ts", "export default 1", "server.ts", serverLibrary + source}, files...)
	for i := 0; i < len(files); i += 2 {
		path := filepath.Join(dir, files[i])
		check(t, os.MkdirAll(filepath.Dir(path), 0o755))
		check(t, os.WriteFile(path, []byte(files[i+1]), 0o644))
	}
	check(t, os.MkdirAll(filepath.Join(dir, "node_modules"), 0o755))
	check(t, os.Symlink(tools, filepath.Join(dir, "node_modules/esbuild")))
	if err := Build(t.Context(), filepath.Join(dir, "game.ts"), filepath.Join(out, "built")); err != nil {
		return nil, nil, err
	}
	check(t, os.RemoveAll(dir))
	check(t, os.Rename(filepath.Join(out, "built"), filepath.Join(out, "my gäme")))
	var log logBuffer
	s, err := StartServer(filepath.Join(out, "my gäme"), Options{Log: log.logger(), Stderr: &log}, nil)
	if err == nil {
		t.Cleanup(s.Close)
	}
	return s, &log, err
}

// startService starts a server whose service "test" has a function from a string to a string.
func startService(t *testing.T, function string) (*Server, *logBuffer) {
	t.Helper()
	const service = "o.service('test', o.string, o.string)"
	s, log, err := tryServer(t, "\nexport default s.server({ services: [s.serve("+service+", "+function+")] });")
	check(t, err)
	return s, log
}

var errUnread = errors.New("left to a later version")

// outcomeOf calls the service "test", and returns its reply, its error or its panic.
func outcomeOf(ctx context.Context, s *Server, request string) (text string) {
	defer func() {
		if p := recover(); p != nil {
			text = fmt.Sprint("panic: ", p)
		}
	}()
	reply, err := s.Serve(ctx, ServiceCall{
		Service: "test", Key: "k1", Match: "m1", Game: "g1", Request: []byte(request),
		Unread: func() error { return errUnread },
	})
	if errors.Is(err, game.ErrCallUnknown) {
		return "unknown: " + err.Error()
	} else if err != nil {
		return "error: " + err.Error()
	}
	return string(reply)
}

func awaitLog(t *testing.T, log *logBuffer, text string) {
	t.Helper()
	for began := time.Now(); !strings.Contains(log.String(), text); time.Sleep(5 * time.Millisecond) {
		if time.Since(began) > 2*time.Minute {
			t.Fatalf("the log lacks %q:\n%s", text, log)
		}
	}
}

func TestOutcomesOfAService(t *testing.T) {
	t.Setenv("SHOP_SECRET", "sesame")
	s, log := startService(t, `async (what, call) => {
		await null;
		if (what === 'call') return [call.key, call.match, call.game, process.env.SHOP_SECRET].join();
		if (what === 'refuse') return s.refuse('no gems');
		if (what === 'throw') JSON.parse('{');
		if (what === 'text') throw 'just text';
		if (what === 'misfit') return 7;
		if (what === 'huge') return 'x'.repeat(13 << 20);
		if (what === 'print') { console.log('a line'); fs.writeSync(1, 'half a line'); }
		if (what === 'stray') void Promise.reject(new Error('forgotten'));
		return what;
	}`)
	for request, want := range map[string]string{
		`"call"`:     `"k1,m1,g1,sesame"`,
		`"ü\n💥"`:     `"ü\n💥"`,
		`"refuse"`:   "error: no gems",
		`"throw"`:    "panic: server.ts:6: SyntaxError",
		`"text"`:     "panic: server.ts:2: just text",
		`"misfit"`:   "panic: server.ts:2: TypeError: the reply is 7, which does not fit its type string",
		`"huge"`:     "panic: server.ts:2: RangeError: the result exceeds 16 MiB",
		`"print"`:    `"print"`,
		`"stray"`:    `"stray"`,
		`{"more":1}`: "error: " + errUnread.Error(),
	} {
		if got := outcomeOf(t.Context(), s, request); !strings.HasPrefix(got, want) {
			t.Errorf("%s: got %.200s, want %s", request, got, want)
		}
	}
	for _, text := range []string{"a line\n", "half a line", "server.ts:11: Error: forgotten"} {
		awaitLog(t, log, text)
	}
	if strings.Contains(log.String(), "restarted") {
		t.Errorf("the process has ended:\n%s", log)
	}
}

func TestAServiceGetsTheValuesOfTheGame(t *testing.T) {
	t.Parallel()
	s, _, err := tryServer(t, `
		const T = o.struct('T', {
			m: o.map(o.uint32, o.string), bytes: o.list(o.uint8), e: o.oneOf('a', 'b'), n: o.optional(o.int64),
		});
		export default s.server({ services: [s.serve(o.service('test', T, T), (q) => {
			q.m.set(2, q.e + q.n);
			q.bytes.push(3);
			return q;
		})] });`)
	check(t, err)
	for request, want := range map[string]string{
		`{}`: `{"m":{"2":"anull"},"bytes":"Aw==","e":"a","n":null}`,
		`{"m":{"1":"x"},"bytes":"AQI=","e":"b","n":-5,"new":0}`: `{"m":{"1":"x","2":"b-5"},"bytes":"AQID",` +
			`"e":"b","n":-5}`,

		`{"new":1}`: "error: " + errUnread.Error(),
		`{"e":"c"}`: "error: " + errUnread.Error(),
	} {
		if got := outcomeOf(t.Context(), s, request); got != want {
			t.Errorf("%s: got %s, want %s", request, got, want)
		}
	}
	call := ServiceCall{Service: "test", Request: []byte(`{"n":"x"}`), Unread: func() error { return nil }}
	if _, err := s.Serve(t.Context(), call); !errors.Is(err, game.ErrCallUnknown) {
		t.Errorf("a request of an earlier version that does not fit: %v", err)
	}
}

func TestCancellationAbortsTheSignal(t *testing.T) {
	t.Parallel()
	s, log := startService(t, `(_, { signal }) => new Promise((_, reject) => {
		signal.onabort = () => { console.log('aborted'); reject(signal.reason); };
		console.log('running');
	})`)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	outcome := make(chan string, 1)
	go func() { outcome <- outcomeOf(ctx, s, `""`) }()
	awaitLog(t, log, "running")
	cancel()
	if got := <-outcome; got != "error: context canceled" || !strings.Contains(log.String(), "aborted") {
		t.Errorf("got %s\n%s", got, log)
	}
}

func TestCallsThatNeverReturnAreBounded(t *testing.T) {
	t.Parallel()
	s, _, err := tryServer(t, "export default s.server({ onAuth: () => new Promise(() => {}), onDelete() {} });")
	check(t, err)
	const calls = 8193
	failed := make(chan error, calls)
	for range calls {
		go func() { failed <- s.Call(t.Context(), "onAuth", struct{}{}, new(any)) }()
	}
	if err := <-failed; err == nil || !strings.Contains(err.Error(), "8192 calls have not returned, so 1 further") {
		t.Errorf("the first call has ended with %v", err)
	}
	check(t, s.Call(t.Context(), "onDelete", []string{"p"}, new(any)))
}

func TestACallThatEndsItsProcessCostsNoOther(t *testing.T) {
	t.Parallel()
	// The innocent call returns only once the other has begun its second attempt.
	s, log := startService(t, `async (what) => {
		const file = `+strconv.Quote(filepath.Join(t.TempDir(), "attempts"))+`;
		if (what === 'crash') {
			fs.appendFileSync(file, '.');
			setTimeout(() => { throw new Error('in a timer'); });
		} else if (fs.existsSync(file) && fs.statSync(file).size >= 2) {
			return what;
		}
		console.log('waiting');
		await new Promise(() => {});
	}`)
	var innocent string
	var wg sync.WaitGroup
	wg.Go(func() { innocent = outcomeOf(t.Context(), s, `"innocent"`) })
	awaitLog(t, log, "waiting")
	guilty := outcomeOf(t.Context(), s, `"crash"`)
	wg.Wait()
	if innocent != `"innocent"` || !strings.HasPrefix(guilty, "unknown: ") || !strings.Contains(guilty, "in a timer") {
		t.Errorf("outcomes: %s; %s", innocent, guilty)
	}
	awaitLog(t, log, "server.ts:6: Error: in a timer")
}

func TestRoutesThatOutliveTheirClientsAreNoticed(t *testing.T) {
	if testing.Short() {
		t.Skip("takes 20 s")
	}
	t.Parallel()
	s, log, err := tryServer(t, `export default s.server({ async handler({ url, signal }) {
		console.log('began', url);
		await new Promise((resolve) => url.endsWith('/loop') && (signal.onabort = () => { for (;;); }));
	} });`)
	check(t, err)
	leave := func(path string) {
		ctx, cancel := context.WithCancel(t.Context())
		r := httptest.NewRequestWithContext(ctx, "GET", path, nil)
		r.RequestURI, r.Body = "", nil
		r.Header.Set("X-Forwarded-Proto", "http")
		var wg sync.WaitGroup
		defer wg.Wait()
		defer cancel()
		wg.Go(func() { s.RoundTrip(r) })
		awaitLog(t, log, "began http://example.com"+path)
	}
	leave("/never")
	for began := time.Now(); s.Status().Now["calls_late"] != 1; time.Sleep(50 * time.Millisecond) {
		if time.Since(began) > 2*time.Minute {
			t.Fatalf("the status is %+v", s.Status())
		}
	}
	leave("/loop")
	awaitLog(t, log, "running=[handler]")
}

func TestAnEndlessLoopInAServiceIsEnded(t *testing.T) {
	if testing.Short() {
		t.Skip("takes 10 s")
	}
	t.Parallel()
	s, log := startService(t, `(what) => {
		const file = `+strconv.Quote(filepath.Join(t.TempDir(), "looped"))+`;
		if (fs.existsSync(file)) return what;
		fs.writeFileSync(file, '');
		for (;;);
	}`)
	if got := outcomeOf(t.Context(), s, `"again"`); got != `"again"` {
		t.Errorf("got %s", got)
	}
	awaitLog(t, log, "blocked its event loop")
	awaitLog(t, log, `running="[service test]"`)
}

func TestPackagesOfAServer(t *testing.T) {
	t.Parallel()
	s, _, err := tryServer(t, `
		import files from 'files'; import { version } from '@modern/esm/sub'; import leaf from 'leaf';
		import { loose } from './game.ts'; import { own } from './shop.server.ts';
		const late = await Promise.resolve('late');
		export default s.server({ services: [s.serve(o.service('test', o.string, o.string),
			() => [files, version, leaf, loose, own, late].join())] });`,
		"shop.server.ts", "export const own: string = 'own';",
		"game.ts", "export { loose } from 'loose/part'; export default 1;",
		"node_modules/loose/part.js", "Object.assign(exports, { loose: 'loose' });", // Node.js cannot import that
		"node_modules/files/package.json", `{"dependencies": {"leaf": "1"}, "optionalDependencies": {"absent": "1"}}`,
		"node_modules/files/index.js",
		"module.exports = require('fs').readFileSync(__dirname + '/data/text') + require('le' + 'af');",
		"node_modules/files/data/text", "data of ",
		"node_modules/files/node_modules/leaf/index.js", "module.exports = 'leaf 1';",
		"node_modules/leaf/index.js", "module.exports = 'leaf 2';",
		"node_modules/@modern/esm/package.json",
		`{"type": "module", "exports": {"./sub": "./lib.js"}, "peerDependencies": {"peer": "*"}}`,
		"node_modules/@modern/esm/lib.js", "export { default as version } from 'peer';",
		"node_modules/peer/index.js", "module.exports = 'peer';")
	check(t, err)
	if got, want := outcomeOf(t.Context(), s, `""`), `"data of leaf 1,peer,leaf 2,loose,own,late"`; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestAnExceptionInAPackageOfAServerHasAllFrames(t *testing.T) {
	t.Parallel()
	s, _, err := tryServer(t, `import query from 'db';
		export default s.server({ services: [s.serve(o.service('test', o.string, o.string), () => query())] });`,
		"node_modules/db/index.js", "function ask() { throw new Error('no table'); }\nmodule.exports = () => ask();")
	check(t, err)
	const want = "node_modules/db/index.js:1 < node_modules/db/index.js:2 < server.ts:2: Error: no table"
	if got := outcomeOf(t.Context(), s, `""`); !strings.HasSuffix(got, want) {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestMistakesInAServer(t *testing.T) {
	const served = "s.serve(o.service('a', o.string, o.string), (q) => q)"
	server := func(fields string) string { return "\nexport default s.server({ " + fields + " });" }
	for source, want := range map[string]string{
		"\nlet = 1 +;":                        "server.ts:2",
		"import 'missing';":                   `Could not resolve "missing"`,
		"export default {};":                  "the default export must be made with server(...)",
		"\n\nnull.x;" + server(""):            "server.ts:3: TypeError",
		"process.exit(3);":                    "exit status 3",
		server("onAuth: true"):                "server.ts:2: onAuth must be a function",
		server("signIn: { a: {} }"):           "server.ts:2: signIn.a must be a function",
		server("services: { a() {} }"):        "server.ts:2: services must be a list of serve(...)",
		server("services: [s.serve('a', 1)]"): "server.ts:2: TypeError: serve takes a service",

		server("services: [" + served + "," + served + "]"):           "two services are called a",
		server("services: [{ ..." + served + ", concurrency: 0.5 }]"): "must be a positive integer",
	} {
		t.Run(want, func(t *testing.T) {
			t.Parallel()
			if _, _, err := tryServer(t, source); err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("%s\ngot: %v", source, err)
			}
		})
	}
}
