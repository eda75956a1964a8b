package simtest

import (
	"slices"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/testing/simnet"
)

// Fault breaks something and returns what mends it; nil if it cannot be done right now.
type Fault struct {
	Name string
	Do   func(w *World) (mend func())
}

// Pick returns a random node that runs; nil if fewer than least do.
func (w *World) Pick(least int) *Node {
	var list []*Node
	for _, n := range w.Alive() {
		if !n.Paused {
			list = append(list, n)
		}
	}
	if len(list) < least || len(list) == 0 {
		return nil
	}
	return list[w.Rand.IntN(len(list))]
}

// LeastNodes is how many nodes a fault leaves running.
const LeastNodes = 3

// Faults are all faults of the schedule.
var Faults = []Fault{
	{"kill", func(w *World) func() {
		n := w.Pick(LeastNodes + 1)
		if n == nil {
			return nil
		}
		return w.KillAndReplace(n)
	}},
	{"stop", func(w *World) func() {
		n := w.Pick(LeastNodes + 1)
		if n == nil {
			return nil
		}
		return w.StopAndReplace(n, 10*time.Second)
	}},
	{"pause", func(w *World) func() {
		n := w.Pick(LeastNodes)
		if n == nil {
			return nil
		}
		w.Pause(n, true)
		return func() {
			if !n.Dead {
				w.Pause(n, false)
			}
		}
	}},
	{"isolate", func(w *World) func() {
		n := w.Pick(LeastNodes)
		if n == nil {
			return nil
		}
		n.Machine.Isolate()
		return w.Net.Heal
	}},
	{"cut", func(w *World) func() {
		a, b := w.Pick(2), w.Pick(2)
		if a == nil || b == nil || a == b {
			return nil
		}
		both := w.Rand.IntN(2) == 0
		w.Net.Cut(a.Machine, b.Machine, true)
		if both {
			w.Net.Cut(b.Machine, a.Machine, true)
		}
		return func() {
			w.Net.Cut(a.Machine, b.Machine, false)
			w.Net.Cut(b.Machine, a.Machine, false)
		}
	}},
	{"partition", func(w *World) func() { return w.Split(false) }},
	{"reject", func(w *World) func() { return w.Split(true) }},
	{"loss", func(w *World) func() {
		w.Net.Loss(0.05 + 0.25*w.Rand.Float64())
		return func() { w.Net.Loss(0) }
	}},
}

// KillAndReplace kills a node, and returns what starts another one.
func (w *World) KillAndReplace(n *Node) (mend func()) {
	if w.Disks == nil {
		w.Kill(n)
		return func() { w.Add() }
	}
	data := w.Disks.Crash(n)[0]
	return func() { w.Disks.replace(data) }
}

// StopAndReplace stops a node gracefully, and returns what starts another one.
func (w *World) StopAndReplace(n *Node, grace time.Duration) (mend func()) {
	w.Stop(n, grace)
	if w.Disks == nil {
		return func() { w.Add() }
	}
	return func() {
		<-n.Exited
		w.Disks.replace(n.Config.Data)
	}
}

// Split parts nodes and players at random. With reject a dial to the other side is refused, as by a firewall, in place
// of silence.
func (w *World) Split(reject bool) (mend func()) {
	var groups [2][]*simnet.Host
	for _, n := range w.Alive() {
		i := w.Rand.IntN(2)
		groups[i] = append(groups[i], n.Machine)
	}
	for _, p := range w.Players {
		i := w.Rand.IntN(2)
		groups[i] = append(groups[i], p.Machine)
	}
	w.Net.Partition(groups[0], groups[1])
	w.Net.Reject(reject)
	return w.Net.Heal
}

// CutFromPeers cuts a node off from all others that run. It still reaches the database, and players still reach it.
func (w *World) CutFromPeers(n *Node) (mend func()) {
	others := slices.DeleteFunc(w.Alive(), func(x *Node) bool { return x == n })
	cut := func(on bool) {
		for _, x := range others {
			w.Net.Cut(n.Machine, x.Machine, on)
			w.Net.Cut(x.Machine, n.Machine, on)
		}
	}
	cut(true)
	return func() { cut(false) }
}

// LostPeers is CutFromPeers for a random node.
var LostPeers = Fault{"cut from peers", each(1, 0, (*World).CutFromPeers)}

