package main

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
)

var (
	tsExport = regexp.MustCompile(`^export (?:declare |abstract |async )*(?:function|const|class|interface|type) (\w+)`)
	tsMember = regexp.MustCompile(`^  (?:readonly |get |async |static )*([a-zA-Z]\w*)\??[:(<]`)
	tsOwner  = regexp.MustCompile(`^export (?:abstract )?(?:class|interface) `)
)

// library adds the exports of the modules for games in TypeScript, and the members of their interfaces and classes.
// It reads the sources as text. Signatures are not compared.
func (p promises) library(root string) error {
	for _, entry := range []string{"game", "server", "test"} {
		files, err := filepath.Glob(filepath.Join(root, "game/script/internal/js", entry, "*.ts"))
		if err != nil || len(files) == 0 {
			return cmp.Or(err, fmt.Errorf("the module overtime/%s has no sources", entry))
		}
		for _, file := range files {
			source, err := os.ReadFile(file)
			if err != nil {
				return err
			}
			p.typescript("overtime/"+entry, string(source))
		}
	}
	return nil
}

func (p promises) typescript(entry, source string) {
	owner, internal := "", false
	for line := range strings.Lines(source) {
		export, member := tsExport.FindStringSubmatch(line), tsMember.FindStringSubmatch(line)
		switch {
		case strings.Contains(line, "@internal"):
			internal = true
		case strings.HasPrefix(line, "}"):
			owner = ""
		case export != nil && !internal:
			p.add("library " + entry + " " + export[1])
			if tsOwner.MatchString(line) {
				owner = export[1]
			}
		case member != nil && owner != "" && !internal:
			p.add("library " + entry + " " + owner + "." + member[1])
		}
		internal = internal && export == nil && member == nil
	}
}
