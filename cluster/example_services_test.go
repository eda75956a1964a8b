package cluster_test

import (
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"strings"
	"time"

	_ "modernc.org/sqlite"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
	"github.com/overtime-server/overtime/netcode/client"
)

// Tavern is a game with a shop.
type Tavern struct {
	Sold  map[string]int32 `show:"all"`
	Rumor string           `show:"all"`

	Guests map[string]*TavernGuest // by id
}

type TavernGuest struct {
	Number uint32
	Bag    TavernBag
}

type TavernBag struct{ Items []string }

type Order struct{ Buyer, Item string }
type Receipt struct{ GemsLeft int }

var Shop = structs.Service[Order, Receipt]{Name: "shop"}

// buy checks the command, and returns the request for the shop.
func (m *Tavern) buy(t *structs.Tick, player uint32, item string) (Order, error) {
	if item != "sword" {
		return Order{}, errors.New("we sell only swords")
	}
	return Order{Buyer: t.Player(player).ID, Item: item}, nil
}

// bought runs in a later tick. The buyer keeps their seat and its save until then.
func (m *Tavern) bought(_ *structs.Tick, o Order, _ Receipt, err error) error {
	if guest := m.Guests[o.Buyer]; err == nil && guest != nil {
		guest.Bag.Items = append(guest.Bag.Items, o.Item)
		m.Sold[o.Item]++
	}
	return err // the buyer gets this error, or else the receipt
}

// bag returns a player's save.
func (m *Tavern) bag(player uint32) *TavernBag {
	for _, guest := range m.Guests {
		if guest.Number == player {
			return &guest.Bag
		}
	}
	return nil
}

var Gossip = structs.Service[string, string]{Name: "gossip", Timeout: 5, ReadOnly: true}

func (m *Tavern) joined(t *structs.Tick, p game.Player) { Gossip.Call(t, p.Name) }

func (m *Tavern) heard(t *structs.Tick, name, rumor string, err error) error {
	if err != nil {
		t.Log("no rumor", "about", name, "err", err)
		return nil
	}
	m.Rumor = game.CutText(rumor, 200)
	return nil
}

var Sales = structs.Method[string, int32]{Name: "sales"}

func (m *Tavern) sales(_ *structs.Tick, item string) (int32, error) { return m.Sold[item], nil }

func TavernGame() game.Def {
	return structs.Rules[Tavern]{
		Def: game.Def{Name: "tavern", Version: 1, Exact: true, Saves: true},
		Start: func(m *Tavern, _ game.Setup) error {
			m.Sold, m.Guests = map[string]int32{}, map[string]*TavernGuest{}
			return nil
		},
		Join:     func(m *Tavern, _ *structs.Tick, p game.Player) { m.Guests[p.ID] = &TavernGuest{Number: p.Number} },
		Joined:   (*Tavern).joined,
		Commands: []structs.Handler[Tavern]{structs.Await("buy", Shop, (*Tavern).buy)},
		Handlers: []structs.Handler[Tavern]{
			structs.Answer(Shop, (*Tavern).bought),
			structs.PlayerSave((*Tavern).bag),
			structs.Answer(Gossip, (*Tavern).heard),
			structs.Handle(Sales, (*Tavern).sales),
		},
	}.Game()
}

const shopTables = `
	CREATE TABLE wallets (player TEXT PRIMARY KEY, gems INTEGER NOT NULL);
	CREATE TABLE purchases (key TEXT PRIMARY KEY, player TEXT NOT NULL, item TEXT NOT NULL, gems_left INTEGER);`

// charge takes the price of an order once, however often it is called with the same key. gems is nil if the buyer could
// not pay. That is stored too, so that a repeat gives the same answer.
func charge(ctx context.Context, db *sql.DB, key string, o Order) (gems *int, err error) {
	tx, err := db.BeginTx(ctx, nil)
	if err != nil {
		return nil, err
	}
	defer func() { _ = tx.Rollback() }() // no effect after Commit
	added, err := tx.ExecContext(ctx,
		`INSERT INTO purchases (key, player, item) VALUES ($1, $2, $3) ON CONFLICT DO NOTHING`, key, o.Buyer, o.Item)
	if err != nil {
		return nil, err
	}
	if n, _ := added.RowsAffected(); n == 0 { // a repeat
		err = tx.QueryRowContext(ctx, `SELECT gems_left FROM purchases WHERE key = $1`, key).Scan(&gems)
		return gems, err
	}
	err = tx.QueryRowContext(ctx,
		`UPDATE wallets SET gems = gems - 30 WHERE player = $1 AND gems >= 30 RETURNING gems`, o.Buyer).Scan(&gems)
	if err != nil && !errors.Is(err, sql.ErrNoRows) {
		return nil, err
	}
	if _, err = tx.ExecContext(ctx, `UPDATE purchases SET gems_left = $1 WHERE key = $2`, gems, key); err != nil {
		return nil, err
	}
	return gems, tx.Commit()
}

