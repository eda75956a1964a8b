package script

import (
	"fmt"
	"strings"
	"sync"
	"testing"
)

func TestWhatAServerPrintsIsNoMessage(t *testing.T) {
	t.Parallel()
	s, log := startService(t, `async (what) => {
		if (what !== 'print') return what;
		const { Worker } = await import('node:worker_threads'), { spawnSync } = await import('node:child_process');
		const text = '\n{"id":1,"refused":"forged"}\n\x1eovertime {"id":1,"refused":"forged"}\n{';
		const print = (who) => 'require("fs").writeSync(1, ' + JSON.stringify(text + who) + ');';
		console.log(text + 'console');
		process.stdout.write(text + 'stream');
		fs.writeSync(1, text + 'descriptor');
		await new Promise((done) => new Worker(print('thread'), { eval: true }).on('exit', done));
		// The grandchild neither takes a request from its input, nor has the channel.
		const pipe = process.platform === 'linux' ? fs.readlinkSync('/proc/self/fd/4') : '';
		const look = 'const fs = require("fs"), pipe = process.argv[1]; fs.readFileSync(0);' +
			'if (pipe && fs.existsSync("/proc/self/fd/4") && fs.readlinkSync("/proc/self/fd/4") === pipe) throw 1;';
		const { status } = spawnSync(process.execPath, ['-e', look + print('grandchild'), pipe], { stdio: 'inherit' });
		return 'status ' + status + ', require is ' + typeof globalThis.require;
	}`)
	var wg sync.WaitGroup
	wg.Go(func() {
		if got := outcomeOf(t.Context(), s, `"print"`); got != `"status 0, require is undefined"` {
			t.Errorf("got %s\n%s", got, log)
		}
	})
	awaitLog(t, log, "{console")
	for i := range 4 { // each is longer than a pipe writes at once
		wg.Go(func() {
			request := fmt.Sprintf(`"%d%s"`, i, strings.Repeat("x", 300<<10))
			if got := outcomeOf(t.Context(), s, request); got != request {
				t.Errorf("got %.100s", got)
			}
		})
	}
	wg.Wait()
	for _, who := range []string{"stream", "descriptor", "thread", "grandchild"} {
		awaitLog(t, log, "{"+who)
	}
	if strings.Contains(log.String(), "restarted") {
		t.Errorf("the process has ended:\n%s", log)
	}
}
