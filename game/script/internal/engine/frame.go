package engine

import "encoding/binary"

// A frame is a header of four little-endian uint32s, and a body. js/node/frames.ts is the other half.
type header struct {
	length  uint32 // of the body
	session uint32
	kind    kind
	value   uint32 // depends on the kind
}

const headerSize = 16

// maxBody bounds a frame from an engine: a state, and as much again for all that a tick sends.
const maxBody = 256 << 20

type kind uint32

// Frames to an engine. A request and an answer get one reply.
const (
	kindRequest kind = iota + 1 // value: the limit of CPU time in ms, and the flags below
	kindAnswer                  // to a question; value: µs that the node has spent on it
	kindDrop                    // the session has ended, also in the middle of a question
	kindInspect                 // wakes it for its debugger; value: a port at which to accept one, or 0
)

// The flags of a request.
const (
	flagLast      = 1 << 30 // the session ends with it
	flagAnnounce  = 1 << 29 // the engine sends kindRunning first
	flagTimeInput = 1 << 28 // it measures each player's input too
)

// Frames from an engine.
const (
	kindReady    kind = iota + 5 // the game is loaded; body: its declaration; value: as for kindMemory
	kindUnfit                    // it cannot be loaded; body: why
	kindResponse                 // value: µs that the engine has worked since the session's last frame
	kindQuestion                 // likewise
	kindRunning                  // a request with flagAnnounce begins
	kindStuck                    // the session's request has used stallAfter of CPU time, or as much again
	kindLooping                  // it has used up its CPU time, and the engine exits; value: the call; body: the lines
	kindBloated                  // likewise its memory
	kindMemory                   // value: the engine's resident KiB
)

func (k kind) isRunaway() bool { return k == kindLooping || k == kindBloated }

func (h header) append(b []byte) []byte {
	for _, v := range [...]uint32{h.length, h.session, uint32(h.kind), h.value} {
		b = binary.LittleEndian.AppendUint32(b, v)
	}
	return b
}

func parseHeader(b []byte) header {
	le := binary.LittleEndian
	return header{le.Uint32(b), le.Uint32(b[4:]), kind(le.Uint32(b[8:])), le.Uint32(b[12:])}
}
