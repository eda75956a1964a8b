// Link joins two network namespaces with a pair of TUN devices, and delays, drops and rate-limits the IP packets between them.
//
//	link SERVER_NAMESPACE CLIENT_NAMESPACE paths.json
//
// Path n, from 1, is 10.77.1.n (server) to 10.77.2.n (client) and has conditions of its own. Packets are never reordered.
// SIGUSR1 resets the counters and starts the events. SIGTERM prints the counters as JSON and ends the program, as does
// half an hour.
package main

import (
	"container/heap"
	"encoding/json"
	"log"
	"math/rand/v2"
	"os"
	"os/signal"
	"runtime"
	"slices"
	"time"

	"golang.org/x/sys/unix"
)

const (
	lifetime = 30 * time.Minute
	maxQueue = 500 * time.Millisecond // of a rate-limited path; then tail drop
)

type path struct {
	RTT    float64 // ms, the shortest
	Jitter float64 // ms; each direction adds up to half, uniformly
	Loss   float64 // percent in each direction
	Burst  float64 // 0: losses are independent; else the mean length in ms of outages that hit both directions
	Kbit   float64 // 0: no limit
	events

	Way      [2]way        // down, up
	from, to time.Duration // the current or next outage
}

type way struct {
	Packets, Bytes, Dropped int
	Queue                   time.Duration // the longest that a packet took to pass the rate limit
	free, last              time.Duration
}

func ms(x float64) time.Duration { return time.Duration(x * 1e6) }

// lost decides about one packet. Outages are in time, not in packets: a sender cannot shorten one by sending more.
func (p *path) lost(now time.Duration) bool {
	if p.Burst == 0 || p.Loss == 0 {
		return rand.Float64()*100 < p.Loss
	}
	for now >= p.to {
		p.from = p.to + ms(rand.ExpFloat64()*p.Burst*(100-p.Loss)/p.Loss)
		p.to = p.from + ms(rand.ExpFloat64()*p.Burst)
	}
	return now >= p.from
}

// send returns when a packet arrives, if it does.
func (p *path) send(side, size int, extra float64, now time.Duration) (time.Duration, bool) {
	w := &p.Way[side]
	w.Packets++
	w.Bytes += size
	if w.free = max(w.free, now); extra < 0 || p.lost(now) || w.free-now > maxQueue {
		w.Dropped++
		return 0, false
	}
	if p.Kbit > 0 {
		w.free += ms(float64(8*size) / p.Kbit)
		w.Queue = max(w.Queue, w.free-now)
	}
	w.last = max(w.last+1, w.free+ms(extra+(p.RTT+rand.Float64()*p.Jitter)/2))
	return w.last, true
}

type packet struct {
	due  time.Duration
	fd   int32
	data []byte
}

type queue []packet

func (q queue) Len() int           { return len(q) }
func (q queue) Less(i, j int) bool { return q[i].due < q[j].due }
func (q queue) Swap(i, j int)      { q[i], q[j] = q[j], q[i] }
func (q *queue) Push(x any)        { *q = append(*q, x.(packet)) }
func (q *queue) Pop() any          { p := (*q)[len(*q)-1]; *q = (*q)[:len(*q)-1]; return p }

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

// tun makes the device "lossy" inside a namespace, so that the host never has it.
func tun(namespace string) unix.PollFd {
	made := make(chan int)
	go func() {
		runtime.LockOSThread() // the thread ends with the goroutine
		ns, err := unix.Open("/run/netns/"+namespace, unix.O_RDONLY, 0)
		check(err)
		check(unix.Setns(ns, unix.CLONE_NEWNET))
		fd, err := unix.Open("/dev/net/tun", unix.O_RDWR|unix.O_NONBLOCK, 0)
		check(err)
		req, err := unix.NewIfreq("lossy")
		check(err)
		req.SetUint16(unix.IFF_TUN | unix.IFF_NO_PI)
		check(unix.IoctlIfreq(fd, unix.TUNSETIFF, req))
		made <- fd
	}()
	return unix.PollFd{Fd: int32(<-made), Events: unix.POLLIN}
}

func main() {
	if len(os.Args) != 4 {
		log.Fatal("usage: link SERVER_NAMESPACE CLIENT_NAMESPACE paths.json")
	}
	var paths []path
	text, err := os.ReadFile(os.Args[3])
	check(err)
	check(json.Unmarshal(text, &paths))
	for i := range paths {
		paths[i].load()
	}
	signals := make(chan os.Signal, 2)
	signal.Notify(signals, unix.SIGUSR1, unix.SIGTERM)
	ends := []unix.PollFd{tun(os.Args[1]), tun(os.Args[2])}

	var q queue
	var began time.Time
	late := []time.Duration{0} // the link's own error
	buf := make([]byte, 2048)
	for start := time.Now(); time.Since(start) < lifetime; {
		if len(signals) > 0 {
			if <-signals == unix.SIGTERM {
				break
			}
			late, began = late[:1], time.Now()
			for i := range paths {
				for s, w := range paths[i].Way {
					paths[i].Way[s] = way{free: w.free, last: w.last}
				}
			}
		}
		wait := 50 * time.Millisecond
		if len(q) > 0 {
			wait = max(500*time.Microsecond, q[0].due-time.Since(start))
		}
		timeout := unix.NsecToTimespec(int64(wait))
		_, _ = unix.Ppoll(ends, &timeout, nil) // a signal may interrupt it
		now := time.Since(start)
		for side, end := range ends {
			for end.Revents != 0 {
				n, err := unix.Read(int(end.Fd), buf)
				if err != nil {
					break
				}
				if i := int(buf[19]) - 1; n >= 20 && buf[0]>>4 == 4 && i >= 0 && i < len(paths) {
					if due, ok := paths[i].send(side, n, paths[i].delay(side, buf[:n], began), now); ok {
						heap.Push(&q, packet{due, ends[1-side].Fd, slices.Clone(buf[:n])})
					}
				}
			}
		}
		for len(q) > 0 && q[0].due <= now {
			p := heap.Pop(&q).(packet)
			late = append(late, time.Since(start)-p.due)
			_, _ = unix.Write(int(p.fd), p.data) // fails only while the device is down
		}
	}
	slices.Sort(late)
	p99, most := late[len(late)*99/100].Seconds()*1e3, late[len(late)-1].Seconds()*1e3
	check(json.NewEncoder(os.Stdout).Encode(map[string]any{"paths": paths, "lateP99": p99, "lateMax": most}))
}
