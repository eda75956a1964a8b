package memory

import (
	"math"
	"os"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"sync"
	"time"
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
// machine. system returns the size of that in bytes, or 0 if it is not known. It is asked again every resizeEvery.
func Process(system func() int64) Heap {
	p := &process{system: system, collector: debug.SetMemoryLimit(-1)}
	p.presentLimit()
	return p
}

// heapLimit returns Reading.Limit, given the collector's own limit. It leaves room for what Go does not count: the
// program's code, SQLite, and the kernel's buffers.
func heapLimit(system, collector int64) int64 {
	if collector != math.MaxInt64 && (system == 0 || collector < system) {
		return collector
	}
	return system - min(system/2, max(system/10, 32<<20))
}

// resizeEvery is how soon a node notices that its container has been resized.
const resizeEvery = 10 * time.Second

type process struct {
	// static
	system    func() int64
	collector int64 // its limit at the start

	mu    sync.Mutex // guards the following
	limit int64
	next  time.Time // when system is asked again
}

// presentLimit returns Reading.Limit, and tells the collector when it changes.
func (p *process) presentLimit() int64 {
	p.mu.Lock()
	defer p.mu.Unlock()
	if time.Now().Before(p.next) {
		return p.limit
	}
	p.next = time.Now().Add(resizeEvery)
	if limit := heapLimit(p.system(), p.collector); limit > 0 && limit != p.limit {
		p.limit = limit
		if os.Getenv("GOMEMLIMIT") != "off" {
			debug.SetMemoryLimit(limit)
		}
	}
	return p.limit
}

func (*process) Collect() { runtime.GC() }

func (p *process) Read() Reading {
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
	return Reading{Limit: p.presentLimit(), Live: value(0) + overhead, Allocated: value(1), Cycles: value(2)}
}
