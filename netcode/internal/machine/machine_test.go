package machine

import (
	"testing"
	"testing/fstest"
)

func TestReadQuota(t *testing.T) {
	const v1 = "3:cpuset:/\n2:cpu,cpuacct:/docker/1f\n0::/\n"
	for name, c := range map[string]struct {
		cgroup string
		files  map[string]string
		want   float64
	}{
		"no cgroups":   {},
		"container":    {"0::/\n", map[string]string{"cpu.max": "50000 100000\n"}, 0.5},
		"one core":     {"0::/\n", map[string]string{"cpu.max": "100000 100000\n"}, 1},
		"more":         {"0::/\n", map[string]string{"cpu.max": "150000 100000\n"}, 1.5},
		"unlimited":    {"0::/\n", map[string]string{"cpu.max": "max 100000\n"}, 0},
		"parent slice": {"0::/a.slice/b.service\n", map[string]string{"a.slice/cpu.max": "20000 100000\n"}, 0.2},
		"other slice":  {"0::/b.slice\n", map[string]string{"a.slice/cpu.max": "20000 100000\n"}, 0},
		"version 1": {v1, map[string]string{
			"cpu,cpuacct/cpu.cfs_quota_us": "50000\n", "cpu,cpuacct/cpu.cfs_period_us": "100000\n"}, 0.5},
		"version 1, unlimited": {v1, map[string]string{
			"cpu,cpuacct/cpu.cfs_quota_us": "-1\n", "cpu,cpuacct/cpu.cfs_period_us": "100000\n"}, 0},
	} {
		root := fstest.MapFS{"proc/self/cgroup": {Data: []byte(c.cgroup)}}
		for file, text := range c.files {
			root["sys/fs/cgroup/"+file] = &fstest.MapFile{Data: []byte(text)}
		}
		if got := (system{root}).limits().Quota; got != c.want {
			t.Errorf("%s: %v, want %v", name, got, c.want)
		}
	}
}

func TestReadMemoryAndFiles(t *testing.T) {
	const gib = 1 << 30
	for name, c := range map[string]struct {
		cgroup, file, text string
		want               float64
	}{
		"no cgroups":           {want: 8 * gib},
		"container":            {"0::/\n", "memory.max", "2147483648\n", 2 * gib},
		"unlimited":            {"0::/\n", "memory.max", "max\n", 8 * gib},
		"parent slice":         {"0::/a.slice/b.service\n", "a.slice/memory.high", "1073741824\n", gib},
		"version 1":            {"4:memory:/docker/1f\n", "memory/memory.limit_in_bytes", "1073741824\n", gib},
		"version 1, unlimited": {"4:memory:/\n", "memory/memory.limit_in_bytes", "9223372036854771712\n", 8 * gib},
	} {
		got := system{fstest.MapFS{
			"proc/self/cgroup": {Data: []byte(c.cgroup)},
			"proc/meminfo":     {Data: []byte("MemTotal:        8388608 kB\nMemFree:  12 kB\n")},
			"proc/self/limits": {Data: []byte("Max processes  7  9\nMax open files   65536   524288   files\n")},

			"sys/fs/cgroup/" + c.file: {Data: []byte(c.text)},
		}}.limits()
		if want := (Limits{Memory: c.want, Files: 65536}); got != want {
			t.Errorf("%s: %+v, want %+v", name, got, want)
		}
	}
}
