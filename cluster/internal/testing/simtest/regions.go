package simtest

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/netcode/token"
)

// Continents are the regions of AddIn.
var Continents = []string{"eu", "us", "asia"}

// RoundTrip returns the round-trip time between two of Continents.
func RoundTrip(a, b string) time.Duration {
	trips := map[string]time.Duration{"eu us": 90, "us asia": 150, "eu asia": 230}
	return (trips[a+" "+b] + trips[b+" "+a]) * time.Millisecond
}

// AddIn is Add for a node on one of Continents. change may be nil.
func (w *World) AddIn(region string, change func(*cluster.Config)) *Node {
	before := w.Change
	defer func() { w.Change = before }()
	w.Change = func(c *cluster.Config) {
		if c.Region = region; before != nil {
			before(c)
		}
		if change != nil {
			change(c)
		}
		machine := w.Net.Host(fmt.Sprint("n", w.Started))
		for _, other := range w.Alive() {
			if trip := RoundTrip(region, other.Config.Region); trip > 0 {
				w.Net.Delay(machine, other.Machine, trip/2)
			}
		}
	}
	return w.Add()
}

// GrowContinents starts so many nodes on each of Continents, one continent after the other, and returns them by region
// once the cluster has settled.
func (w *World) GrowContinents(each int, change func(*cluster.Config)) map[string][]*Node {
	w.T.Helper()
	nodes := map[string][]*Node{}
	for _, region := range Continents {
		for range each {
			nodes[region] = append(nodes[region], w.AddIn(region, change))
		}
		time.Sleep(3 * time.Second)
	}
	w.Grow(0)
	time.Sleep(10 * time.Second)
	return nodes
}

// Ask makes a request of a node's player API as a guest beside that node. body may be nil.
func (w *World) Ask(n *Node, player, method, path string, body any) (status int, answer map[string]any) {
	bearer, _ := w.Keys.SignGuest(token.Guest{ID: player, Name: player, Expiry: time.Now().Add(time.Hour)})
	var text []byte
	if body != nil {
		text, _ = json.Marshal(body)
	}
	r, _ := http.NewRequest(method, "http://"+n.Machine.Addr(8080)+path, bytes.NewReader(text))
	r.Header.Set("Authorization", "Bearer "+bearer)
	r.Header.Set("Content-Type", "application/json")
	c := http.Client{Transport: &http.Transport{DialContext: n.Machine.Dial, DisableKeepAlives: true}}
	resp, err := c.Do(r)
	if err != nil {
		return 0, map[string]any{"detail": err.Error()}
	}
	defer resp.Body.Close()
	_ = json.NewDecoder(resp.Body).Decode(&answer) // some answers are empty
	return resp.StatusCode, answer
}
