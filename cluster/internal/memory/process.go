package memory

import (
	"math"
	"os"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
)

// Heap is the memory that a Budget watches. Its methods are called from any goroutine.
type Heap interface {
	Read() Reading
	// Collect returns after a whole garbage collection.
	Collect()
}

// Reading is the state of a Heap. Sizes are in bytes.
type Reading struct {
	Limit     int64 // 0: there is none
	Live      int64 // in use at the last collection
	Allocated int64 // since the process started, garbage included
	Cycles    int64 // completed collections
}

// Process returns the heap of this process, and has Go's collector keep it within the memory of the container or
// machine. system is the size of that in bytes, or 0 if it is not known.
func Process(system int64) Heap {
	limit := heapLimit(system, debug.SetMemoryLimit(-1))
	if limit > 0 && os.Getenv("GOMEMLIMIT") != "off" {
		debug.SetMemoryLimit(limit)
	}
	return process{limit}
}

// heapLimit returns Reading.Limit, given the collector's own limit. It leaves room for what Go does not count: the
// program's code, SQLite, and the kernel's buffers.
func heapLimit(system, collector int64) int64 {
	if collector != math.MaxInt64 && (system == 0 || collector < system) {
		return collector
	}
	return system - min(system/2, max(system/10, 32<<20))
}

type process struct{ limit int64 }

func (process) Collect() { runtime.GC() }

func (p process) Read() Reading {
	const heap = "/memory/classes/heap/"
	samples := []metrics.Sample{
		{Name: "/gc/heap/live:bytes"}, {Name: "/gc/heap/allocs:bytes"}, {Name: "/gc/cycles/total:gc-cycles"},
		{Name: "/memory/classes/total:bytes"},
		{Name: heap + "objects:bytes"}, {Name: heap + "unused:bytes"}, {Name: heap + "free:bytes"},
		{Name: heap + "released:bytes"},
	}
	metrics.Read(samples)
	value := func(i int) int64 { return int64(samples[i].Value.Uint64()) }
	overhead := value(3) - value(4) - value(5) - value(6) - value(7) // stacks, and the runtime's own data
	return Reading{Limit: p.limit, Live: value(0) + overhead, Allocated: value(1), Cycles: value(2)}
}
