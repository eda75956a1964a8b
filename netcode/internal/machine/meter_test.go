package machine

import (
	"fmt"
	"math"
	"runtime"
	"testing"
	"testing/fstest"
	"testing/synctest"
	"time"
)

func TestMeter(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		root := fstest.MapFS{"proc/self/status": {Data: []byte("Cpus_allowed:\tb\nCpus_allowed_list:\t0-1,3\n")}}
		set := func(user, kernel int, idle ...int) {
			stat := "cpu  1 1 1 99999 1 1 1 1 0 0\n"
			for core, ticks := range idle {
				stat += fmt.Sprintf("cpu%d %d 0 0 %d 0 0 0 0 0 0\n", core, user, ticks)
			}
			root["proc/stat"] = &fstest.MapFile{Data: []byte(stat + "intr 1 2 3 4 5 6 7 8 9\n")}
			own := fmt.Appendf(nil, "7 (a) b) S 1 7 7 0 -1 0 5 0 0 0 %d %d 0 0 20 0\n", user, kernel)
			root["proc/self/stat"] = &fstest.MapFile{Data: own}
		}
		set(10, 10, 5, 5, 5, 5)
		m := &Meter{system: system{root}, last: system{root}.reading()}

		time.Sleep(2 * time.Second)
		set(210, 110, 5, 55, 205, 55) // core 2 is idle, but not for this process
		if used, available := m.Measure(); used != 1.5 || available != 2 {
			t.Errorf("%v of %v cores, want 1.5 of 2", used, available)
		}

		time.Sleep(time.Second)
		set(260, 110)
		if used, available := m.Measure(); used != 0.5 || !math.IsInf(available, 1) {
			t.Errorf("without idle times: %v of %v cores", used, available)
		}

		root["proc/self/cgroup"] = &fstest.MapFile{Data: []byte("0::/\n")}
		for _, quota := range []float64{0.5, 2} { // a container is resized while it runs
			root["sys/fs/cgroup/cpu.max"] = &fstest.MapFile{Data: fmt.Appendf(nil, "%v 1000\n", 1000*quota)}
			if _, available := m.Measure(); available == quota {
				t.Errorf("the quota of %v is read at every call", quota)
			}
			time.Sleep(quotaEvery)
			if _, available := m.Measure(); available != quota {
				t.Errorf("%v cores with a quota of %v", available, quota)
			}
			if want := min(quota, float64(min(runtime.GOMAXPROCS(0), runtime.NumCPU()))); m.Cores() != want {
				t.Errorf("it may use %v cores with a quota of %v", m.Cores(), quota)
			}
		}
	})
}

func TestMeterOnASharedMachine(t *testing.T) {
	const (
		busy  = "100 0 0 0"
		niced = "0 100 0 0"
		idle  = "0 0 0 100"
	)
	for name, c := range map[string]struct {
		allowed string
		cores   []string // user, nice, system and idle time in a second
		want    float64
	}{
		"jobs with nice":             {"0-2", []string{idle, niced, niced}, 1},
		"LXC has renumbered some":    {"2-5", []string{idle, idle, idle, idle}, 4},
		"LXC has renumbered all":     {"9,12-14", []string{busy, idle, idle, idle}, 3},
		"a cpuset":                   {"2-3", []string{idle, idle, busy, idle}, 1},
		"cores that are not present": {"0-127", []string{idle, idle}, 2},
	} {
		synctest.Test(t, func(t *testing.T) {
			stat := "cpu  1 1 1 1 1 1 1 1 0 0\n"
			for core, times := range c.cores {
				stat += fmt.Sprintf("cpu%d %s 0 0 0 0 0 0\n", core, times)
			}
			m := &Meter{last: reading{at: time.Now()}, system: system{fstest.MapFS{
				"proc/self/status": {Data: []byte("Cpus_allowed_list:\t" + c.allowed + "\n")},
				"proc/self/stat":   {Data: []byte("7 (a) S 1 7 7 0 -1 0 5 0 0 0 0 0 0 0 20 0\n")},
				"proc/stat":        {Data: []byte(stat)},
			}}}
			time.Sleep(time.Second)
			if _, available := m.Measure(); available != c.want {
				t.Errorf("%s: %v cores are available, want %v", name, available, c.want)
			}
		})
	}
}

func TestMeterOfTheSystem(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("only Linux is measured")
	}
	m := NewMeter()
	for start := m.last; m.system.reading().used == start.used; {
		if time.Since(start.at) > time.Minute {
			t.Fatal("a busy process uses no CPU time")
		}
	}
	used, available := m.Measure()
	if used <= 0 || available < lower(used, Own().Quota) || Own().Memory <= 0 || Own().Files <= 0 {
		t.Errorf("%v of %v cores, and %+v", used, available, Own())
	}
}
