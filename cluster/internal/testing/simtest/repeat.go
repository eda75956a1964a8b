package simtest

import (
	"errors"
	"flag"
	"fmt"
	"hash/crc32"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"testing"
	"testing/cryptotest"
	"testing/synctest"

	"github.com/overtime-server/overtime/cluster/internal/testing/logtest"
)

var traceFile = flag.String("simtrace", "", "file to which each simulation appends a hash of its run; needs .ci/sim")

// unrepeatable matches what differs between the logs of equal runs: temporary paths, and addresses in stack traces.
var unrepeatable = regexp.MustCompile(regexp.QuoteMeta(os.TempDir()) + `/[^ "]*|goroutine \d+ .*`)

// bubble runs f in virtual time. With the patched runtime, the run depends only on the seed, and its hash is logged.
func bubble(t *testing.T, seed uint64, log *logtest.Buffer, f func(t *testing.T)) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1)) // passing goroutines between cores would take half of the time
	if repeatable {
		cryptotest.SetGlobalRandom(t, seed)
		runtime.GC() // two collections empty the pools that earlier tests have filled
		runtime.GC()
		defer func() {
			turns, trace := stopScheduler()
			logged := crc32.ChecksumIEEE([]byte(unrepeatable.ReplaceAllString(log.String(), "")))
			recordTrace(t, fmt.Sprintf("seed %d: %d turns, trace %016x, log %08x", seed, turns, trace, logged))
		}()
	}
	synctest.Test(t, func(t *testing.T) {
		startScheduler(seed)
		f(t)
	})
}

func recordTrace(t *testing.T, trace string) {
	t.Log(trace)
	if *traceFile == "" {
		return
	}
	f, err := os.OpenFile(*traceFile, os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o600)
	if err == nil {
		_, err = fmt.Fprintln(f, t.Name(), trace)
		err = errors.Join(err, f.Close())
	}
	if err != nil {
		t.Errorf("-simtrace: %v", err)
	}
}

// printCommand says how to run this simulation again.
func (w *World) printCommand() {
	dir, _ := os.Getwd()
	dir = filepath.ToSlash(dir)
	names := strings.Split(strings.ReplaceAll(regexp.QuoteMeta(w.T.Name()), "'", "."), "/")
	if !repeatable {
		names = names[:1] // a subtest may be that of one seed
	}
	command := fmt.Sprintf(".ci/sim .%s -run '^%s$' -simseed %d -simseeds %d -simlogs %s",
		dir[max(0, strings.LastIndex(dir, "/cluster/")):], strings.Join(names, "$/^"), *FirstSeed, *SeedCount,
		os.TempDir())
	if testing.Short() {
		command += " -short"
	}
	if repeatable {
		w.T.Logf("to repeat this run: %s", command)
	} else {
		w.T.Logf("this run depended on Go's scheduler; to find one that repeats, raise -simseeds in: %s", command)
	}
}
