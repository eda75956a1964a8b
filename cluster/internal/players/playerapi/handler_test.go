package playerapi_test

import (
	"encoding/json"
	"errors"
	"net/http"
	"path/filepath"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
)

func whoRoutes(node *cluster.Node) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		who, err := node.Who(r)
		switch {
		case err != nil:
			node.Fail(w, err)
		case r.URL.Path == "/refuse":
			node.Fail(w, cluster.Refuse("sold out"))
		case r.URL.Path == "/bug":
			node.Fail(w, errors.New("a secret"))
		case r.URL.Path == "/plain":
			http.Error(w, "wrong password", http.StatusUnauthorized)
		case r.Method == http.MethodGet:
			_ = json.NewEncoder(w).Encode(who)
		}
	})
}

func TestRouteKnowsWhoCalls(t *testing.T) {
	simtest.Loopback(t, func(t *testing.T) {
		ctx := t.Context()
		n := start(t, withClub(t, cluster.Config{Store: filepath.Join(t.TempDir(), "db"), Handler: whoRoutes}))
		if status, text := do(t, "GET", n.url+"/who", ""); status != 401 || !strings.Contains(text, "Authorization") {
			t.Errorf("without a token: %d %s", status, text)
		}
		ada := n.player("Ada")
		stable := ""
		want := func(account bool) string {
			t.Helper()
			var got cluster.Caller
			check(t, ada.Fetch(ctx, "/who", nil, &got))
			p, err := ada.Profile(ctx)
			if !account {
				stable = p.Player
			}
			if err != nil || got != (cluster.Caller{ID: p.Player, Name: p.Name, Account: account, StableID: stable}) {
				t.Fatalf("the caller is %+v, the profile %+v, %v", got, p, err)
			}
			return got.ID
		}
		ada.Token = "expired"
		guest := want(false)
		check(t, ada.Fetch(ctx, "empty", struct{}{}, new(int)))
		wantProblem(t, ada.Fetch(ctx, "refuse", nil, nil), "refused", "sold out")
		wantProblem(t, ada.Fetch(ctx, "plain", nil, nil), "", "wrong password")
		if err := ada.Fetch(ctx, "bug", nil, nil); err == nil || strings.Contains(err.Error(), "secret") {
			t.Errorf("an internal error: %v", err)
		}
		if want(false) != guest {
			t.Error("an error of a route has replaced the guest")
		}
		signIn(t, ada, "ada")
		n.operate(t, "POST", "/v1/players/"+want(true)+"/ban", `{"reason":"spam"}`)
		wantProblem(t, ada.Fetch(ctx, "who", nil, nil), "banned", "spam")
	})
}