// OneFaultAtATime breaks one thing at a time and waits until all is well again: no match may be lost.
func (w *World) OneFaultAtATime(faults int) (names []string) {
	for len(names) < faults {
		f := Faults[w.Rand.IntN(len(Faults))]
		if f.Name == "partition" || f.Name == "reject" {
			continue // may leave a match without a majority
		}
		if w.BreakOne(f) {
			names = append(names, f.Name)
		}
	}
	return names
}

// BreakOne breaks one thing and waits until all is well again. It says whether there was anything to break.
func (w *World) BreakOne(f Fault) bool {
	mend := f.Do(w)
	if mend == nil {
		return false
	}
	time.Sleep(time.Duration(w.Rand.Int64N(int64(4 * time.Second))))
	if f.Name == "kill" && !w.Eventually(2*time.Second, func() bool { return w.AllProtected() == nil }) {
		w.Fail("some time after the fault %s: %v%s", f.Name, w.AllProtected(), w.dumpAll())
	}
	mend()
	if !w.Eventually(10*time.Second, func() bool { return w.AllProtected() == nil && w.Agree() == nil }) {
		w.Fail("10 s after the end of the fault %s: %v, %v%s", f.Name, w.AllProtected(), w.Agree(), w.dumpAll())
	}
	time.Sleep(time.Duration(w.Rand.Int64N(int64(2 * time.Second))))
	return true
}

// Chaos breaks things without waiting for anything.
func (w *World) Chaos(d time.Duration) []string { return w.Trouble(d) }

// Trouble is chaos of some faults; none named is all.
func (w *World) Trouble(d time.Duration, only ...string) (names []string) {
	var mends []func()
	choice := append(slices.Clone(Faults), w.Plans...)
	for end := time.Now().Add(d); time.Now().Before(end); {
		time.Sleep(time.Duration(w.Rand.Int64N(int64(1500 * time.Millisecond))))
		if len(mends) > 0 && w.Rand.IntN(5) < 2 {
			i := w.Rand.IntN(len(mends))
			mends[i]()
			mends = append(mends[:i], mends[i+1:]...)
			continue
		}
		f := choice[w.Rand.IntN(len(choice))]
		if len(only) > 0 && !slices.Contains(only, f.Name) {
			continue
		}
		if mend := f.Do(w); mend != nil {
			names = append(names, f.Name)
			mends = append(mends, mend)
		}
	}
	for _, m := range mends {
		m()
	}
	w.Net.Loss(0)
	w.Net.Heal()
	for _, n := range w.Alive() {
		w.Pause(n, false)
	}
	return names
}

// each applies a fault to some nodes, with a pause of up to spread between them.
func each(count int, spread time.Duration, fault func(w *World, n *Node) (mend func())) func(*World) func() {
	return func(w *World) func() {
		var mends []func()
		for _, n := range w.SomeNodes(count) {
			mends = append(mends, fault(w, n))
			time.Sleep(w.UpTo(spread))
		}
		return func() {
			w.Rand.Shuffle(len(mends), func(i, j int) { mends[i], mends[j] = mends[j], mends[i] })
			for _, mend := range mends {
				mend()
				time.Sleep(w.UpTo(4 * time.Second))
			}
		}
	}
}

// StopGracefully stops a node, and returns what starts another one.
func StopGracefully(w *World, n *Node) func() { return w.StopAndReplace(n, 10*time.Second) }

// SevereFaults may leave any number of nodes. Those whose names begin with "stop" or "cut" end no process by force.
var SevereFaults = []Fault{
	{"stop one", each(1, 0, StopGracefully)},
	{"stop two", each(2, 2*time.Second, StopGracefully)},
	{"stop all", each(99, 2*time.Second, StopGracefully)},
	{"kill one", each(1, 0, (*World).KillAndReplace)},
	{"kill two", each(2, 2*time.Second, (*World).KillAndReplace)},
	{"kill all", each(99, time.Second, (*World).KillAndReplace)},
	{"hang and kill", each(1, 0, func(w *World, n *Node) func() {
		w.Pause(n, true)
		time.Sleep(w.UpTo(8 * time.Second))
		return w.KillAndReplace(n)
	})},
	{"freeze", each(1, 0, func(w *World, n *Node) func() {
		w.Pause(n, true)
		return func() { w.Pause(n, false) }
	})},
	{"cut one off", each(1, 0, func(w *World, n *Node) func() { n.Machine.Isolate(); return w.Net.Heal })},
	{"cut all apart", each(99, 0, func(w *World, n *Node) func() { n.Machine.Isolate(); return w.Net.Heal })},
	{"cut in two", func(w *World) func() { return w.Split(false) }},
}
