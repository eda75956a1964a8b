package develop

import (
	"log/slog"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/game"
)

func TestThePlaygroundTakesTheRoomSettingsThatPlayersMaySend(t *testing.T) {
	def := game.Def{Name: "words", Room: func([]byte) ([]byte, error) { return []byte("{}"), nil }}
	api, err := admin.New(admin.Config{
		Node: struct{ admin.Node }{}, Addr: "127.0.0.1:1", Log: slog.New(slog.DiscardHandler),
		Routes: playgroundRoutes([]game.Def{def}, nil, nil),
	})
	if err != nil {
		t.Fatal(err)
	}
	for size, want := range map[int]string{32 << 10: `"settings":"{}"`, 32<<10 + 1: "the limit is 32 KiB"} {
		body := strings.NewReader(`{"settings":"` + strings.Repeat("1", size) + `"}`)
		r, w := httptest.NewRequest("POST", "http://127.0.0.1:1/_dev/games/words/room", body), httptest.NewRecorder()
		r.Header.Set("Content-Type", "application/json")
		api.ServeHTTP(w, r)
		if !strings.Contains(w.Body.String(), want) {
			t.Errorf("%d bytes: %d %s", size, w.Code, w.Body)
		}
	}
}
