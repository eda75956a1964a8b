package cluster_test

import (
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"os"
	"strings"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
	"github.com/overtime-server/overtime/netcode/client"
)

var Gems = structs.Grant[int32]{Name: "gems"}

type Smithy struct {
	Wallets map[uint32]*Wallet `show:"own,player"`
}

// Wallet is the save.
type Wallet struct {
	Gems, Swords int32 `show:"all"`
}

var smithy = structs.Rules[Smithy]{
	Def: game.Def{Name: "smithy", Version: 1, Exact: true, Saves: true},
	Start: func(m *Smithy, _ game.Setup) error {
		m.Wallets = map[uint32]*Wallet{}
		return nil
	},
	Join:  func(m *Smithy, _ *structs.Tick, p game.Player) { m.Wallets[p.Number] = &Wallet{} },
	Leave: func(m *Smithy, _ *structs.Tick, player uint32) { delete(m.Wallets, player) },
	Handlers: []structs.Handler[Smithy]{
		structs.PlayerSave(func(m *Smithy, player uint32) *Wallet { return m.Wallets[player] }),
		structs.Receive(Gems, (*Smithy).receive),
	},
	Commands: []structs.Handler[Smithy]{structs.Command("buy", (*Smithy).buy)},
}.Game()

func (m *Smithy) receive(_ *structs.Tick, player uint32, amount int32) error {
	m.Wallets[player].Gems += amount
	return nil
}

func (m *Smithy) buy(_ *structs.Tick, player uint32, _ struct{}) error {
	wallet := m.Wallets[player]
	if wallet.Gems < 30 {
		return errors.New("a sword costs 30 gems")
	}
	wallet.Gems -= 30
	wallet.Swords++
	return nil
}

// Set Handler: payments in the cluster.Config of main.go.
func payments(node *cluster.Node) http.Handler {
	secret := []byte(os.Getenv("PAYMENT_SECRET"))
	mux := http.NewServeMux()
	mux.HandleFunc("POST /payments", func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(http.MaxBytesReader(w, r.Body, 64<<10))
		given, _ := hex.DecodeString(r.Header.Get("X-Signature"))
		mac := hmac.New(sha256.New, secret)
		mac.Write(body)
		var payment struct {
			ID, Player string
			Gems       int32
		}
		if len(secret) == 0 || !hmac.Equal(given, mac.Sum(nil)) || json.Unmarshal(body, &payment) != nil {
			http.Error(w, "wrong signature", http.StatusBadRequest)
			return
		}
		if payment.ID == "" { // all would share one key
			http.Error(w, "the payment has no id", http.StatusBadRequest)
			return
		}
		err := cluster.Give(r.Context(), node, Gems, payment.Player, payment.Gems, "payment-"+payment.ID)
		if err != nil {
			node.Fail(w, err)
		}
	})
	return mux
}

// pay calls the webhook as a payment provider does, and prints the status.
func pay(url, secret, body string) {
	mac := hmac.New(sha256.New, []byte(secret))
	mac.Write([]byte(body))
	r, err := http.NewRequest("POST", url+"/payments", strings.NewReader(body))
	must(err)
	r.Header.Set("X-Signature", hex.EncodeToString(mac.Sum(nil)))
	response, err := http.DefaultClient.Do(r)
	must(err)
	fmt.Println(response.StatusCode)
	must(response.Body.Close())
}

// shopper tries to buy a sword until that succeeds, and leaves.
type shopper struct {
	client.Nop
	asked bool
}

func (s *shopper) Frame(c *client.Client, _ uint32) {
	if !s.asked {
		s.asked = c.Command([]byte("buy#1")) == nil
	}
}

func (s *shopper) Message(c *client.Client, _ uint8, data []byte) {
	if strings.Contains(string(data), `"error"`) {
		s.asked = false
		return
	}
	c.Leave()
}

// A player pays for gems while they are offline, and then buys a sword.
func ExampleGive_purchase() {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	data, err := os.MkdirTemp("", "overtime")
	must(err)
	defer os.RemoveAll(data)
	must(os.Setenv("PAYMENT_SECRET", "sesame"))
	defer os.Unsetenv("PAYMENT_SECRET")
	node, err := cluster.Start(cluster.Config{
		Games: []game.Def{smithy}, Data: data, Handler: payments,
		Listen: "127.0.0.1:0", Admin: "127.0.0.1:0", Log: slog.New(slog.DiscardHandler),
	})
	must(err)
	defer func() { must(node.Stop(ctx)) }()

	server := client.Server{URL: node.URL()}
	place, err := server.Quickplay(ctx, "smithy")
	must(err)
	must(node.Introduce(ctx, place.Player))
	payment := fmt.Sprintf(`{"id":"1","player":%q,"gems":50}`, place.Player)
	for _, secret := range []string{"wrong", "sesame", "sesame"} {
		pay(node.URL(), secret, payment)
	}

	c, err := client.New(place.Config(&shopper{}))
	must(err)
	must(c.Run(ctx))
	var wallet Wallet
	for ; wallet.Swords == 0; time.Sleep(10 * time.Millisecond) {
		wallet, err = cluster.ReadSave[Wallet](ctx, node, place.Player, "smithy")
		must(err)
	}
	fmt.Printf("%+v\n", wallet)
	// Output:
	// 400
	// 200
	// 200
	// {Gems:20 Swords:1}
}
