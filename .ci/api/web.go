package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
)

// webBreaks has TypeScript check that the client's exports can be used in place of the released ones; dir says how.
func webBreaks(ctx context.Context, dir string) ([]string, error) {
	out, err := output(ctx, "../netcode/web/node_modules/.bin/tsc", "-p", dir)
	if err == nil {
		return nil, nil
	}
	if exit := new(exec.ExitError); !errors.As(err, &exit) || !strings.Contains(out, "error TS") {
		return nil, fmt.Errorf("tsc: %w: %s", err, out)
	}
	var breaks []string
	for line := range strings.Lines(place.ReplaceAllString(out, "")) {
		line = strings.TrimRight(line, "\n")
		if rest, ok := strings.CutPrefix(line, "  "); ok && len(breaks) > 0 { // why
			breaks[len(breaks)-1] += " " + strings.TrimSpace(rest)
		} else {
			breaks = append(breaks, "typescript "+line)
		}
	}
	return breaks, nil
}

// place is where something stands, which changes with other things.
var place = regexp.MustCompile(`(?m)^\S+\(\d+,\d+\): error |import\("[^"]*"\)\.?`)

var (
	imports = regexp.MustCompile(`(?m)^(?:import|export) [^;]*? from '([^']+)';\n`)
	private = regexp.MustCompile(`(?m)^ +(?:private|protected) [^;]*;\n`)
	remarks = regexp.MustCompile(`(?ms)^ */\*\*.*?\*/\n`)
)

// writeWeb writes the declarations that the TypeScript client's entry points lead to into one file, without
// comments and private members.
func writeWeb(src, file string) error {
	var b strings.Builder
	fmt.Fprintln(&b, "import type { ServerMessage } from '../../../schema/ts/wire.js';")
	seen := map[string]bool{}
	var add func(name string) error
	add = func(name string) error {
		if seen[name] {
			return nil
		}
		seen[name] = true
		text, err := os.ReadFile(name)
		if err != nil {
			return err
		}
		rest := private.ReplaceAllString(remarks.ReplaceAllString(string(text), ""), "")
		for _, m := range imports.FindAllStringSubmatch(rest, -1) {
			if strings.HasPrefix(m[1], "./") {
				if err := add(filepath.Join(filepath.Dir(name), strings.TrimSuffix(m[1], ".js")+".d.ts")); err != nil {
					return err
				}
			}
		}
		b.WriteString(imports.ReplaceAllString(rest, ""))
		return nil
	}
	for _, entry := range []string{"index.d.ts", "live.d.ts", "react.d.ts", "vite.d.ts"} {
		if err := add(filepath.Join(src, entry)); err != nil {
			return err
		}
	}
	return os.WriteFile(file, []byte(b.String()), 0o644)
}
