package conformance

import (
	"cmp"
	"fmt"
	"net"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/lxzan/gws"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/netcode/delta"
	"github.com/overtime-server/overtime/schema"
)

// The scripted server does what a real node does rarely or never, at the moment that a scenario chooses.

const (
	scriptHz     = 30
	scriptTick   = time.Second / scriptHz
	firstTick    = 1000
	playerToken  = "player-token"
	scriptPlayer = 3
	runnerID     = 100 + scriptPlayer
)

// script is a match on scripted servers. Its fields are guarded by the trial's mutex.
type script struct {
	t     *trial
	began time.Time
	home  *endpoint

	match, game string
	kinds       []game.Kind                     // with the two that every server adds
	populate    func(r *game.Rows, tick uint32) // adds the game's rows of a tick
	hz          int
	jumped      int // ticks
	clock       game.Clock
	epoch       uint32
	standby     string
	compress    bool
	deaf        bool   // samples and commands are not answered
	sample      uint32 // last one answered
	command     uint32 // last one applied
	message     uint32 // last reliable message sent
	tokens      int    // resume tokens issued
}

func (t *trial) script() *script {
	s := &script{t: t, began: time.Now(), match: "scripted", game: "drill", kinds: loop.Kinds(drill()), epoch: 1}
	s.hz = scriptHz
	s.populate = func(r *game.Rows, tick uint32) {
		r.Add(game.All, runnerID, kindRunner, scriptPlayer, runnerX(tick), 500)
	}
	s.home = s.listen()
	return s
}

// runnerX is the position of the default row at a tick.
func runnerX(tick uint32) int32 { return int32(tick) * 10 }

// tick returns the server's current tick, and the time since it began.
func (s *script) tick() (uint32, time.Duration) {
	passed, interval := time.Since(s.began), s.interval()
	return uint32(firstTick + s.jumped + int(passed/interval)), passed % interval
}

func (s *script) interval() time.Duration { return time.Second / time.Duration(s.hz) }

// start starts a driver and returns its first connection, which is not welcomed yet.
func (s *script) start(feature string) (*driver, *peer) {
	d := s.t.start(task{URL: s.home.url, Token: playerToken, Feature: feature})
	return d, s.home.accept("the client did not connect and send a hello")
}

// play starts a driver and waits until it reports frames.
func (s *script) play(feature string) (*driver, *peer) {
	d, p := s.start(feature)
	p.welcome()
	p.stream()
	d.awaitFrames(5, "the client reports no state frames after a welcome and a keyframe")
	return d, p
}

// nextToken returns a new resume token. The caller holds the mutex.
func (s *script) nextToken() string {
	s.tokens++
	return fmt.Sprint("resume-token-", s.tokens)
}

// welcomeMessage returns the welcome that fits the script's state. The caller holds the mutex.
func (s *script) welcomeMessage(node string) schema.Welcome {
	tick, _ := s.tick()
	return schema.Welcome{
		Match: s.match, Player: scriptPlayer, PlayerID: "ann", Name: "ann", Game: s.game, Seats: 8,
		Epoch: s.epoch, Tick: tick, Hz: uint8(s.hz), Every: 1, Kinds: delta.KindsToWire(s.kinds),
		Resume: s.nextToken(),
		Sample: s.sample, Command: s.command, Message: s.message, Node: node, Standby: s.standby,
	}
}

// endpoint is the address of one scripted server.
type endpoint struct {
	s       *script
	url     string
	stop    func()  // refuses new connections
	api     *front  // gets the requests that are no handshakes; may be nil
	waiting []*peer // have sent a hello and were not accepted yet
}

func (s *script) listen() *endpoint {
	ln, err := net.Listen("tcp", anyPort)
	s.t.must(err)
	e := &endpoint{s: s, url: "ws://" + ln.Addr().String() + "/v1/play", stop: func() { ln.Close() }}
	server := &http.Server{Handler: e, ReadHeaderTimeout: setUpTimeout}
	s.t.cleanup(func() { server.Close() })
	s.t.background.Go(func() { _ = server.Serve(ln) }) // until Close
	return e
}

func (e *endpoint) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if r.Header.Get("Upgrade") == "" {
		var api *front
		e.s.t.locked(func() { api = e.api })
		if api != nil {
			api.ServeHTTP(w, r)
		}
		return // otherwise, a browser client probes whether the server is there
	}
	t := e.s.t
	offered := strings.FieldsFunc(strings.Join(r.Header.Values("Sec-WebSocket-Protocol"), ","),
		func(c rune) bool { return c == ',' || c == ' ' })
	plain, marked := slices.Contains(offered, schema.Subprotocol), slices.Contains(offered, schema.SubprotocolMarked)
	p := &peer{s: e.s, home: e}
	t.locked(func() {
		if !plain && !marked {
			t.notice("the client offers the subprotocols %q, want %s", offered, schema.Subprotocol)
		}
		p.marked = marked && (e.s.compress || !plain)
		p.deflated = e.s.compress && !marked && strings.Contains(r.Header.Get("Sec-WebSocket-Extensions"), "deflate")
	})
	options := &gws.ServerOption{
		SubProtocols:      []string{schema.Subprotocol},
		PermessageDeflate: gws.PermessageDeflate{Enabled: p.deflated, ServerContextTakeover: true, PoolSize: 1},
	}
	if p.marked {
		options.SubProtocols = []string{schema.SubprotocolMarked}
	}
	r.Header.Set("Sec-WebSocket-Protocol", strings.Join(offered, ","))
	conn, err := gws.NewUpgrader(p, options).Upgrade(w, r)
	if err != nil {
		return // the scenario reports that no hello came
	}
	p.serve(conn)
}

// accept waits for a connection that has sent its hello.
func (e *endpoint) accept(mistake string) (p *peer) {
	e.s.t.await(mistake, func() bool {
		for p == nil && len(e.waiting) > 0 {
			if !e.waiting[0].closed { // an impatient client has given it up
				p = e.waiting[0]
			}
			e.waiting = e.waiting[1:]
		}
		return p != nil
	})
	return p
}

// credential returns the token that a hello presents.
func credential(h schema.Hello) string { return cmp.Or(h.Resume, h.Token) }
