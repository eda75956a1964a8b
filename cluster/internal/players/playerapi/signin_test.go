package playerapi_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/players/signin/signintest"
	"github.com/overtime-server/overtime/cluster/internal/testing/nodetest"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/netcode/client"
	"github.com/overtime-server/overtime/netcode/token"
)

// withIssuer returns an issuer on loopback, and a file for --players as a Windows editor saves it.
func withIssuer(t *testing.T) (*signintest.Issuer, string) {
	issuer := signintest.New("")
	server := nodetest.Serve(t, issuer)
	issuer.URL = server.URL
	const settings = "\ufeff{ // for players\r\n" + `"queues": {"casual": {}, "ranked": {"accounts": true},},
		"sign_in": {"test": {"issuer": %q, "audience": "game"}}}`
	return issuer, file(t, fmt.Sprintf(settings, issuer.URL))
}

func keyring(t *testing.T) (*token.Keyring, string) {
	key := token.GenerateKey()
	keys, err := token.NewKeyring([]token.Key{key})
	check(t, err)
	return keys, file(t, key.Line())
}

func TestSignIn(t *testing.T) {
	simtest.Loopback(t, func(t *testing.T) {
		ctx := t.Context()
		issuer, players := withIssuer(t)
		keys, secret := keyring(t)
		own := map[string]cluster.SignIn{"own": func(_ context.Context, token string) (cluster.Account, error) {
			switch token {
			case "down":
				return cluster.Account{}, cluster.ErrProviderUnavailable
			case "wrong":
				return cluster.Account{}, fmt.Errorf("table users: %w", cluster.Refuse("wrong password"))
			case "broken":
				return cluster.Account{}, errors.New("table users is missing")
			}
			return cluster.Account{Subject: token}, nil
		}}
		open := start(t, cluster.Config{Players: players, SignIn: own})
		closed := start(t, cluster.Config{Players: players, NoGuests: true, SecretFile: secret})

		_, err := open.player("").Queue(ctx, "ranked", client.QueueOptions{})
		wantProblem(t, err, "account-required", "sign in")
		_, err = closed.player("").Quickplay(ctx, "")
		wantProblem(t, err, "forbidden", "guests")
		_, err = open.player("").SignIn(ctx, "nobody", "x")
		wantProblem(t, err, "no-such-provider", "nobody")
		_, err = open.player("").SignIn(ctx, "test", issuer.Token("ada", map[string]any{"aud": "another game"}))
		wantProblem(t, err, "sign-in-failed", "not accepted")
		_, err = open.player("").SignIn(ctx, "own", "down")
		wantProblem(t, err, "unreachable", "provider")
		for token, want := range map[string]string{"wrong": "wrong password", "broken": "not accepted"} {
			_, err = open.player("").SignIn(ctx, "own", token)
			wantProblem(t, err, "sign-in-failed", want)
			if strings.Contains(err.Error(), "table users") {
				t.Errorf("the player is told %q", err)
			}
		}

		_, err = open.player("").SignInWithNonce(ctx, "test", issuer.Token("ada", map[string]any{"nonce": "a"}), "b")
		wantProblem(t, err, "sign-in-failed", "not accepted")

		ada := closed.player("")
		long := issuer.Token("ada", map[string]any{"given_name": "Ada", "groups": strings.Repeat("x", 8000)})
		account, err := ada.SignIn(ctx, "test", long)
		check(t, err)
		again, err := open.player("").SignIn(ctx, "test", issuer.Token("ada", nil))
		check(t, err)
		other, err := open.player("").SignIn(ctx, "own", "ada")
		check(t, err)
		if account.Name != "Ada" || again.Player != account.Player || other.Player == account.Player {
			t.Errorf("accounts %+v, %+v and %+v", account, again, other)
		}
		if s := connect(t)(ada.Quickplay(ctx, "")); s.Player != account.Player {
			t.Errorf("plays as %s", s.Player)
		}

		ada.Token, err = keys.SignGuest(token.Guest{ID: account.Player, Name: "Ada",
			Expiry: time.Now().Add(-time.Hour)})
		check(t, err)
		_, err = ada.Quickplay(ctx, "")
		wantProblem(t, err, "unauthorized", "expired")

		// Without providers, a guest whom a backend has given the id of an account stays a guest.
		released := start(t, cluster.Config{NoGuests: true, SecretFile: secret}).player("")
		released.Token, err = keys.SignGuest(token.Guest{ID: account.Player, Name: "Ada",
			Expiry: time.Now().Add(time.Hour)})
		check(t, err)
		_, err = released.CreateRoom(ctx, client.RoomOptions{})
		wantProblem(t, err, "forbidden", "guests")
	})
}

