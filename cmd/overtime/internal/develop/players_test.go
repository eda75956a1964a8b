package develop

import (
	"io"
	"net/http"
	"regexp"
	"strings"
	"testing"
	"time"
)

func TestPlayersPage(t *testing.T) {
	g := newRig(t)
	g.developer.url = g.url
	t.Cleanup(g.players.close)
	g.startGame()
	_, _, page := g.do("GET", "/_dev/players?n=3", "")
	frames := regexp.MustCompile(`<iframe src="http://([^"/]+)`).FindAllStringSubmatch(page, -1)
	if len(frames) != 3 || frames[0][1] == frames[1][1] {
		t.Fatalf("the page is %s", page)
	}
	a, err := http.Get("http://" + frames[1][1] + "/v1/features")
	if err != nil {
		t.Fatal(err)
	}
	defer a.Body.Close()
	if body, _ := io.ReadAll(a.Body); !strings.HasPrefix(string(body), "host "+frames[1][1]) {
		t.Errorf("the game must see the player's own port, for its URLs: %s", body)
	}

	const form = "application/x-www-form-urlencoded"
	for _, tt := range []struct {
		method, path, body, site string
		want                     int
	}{
		{"POST", "/2", "latency=250&stall=500", "same-origin", http.StatusNoContent},
		{"POST", "/2", "latency=30&stall=0", "cross-site", http.StatusForbidden},
		{"POST", "/2", "latency=-1&stall=0", "same-origin", http.StatusBadRequest},
		{"POST", "/256", "latency=0&stall=0", "same-origin", http.StatusNotFound},
		{"GET", "", "", "cross-site", http.StatusForbidden},
		{"GET", "?n=12", "", "none", http.StatusOK},
		{"GET", "?n=256", "", "none", http.StatusBadRequest},
		{"GET", "?client=nonsense:", "", "none", http.StatusBadRequest},
		{"GET", "?client=http://" + frames[0][1], "", "none", http.StatusServiceUnavailable},
	} {
		status, _, body := g.do(tt.method, "/_dev/players"+tt.path, tt.body,
			"Content-Type", form, "Sec-Fetch-Site", tt.site)
		if status != tt.want {
			t.Errorf("%+v: %d %s", tt, status, body)
		}
	}
	if got := g.players.delays[1].get(); got != (network{250 * time.Millisecond, 500 * time.Millisecond}) {
		t.Errorf("the second player has %+v", got)
	}
}
