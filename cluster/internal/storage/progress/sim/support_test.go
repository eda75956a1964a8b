package sim

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/storage/store"
	"github.com/overtime-server/overtime/cluster/internal/testing/nodetest"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/structs"
)

func TestSimChangesAreLoggedWithTheirReasons(t *testing.T) {
	simtest.Loopback(t, func(t *testing.T) {
		log, err := os.Create(filepath.Join(t.TempDir(), "log"))
		if err != nil {
			t.Fatal(err)
		}
		defer log.Close()
		n := nodetest.Start(t, func(c *cluster.Config) {
			c.Games, c.Data, c.Log = new(fairWorld).version(1), t.TempDir(), slog.New(slog.NewTextHandler(log, nil))
			type purse struct {
				Gold int32 `show:"all"`
			}
			type farm struct {
				Purse purse `show:"all"`
			}
			c.Games = append(c.Games, structs.Rules[farm]{
				Def: game.Def{Name: "farm", Saves: true},
				Start: func(_ *farm, s game.Setup) error {
					if s.Name != "town" {
						return errors.New("there is no such map")
					}
					return nil
				},
				Handlers: []structs.Handler[farm]{
					structs.PlayerSave(func(m *farm, _ uint32) *purse { return &m.Purse })},
			}.Game())
			for name, start := range map[string]error{"mine": nil, "cave": errors.New("there is no such map")} {
				c.Games = append(c.Games, structs.Rules[farm]{ // without PlayerSave
					Def:   game.Def{Name: name, Saves: true},
					Start: func(*farm, game.Setup) error { return start },
					Join: func(m *farm, t *structs.Tick, p game.Player) {
						m.Purse, _ = structs.Saved[purse](t, p.Number)
					},
				}.Game())
			}
			c.Services, c.AdminKey, c.AdminReadKey = echoServices(), "full", "read"
		})
		ask := func(request, key, reason, body string, status int) {
			t.Helper()
			method, path, _ := strings.Cut(request, " ")
			r, w := httptest.NewRequest(method, path, strings.NewReader(body)), httptest.NewRecorder()
			r.Header = http.Header{"Authorization": {"Bearer " + key}, "Content-Type": {"application/json"},
				"Idempotency-Key": {"1"}}
			if reason != "" {
				r.Header.Set("Overtime-Reason", reason)
			}
			if nodetest.Inside(n).API.ServeHTTP(w, r); w.Code != status {
				t.Errorf("%s with key %s and reason %q: %d %s", request, key, reason, w.Code, w.Body)
			}
		}
		for request, body := range map[string]string{
			"POST /v1/players/ga/grants":     `{"kind":"token","data":1}`,
			"DELETE /v1/players/ga/grants/1": "",
			"POST /v1/players/ga/saves/fair": `{"json":{},"revision":""}`,
		} {
			ask(request, "read", "why not", body, http.StatusForbidden)
			ask(request, "full", "", body, http.StatusBadRequest)
			ask(request, "full", "100% lost", body, http.StatusNotFound)
		}
		ask("POST /v1/players/ga/ban", "full", "Gr%C3%BC%C3%9Fe%0Aan alle", "{}", http.StatusNoContent)
		nodetest.Inside(n).Progress.SetName(t.Context(), "gb", "Bo")
		for _, name := range []string{"farm", "mine", "cave"} {
			request := "POST /v1/players/gb/saves/" + name
			ask(request, "full", "typo", `{"json":{"Glod":1},"revision":""}`, http.StatusBadRequest)
			ask(request, "full", "fix", `{"json":{"Gold":1},"revision":""}`, http.StatusOK)
		}
		ask("POST /v1/players/gb/saves/farm", "full", "fix",
			fmt.Sprintf(`{"json":{"Gold":2},"revision":"%.12x"}`, sha256.Sum256([]byte(`{"Gold":1}`))), http.StatusOK)
		renamed := func(save string) []byte { return journal.AddNote([]byte(save), "Coins,Gold") }
		_ = n.UpdateSave(t.Context(), "gb", "farm", func([]byte) ([]byte, error) { return renamed(`{"Coins":2}`), nil })
		ask("POST /v1/players/gb/saves/farm", "full", "fix",
			fmt.Sprintf(`{"json":{"Coins":3},"revision":"%.12x"}`, sha256.Sum256(renamed(`{"Coins":2}`))), http.StatusOK)
		if got, err := n.ReadSave(t.Context(), "gb", "farm"); string(got) != string(renamed(`{"Coins":3}`)) {
			t.Errorf("the corrected save is %q, %v", got, err)
		}
		ask("POST /v1/players/gb/grants", "full", "fix", `{"kind":"token","data":77}`, http.StatusCreated)
		ask(fmt.Sprint("DELETE /v1/players/gb/grants/", store.GrantID("key 1")), "full", "fix", "",
			http.StatusNoContent)
		text, _ := os.ReadFile(log.Name())
		if s := string(text); strings.Count(s, "kind=token data=77") != 2 ||
			!strings.Contains(s, `old="{\"Gold\":1}"`) {
			t.Errorf("the log lacks the values:\n%s", s)
		}
		if s := string(text); strings.Count(s, `key=admin reason="100% lost"`) != 3 ||
			!strings.Contains(s, `reason="Grüße an alle"`) {
			t.Errorf("the log has:\n%s", s)
		}
	})
}
