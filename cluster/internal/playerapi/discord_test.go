package playerapi_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/overtime-server/overtime/cluster"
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

func TestDiscordInstanceAdmitsOnlyItsUsers(t *testing.T) {
	t.Parallel()
	ctx, api := t.Context(), &discordAPI{}
	mock := httptest.NewServer(api)
	defer mock.Close()
	def := visitsGame()
	def.Named = func(string) ([]byte, error) { return nil, nil }
	const settings = `{"sign_in": {"discord": {"client_id": "42", "key_file": %q, "bot_key_file": %q, "url": %q}}}`
	players := file(t, fmt.Sprintf(settings, file(t, "secret\r\n"), file(t, "bot\n"), mock.URL))
	n := start(t, cluster.Config{Games: []game.Def{def}, Players: players})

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

	for _, status := range []int64{500, 401, 429, 0} { // the last request comes during the rate limit
		api.failWith.Store(status)
		before := api.requests.Load()
		_, err = member.Enter(ctx, "", "discord:i-1")
		wantProblem(t, err, "unreachable", "provider")
		if asked := api.requests.Load() > before; asked != (status != 0) {
			t.Errorf("status %d: Discord was asked: %v", status, asked)
		}
	}
}
