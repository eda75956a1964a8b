package main

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"runtime"
	"runtime/metrics"
	"runtime/pprof"
	"time"
)

// profileOrder is a line on a node's standard input.
type profileOrder struct {
	Prefix string // of the files
	Length time.Duration

	Allocations bool // print the number of heap objects allocated so far instead
}

// run writes the mutex and block profiles, and prints for how many seconds goroutines have waited for mutexes.
func (o profileOrder) run() (err error) {
	if o.Allocations {
		var m runtime.MemStats
		runtime.ReadMemStats(&m)
		fmt.Println(m.Mallocs)
		return nil
	}
	waited := func() float64 {
		sample := []metrics.Sample{{Name: "/sync/mutex/wait/total:seconds"}}
		metrics.Read(sample)
		return sample[0].Value.Float64()
	}
	runtime.SetMutexProfileFraction(1)
	runtime.SetBlockProfileRate(int(10 * time.Microsecond))
	before := waited()
	time.Sleep(o.Length)
	after := waited()
	runtime.SetMutexProfileFraction(0)
	runtime.SetBlockProfileRate(0)
	for _, name := range []string{"mutex", "block"} {
		var b bytes.Buffer
		err = errors.Join(err, pprof.Lookup(name).WriteTo(&b, 0))
		err = errors.Join(err, os.WriteFile(o.Prefix+"."+name+".pprof", b.Bytes(), 0o644))
	}
	if err == nil {
		fmt.Println(after - before)
	}
	return err
}
