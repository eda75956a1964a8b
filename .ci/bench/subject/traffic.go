package main

import (
	"os"
	"strconv"
	"time"

	"golang.org/x/sys/unix"
)

// traffic is a reading of the kernel's counters for the TCP sockets of this process.
type traffic struct {
	at      time.Time
	sockets map[uint64]*unix.TCPInfo // by inode
}

func readTraffic() traffic {
	t := traffic{time.Now(), map[uint64]*unix.TCPInfo{}}
	files, _ := os.ReadDir("/proc/self/fd") // without them, there are no figures
	for _, f := range files {
		fd, _ := strconv.Atoi(f.Name())
		var stat unix.Stat_t
		info, err := unix.GetsockoptTCPInfo(fd, unix.IPPROTO_TCP, unix.TCP_INFO)
		if err == nil && unix.Fstat(fd, &stat) == nil {
			t.sockets[stat.Ino] = info
		}
	}
	return t
}

// addSince adds what has arrived per player and second, on the sockets that were open at both readings. "packets"
// includes those that only acknowledge, and "received" is their payload in bytes.
func (t traffic) addSince(earlier traffic, players int, to figures) {
	playerSeconds := t.at.Sub(earlier.at).Seconds() * float64(players)
	for inode, now := range t.sockets {
		if was := earlier.sockets[inode]; was != nil {
			to["packets"] += float64(now.Segs_in-was.Segs_in) / playerSeconds
			to["received"] += float64(now.Bytes_received-was.Bytes_received) / playerSeconds
		}
	}
}
