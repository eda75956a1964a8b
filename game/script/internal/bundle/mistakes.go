package bundle

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"regexp"
	"strings"
)

// nodeAdvice matches esbuild's note on a module of Node.js, which recommends a flag that authors cannot set.
var nodeAdvice = regexp.MustCompile(`The package "[^"]+" wasn't found on the file system but is built into node\..*`)

// advise returns the compiler's messages as an author needs them.
func advise(messages []byte) []byte {
	return nodeAdvice.ReplaceAll(bytes.TrimSpace(messages),
		[]byte("Game logic cannot use the modules of Node.js: move that code to a service in server.ts."))
}

// refuseName finds what a bundle calls the library's refuse. No other name in the bundle is the same.
var refuseName = regexp.MustCompile(`(?m)^var (\w+) = .*\{ \$refused: `)

// checkRefusals returns an error for each call of refuse that is a statement, and so refuses nothing. A check at run
// time could not tell that from a function that tries a move and drops its refusal. esbuild starts each file with its
// path, and puts each statement on a line of its own, except after a condition.
func checkRefusals(bundle string) error {
	code, err := os.ReadFile(bundle)
	name := refuseName.FindSubmatch(code)
	if name == nil {
		return err
	}
	statement := regexp.MustCompile(`(^ *|\) |\belse )` + string(name[1]) + `\(.*\);\n`)
	var errs []error
	var file string
	for line := range strings.Lines(string(code)) {
		if path, isComment := strings.CutPrefix(line, "// "); isComment {
			file = strings.TrimSpace(path)
		} else if strings.Contains(line, "refuse") && statement.MatchString(line) {
			errs = append(errs, fmt.Errorf("%s: refuse(...) has no effect without return: %s", file,
				strings.TrimSpace(line)))
		}
	}
	return errors.Join(errs...)
}
