package local

import (
	"bufio"
	"errors"
	"net"
	"net/http"

	"github.com/lxzan/gws"

	"github.com/overtime-server/overtime/schema"
)

// address is never looked up.
const address = "ws://local.invalid/v1/play"

// pipe returns a new connection to the server. An http.Server would add a tenth to the download.
func (m *Match) pipe() net.Conn {
	near, far := net.Pipe()
	go func() {
		w := &upgrade{conn: far, buffers: bufio.NewReadWriter(bufio.NewReader(far), nil)}
		if request, err := http.ReadRequest(w.buffers.Reader); err == nil {
			m.server.ServeHTTP(w, request)
		}
		if !w.taken {
			_ = far.Close()
		}
	}()
	return near
}

// upgrade is an http.ResponseWriter that can only be hijacked.
type upgrade struct {
	conn    net.Conn
	buffers *bufio.ReadWriter
	taken   bool
}

func (*upgrade) Header() http.Header         { return http.Header{} }
func (*upgrade) WriteHeader(int)             {}
func (*upgrade) Write(b []byte) (int, error) { return len(b), nil }

func (u *upgrade) Hijack() (net.Conn, *bufio.ReadWriter, error) {
	u.taken = true
	return u.conn, u.buffers, nil
}

// maxUnsent bounds the messages that wait in a Socket. One more breaks the connection, and the client resumes.
const maxUnsent = 4096

// A Socket does for a page's client what the browser's WebSocket would. Its methods may be called from any goroutine,
// and do not block.
type Socket struct {
	conn   net.Conn
	unsent chan []byte // nil stands for the close frame
}

// Dial opens a socket. One goroutine calls received with each message, which is valid during the call, and then closed.
func (m *Match) Dial(received func(message []byte), closed func(code uint16, reason string)) *Socket {
	s := &Socket{conn: m.pipe(), unsent: make(chan []byte, maxUnsent)}
	m.count(1)
	go func() {
		events := socketEvents{received: received, end: gws.CloseError{Code: 1006}}
		ws, _, err := gws.NewClientFromConn(&events, &gws.ClientOption{
			Addr: address, RequestHeader: http.Header{"Sec-Websocket-Protocol": {schema.Subprotocol}},
			ReadMaxPayloadSize: schema.MaxServer,
		}, s.conn)
		if err == nil {
			done := make(chan struct{})
			go s.write(ws, done)
			ws.ReadLoop()
			close(done)
		}
		_ = s.conn.Close()
		m.count(-1)
		closed(events.end.Code, string(events.end.Reason))
	}()
	return s
}

func (m *Match) count(sockets int) {
	m.mu.Lock()
	m.sockets += sockets
	m.mu.Unlock()
	m.signal()
}

func (s *Socket) write(ws *gws.Conn, done <-chan struct{}) {
	for {
		select { // the reader sees every error
		case <-done:
			return
		case message := <-s.unsent:
			if message == nil {
				_ = ws.WriteClose(uint16(schema.CloseNormal), nil)
				return
			}
			_ = ws.WriteMessage(gws.OpcodeBinary, message)
		}
	}
}

// Send sends a message, and keeps it.
func (s *Socket) Send(message []byte) {
	select {
	case s.unsent <- message:
	default:
		_ = s.conn.Close()
	}
}

// Close ends the connection after what has been sent.
func (s *Socket) Close() { s.Send(nil) }

type socketEvents struct {
	gws.BuiltinEventHandler
	received func([]byte)
	end      gws.CloseError
}

func (e *socketEvents) OnPing(ws *gws.Conn, payload []byte) { _ = ws.WritePong(payload) }

func (e *socketEvents) OnMessage(_ *gws.Conn, message *gws.Message) {
	e.received(message.Bytes())
	_ = message.Close()
}

func (e *socketEvents) OnClose(_ *gws.Conn, err error) {
	if end, ok := errors.AsType[*gws.CloseError](err); ok {
		e.end = *end
	}
}
