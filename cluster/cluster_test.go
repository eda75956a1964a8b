package cluster_test

import (
	"encoding/json"
	"net/http"
	"net/url"
	"testing"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/testing/nodetest"
)

// show returns what a node's API says of a match.
func show(t *testing.T, n *cluster.Node, match string) (m vocab.Match) {
	t.Helper()
	a := nodetest.Insist(t, "GET", n.AdminURL()+"/v1/matches/"+match, "")
	if a.Status != 200 {
		t.Fatalf("match %s: %d %s", match, a.Status, a.Body)
	}
	if err := json.Unmarshal(a.Body, &m); err != nil {
		t.Fatal(err)
	}
	return m
}

// listMatches returns the ids of all matches that a node lists, page by page, when all nodes have said what they have. On its way to another
// node a match may be missing from a page, but it is never there twice.
func listMatches(t *testing.T, n *cluster.Node, query string) (ids []string) {
	t.Helper()
	next := ""
	for pages := 0; pages == 0 || next != ""; pages++ {
		var page struct {
			Matches []vocab.Match
			Next    string
			Missing []string
		}
		nodetest.Eventually(t, "all nodes say what they have", func() bool {
			page.Matches, page.Next, page.Missing = nil, "", nil
			a := nodetest.Do(t, "GET", n.AdminURL()+"/v1/matches?"+query+"&after="+url.QueryEscape(next), "")
			if err := json.Unmarshal(a.Body, &page); err != nil || pages > 100 {
				t.Fatalf("page %d: %s", pages, a.Body)
			}
			return len(page.Missing) == 0
		})
		for _, m := range page.Matches {
			if len(ids) > 0 && m.ID <= ids[len(ids)-1] {
				t.Errorf("a node lists %s after %v", m.ID, ids)
			}
			ids = append(ids, m.ID)
		}
		next = page.Next
	}
	return ids
}

// undisturbed runs f while a match is played by its owner. On a busy machine its standby may take it over at any time: then f is run again, and
// what it found wrong is forgotten.
func undisturbed(t *testing.T, nodes []*cluster.Node, match string, f func(owner *cluster.Node) error) {
	t.Helper()
	nodetest.Eventually(t, "match "+match+" stays where it is for a while", func() bool {
		owner, epoch := playing(nodes, match)
		if owner == nil {
			return false
		}
		err := f(owner)
		if now, since := playing(nodes, match); now != owner || since != epoch {
			return false
		}
		if err != nil {
			t.Error(err)
		}
		return true
	})
}

// playing returns the node that has a match, and its epoch; nil while none has, or two have copies of it.
func playing(nodes []*cluster.Node, match string) (owner *cluster.Node, epoch uint32) {
	for _, n := range nodes {
		if h := nodetest.Inside(n).Host.Get(match); h != nil {
			if owner != nil {
				return nil, 0
			}
			owner, epoch = n, h.Info().Epoch
		}
	}
	return owner, epoch
}

// finish has a match ended by a request, again while the answer is that it cannot be done right now: it may have been all the same.
func finish(t *testing.T, method, url, body string, done int) {
	t.Helper()
	again := false
	nodetest.Eventually(t, method+" "+url+" is done", func() bool {
		switch a := nodetest.Do(t, method, url, body); {
		case a.Status == http.StatusServiceUnavailable:
			again = true
			return false
		case again && (a.Status == http.StatusNotFound || a.Status == http.StatusConflict):
		case a.Status != done:
			t.Errorf("%s %s: %d %s, want %d", method, url, a.Status, a.Body, done)
		}
		return true
	})
}
