package server_test

import (
	"context"
	"flag"
	"net/http"
	"os"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/server"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/tag"
)

// The main function of a game's server. Replace tag by your game.
func Example() {
	server.Main(cluster.Config{Games: []game.Def{tag.Game()}})
}

// A server with a flag of its own: --news FILE, or OVERTIME_NEWS.
func ExampleProgram() {
	var newsFile string
	program := server.Program{
		Config: cluster.Config{Games: []game.Def{tag.Game()}},
		Flags: func(f *flag.FlagSet) {
			f.StringVar(&newsFile, "news", "news.txt", "`FILE` to serve at /news")
		},
		Setup: func(_ context.Context, cfg *cluster.Config) error {
			news, err := os.ReadFile(newsFile)
			if err != nil {
				return err
			}
			mux := http.NewServeMux()
			mux.HandleFunc("GET /news", func(w http.ResponseWriter, _ *http.Request) {
				_, _ = w.Write(news)
			})
			cfg.Handler = func(*cluster.Node) http.Handler { return mux }
			return nil
		},
	}
	program.Main()
}
