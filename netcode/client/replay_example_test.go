package client_test

import (
	"context"
	"fmt"
	"log"
	"time"

	"github.com/overtime-server/overtime/netcode/client"
)

// watchReplay draws a match that the player has played, at twice the speed.
func watchReplay(ctx context.Context, server *client.Server, matchID string, draw func(*client.Session)) error {
	link, err := server.ReplayLink(ctx, matchID)
	if err != nil {
		return err
	}
	match, err := server.Replay(ctx, link.URL, client.ReplayOptions{})
	if err != nil {
		return err
	}
	defer match.Close()
	match.Replay().SetSpeed(2)
	for match.Err() == nil && !match.Replay().Ended() {
		match.Update()
		draw(match)
		time.Sleep(time.Second / 60)
	}
	return match.Err()
}

func ExampleServer_Replay() {
	server := &client.Server{URL: "http://127.0.0.1:8080", Token: "the player's stored token"}
	draw := func(match *client.Session) { fmt.Println(len(match.Rows("player")), "players") }
	if err := watchReplay(context.Background(), server, "m47itsfssbnilrt7y", draw); err != nil {
		log.Fatal(err)
	}
}
