package netcode

import (
	"time"

	"github.com/overtime-server/overtime/schema"
)

// Some WebSocket libraries, such as Godot's, discard the messages that arrive in the same poll as a close frame. So
// where those messages matter, the close frame waits until the client has them: until it has acknowledged the last
// reliable message or, if there is none to acknowledge, has answered a ping sent after the bye.

// byePing is the payload of that ping. It tells the answer from one to an earlier ping.
const byePing = "bye"

// goodbye is a close that waits for the client. It does not change.
type goodbye struct {
	code    schema.CloseCode
	reason  string
	message uint32 // whose acknowledgement ends the wait; 0: the answer to byePing does
	timeout *time.Timer
}

// end says goodbye and closes with a code at once. The first call of end or endGently wins. Any goroutine.
func (x *session) end(code schema.CloseCode, reason string) {
	x.Cork()
	if x.sayBye(code, reason) {
		x.CloseWith(code, reason)
	}
	_ = x.Flush() // fails only where the connection is gone, which its reader reports
}

// endGently says goodbye, and closes when the client has received everything or after byeTimeout and the time that
// is left for a transfer. message is the number of the last reliable message that was sent. Any goroutine.
func (x *session) endGently(code schema.CloseCode, reason string, message uint32) {
	if message <= x.acked.Load() {
		message = 0
	}
	// Browsers deliver every message before the close, and no library known to lose any has permessage-deflate. But a
	// close cuts off a transfer. After a move, the next node repeats that.
	transfer := time.Duration(0)
	if code != schema.CloseMoved {
		transfer = x.transferLeft()
	}
	if transfer == 0 && (x.browser || message == 0 && x.reply != "") {
		x.end(code, reason)
		return
	}
	x.Cork()
	defer x.Flush() // fails only where the connection is gone, which its reader reports
	if !x.sayBye(code, reason) {
		return
	}
	x.setCause(uint32(code) | causeLocal)
	g := &goodbye{code, reason, message, time.AfterFunc(byeTimeout+transfer, func() { x.CloseWith(code, reason) })}
	x.goodbye.Store(g)
	if message == 0 {
		_ = x.ws.WritePing([]byte(byePing))
	}
	x.offered.Store(false) // the match reads no more for this connection
	x.sock.Handoff.Recall()
	x.confirmed(x.acked.Load(), false) // the acknowledgement may have come meanwhile
}

// sayBye writes the last message of the connection. It returns false if that has been written already.
func (x *session) sayBye(code schema.CloseCode, reason string) bool {
	w := writers.Get().(*schema.ServerWriter)
	defer writers.Put(w)
	var bye schema.Bye
	if onward := x.onward.Load(); onward != nil && code == schema.CloseRemoved {
		bye = *onward
	}
	bye.Code, bye.Reason = uint16(code), reason
	if !x.sendLast(AppendFrame(nil, false, w.Bye(bye))) {
		return false
	}
	x.countOut(1)
	return true
}

// confirmed closes a connection that was waiting for this acknowledgement, or for the answer to byePing. Any goroutine.
func (x *session) confirmed(message uint32, pong bool) {
	g := x.goodbye.Load()
	if g == nil || g.message == 0 && !pong || message < g.message {
		return
	}
	g.timeout.Stop()
	x.CloseWith(g.code, g.reason)
}

// over reports whether no more messages can be sent. Any goroutine.
func (x *session) over() bool { return x.sealed.Load() || x.closing.Load() }
