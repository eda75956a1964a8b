package main

import (
	"bytes"
	"compress/gzip"
	"context"
	"encoding/base64"
	"encoding/binary"
	"fmt"
	"io"
	"net"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/netcode/client"
	"github.com/overtime-server/overtime/schema"
)

// A viewer keeps all that the server sends to one person in the search for leaks.
type viewer struct {
	client.Nop
	t               *testing.T
	name, id, token string
	match, code     string // of their last place
	link            struct{ Token string }
	client          *client.Client
	calls           int
	commands        chan string   // to Frame, because only the handler may send
	kinds           []schema.Kind // owned by the handler

	mu      sync.Mutex                 // guards the following
	kept    map[string]map[string]bool // by source, the texts that have not been searched yet
	found   map[string]map[marker]bool // by source
	streams []*buffer                  // the bytes of each connection
	replies []string
	welcome string // the match of the last one
}

func (s *leakSearch) newViewer(name string) *viewer {
	v := &viewer{
		t: s.T, name: name, commands: make(chan string, 1),
		kept: map[string]map[string]bool{}, found: map[string]map[marker]bool{},
	}
	within(s.T, "a guest", func() bool {
		var guest struct {
			ID    string `json:"player_id"`
			Token string
		}
		status := ask("POST", "http://"+s.alive().player+"/v1/guest", fmt.Sprintf(`{"name":%q}`, name), &guest)
		v.id, v.token = guest.ID, guest.Token
		return status == http.StatusOK
	})
	return v
}

// guest adds a viewer to the search.
func (s *leakSearch) guest(name string) *viewer {
	v := s.newViewer(name)
	s.viewers = append(s.viewers, v)
	return v
}

func (v *viewer) keep(source string, texts ...[]byte) {
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.kept[source] == nil {
		v.kept[source] = map[string]bool{}
	}
	for _, text := range texts {
		v.kept[source][string(text)] = true
	}
}

// keepRows keeps the numbers of a state in decimal. Its strings are in the messages as they are.
func (v *viewer) keepRows(source string, state game.View, kinds []schema.Kind) {
	for kind := range kinds {
		state.Each(uint8(kind), func(_ uint32, row []int32) { v.keep(source, fmt.Append(nil, row)) })
	}
}

