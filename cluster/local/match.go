package local

import (
	"context"
	"crypto/rand"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"log/slog"
	"net"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/overtime-server/overtime/bots"
	"github.com/overtime-server/overtime/bots/seatbots"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/netcode"
	"github.com/overtime-server/overtime/netcode/token"
)

// Options are those of the page. A match that continues keeps its settings, seats and seed.
type Options struct {
	Settings json.RawMessage
	Seats    int     // default: the game's
	Seed     *uint64 // nil: the random numbers are unpredictable
	Bots     *int    // besides those of game.Def.Bots; nil: as before, or none
	Fresh    bool    // start a new match in place of the stored one
}

// Config is what a Match is made from.
type Config struct {
	Game game.Def
	Options
	Log *slog.Logger // required

	// Stored has the entries of earlier matches. Open takes it over. It may be nil.
	Stored map[string][]byte
	// Store must change entries all together or not at all, in the order of its calls. A nil value deletes one. It may
	// keep the map, and must not block. Calls come from any goroutine, and do not overlap.
	Store func(changes map[string][]byte)
	// Services names those of the game's services that the page has. Calls to the others are refused.
	Services []string
	// Serve answers a call to one of those. Each call has its own goroutine.
	Serve func(ctx context.Context, service string, request []byte) (reply []byte, err error)
}

// A Match is a local match. Its methods may be called from any goroutine.
type Match struct {
	// Continued says that it is the stored match.
	Continued bool
	// Unloadable says why the stored match has been set aside for a new one, or is nil.
	Unloadable error

	cfg     Config
	keys    *token.Keyring
	server  *netcode.Server
	match   *netcode.Match
	bots    *seatbots.Runner
	archive *archive
	life    context.Context
	end     context.CancelFunc
	wake    chan struct{} // of size 1: follow has something to do
	settled chan struct{} // closed when the match has stopped, and that is stored

	mu      sync.Mutex           // guards the following
	held    bool                 // see Hold
	sockets int                  // that the page has open
	coming  map[string]time.Time // until when bots wait for a player who has got a token, by id
	options map[string]string    // of each player, by id
	unnamed int                  // players who have entered without an id or a name
}

// Open continues the stored match, or starts a new one. The caller must call Close. An error is about the options or
// the game, and nothing stored has changed.
func Open(cfg Config) (*Match, error) {
	if cfg.Bots != nil && (*cfg.Bots < 0 || *cfg.Bots > game.MostSeats) {
		return nil, fmt.Errorf("bots is %d, must be 0 to %d", *cfg.Bots, game.MostSeats)
	}
	for _, name := range cfg.Services {
		if !slices.Contains(cfg.Game.Services, name) {
			return nil, fmt.Errorf("game %s calls no service %q; its services are %q", cfg.Game.Name, name, cfg.Game.Services)
		}
	}
	keys, err := token.NewKeyring([]token.Key{token.GenerateKey()})
	if err != nil {
		return nil, err
	}
	m := &Match{
		cfg: cfg, keys: keys, archive: newArchive(&cfg), coming: map[string]time.Time{}, options: map[string]string{},
		wake: make(chan struct{}, 1), settled: make(chan struct{}),
	}
	conn := netcode.DefaultConnConfig()
	conn.NoCompression = true
	m.server, err = netcode.New(netcode.Config{
		Keys: keys, Conn: conn, MaxRedundant: -1, Log: cfg.Log, Identify: m.identify, Admit: m.admit,
	})
	if err != nil {
		return nil, err
	}
	m.life, m.end = context.WithCancel(context.Background())
	if err := m.start(); err != nil {
		m.end()
		_ = m.server.Shutdown(m.life) // it has nothing to wait for
		return nil, err
	}
	count := m.archive.begin(m.match.Match, m.Continued, m.Unloadable != nil, cfg.Bots)
	m.bots = seatbots.New(seatbots.Config{
		Life: m.life, Keys: keys, AnyGame: true,
		Quota: func(i *loop.Info) (seatbots.Quota, bool) {
			return seatbots.Quota{Bots: count + i.WantedBots}, !m.awaitsPlayer(i)
		},
		Seat: bots.Seat{URL: address, Log: cfg.Log, Dial: func(context.Context, string, string) (net.Conn, error) {
			return m.pipe(), nil
		}},
	})
	m.bots.Connecting(m.match.Match)
	m.match.Release(loop.Solo)
	go m.follow()
	return m, nil
}

