package playerapi_test

import (
	"context"
	"errors"
	"net/http"
	"sync/atomic"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/cluster/internal/testing/nodetest"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
)

// shop is a node whose game accepts gold, and whose database can go down.
type shop struct {
	node
	*cluster.Node
	down atomic.Bool
	sold chan error // of the grant of each call of tillGame
}

// tillGame sells to whoever joins, by a call that times out after a second.
func tillGame() game.Def {
	type till struct {
		Sales int32 `show:"all"`
	}
	sell := structs.Service[string, bool]{Name: "sell", Timeout: 1}
	return structs.Rules[till]{
		Def:  game.Def{Name: "till", Version: 1, Services: []string{sell.Name}},
		Join: func(_ *till, t *structs.Tick, p game.Player) { sell.Call(t, p.ID) },
	}.Game()
}

func openShop(t *testing.T) *shop {
	s, def := &shop{sold: make(chan error, 1)}, visitsGame()
	def.Grants = []game.GrantKind{{Name: "gold"}}
	sell := func(ctx context.Context, c cluster.Call, buyer string) (bool, error) {
		s.down.Store(true)
		time.AfterFunc(time.Minute, func() { s.down.Store(false) })
		s.sold <- s.give(ctx, buyer, c.Key)
		return true, nil
	}
	cfg := withClub(t, cluster.Config{Games: []game.Def{def, tillGame()}, Data: t.TempDir(), Handler: whoRoutes,
		Services: []cluster.Service{cluster.Serve(structs.Service[string, bool]{Name: "sell"}, sell)},
		OnStart:  func(n *cluster.Node) { s.Node = n }})
	nodetest.Env(&cfg).Store = func(ctx context.Context, query func(context.Context) error) error {
		if s.down.Load() {
			return errors.New("the database is down")
		}
		return query(ctx)
	}
	s.node = start(t, cfg)
	return s
}

func (s *shop) give(ctx context.Context, player, key string) error {
	return s.Give(ctx, game.Grant{Kind: "gold", To: player, Data: []byte("1")}, key)
}

// checkOut has a route identify a new guest, and returns their id and the header with their token.
func (s *shop) checkOut(t *testing.T) (id, bearer string) {
	t.Helper()
	guest := nodetest.Do(t, "POST", s.url+"/v1/guest", "{}")
	id, bearer = guest.Field(t, "player_id"), "Bearer "+guest.Field(t, "token")
	s.ask(t, bearer)
	return id, bearer
}

func (s *shop) ask(t *testing.T, bearer string) {
	t.Helper()
	if status, answer := do(t, "GET", s.url+"/who", "", "Authorization", bearer); status != http.StatusOK {
		t.Fatalf("the route answers %d %s", status, answer)
	}
}

func TestGiveAcceptsIdentifiedPlayers(t *testing.T) {
	simtest.Loopback(t, func(t *testing.T) {
		ctx, s := t.Context(), openShop(t)
		guest, bearer := s.checkOut(t)
		check(t, s.give(ctx, guest, "1"))
		check(t, s.give(ctx, signIn(t, s.player(""), "ada").Player, "2"))
		s.operate(t, "DELETE", "/v1/players/"+guest, "")
		time.Sleep(5 * time.Minute)
		_, _ = do(t, "GET", s.url+"/who", "", "Authorization", bearer)
		for _, id := range []string{guest, "mistyped"} {
			if err := s.give(ctx, id, id); !errors.Is(err, game.ErrCallRefused) {
				t.Errorf("a grant for %s: %v", id, err)
			}
		}
		check(t, s.Introduce(ctx, "imported"))
		check(t, s.Introduce(ctx, guest))
		fill := func([]byte) ([]byte, error) { return []byte("1"), nil }
		check(t, s.UpdateSave(ctx, "imported", "visits", fill))
		for _, id := range []string{guest, "mistyped"} {
			if err := s.UpdateSave(ctx, id, "visits", fill); !errors.Is(err, cluster.ErrNoSave) {
				t.Errorf("a save for %s: %v", id, err)
			}
			if err := s.give(ctx, id, id); !errors.Is(err, game.ErrCallRefused) {
				t.Errorf("a grant for %s after the attempt to change their save: %v", id, err)
			}
		}
	})
}

func TestGiveOutlastsAnOutage(t *testing.T) {
	simtest.Loopback(t, func(t *testing.T) {
		ctx, s := t.Context(), openShop(t)
		s.down.Store(true)
		guest, _ := s.checkOut(t)
		brief, cancel := context.WithTimeout(ctx, time.Second)
		defer cancel()
		if err := s.give(brief, guest, "1"); !errors.Is(err, admin.ErrUnreachable) {
			t.Errorf("after the end of its context: %v", err)
		}
		time.AfterFunc(time.Minute, func() { s.down.Store(false) })
		check(t, s.give(ctx, guest, "1"))
		s.down.Store(true)
		time.AfterFunc(time.Minute, func() { s.down.Store(false) })
		check(t, s.AddPoints(ctx, "laps", guest, 1, "2"))
	})
}

func TestGiveOutlastsTheTimeoutOfItsService(t *testing.T) {
	simtest.Loopback(t, func(t *testing.T) {
		s := openShop(t)
		ada := s.player("Ada")
		signIn(t, ada, "ada")
		connect(t)(ada.Quickplay(t.Context(), "till"))
		check(t, <-s.sold)
	})
}