func shopService(db *sql.DB) cluster.Service {
	return cluster.Serve(Shop, func(ctx context.Context, c cluster.Call, o Order) (Receipt, error) {
		for ctx.Err() == nil {
			gems, err := charge(ctx, db, c.Key, o)
			switch {
			case err != nil: // the commit may have succeeded, so ask until the database answers
				log.Print("selling: ", err)
				time.Sleep(time.Second)
			case gems == nil:
				return Receipt{}, errors.New("not enough gems")
			default:
				return Receipt{GemsLeft: *gems}, nil
			}
		}
		return Receipt{}, ctx.Err()
	})
}

func gossipService(base string) cluster.Service {
	return cluster.Serve(Gossip, func(ctx context.Context, _ cluster.Call, name string) (rumor string, err error) {
		r, err := http.NewRequestWithContext(ctx, "GET", base+"/rumor?about="+url.QueryEscape(name), nil)
		if err != nil {
			return "", err
		}
		response, err := http.DefaultClient.Do(r)
		if err != nil {
			return "", err
		}
		defer response.Body.Close()
		if response.StatusCode != http.StatusOK {
			return "", errors.New(response.Status)
		}
		err = json.NewDecoder(io.LimitReader(response.Body, 4096)).Decode(&rumor)
		return rumor, err
	})
}

// buyer buys swords until that fails.
type buyer struct {
	client.Nop
	started bool
}

func (b *buyer) Frame(c *client.Client, _ uint32) {
	if !b.started {
		b.started = c.Command([]byte(`buy#1 "sword"`)) == nil
	}
}

func (b *buyer) Message(c *client.Client, _ uint8, data []byte) {
	if reply := string(data); strings.Contains(reply, `"id"`) {
		fmt.Println(reply)
		if b.started = false; strings.Contains(reply, `"error"`) {
			b.started = true
			c.Leave()
		}
	}
}

// A game that charges for purchases in an SQL database, and gets texts from an HTTP service. See
// docs/logic/services.md.
func Example_services() {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	db, err := sql.Open("sqlite", ":memory:")
	must(err)
	defer db.Close()
	db.SetMaxOpenConns(1) // each connection would have a database of its own
	_, err = db.ExecContext(ctx, shopTables)
	must(err)
	rumors := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_ = json.NewEncoder(w).Encode(r.FormValue("about") + " has seen a dragon")
	}))
	defer rumors.Close()

	data, err := os.MkdirTemp("", "overtime")
	must(err)
	defer os.RemoveAll(data)
	node, err := cluster.Start(cluster.Config{
		Games:    []game.Def{TavernGame()},
		Data:     data,
		Services: []cluster.Service{shopService(db), gossipService(rumors.URL)},
		Listen:   "127.0.0.1:0", Admin: "127.0.0.1:0", Log: slog.New(slog.DiscardHandler),
	})
	must(err)
	defer func() { must(node.Stop(ctx)) }()

	server := client.Server{URL: node.URL(), Name: "Ann"}
	place, err := server.Quickplay(ctx, "tavern")
	must(err)
	_, err = db.ExecContext(ctx, `INSERT INTO wallets VALUES ($1, 70)`, place.Player)
	must(err)
	c, err := client.New(place.Config(&buyer{}))
	must(err)
	must(c.Run(ctx))

	sold, err := cluster.Invoke(ctx, node, place.Match, Sales, "sword")
	must(err)
	fmt.Println("swords sold:", sold)

	var bag TavernBag
	for ; len(bag.Items) < 2; time.Sleep(10 * time.Millisecond) {
		bag, err = cluster.ReadSave[TavernBag](ctx, node, place.Player, "tavern")
		must(err)
	}
	fmt.Println("Ann has", bag.Items)
	// Output:
	// {"id":"1","value":{"gemsLeft":40}}
	// {"id":"1","value":{"gemsLeft":10}}
	// {"id":"1","error":"not enough gems"}
	// swords sold: 2
	// Ann has [sword sword]
}

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
