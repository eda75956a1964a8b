// Pack writes the npm packages of the Overtime in the current folder. make npm runs it.
package main

import (
	"context"
	"flag"
	"fmt"
	"os"

	"github.com/overtime-server/overtime/cmd/overtime/internal/npm"
	"github.com/overtime-server/overtime/cmd/overtime/internal/project"
)

func main() {
	say := func(format string, args ...any) { fmt.Fprintf(os.Stderr, format+"\n", args...) }
	p := npm.Packer{Go: project.Go{Dir: ".", Progress: say}}
	flag.StringVar(&p.Version, "version", "", "`VERSION` such as v1.2.3; by default what git describe says")
	platforms := flag.String("platforms", "", "all, or a `LIST` such as linux-x64,darwin-arm64; by default this machine")
	flag.StringVar(&p.Game, "game", "", "`FOLDER` of a game whose own copies to replace, in place of writing bin/npm")
	flag.Parse()
	var err error
	p.Platforms, err = npm.ParsePlatforms(*platforms)
	if err == nil && p.Game != "" {
		err = p.Update(context.Background())
	} else if err == nil {
		err = p.Pack(context.Background(), "bin/npm")
	}
	if err != nil {
		say("%v", err)
		os.Exit(1)
	}
}
