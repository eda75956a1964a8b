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
		"| hello after the handshake | 10 s |":                                  helloTimeout == 10*time.Second,
		"| ping from the server | every 5 s |":                                  pingEvery == 5*time.Second,
		"| a word from the client, a pong will do | 10 s |":                     silenceLimit == 10*time.Second,
		"| bytes that the network does not take | 5 s |":                        c.DrainTimeout == 5*time.Second,
		"| the close frame after an unconfirmed `bye` | 2 s |":                  byeTimeout == 2*time.Second,
		"| the end of the connection after a close frame | 2 s |":               c.CloseGrace == 2*time.Second,
		"| a match that moves, or whose server died, is found | 2 s |":          routeTimeout == 2*time.Second,
		"| a resume token is good for | 1 h, a fresh one comes at half of it |": resumeLife == time.Hour,
	} {
		if !holds || !strings.Contains(string(page), row) {
			t.Errorf("schema/README.md and the code differ, or the page has no row %q", row)
		}
	}
}
