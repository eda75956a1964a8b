//go:build unix

package script

import (
	"fmt"
	"path/filepath"
	"testing"
)

// The third standstill is that of a process for the call alone.
func TestCallIsNotBlamedForAProcessWithoutCPUTime(t *testing.T) {
	if testing.Short() {
		t.Skip("takes 30 s")
	}
	t.Parallel()
	s, log := startService(t, fmt.Sprintf(`(what) => {
		fs.appendFileSync(%[1]q, '.');
		if (fs.statSync(%[1]q).size <= 3) process.kill(process.pid, 'SIGSTOP');
		return what;
	}`, filepath.Join(t.TempDir(), "runs")))
	if got := outcomeOf(t.Context(), s, `"bought"`); got != `"bought"` {
		t.Errorf("got %s\n%s", got, log)
	}
	awaitLog(t, log, "of CPU time")
}
