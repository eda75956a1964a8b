// Statements checks that each new statement does one thing; see "Style" in CONTRIBUTING.md. make lint runs it.
//
//	go run -C .ci ./statements
//
// It reads all Go files of the checkout that Git does not ignore, committed or not, except for generated ones.
package main

import (
	"fmt"
	"os"
)

// base is the last commit before the rules. Its lines are exempt, wherever they have moved.
const base = "4e77b4b49f9af9902b62752d073f9bd0e9c93cbb"

func main() {
	findings, err := newFindings("..", base)
	if err != nil {
		fmt.Fprintln(os.Stderr, "statements:", err)
		os.Exit(2)
	}
	for _, f := range findings {
		fmt.Printf("%s:%d: %s\n", f.path, f.line, f.message)
	}
	if len(findings) > 0 {
		os.Exit(1)
	}
}
