package scripted

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/overtime-server/overtime/netcode/client"
)

// compileInn compiles the example whose routes are a Hono app. server, unless empty, replaces its server.ts.
func compileInn(t *testing.T, server string) string {
	source, out := copyTavern(t, server), t.TempDir()
	replace := func(name string) {
		text, err := os.ReadFile(filepath.Join(tavernSource, "..", "inn", name))
		succeed(t, err)
		succeed(t, os.WriteFile(filepath.Join(source, name), text, 0o644))
	}
	replace("game.ts")
	if server == "" {
		replace("server.ts")
		hono := os.DirFS(filepath.Join(tavernSource, "..", "..", "node_modules", "hono"))
		err := os.CopyFS(filepath.Join(source, "node_modules", "hono"), hono)
		if errors.Is(err, fs.ErrNotExist) {
			t.Skip("needs Hono: make test-script")
		}
		succeed(t, err)
	}
	succeed(t, Compile(t.Context(), source, out))
	return out
}

func TestAHonoAppUsesItsNode(t *testing.T) {
	t.Setenv("PAYMENT_SECRET", "sesame")
	ctx, node := t.Context(), startTavern(t, compileInn(t, ""), t.TempDir())
	ada := &client.Server{URL: node.URL()}
	first, err := ada.Enter(ctx, "inn", "cellar") // which makes a guest
	succeed(t, err)
	as := func(method, path string) reply {
		return fetch(ctx, method, node.URL()+path, "", "Authorization", "Bearer "+ada.Token)
	}
	pay := func(id string, gold int, secret string) reply {
		const untidy = "{ \"id\":%q,\r\n\t\"player\": %q, \"gold\": %d, \"note\": \"\xff\" }\n"
		body := fmt.Sprintf(untidy, id, first.Player, gold)
		mac := hmac.New(sha256.New, []byte(secret))
		mac.Write([]byte(body))
		return fetch(ctx, "POST", node.URL()+"/payments", body, "X-Signature", hex.EncodeToString(mac.Sum(nil)))
	}
	fetch(ctx, "POST", node.URL()+"/shop/potion", "").want(t, 401, "unauthorized")
	as("HEAD", "/guestbook").want(t, 200, "")
	as("GET", "/guestbook").want(t, 200, "[]")
	as("POST", "/shop/potion").want(t, 403, "a potion costs 30 gold")

	var place client.Place
	succeed(t, ada.Fetch(ctx, "rooms?name="+first.Player, struct{}{}, &place))
	succeed(t, ada.Fetch(ctx, "rooms", struct{}{}, &place))
	guest := &leaver{}
	c, err := client.New(place.Config(guest))
	succeed(t, err)
	var playing sync.WaitGroup
	playing.Go(func() { _ = c.Run(ctx) }) // until it leaves
	t.Cleanup(playing.Wait)
	eventually(t, "the guest", func() bool { return strings.Contains(as("GET", "/guestbook").text, first.Player) })
	as("POST", "/shop/potion").want(t, 409, "save-held")

	pay("1", 1000, "guessed").want(t, 400, "wrong signature")
	pay("1", 310, "sesame").want(t, 204, "")
	pay("1", 310, "sesame").want(t, 204, "")
	pay("1", 999, "sesame").want(t, 422, "key-reused")
	eventually(t, "the gold", func() bool { return as("GET", "/hero").text == `{"gold":310,"potions":0}` })
	guest.leave.Store(true)
	playing.Wait()
	eventually(t, "the save", func() bool { return as("POST", "/shop/potion").text == `{"gold":280,"potions":1}` })

	var buying sync.WaitGroup
	var sold atomic.Int32
	for range 12 {
		buying.Go(func() {
			if as("POST", "/shop/potion").StatusCode == 200 {
				sold.Add(1)
			}
		})
	}
	buying.Wait()
	if hero := as("GET", "/hero").text; hero != `{"gold":10,"potions":10}` || sold.Load() != 9 {
		t.Errorf("after %d more purchases, the hero is %s", sold.Load(), hero)
	}

	succeed(t, ada.DeleteProfile(ctx))
	eventually(t, "onDelete", func() bool { return fetch(ctx, "GET", node.URL()+"/guestbook", "").text == "[]" })
	if world, err := node.Lookup(ctx, "inn", first.Player); err == nil {
		t.Errorf("the player's world %s has not been deleted", world)
	}
}

// leaver is a player who leaves when told to.
type leaver struct {
	client.Nop
	leave atomic.Bool
}

func (l *leaver) Frame(c *client.Client, _ uint32) {
	if l.leave.Load() {
		c.Leave()
	}
}

func TestUpdateSaveRunsAgainAfterAnotherChange(t *testing.T) {
	flag := filepath.Join(t.TempDir(), "waiting")
	t.Setenv("FLAG", flag)
	node := startTavern(t, compileInn(t, `import { existsSync, writeFileSync } from 'node:fs';
		import { node, server } from 'overtime/server'; import { Hero } from './game.ts';
		export default server({ async handler() {
			return Response.json(await node.updateSave(Hero, 'ada', 'hero', (hero) => {
				if (hero.gold === 0) writeFileSync(process.env.FLAG, '');
				while (existsSync(process.env.FLAG)) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 5);
				hero.potions++;
			}));
		} });`), t.TempDir())
	var wg sync.WaitGroup
	defer wg.Wait()
	wg.Go(func() { fetch(t.Context(), "POST", node.URL(), "").want(t, 200, `{"gold":7,"potions":1}`) })
	eventually(t, "the function", func() bool {
		_, err := os.Stat(flag)
		return err == nil
	})
	succeed(t, node.UpdateSave(t.Context(), "ada", "hero", func([]byte) ([]byte, error) {
		return []byte(`{"gold":7}`), nil
	}))
	succeed(t, os.Remove(flag))
}
