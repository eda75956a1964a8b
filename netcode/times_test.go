package netcode

import (
	"os"
	"strings"
	"testing"
	"time"
)

// The table of times in the protocol's page is what the code has.
func TestTimesInTheDocs(t *testing.T) {
	page, err := os.ReadFile("../schema/README.md")
	if err != nil {
		t.Fatal(err)
	}
	c := DefaultConnConfig()
	for row, holds := range map[string]bool{
		"| `hello` after the handshake | 10 s |":                           helloTimeout == 10*time.Second,
		"| ping from the server | every 5 s |":                             pingEvery == 5*time.Second,
		"| any frame from the client, including a pong | 10 s |":           silenceLimit == 10*time.Second,
		"| a write that the network does not accept | 5 s |":               c.DrainTimeout == 5*time.Second,
		"| the close frame after an unconfirmed `bye` | 2 s |":             byeTimeout == 2*time.Second,
		"| the end of the connection after a close frame | 2 s |":          c.CloseGrace == 2*time.Second,
		"| finding a match during a migration or failover | 2 s |":         routeTimeout == 2*time.Second,
		"| lifetime of a resume token | 1 h, renewed after half of that |": resumeLife == time.Hour,
	} {
		if !holds || !strings.Contains(string(page), row) {
			t.Errorf("schema/README.md and the code differ, or the page has no row %q", row)
		}
	}
}
