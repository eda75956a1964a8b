package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/overtime-server/overtime/netcode/client"
)

// playIdle seats clients that send neither input nor commands, like a web client whose player is thinking.
func playIdle(l load, ready func(), stop <-chan struct{}) (figures, error) {
	var clients []*client.Client
	ended := make(chan error, l.Matches*l.Players)
	for range l.Matches {
		url, tokens, err := createMatch(l)
		if err != nil {
			return nil, err
		}
		for _, token := range tokens {
			c, err := client.New(client.Config{URL: url, Token: token, Handler: client.Nop{}, Deflate: true})
			if err != nil {
				return nil, err
			}
			clients = append(clients, c)
			go func() { ended <- c.Run(context.Background()) }()
		}
	}
	deadline := time.Now().Add(20 * time.Second)
	for _, c := range clients {
		for ; c.Stats().Frames == 0; time.Sleep(10 * time.Millisecond) {
			if time.Now().After(deadline) {
				return nil, fmt.Errorf("a player got no state frame: %s", c.Status().Text)
			}
		}
	}
	time.Sleep(l.Warmup)
	from, began := total(clients), time.Now()
	ready()
	select {
	case <-stop:
	case err := <-ended:
		return nil, fmt.Errorf("a player was disconnected: %v", err)
	}
	to, playerSeconds := total(clients), time.Since(began).Seconds()*float64(len(clients))
	if n := to.Reconnects - from.Reconnects; n > 0 {
		return nil, fmt.Errorf("players reconnected %d times", n)
	}
	return figures{
		"frames":   float64(to.Frames-from.Frames) / playerSeconds,
		"messages": float64(to.MessagesIn-from.MessagesIn) / playerSeconds,
		"bytes":    float64(to.BytesIn-from.BytesIn) / playerSeconds,
		"sent":     float64(to.BytesOut-from.BytesOut) / playerSeconds,
	}, nil
}

func total(clients []*client.Client) (sum client.Stats) {
	for _, c := range clients {
		s := c.Stats()
		sum.Frames += s.Frames
		sum.MessagesIn += s.MessagesIn
		sum.BytesIn += s.BytesIn
		sum.BytesOut += s.BytesOut
		sum.Reconnects += s.Reconnects
	}
	return sum
}

// createMatch returns the WebSocket address of a new match and the tokens of its players. The node redirects players
// whose match is elsewhere.
func createMatch(l load) (url string, tokens map[string]string, err error) {
	var answer struct {
		ID     string `json:"match_id"`
		Tokens map[string]string
	}
	if err := post(l.Admin+"/v1/matches", map[string]any{"game": l.Game, "seats": l.Players}, &answer); err != nil {
		return "", nil, err
	}
	var players []map[string]string
	for i := range l.Players {
		players = append(players, map[string]string{"id": fmt.Sprint(answer.ID, "-", i), "name": fmt.Sprint("Bot ", i)})
	}
	err = post(l.Admin+"/v1/matches/"+answer.ID+"/tokens", map[string]any{"players": players}, &answer)
	return "ws" + strings.TrimPrefix(l.Target, "http") + "/v1/play", answer.Tokens, err
}

func post(url string, in, out any) error {
	body, err := json.Marshal(in)
	if err != nil {
		return err
	}
	resp, err := http.Post(url, "application/json", bytes.NewReader(body))
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	if resp.StatusCode/100 != 2 {
		return fmt.Errorf("POST %s: %s", url, resp.Status)
	}
	return json.NewDecoder(resp.Body).Decode(out)
}
