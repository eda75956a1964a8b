package scripted

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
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
			t.Skip("needs Hono: make test")
		}
		succeed(t, err)
	}
	succeed(t, Compile(t.Context(), source, out))
	return out
}

func TestAHonoAppUsesItsNode(t *testing.T) {
	if testing.Short() {
		t.Skip("takes seconds: make test-long")
	}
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
	as("POST", "/shop/potion").want(t, 409, "no-save")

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
	as("GET", "/players/"+first.Player).want(t, 200, "in town")
	as("GET", "/players/nobody").want(t, 200, "offline")
	as("GET", "/online").want(t, 200, fmt.Sprintf(`"matches":[{"id":%q,"game":"inn","name":"town"}]`, place.Match))
	as("GET", "/online?after="+first.Player).want(t, 200, `{"players":[],"partial":false}`)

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
	as("POST", "/shop/potion").want(t, 403, "a potion costs 30 gold")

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
		export default server({ async handler(request) {
			if (request.method === 'PUT') return node.introduce('ada').then(() => new Response('known'));
			return Response.json(await node.updateSave(Hero, 'ada', 'hero', (hero) => {
				if (hero.gold === 0) writeFileSync(process.env.FLAG, '');
				while (existsSync(process.env.FLAG)) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 5);
				hero.potions++;
			}));
		} });`), t.TempDir())
	fetch(t.Context(), "POST", node.URL(), "").want(t, 409, "no-save")
	fetch(t.Context(), "PUT", node.URL(), "").want(t, 200, "known")
	succeed(t, node.UpdateSave(t.Context(), "ada", "hero", func([]byte) ([]byte, error) { return []byte(`{}`), nil }))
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

// The stored save has an old field, and a variant of another version.
func TestTheNodeCarriesClassesAndUnions(t *testing.T) {
	source, built := copyTavern(t, `import { node, refuse, serve, server } from 'overtime/server';
		import { best, gift, Hero, shop } from './game.ts';
		const sword = { kind: 'sword', damage: 5 }, potion = { kind: 'potion', heals: 4 };
		const tell = (hero) => new Response([hero.worth(), hero.bag.map((item) => item.kind)].join(' '));
		export default server({
			services: [serve(shop, (id, { key }) => node.give(gift, id, sword, key).then(() => id))],
			async onAuth({ player }) {
				if ((await node.readSave(Hero, player.id, 'g')).gold < 0) return refuse('pay your debts');
			},
			async handler(request) {
				const { id } = await node.who(request), [, what, match] = new URL(request.url).pathname.split('/');
				if (what === 'read') return tell(await node.readSave(Hero, id, 'g'));
				if (what === 'best') return Response.json((await node.invoke(match, best, potion)).twice());
				return tell(await node.updateSave(Hero, id, 'g', (hero) => void hero.bag.unshift(potion)));
			},
		});`), t.TempDir()
	succeed(t, os.WriteFile(filepath.Join(source, "game.ts"), []byte(`import * as o from 'overtime/game';
		export class Potion extends o.struct('Potion', { heals: o.int32 }) { twice() { return 2 * this.heals; } }
		const Item = o.union('Item', {}, { sword: { damage: o.int32 }, potion: Potion });
		export class Hero extends o.struct('Hero', { coins: o.int32, gold: o.int32, bag: o.list(Item) }) {
			worth() { return this.gold + this.bag.length; }
		}
		export const gift = o.grant('gift', Item), best = o.method('best', Item, Item);
		export const shop = o.service('shop', o.string, o.string);
		const Guest = o.struct('Guest', { number: o.uint32.show('player'), hero: Hero });
		export default o.rules(o.struct('Match', { guests: o.list(Guest).show('all') }), {
			def: { name: 'g', version: 1, saves: true }, services: [shop],
			join(m, t, p) { m.guests.push(Guest({ number: p.number })); },
			joined(m, t, p) { t.call(shop, p.id); },
			handlers: [
				o.playerSave(Hero, (hero) => { hero.gold += 10 * hero.coins; hero.coins = 0; }),
				o.receive(gift, (m, t, player, item) => void m.guests[0].hero.bag.push(item)),
				o.handle(best, (m, t, item) => item),
			],
		});`), 0o644))
	succeed(t, Compile(t.Context(), source, built))
	ctx, node := t.Context(), startTavern(t, built, t.TempDir())
	ada := &client.Server{URL: node.URL()}
	place, err := ada.Quickplay(ctx, "g")
	succeed(t, err)
	as := func(path string) reply {
		return fetch(ctx, "POST", node.URL()+path, "", "Authorization", "Bearer "+ada.Token)
	}
	store := func(save string) {
		succeed(t, node.UpdateSave(ctx, place.Player, "g", func([]byte) ([]byte, error) { return []byte(save), nil }))
	}
	succeed(t, node.Introduce(ctx, place.Player))
	store(`{"gold":-1}`)
	_, err = ada.Quickplay(ctx, "g")
	wantStatus(t, err, http.StatusForbidden, "pay your debts")

	store(`{"coins":3,"bag":[{"kind":"bow"}]}`)
	as("/read").want(t, 200, "31 unknown")
	as("/update").want(t, 200, "32 potion,unknown")
	if save, err := node.ReadSave(ctx, place.Player, "g"); !strings.Contains(string(save), "bow") {
		t.Errorf("the save is %s: %v", save, err)
	}
	newBuyer(t, place.Config(nil))
	eventually(t, "the grant of the service", func() bool { return as("/read").text == "33 potion,unknown,sword" })
	as("/best/"+place.Match).want(t, 200, "8")
}
