package cluster_test

import (
	"context"
	"encoding/json"
	"log"
	"net/http"
	"os"
	"os/signal"
	"syscall"
	"testing/fstest"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/cards"
)

const indexHTML = `<!doctype html>
<title>Cards</title>
<script type="module">
  import { connect, Server } from '/overtime.js';

  const server = new Server(location.origin);
  const room = new URLSearchParams(location.search).get('room') ?? '';
  const place = await server.from('rooms?room=' + room);
  history.replaceState(null, '', '?room=' + place.matchId); // the link for friends
  connect(place);
</script>`

// page is the web client. A real server would use an embed.FS.
var page = fstest.MapFS{"page/index.html": {Data: []byte(indexHTML)}}

// rooms serves POST /rooms, which creates a match, or joins the one in the parameter room.
func rooms(node *cluster.Node) http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("POST /rooms", func(w http.ResponseWriter, r *http.Request) {
		room := r.FormValue("room")
		if room == "" {
			var err error
			room, err = node.Create(r.Context(), cluster.Match{Game: "cards"})
			if err != nil {
				log.Print("creating a room: ", err)
				http.Error(w, "cannot create a room right now", http.StatusServiceUnavailable)
				return
			}
		}

		// Without an ID, the player is a guest. To use accounts of your own, check the request and set the ID here.
		player := cluster.Player{Name: r.FormValue("name")}
		place, err := node.Place(r, room, player)
		if err != nil {
			http.Error(w, "there is no such room", http.StatusNotFound)
			return
		}

		w.Header().Set("Content-Type", "application/json")
		_ = json.NewEncoder(w).Encode(place)
	})
	return mux
}

// A server with a route of its own that admits players. Rooms with codes are also built in: see docs/players/rooms.md.
func Example_rooms() {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM, syscall.SIGINT)
	defer stop()

	err := cluster.Run(ctx, cluster.Config{
		Games:   []game.Def{cards.Game()},
		Page:    page,
		Handler: rooms,
		Listen:  os.Getenv("LISTEN"), // default 127.0.0.1:8080
		Admin:   os.Getenv("ADMIN"),  // default 127.0.0.1:8081
	})
	if err != nil {
		log.Fatal(err)
	}
}
