package playback

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"net"
	"net/http"
	"os"
	"slices"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/address"
	"github.com/overtime-server/overtime/cluster/internal/players/playerapi"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/netcode"
	"github.com/overtime-server/overtime/netcode/token"
)

// Config says what to play.
type Config struct {
	File   string       // the recording
	Games  []game.Def   // the rules; the version does not count
	Page   fs.FS        // the game's page, as cluster.Config has it; nil: that of the arena, for which there is no need of one
	Listen string       // HOST:PORT
	Ready  func(string) // called with the address of the page when it can be opened
}

// Run plays a recording until ctx is done. Errors: a file that is no recording, a game that is not there, an address in use.
func Run(ctx context.Context, c Config) error {
	file, err := os.ReadFile(c.File)
	if err != nil {
		return err
	}
	t, err := read(bytes.NewReader(file), c.Games)
	if err != nil {
		return fmt.Errorf("%s: %w", c.File, err)
	}
	s, err := newServer(t, c.Page)
	if err != nil {
		return fmt.Errorf("%s: %w", c.File, err)
	}
	defer s.close()
	l, err := net.Listen("tcp", c.Listen)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	go t.check(ctx, bytes.NewReader(file)) // ends with ctx, unless the rules never return
	web := &http.Server{
		Handler: protect(c.Listen, s.routes()), ReadHeaderTimeout: 10 * time.Second,
		BaseContext: func(net.Listener) context.Context { return ctx },
	}
	defer context.AfterFunc(ctx, func() { web.Close() })()
	c.Ready("http://" + address.Reachable(l.Addr(), ""))
	if err := web.Serve(l); !errors.Is(err, http.ErrServerClosed) {
		return err
	}
	return nil
}

// server serves a recording to browsers.
type server struct {
	playback *playback
	match    *netcode.Match
	edge     *netcode.Server
	keys     *token.Keyring
	page     http.Handler
	eyes     atomic.Uint32 // number of the player in whose seat the next page sits
}

// newServer starts the playback.
func newServer(t *recording, page fs.FS) (*server, error) {
	s := &server{playback: newPlayback(t)}
	id := "replay-" + strconv.FormatInt(time.Now().UnixNano(), 36) // another one each time: browsers remember seats
	core, err := s.playback.open(id)
	if err != nil {
		return nil, err
	}
	if s.keys, err = token.NewKeyring([]token.Key{token.GenerateKey()}); err != nil {
		return nil, err
	}
	quiet := slog.New(slog.DiscardHandler)
	if s.edge, err = netcode.New(netcode.Config{Keys: s.keys, Log: quiet}); err != nil {
		return nil, err
	}
	if s.match, err = s.edge.Continue(loop.Config{ID: id, Game: s.playback.def(), Log: quiet}, core); err != nil {
		s.close()
		return nil, err
	}
	if i := slices.IndexFunc(t.people, func(p game.Player) bool { return !p.Bot && !p.Spectator }); i >= 0 {
		s.eyes.Store(t.people[i].Number)
	} else if len(t.people) > 0 {
		s.eyes.Store(t.people[0].Number)
	}
	s.page = playerapi.Page(page, nil)
	if page == nil && t.def.Name != "arena" {
		s.page = http.HandlerFunc(pageless)
	}
	return s, nil
}

func (s *server) close() {
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Second)
	defer cancel()
	_ = s.edge.Shutdown(ctx) // whoever still looks is cut off
}
