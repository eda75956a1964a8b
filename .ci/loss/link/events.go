package main

import (
	"encoding/binary"
	"encoding/json"
	"os"
	"time"
)

const (
	slot      = 5 * time.Millisecond // of a trace
	moveEvery = 15 * time.Second
)

// events is what happens on a path at fixed times since the measurement began, and so in every run alike.
type events struct {
	Trace  string  // a JSON file: for each slot, the added delay [down, up] in ms; negative for a loss
	Offset float64 // seconds into it
	Moves  bool    // all TCP connections fall silent every moveEvery, as at a change of address
	Dials  int     // TCP connections that the client has begun

	slots [][2]float64
	born  map[uint16]time.Duration // by the client's port: the number of moves before that connection
}

func (e *events) load() {
	e.born = map[uint16]time.Duration{}
	if e.Trace != "" {
		text, err := os.ReadFile(e.Trace)
		check(err)
		check(json.Unmarshal(text, &e.slots))
	}
}

// delay returns the ms that are added to an IPv4 packet without options, or a negative number if it is lost.
func (e *events) delay(side int, packet []byte, began time.Time) float64 {
	const tcp, syn = 6, 2
	if began.IsZero() || len(packet) < 40 || packet[9] != tcp {
		return 0
	}
	since := time.Since(began)
	port, moves := binary.BigEndian.Uint16(packet[22-2*side:]), (since+moveEvery/2)/moveEvery
	if side == 1 && packet[33]&syn != 0 {
		if _, repeated := e.born[port]; !repeated {
			e.Dials++
		}
		e.born[port] = moves
	}
	switch {
	case e.Moves && e.born[port] != moves:
		return -1
	case len(e.slots) > 0:
		return e.slots[int((since+ms(1000*e.Offset))/slot)%len(e.slots)][side]
	}
	return 0
}