func TestOnAuthGuardsEverySeat(t *testing.T) {
	simtest.Loopback(t, func(t *testing.T) {
		ctx := t.Context()
		issuer, players := withIssuer(t)
		keys, secret := keyring(t)
		var refuse atomic.Value
		refuse.Store("")
		n := start(t, cluster.Config{Players: players, SecretFile: secret,
			OnAuth: func(_ context.Context, v *cluster.Visit) error {
				switch refuse.Load() {
				case v.Action:
					return cluster.Refuse("no " + v.Action + " " + v.Game)
				case "broken":
					return errors.New("secret detail")
				}
				v.Player.Claims = `{"vip":true}`
				return nil
			}})
		room, err := n.player("").CreateRoom(ctx, client.RoomOptions{})
		check(t, err)
		if p, err := keys.VerifyPlayer(room.Token, time.Now()); err != nil || p.Claims != `{"vip":true}` {
			t.Errorf("token %+v, %v", p, err)
		}
		s := n.player("")
		fails := func(_ any, err error) error { return err }
		for _, c := range []struct {
			action string
			call   func() error
		}{
			{"quickplay visits", func() error { return fails(s.Quickplay(ctx, "")) }},
			{"room visits", func() error { return fails(s.CreateRoom(ctx, client.RoomOptions{})) }},
			{"join visits", func() error { return fails(s.Join(ctx, room.Match)) }},
			{"join visits", func() error { return fails(s.JoinCode(ctx, room.Code)) }},
			{"queue visits", func() error { return fails(s.Queue(ctx, "casual", client.QueueOptions{})) }},
			{"queue visits", func() error {
				return fails(s.Queue(ctx, "casual",
					client.QueueOptions{Party: room.Code}))
			}},
			{"signin", func() error { return fails(s.SignIn(ctx, "test", issuer.Token("ada", nil))) }},
		} {
			refuse.Store(strings.Fields(c.action)[0])
			wantProblem(t, c.call(), "refused", "no "+c.action)
		}
		if list := n.operate(t, "GET", "/v1/matches", ""); strings.Count(list, "match_id") != 1 {
			t.Errorf("refused players have created matches: %s", list)
		}
		refuse.Store("ticket")
		queue(ctx, n.player(""), "casual", "")
		wantProblem(t, fails(s.Queue(ctx, "casual", client.QueueOptions{})), "refused", "no ticket")
		refuse.Store("broken")
		wantProblem(t, fails(n.player("").Quickplay(ctx, "")), "unreachable", "cannot be checked")
	})
}

func TestBadSettings(t *testing.T) {
	for content, want := range map[string]string{
		"{\n\"queues\" {}}":                                   "line 2",
		"{\"queues\": {\"a\": {},\n\"a\": {}}}":               `line 2: duplicate key "a"`,
		`{"queues": {}, "Queues": {}}`:                        `duplicate key "Queues"`,
		"{\"queues\": {\"a\":\n{\"accounts\": 1}}}":           "accounts must be true or false",
		"{\n\"queues\": []}":                                  "line 2: queues must be an object",
		"":                                                    "the file is empty",
		`{"signin": {}}`:                                      `unknown field "signin"`,
		`{"queues": {"a b": {}}}`:                             "no spaces",
		`{"queues": {"a": {"accounts": true}}}`:               "no provider",
		`{"sign_in": {"a": {"issuer": "a.test"}}}`:            "https://",
		`{"sign_in": {"a": {"issuer": "https://127.0.0.1"}}}`: "audience is missing",
		`{"sign_in": {"a": {"app": 1, "identity": "x", "key_file": "none"}}}`:   "key_file",
		`{"sign_in": {"a": {"client_id": "1"}}}`:                                "bot_key_file are required",
		`{"sign_in": {"a": {"client_id": "../1"}}}`:                             "digits",
		`{"sign_in": {"a": {"client_id": 1}}}`:                                  "client_id must be a string",
		`{"sign_in": {"a": {"client_id": "1", "issuer": "https://127.0.0.1"}}}`: "use audience",

		`{"sign_in": {"a": {"issuer": "https://127.0.0.1", "audience": ["a", "b "]}}}`: `audience "b " begins or ends`,
		`{"sign_in": {"a": {"issuer": "https://127.0.0.1/ ", "audience": "a"}}}`:       "ends with a space",
	} {
		_, err := cluster.Start(complete(cluster.Config{Players: file(t, content)}))
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", content, err, want)
		}
	}
}

func TestOpenAPI(t *testing.T) {
	simtest.Loopback(t, func(t *testing.T) {
		n := start(t, cluster.Config{})
		_, text := do(t, "GET", n.url+"/v1/openapi.json", "")
		var doc struct {
			Paths      map[string]map[string]any
			Components struct{ Schemas map[string]any }
		}
		check(t, json.Unmarshal([]byte(text), &doc))
		if len(doc.Paths) < 13 {
			t.Errorf("%d paths", len(doc.Paths))
		}
		for path, methods := range doc.Paths {
			for method := range methods {
				_, answer := do(t, strings.ToUpper(method), n.url+strings.NewReplacer("{", "", "}", "").Replace(path),
					"")
				if regexp.MustCompile(`no-such-path|method-not-allowed|internal`).MatchString(answer) {
					t.Errorf("%s %s: %s", method, path, answer)
				}
			}
		}
		for _, ref := range regexp.MustCompile(`#/components/schemas/(\w+)`).FindAllStringSubmatch(text, -1) {
			if doc.Components.Schemas[ref[1]] == nil {
				t.Errorf("no schema %s", ref[1])
			}
		}
	})
}
