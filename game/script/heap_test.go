package script

import (
	"fmt"
	"os"
	"regexp"
	"runtime"
	"runtime/debug"
	"slices"
	"testing"
)

// It is not parallel, because the limit is that of the process. A node changes it all the time.
func TestAllEnginesHaveOneHeapLimit(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("reads /proc")
	}
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(1200 << 20))
	p := startWasteful(t)
	debug.SetMemoryLimit(800 << 20)
	first, err := os.FindProcess(p.PIDs()[0])
	check(t, err)
	check(t, first.Kill())
	newTable(t, p.Game())
	later := slices.DeleteFunc(p.PIDs(), func(id int) bool { return id == first.Pid })
	args, err := os.ReadFile(fmt.Sprintf("/proc/%d/cmdline", later[0]))
	check(t, err)
	if got := regexp.MustCompile(`max-old-space-size=\d+`).Find(args); string(got) != "max-old-space-size=600" {
		t.Errorf("a later engine has %q", got)
	}
}
