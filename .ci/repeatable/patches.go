package main

import _ "embed"

// release is the Go release that the patches are written for.
const release = "go1.27"

var (
	//go:embed overlay/scheduler.go.txt
	scheduler string
	//go:embed overlay/hash.go.txt
	hash string
)

// A patch replaces a text in a file below GOROOT/src. The text must occur once, or with every, at least once.
type patch struct {
	file, old, new string
	every          bool
}

func replace(file, old, new string) patch    { return patch{file: file, old: old, new: new} }
func before(file, anchor, code string) patch { return replace(file, anchor, code+"\n"+anchor) }
func after(file, anchor, code string) patch  { return replace(file, anchor, anchor+"\n"+code) }

func hashes(file string) patch {
	return patch{"internal/runtime/maps/" + file, "typ.Hasher(", "simHash(typ, ", true}
}

// inlineHashes patches the map functions for keys of one word, which do not call the type's hasher.
func inlineHashes(file string) patch {
	const choice = "if memHashAESImplemented && UseAeshash {"
	return patch{"internal/runtime/maps/" + file, choice, "if isAddress(typ.Key) { hash = m.seed } else " + choice, true}
}

var additions = map[string]string{"runtime/sim.go": scheduler, "internal/runtime/maps/sim.go": hash}

var patches = []patch{
	// The goroutines of the simulation wait in one queue.
	after("runtime/proc.go", "func runqput(pp *p, gp *g, next bool) {", "if simPut(gp) { return }"),
	before("runtime/proc.go", "\t// Poll network.\n", "if gp := simGet(); gp != nil { return gp, false, false }"),

	// A turn ends when its goroutine blocks, exits or calls Gosched, but not when the runtime makes it wait.
	before("runtime/proc.go", "\tif bubble != nil {\n\t\tbubble.decActive()\n\t}\n\n\tschedule()",
		"if gp.waitreason != waitReasonSemacquire { simYield(gp) }"),
	after("runtime/proc.go", "func goexit0(gp *g) {", "simYield(gp)"),
	replace("runtime/proc.go", "// never return\n\t}\n\tgoschedImpl(gp, false)", "\n}\ngoschedImpl(gp, true)"),
	replace("runtime/proc.go", "if preempted && sched.gcwaiting.Load() {",
		"if !preempted { simYield(gp) }\nif simPut(gp) {\n} else if preempted && sched.gcwaiting.Load() {"),

	// The seed orders the cases of a select, and simultaneous timers.
	after("runtime/select.go", "j := cheaprandn(uint32(norder + 1))",
		"if simulated(gp) { j = uint32(simNext(&sim.order) % uint64(norder+1)) }"),
	replace("runtime/select.go", "return uintptr(unsafe.Pointer(c))", "return c.serial"),
	before("runtime/chan.go", "\tlock mutex\n", "serial uintptr"),
	after("runtime/chan.go", "c.elemsize = uint16(elem.Size_)", "c.serial = atomic.Xadduintptr(&sim.channels, 1)"),
	after("runtime/time.go", "t.rand = cheaprand()", "if sim.bubble != nil { t.rand = uint32(simNext(&sim.order)) }"),

	// Seeding a map advances no generator. So a run does not depend on which caches earlier tests have filled.
	before("runtime/rand.go", "\tglobalRand.state.Init(*seed)\n", "*seed = [32]byte{1}"),
	after("runtime/rand.go", "func rand() uint64 {", "if simulated(getg()) { s := ^sim.order; return simNext(&s) }"),
	replace("math/rand/rand.go", "runtime_rand runtime.rand", "runtime_rand runtime.simRand"),
	replace("math/rand/v2/rand.go", "runtime_rand runtime.rand", "runtime_rand runtime.simRand"),
	replace("os/tempfile.go", "runtime_rand runtime.rand", "runtime_rand runtime.simFileRand"),

	// Mutexes detect starvation in virtual time, and the collector leaves pools alone.
	after("runtime/sema.go", "func internal_sync_nanotime() int64 {", "if simulated(getg()) { return sim.bubble.now }"),
	replace("runtime/mgc.go", "if poolcleanup != nil {", "if poolcleanup != nil && sim.bubble == nil {"),

	// Keys with one hash cannot be split over tables, so a map holds at most 7,168 pointers.
	hashes("map.go"),
	hashes("runtime.go"),
	inlineHashes("runtime_fast32.go"),
	inlineHashes("runtime_fast64.go"),
	hashes("table.go"),
	hashes("table_debug.go"),
	replace("internal/runtime/maps/table.go", "maxTableCapacity = 1024", "maxTableCapacity = 8192"),
}