// markers returns by source those that the viewer has got so far.
func (v *viewer) markers(code string) map[string]map[marker]bool {
	for _, stream := range v.connections() {
		v.keep(frames, stream)
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	for source, texts := range v.kept {
		if v.found[source] == nil {
			v.found[source] = map[marker]bool{}
		}
		for text := range texts {
			for _, m := range findMarkers([]byte(text), code) {
				v.found[source][m] = true
			}
		}
	}
	clear(v.kept)
	return v.found
}

var (
	textMarker   = regexp.MustCompile(`zq([a-z]+)-([a-z]+)-([a-z]+)qz`)
	numberMarker = regexp.MustCompile(`\b73000([0-3])0([0-3])\b`)
	base64Run    = regexp.MustCompile(`[\w+/-]{16,}`)
)

// findMarkers also looks into base64, as of saves and tokens.
func findMarkers(text []byte, code string) (list []marker) {
	for _, parts := range textMarker.FindAllSubmatch(text, -1) {
		list = append(list, marker{string(parts[1]), string(parts[2]), string(parts[3])})
	}
	for _, parts := range numberMarker.FindAllSubmatch(text, -1) {
		list = append(list, marker{"number", fieldTags[parts[1][0]-'0'], seatNames[parts[2][0]-'0']})
	}
	if bytes.Contains(text, []byte(code)) || bytes.Contains(text, []byte("r"+strings.ToLower(code))) {
		list = append(list, roomCode)
	}
	for _, run := range base64Run.FindAll(text, -1) {
		standard := strings.NewReplacer("-", "+", "_", "/").Replace(string(run))
		for skip := range 4 { // the run may begin with something else
			decoded, _ := base64.RawStdEncoding.DecodeString(standard[skip:]) // as far as it goes
			list = append(list, findMarkers(decoded, code)...)
		}
	}
	return list
}

// inflated returns the content of a gzip file, and anything else as it is.
func inflated(data []byte) []byte {
	r, err := gzip.NewReader(bytes.NewReader(data))
	if err != nil {
		return data
	}
	content, _ := io.ReadAll(r) // as far as it goes
	return content
}

// tappedConn copies what it reads.
type tappedConn struct {
	net.Conn
	to *buffer
}

func (c tappedConn) Read(b []byte) (int, error) { return io.TeeReader(c.Conn, c.to).Read(b) }

// connect plays at a place until the test ends.
func (v *viewer) connect(p client.Place) {
	cfg := client.Config{URL: p.URL, Token: p.Token, Handler: v, NoCompression: true}
	cfg.Dial = func(ctx context.Context, network, addr string) (net.Conn, error) {
		conn, err := new(net.Dialer).DialContext(ctx, network, addr)
		if err != nil {
			return nil, err
		}
		v.mu.Lock()
		defer v.mu.Unlock()
		stream := new(buffer)
		v.streams = append(v.streams, stream)
		return tappedConn{conn, stream}, nil
	}
	var err error
	if v.client, err = client.New(cfg); err != nil {
		v.t.Fatal(err)
	}
	left := make(chan error, 1)
	go func() { left <- v.client.Run(v.t.Context()) }()
	v.t.Cleanup(func() { <-left })
	within(v.t, v.name+" is welcomed", func() bool { return v.welcomedTo(p.Match) })
}

func (v *viewer) connections() (all [][]byte) {
	v.mu.Lock()
	defer v.mu.Unlock()
	for _, stream := range v.streams {
		all = append(all, []byte(stream.String()))
	}
	return all
}

// moduleHashes returns those of the prediction modules that the viewer has been told of.
func (v *viewer) moduleHashes() (hashes []string) {
	for _, stream := range v.connections() {
		_, rest, _ := bytes.Cut(stream, []byte("\r\n\r\n"))
		for len(rest) >= 4 && rest[1] <= 126 { // the frames of RFC 6455, up to 64 KiB
			head, size := 2, int(rest[1])
			if size == 126 {
				head, size = 4, int(binary.BigEndian.Uint16(rest[2:]))
			}
			end := min(head+size, len(rest))
			if m, err := schema.VerifyServer(bytes.Clone(rest[head:end])); err == nil {
				hash, _, _ := schema.ReadRules(&m)
				hashes = append(hashes, strings.FieldsFunc(hash, func(r rune) bool { return r == '+' })...)
			}
			rest = rest[end:]
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(hashes)))
}

func (v *viewer) welcomedTo(match string) bool {
	v.mu.Lock()
	defer v.mu.Unlock()
	return v.welcome == match
}

// call sends a command such as "speak {}", and returns its reply.
func (v *viewer) call(command string) (reply string) {
	v.t.Helper()
	v.calls++
	name, argument, _ := strings.Cut(command, " ")
	id := fmt.Sprint(v.calls)
	v.commands <- name + "#" + id + " " + argument
	within(v.t, v.name+" gets the reply to "+command, func() bool {
		v.mu.Lock()
		defer v.mu.Unlock()
		i := slices.IndexFunc(v.replies, func(r string) bool { return strings.Contains(r, `"id":"`+id+`"`) })
		if i >= 0 {
			reply = v.replies[i]
		}
		return i >= 0
	})
	return reply
}

// Welcome implements client.Handler.
func (v *viewer) Welcome(_ *client.Client, w *schema.Welcome, _ bool) {
	v.mu.Lock()
	defer v.mu.Unlock()
	v.kinds, v.welcome = w.Kinds, w.Match
}

// Frame implements client.Handler.
func (v *viewer) Frame(c *client.Client, _ uint32) {
	v.keepRows(frames, c.View(), v.kinds)
	for len(v.commands) > 0 {
		_ = c.Command([]byte(<-v.commands)) // call notices a failure
	}
}

// Message implements client.Handler.
func (v *viewer) Message(_ *client.Client, _ uint8, data []byte) {
	v.mu.Lock()
	defer v.mu.Unlock()
	v.replies = append(v.replies, string(data))
}
