package playerapi_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/testing/nodetest"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/netcode/client"
)

// discordAPI knows the instance i-1, with the user 1. The code of a user is "code" and their id.
type discordAPI struct {
	failWith, requests atomic.Int64
}

func (d *discordAPI) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	d.requests.Add(1)
	user, isCode := strings.CutPrefix(r.PostFormValue("code"), "code")
	switch auth := r.Header.Get("Authorization"); {
	case d.failWith.Load() != 0:
		w.Header().Set("Retry-After", "600")
		w.WriteHeader(int(d.failWith.Load()))
	case r.URL.Path == "/oauth2/token" && isCode && r.PostFormValue("client_secret") == "secret":
		fmt.Fprintf(w, `{"access_token": "token%s"}`, user)
	case r.URL.Path == "/oauth2/token":
		w.WriteHeader(http.StatusBadRequest)
	case r.URL.Path == "/oauth2/@me":
		fmt.Fprintf(w, `{"user": {"id": %q, "username": "ada", "global_name": "Ada"}}`, auth[len("Bearer token"):])
	case r.URL.Path == "/applications/42/activity-instances/i-1" && auth == "Bot bot":
		fmt.Fprint(w, `{"users": ["1"]}`)
	default:
		w.WriteHeader(http.StatusNotFound)
	}
}

func namedGame() []game.Def {
	def := visitsGame()
	def.Named = func(string) ([]byte, error) { return nil, nil }
	return []game.Def{def}
}

func startWithDiscord(t *testing.T) (node, *discordAPI) {
	api := &discordAPI{}
	mock := nodetest.Serve(t, api)
	const settings = `{"sign_in": {"discord": {"client_id": "42", "key_file": %q, "bot_key_file": %q, "url": %q}}}`
	players := file(t, fmt.Sprintf(settings, file(t, "secret\r\n"), file(t, "bot\n"), mock.URL))
	return start(t, cluster.Config{Games: namedGame(), Players: players}), api
}

func TestDiscordInstanceAdmitsOnlyItsUsers(t *testing.T) {
	simtest.Loopback(t, func(t *testing.T) {
		ctx := t.Context()
		n, _ := startWithDiscord(t)
		_, answer := do(t, "POST", n.url+"/v1/signin", `{"provider": "discord", "token": "code1"}`)
		if !strings.Contains(answer, `"access_token":"token1"`) || !strings.Contains(answer, `"name":"Ada"`) {
			t.Errorf("sign-in: %s", answer)
		}
		_, err := n.player("").SignIn(ctx, "discord", "token1")
		wantProblem(t, err, "sign-in-failed", "not accepted")
		member, stranger, guest := n.player(""), n.player(""), n.player("")
		for code, p := range map[string]*client.Server{"code1": member, "code2": stranger} {
			_, err := p.SignIn(ctx, "discord", code)
			check(t, err)
		}

		place, err := member.Enter(ctx, "", "discord:i-1")
		check(t, err)
		for _, name := range []string{"discord:i-2", "discord:", "discord:i-2/../i-1", "discord:i-1?"} {
			_, err = member.Enter(ctx, "", name)
			wantProblem(t, err, "refused", "Activity")
		}
		for p, kind := range map[*client.Server]string{stranger: "refused", guest: "account-required"} {
			_, err = p.Enter(ctx, "", " discord:i-1 ")
			wantProblem(t, err, kind, "Discord")
			_, err = p.Join(ctx, place.Match)
			wantProblem(t, err, kind, "Discord")
			_, err = p.Enter(ctx, "", "tavern")
			check(t, err)
		}

		_, err = start(t, cluster.Config{Games: namedGame()}).player("").Enter(ctx, "", "discord:i-1")
		wantProblem(t, err, "refused", "no Discord provider")
	})
}

func TestDiscordIsLeftAloneAfterARefusal(t *testing.T) {
	simtest.Loopback(t, func(t *testing.T) {
		for status, want := range map[int64]int64{500: 3, 401: 1, 403: 1, 429: 1} {
			n, api := startWithDiscord(t)
			p := n.player("")
			_, err := p.SignIn(t.Context(), "discord", "code1")
			check(t, err)
			api.failWith.Store(status)
			api.requests.Store(0)
			for range 3 {
				_, err = p.Enter(t.Context(), "", "discord:i-1")
				wantProblem(t, err, "unreachable", "provider")
			}
			if got := api.requests.Load(); got != want {
				t.Errorf("status %d: %d requests, want %d", status, got, want)
			}
		}
	})
}

func TestOnePlayerCannotUseUpDiscordsLimit(t *testing.T) {
	simtest.Loopback(t, func(t *testing.T) {
		n, api := startWithDiscord(t)
		from := []string{"X-Forwarded-For", "192.0.2.1"} // loopback has no limits
		var account struct{ Token string }
		_, answer := do(t, "POST", n.url+"/v1/signin", `{"provider": "discord", "token": "code1"}`, from...)
		check(t, json.Unmarshal([]byte(answer), &account))
		from = append(from, "Authorization", "Bearer "+account.Token)
		api.requests.Store(0)
		statuses := map[int]int{}
		for _, call := range [][2]string{
			{"enter", `{"match_name": "discord:i-1"}`}, {"enter", `{"match_name": "discord:i-2"}`},
			{"signin", `{"provider": "discord", "token": "wrong"}`},
		} {
			for range 15 {
				status, _ := do(t, "POST", n.url+"/v1/"+call[0], call[1], from...)
				statuses[status]++
			}
		}
		// One request confirms the player, and ten may fail. A slow run has a few more.
		if got := api.requests.Load(); got > 15 || statuses[200] != 15 || statuses[429] < 15 {
			t.Errorf("%d requests to Discord; statuses %v", got, statuses)
		}
	})
}
