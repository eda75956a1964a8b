// Cross type-checks the product for the other systems that it runs on, which takes a tenth of the time that compiling for them does. It is started in
// .ci: go run -C .ci ./cross.
package main

import (
	"log"
	"os"

	"golang.org/x/tools/go/packages"
)

func main() {
	log.SetFlags(0)
	log.SetPrefix("cross: ")
	for _, target := range []struct{ os, arch string }{{"darwin", "arm64"}, {"windows", "amd64"}} {
		env := append(os.Environ(), "GOOS="+target.os, "GOARCH="+target.arch, "CGO_ENABLED=0")
		all, err := packages.Load(&packages.Config{Dir: "..", Env: env, Mode: packages.LoadAllSyntax}, "./...")
		if err != nil {
			log.Fatal(err)
		}
		if len(all) == 0 || packages.PrintErrors(all) > 0 {
			log.Fatalf("does not build for %s/%s", target.os, target.arch)
		}
		log.Printf("%d packages for %s/%s", len(all), target.os, target.arch)
	}
}
