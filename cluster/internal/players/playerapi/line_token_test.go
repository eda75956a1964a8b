package playerapi

import (
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/players/lobby"
	"github.com/overtime-server/overtime/cluster/internal/players/signin"
	"github.com/overtime-server/overtime/netcode/token"
)

func TestALineTokenChangesEveryTenMinutes(t *testing.T) {
	since, seen := time.Unix(1_800_000_000, 999_000_000), map[int64]bool{}
	for waited := time.Duration(0); waited < time.Hour; waited += 500 * time.Millisecond {
		now := since.Add(waited)
		expiry := lineExpiry(since, now).Truncate(time.Second)
		seen[expiry.Unix()] = true
		if expiry.Sub(now) < lobby.PositionLife {
			t.Fatalf("after %v, the token is valid for %v", waited, expiry.Sub(now))
		}
	}
	if len(seen) != 6 {
		t.Errorf("%d tokens in an hour", len(seen))
	}
}

// Only a poll from the back of the line spares the query for a player's other ids.
func TestIsFarBack(t *testing.T) {
	keys, err := token.NewKeyring([]token.Key{token.GenerateKey()})
	if err != nil {
		t.Fatal(err)
	}
	settings := &Settings{Providers: map[string]signin.Verifier{"club": nil}}
	a := &API{keys: keys, cfg: Config{Settings: func() *Settings { return settings }}}
	own, _ := keys.SignLine("ada", 1, time.Now().Add(time.Minute))
	guests, _ := keys.SignLine("guest", 1, time.Now().Add(time.Minute))
	for request, want := range map[string]bool{
		"POST /v1/quickplay?wait=10s&line=" + own:    true,
		"POST /v1/enter?wait=20s&line=" + own:        true,
		"POST /v1/rooms?wait=10s&line=" + own:        true,
		"POST /v1/quickplay?wait=3s&line=" + own:     false,
		"POST /v1/quickplay?wait=10s&line=new":       false,
		"POST /v1/quickplay?wait=10s&line=" + guests: false,
		"DELETE /v1/me?wait=10s&line=" + own:         false,
	} {
		method, target, _ := strings.Cut(request, " ")
		r := httptest.NewRequest(method, target, nil)
		r.Pattern = method + " " + r.URL.Path
		if a.isFarBack(r, "ada") != want {
			t.Errorf("%s: want %v", request, want)
		}
	}
}
