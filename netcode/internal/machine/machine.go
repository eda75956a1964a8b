// Package machine reads what Linux allows the process, and measures its CPU use. The Go runtime tells a CPU quota only
// rounded up to at least two cores, and no memory limit.
package machine

import (
	"io/fs"
	"os"
	"path"
	"runtime"
	"strconv"
	"strings"
	"sync"
)

// Limits are those of a process. 0 means that there is none, or that it is not known.
type Limits struct {
	Quota  float64 // CPU time, in cores
	Memory float64 // bytes: the machine's, or the container's
	Files  float64 // that may be open
}

// Own returns the limits that the process had at the first call. Any goroutine.
func Own() Limits { return ownLimits() }

var ownLimits = sync.OnceValue(Present)

// Present returns the limits that the process has now. It reads several files. Any goroutine.
func Present() Limits {
	if runtime.GOOS != "linux" {
		return Limits{}
	}
	return system{os.DirFS("/")}.limits()
}

// ChildrenMemory returns the bytes that the counted children use. Any goroutine.
func ChildrenMemory() float64 { return system{os.DirFS("/")}.childrenMemory() }

// system is the root of a file system. What cannot be read there is empty, and an invalid number is 0.
type system struct{ root fs.FS }

func (s system) read(name ...string) string {
	text, _ := fs.ReadFile(s.root, path.Join(name...))
	return strings.TrimSpace(string(text))
}

// field returns the word that follows a label in a file.
func (s system) field(name, label string) string {
	_, rest, _ := strings.Cut(s.read(name), label)
	for word := range strings.FieldsSeq(rest) {
		return word
	}
	return ""
}

func number(text string) float64 {
	n, _ := strconv.ParseFloat(text, 64)
	return n
}

// lower returns the stricter of two limits.
func lower(limit, other float64) float64 {
	if other > 0 && (limit == 0 || other < limit) {
		return other
	}
	return limit
}

func (s system) limits() Limits {
	l := Limits{
		Quota:  s.quota(),
		Memory: 1024 * number(s.field("proc/meminfo", "MemTotal:")),
		Files:  number(s.field("proc/self/limits", "Max open files")),
	}
	for _, dir := range s.cgroups("memory") {
		for _, file := range []string{"memory.max", "memory.high", "memory.limit_in_bytes"} {
			l.Memory = lower(l.Memory, number(s.read(dir, file)))
		}
	}
	return l
}

// quota returns Limits.Quota.
func (s system) quota() (cores float64) {
	for _, dir := range s.cgroups("cpu") {
		quota, period, ok := strings.Cut(s.read(dir, "cpu.max"), " ")
		if !ok {
			quota, period = s.read(dir, "cpu.cfs_quota_us"), s.read(dir, "cpu.cfs_period_us")
		}
		if number(period) > 0 {
			cores = lower(cores, number(quota)/number(period))
		}
	}
	return cores
}

// cgroups returns the folders of the process's cgroup for a controller, and of those above it. They are where systemd
// and container runtimes mount cgroups of version 1 and 2. In a container the process's own cgroup may be the root of
// that mount.
func (s system) cgroups(controller string) (dirs []string) {
	for line := range strings.Lines(s.read("proc/self/cgroup")) {
		_, line, _ = strings.Cut(strings.TrimSpace(line), ":")
		controllers, group, _ := strings.Cut(line, ":")
		if controllers != "" && !strings.Contains(","+controllers+",", ","+controller+",") {
			continue
		}
		for group = path.Join("/", group); ; group = path.Dir(group) {
			if dirs = append(dirs, path.Join("sys/fs/cgroup", controllers, group)); group == "/" {
				break
			}
		}
	}
	return dirs
}
