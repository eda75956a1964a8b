package hugepages

import (
	"bytes"
	"context"
	"os"
	"reflect"
	"runtime/debug"
	"runtime/metrics"
	"time"

	"golang.org/x/sys/unix"
)

// Run keeps the heap in huge pages until ctx ends. It returns at once unless the system gives them only on request:
// with the setting "always" the kernel does the same by itself, and "never" is respected. The request needs Linux 6.1,
// and has no effect with GODEBUG=disablethp=1.
func Run(ctx context.Context) {
	mode, err := os.ReadFile("/sys/kernel/mm/transparent_hugepage/enabled")
	if err != nil || !bytes.Contains(mode, []byte("[madvise]")) {
		return
	}
	var g growth
	ticker := time.NewTicker(time.Second)
	defer ticker.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-ticker.C:
		}
		// Huge pages make released memory resident again, which the collector does not count against its limit.
		h := readHeapSize()
		if g.due(h, cpuTime()) && h.resident+h.released < uint64(debug.SetMemoryLimit(-1))/4*3 {
			collapse(ctx, reflect.ValueOf(ticker).Pointer())
		}
	}
}

func cpuTime() time.Duration {
	var u unix.Rusage
	_ = unix.Getrusage(unix.RUSAGE_SELF, &u) // fails for a bad argument only
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}

func readHeapSize() heapSize {
	const heap = "/memory/classes/heap/"
	samples := []metrics.Sample{
		{Name: heap + "released:bytes"}, {Name: heap + "objects:bytes"}, {Name: heap + "unused:bytes"},
		{Name: heap + "free:bytes"}, {Name: heap + "stacks:bytes"},
	}
	metrics.Read(samples)
	h := heapSize{released: samples[0].Value.Uint64()}
	for _, s := range samples[1:] {
		h.resident += s.Value.Uint64()
	}
	return h
}

// collapse puts the heap around an address into huge pages once. Unlike MADV_HUGEPAGE, that leaves the runtime free to
// release memory later.
func collapse(ctx context.Context, address uintptr) {
	maps, err := os.ReadFile("/proc/self/maps")
	if err != nil {
		return
	}
	for _, s := range heapSpans(string(maps), address) {
		// One page at a time, since a call gives up at the first page that fails. Such a page simply stays small.
		for page := (s.start + pageSize - 1) &^ (pageSize - 1); page+pageSize <= s.end; page += pageSize {
			start := time.Now()
			_, _, _ = unix.Syscall(unix.SYS_MADVISE, page, pageSize, unix.MADV_COLLAPSE)
			select { // copying takes a millisecond or so, and ticks must not wait for many pages in a row
			case <-ctx.Done():
				return
			case <-time.After(10 * time.Since(start)):
			}
		}
	}
}
