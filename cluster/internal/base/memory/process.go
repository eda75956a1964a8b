package memory

import (
	"cmp"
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
	Live      int64 // in use at the last collection, and Children
	Children  int64 // in use by child processes
	Allocated int64 // since the process started, garbage included
	Cycles    int64 // completed collections
}

// Process returns the memory of this process and its children, and has Go's collector keep both within that of the
// container or machine. system returns the size of that in bytes, or 0 if it is not known, and children what those use.
// They are asked again every resizeEvery and measureEvery.
func Process(system, children func() int64) Heap {
	p := &process{system: system, children: children, collector: debug.SetMemoryLimit(-1)}
	p.measure()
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

const (
	resizeEvery  = 10 * time.Second // how soon a node notices that its container has been resized
	measureEvery = time.Second      // and that its children have grown
)

type process struct {
	// static
	system, children func() int64
	collector        int64 // its limit at the start

	mu                sync.Mutex // guards the following
	limit, taken      int64      // Reading.Limit and Reading.Children
	left              int64      // the collector's present limit
	resized, measured time.Time
}

// measure returns Reading.Limit and Reading.Children, and tells the collector what those leave to it. That is at least
// a quarter, since it would otherwise run without a pause.
func (p *process) measure() (limit, children int64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if time.Since(p.resized) >= resizeEvery {
		p.resized, p.limit = time.Now(), cmp.Or(heapLimit(p.system(), p.collector), p.limit)
	}
	if time.Since(p.measured) >= measureEvery {
		p.measured, p.taken = time.Now(), p.children()
	}
	if left := max(p.limit-p.taken, p.limit/4); left > 0 && left != p.left && os.Getenv("GOMEMLIMIT") != "off" {
		p.left = left
		debug.SetMemoryLimit(left)
	}
	return p.limit, p.taken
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
	limit, children := p.measure()
	return Reading{
		Limit: limit, Live: value(0) + overhead + children, Children: children, Allocated: value(1), Cycles: value(2),
	}
}