// start runs the match, whose output waits for a release.
func (m *Match) start() (err error) {
	cfg := loop.Config{
		Game: m.cfg.Game, Format: journal.Latest(), Progress: true, Dispatch: m.signal, Owner: random(),
		Replica: m.archive, Log: m.cfg.Log,
		Empty: -1, // a page may take any time to enter; follow ends the match when all have left
	}
	hearItself(&cfg)
	if m.cfg.Stored[matchEntry] != nil && !m.cfg.Fresh {
		if m.match, m.Unloadable = m.resume(cfg); m.match != nil {
			m.Continued = true
			return nil
		}
	}
	cfg.ID = "local-" + strings.ToLower(rand.Text()[:12])
	cfg.Settings, cfg.Seats = m.cfg.Settings, m.cfg.Seats
	if m.cfg.Seed != nil {
		cfg.Seed = *m.cfg.Seed
	} else {
		cfg.Seed = random()
		_, _ = rand.Read(cfg.Key[:]) // never fails
	}
	m.match, err = m.server.Create(cfg)
	return err
}

// resume returns neither a match nor an error if the stored one is over.
func (m *Match) resume(cfg loop.Config) (*netcode.Match, error) {
	core, err := decodeMatch(cfg.Game, m.cfg.Stored)
	if err != nil || core.Over() {
		return nil, err
	}
	core.Raise(cfg.Format)
	cfg.ID, cfg.Epoch = core.Header().Match, core.Header().Epoch+1
	cfg.Restored = true
	return m.server.Continue(cfg, core)
}

func random() uint64 {
	var b [8]byte
	_, _ = rand.Read(b[:]) // never fails
	return binary.LittleEndian.Uint64(b[:])
}

// Map returns the result of game.Def.Static, which must not be changed.
func (m *Match) Map() []byte { return m.match.Static() }

// ID returns the match's id.
func (m *Match) ID() string { return m.match.ID() }

// Hold pauses the match, or lets it go on. It is also paused while its players have seats and no connection.
func (m *Match) Hold(on bool) {
	m.mu.Lock()
	m.held = on
	m.mu.Unlock()
	m.signal()
}

func (m *Match) signal() {
	select {
	case m.wake <- struct{}{}:
	default: // the last signal has not been taken yet
	}
}

// follow is the goroutine that acts on each change of the match.
func (m *Match) follow() {
	defer close(m.settled)
	calls := caller{match: m.match.Match, life: m.life, cfg: &m.cfg}
	paused, visited := m.match.Info().Paused, false
	for {
		changed := m.match.Changed()
		i := m.match.Info()
		calls.answer(i)
		seated := len(people(i)) > 0
		m.mu.Lock()
		pause, deserted := m.held || seated && m.sockets == 0, !seated && m.sockets == 0
		m.mu.Unlock()
		deserted = deserted && visited && !m.awaitsPlayer(i)
		visited = visited || seated
		if pause = pause && !deserted; pause != paused && m.match.Pause(pause) == nil { // or else at the next change
			paused = pause
		}
		if deserted && !i.Paused && len(i.Parting) == 0 && !m.cfg.Game.Unattended {
			m.match.Stop(loop.OverEmpty)
		}
		select {
		case <-changed:
		case <-m.wake:
		case <-m.match.Done():
			calls.answer(m.match.Info())
			m.archive.finish()
			return
		}
	}
}

// Close stores the match after what its players have sent, and stops it. It returns when that is done.
func (m *Match) Close() {
	frozen := make(chan struct{})
	m.match.Freeze(m.match.Tick()+3, func(uint32) { close(frozen) }) // a leave may have to wait for a pause to end
	select {
	case <-frozen:
	case <-m.settled:
	}
	m.match.Retire(loop.OverShutdown, "the local match is closed")
	<-m.settled
	m.end()
	_ = m.server.Shutdown(m.life) // which cuts the connections
}
