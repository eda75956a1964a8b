// Bundle makes what `overtime serve` embeds: netcode/web/dist with the page, and the client as one file for browsers and npm, with its types; and
// the script of the admin listener's console. It reads the sources and the declarations that tsc has made of them (.ci/web build), and is started
// in .ci: go run -C .ci ./bundle. With --check it writes nothing and fails if what is committed differs.
package main

import (
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"log"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/evanw/esbuild/pkg/api"
)

func main() {
	log.SetFlags(0)
	log.SetPrefix("bundle: ")
	check := len(os.Args) > 1 && os.Args[1] == "--check"
	if err := run("..", check); err != nil {
		log.Fatal(err)
	}
}

// run makes or checks the files below the project's folder.
func run(root string, check bool) error {
	web := filepath.Join(root, "netcode", "web")
	files, err := bundle(web)
	if err != nil {
		return err
	}
	made := map[string][]byte{}
	for name, b := range files {
		made[filepath.Join(web, "dist", name)] = b
	}
	console := filepath.Join(root, "cluster", "admin", "console")
	if made[filepath.Join(console, "console.js")], err = build(filepath.Join(console, "src", "main.ts"), api.BuildOptions{}); err != nil {
		return err
	}
	for name, entry := range map[string]string{"prediction.js": "overlay.ts", "playground.js": "playground/main.ts"} {
		script := filepath.Join(root, "cmd", "overtime", "internal", "develop", name)
		if made[script], err = build(filepath.Join(web, "src", "dev", entry), api.BuildOptions{}); err != nil {
			return err
		}
	}
	worker := filepath.Join(root, "cmd", "overtime", "internal", "localgame", "worker.js")
	if made[worker], err = build(filepath.Join(web, "src", "local", "worker.ts"), api.BuildOptions{}); err != nil {
		return err
	}
	update := filepath.Join(root, "cmd", "overtime", "internal", "portal", "update.js")
	if made[update], err = build(filepath.Join(web, "src", "portal-update.ts"), api.BuildOptions{}); err != nil {
		return err
	}
	addon := filepath.Join(root, "netcode", "godot", "addons", "overtime")
	if made[filepath.Join(addon, "internal", "web_host.gd")], err = godotHost(web); err != nil {
		return err
	}
	if err := addCompilerPackages(made, filepath.Join(root, "game", "script")); err != nil {
		return err
	}
	var stale []string
	for path, b := range made {
		if old, err := os.ReadFile(path); err == nil && bytes.Equal(old, b) {
			continue // untouched, so that Go need not build the server again
		}
		stale = append(stale, path)
		if check {
			continue
		}
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			return err
		}
		if err := os.WriteFile(path, b, 0o644); err != nil {
			return err
		}
	}
	if check && len(stale) > 0 {
		return fmt.Errorf("these bundles are out of date (run make bundle): %s", strings.Join(stale, ", "))
	}
	return nil
}

// godotHost returns the JavaScript of Godot's web exports inside a script, because exports leave out other files.
func godotHost(web string) ([]byte, error) {
	const script = `# Generated from netcode/web/src/godot/host.ts by "make bundle". Do not edit.
extends RefCounted

const SOURCE := %q
`
	js, err := build(filepath.Join(web, "src", "godot", "host.ts"), api.BuildOptions{})
	return fmt.Appendf(nil, script, "(()=>{'use strict';"+string(js)+"})()"), err
}

// bundle returns the files of dist by name.
func bundle(web string) (map[string][]byte, error) {
	types, err := declarations(filepath.Join(web, "build", "netcode", "web", "src"))
	if err != nil {
		return nil, err
	}
	src := filepath.Join(web, "src")
	page, err := build(filepath.Join(src, "page", "main.ts"), api.BuildOptions{})
	if err != nil {
		return nil, err
	}
	predict, err := build(filepath.Join(src, "client", "predict.ts"), api.BuildOptions{Plugins: []api.Plugin{imported}})
	if err != nil {
		return nil, err
	}
	marked, err := build(filepath.Join(src, "client", "marked.ts"), api.BuildOptions{})
	if err != nil {
		return nil, err
	}
	live, err := build(filepath.Join(src, "live.ts"), api.BuildOptions{})
	if err != nil {
		return nil, err
	}
	later := slices.Concat(predict, marked, live)
	short, err := private(web, later)
	if err != nil {
		return nil, err
	}
	names, err := shortened(web, types, later, short)
	if err != nil {
		return nil, err
	}
	client, err := build(filepath.Join(src, "index.ts"), api.BuildOptions{Plugins: []api.Plugin{imported}, MangleProps: names, MangleCache: short})
	if err != nil {
		return nil, err
	}
	if client, err = terser(web, client); err != nil {
		return nil, err
	}
	log.Printf("overtime.js is %d bytes with gzip", packed(client))
	// The address of a game's script is known only at run time. esbuild removes the comments that tell bundlers so.
	predict = bytes.ReplaceAll(predict, []byte("import("), []byte("import(/* webpackIgnore: true *//* @vite-ignore */"))
	files := map[string][]byte{"app.js": page, "overtime.js": client, apart + "predict.js": predict, apart + "marked.js": marked, "overtime.d.ts": types}
	files[apart+"live.js"] = live
	if files[apart+"local.js"], err = build(filepath.Join(src, "local", "local.ts"), api.BuildOptions{}); err != nil {
		return nil, err
	}
	for _, name := range []string{"live.d.ts", "react.js", "react.d.ts", "vite.js", "vite.d.ts"} {
		if files[apart+name], err = compiled(web, name); err != nil {
			return nil, err
		}
	}
	for _, name := range []string{"index.html", "style.css"} {
		b, err := os.ReadFile(filepath.Join(web, "src", "page", name))
		if err != nil {
			return nil, err
		}
		files[name] = b
	}
	return files, nil
}

// compiled returns a further entry point of the package, or its types, as tsc has written it. It imports the client
// beside it.
func compiled(web, name string) ([]byte, error) {
	b, err := os.ReadFile(filepath.Join(web, "build", "netcode", "web", "src", name))
	return bytes.ReplaceAll(b, []byte("'./index.js'"), []byte("'./overtime.js'")), err
}

// terser makes a module that esbuild has made small another two percent smaller.
func terser(web string, module []byte) ([]byte, error) {
	cmd := exec.Command("node", filepath.Join(web, "node_modules", "terser", "bin", "terser"), "--module", "--ecma", "2022", "--compress", "--mangle")
	cmd.Stdin = bytes.NewReader(module)
	cmd.Stderr = os.Stderr
	out, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("terser: %w", err)
	}
	return out, nil
}

func packed(b []byte) int {
	var out bytes.Buffer
	w, _ := gzip.NewWriterLevel(&out, gzip.BestCompression) // fails for unknown levels only
	_, _ = w.Write(b)
	_ = w.Close()
	return out.Len()
}

// apart begins the names of modules that the client imports while it runs; in the page they are part of the one file.
const apart = "overtime-"

var imported = api.Plugin{Name: "imported", Setup: func(b api.PluginBuild) {
	b.OnResolve(api.OnResolveOptions{Filter: `^\.\.?/`}, func(a api.OnResolveArgs) (api.OnResolveResult, error) {
		if a.Kind != api.ResolveJSDynamicImport {
			return api.OnResolveResult{}, nil
		}
		return api.OnResolveResult{Path: "./" + apart + filepath.Base(a.Path), External: true}, nil
	})
}}

// constants puts the numbers of a file in place of their names. esbuild does so only in files that import nothing.
var constants = api.Plugin{Name: "constants", Setup: func(b api.PluginBuild) {
	b.OnLoad(api.OnLoadOptions{Filter: `\.ts$`}, func(a api.OnLoadArgs) (api.OnLoadResult, error) {
		text, err := os.ReadFile(a.Path)
		if err != nil {
			return api.OnLoadResult{}, err
		}
		for _, m := range number.FindAllSubmatch(text, -1) {
			name := regexp.MustCompile(`\b` + string(m[1]) + `\b`)
			text = name.ReplaceAll(bytes.Replace(text, m[0], nil, 1), slices.Concat([]byte("("), m[2], []byte(")")))
		}
		contents := string(text)
		return api.OnLoadResult{Contents: &contents, Loader: api.LoaderTS}, nil
	})
}}

// number is a constant of the file's own.
var number = regexp.MustCompile(`(?m)^const ([A-Z][A-Z0-9_]*) = ([-+*/<. 0-9_xa-f]+);`)

// build bundles a script and everything it imports into one module for browsers.
func build(entry string, o api.BuildOptions) ([]byte, error) {
	o.EntryPoints = []string{entry}
	o.Plugins = append(o.Plugins, constants)
	o.Bundle = true
	o.Format = api.FormatESModule
	o.Platform = api.PlatformBrowser
	o.Target = api.ES2022
	o.Charset = api.CharsetUTF8
	o.LegalComments = api.LegalCommentsNone
	o.MinifyWhitespace, o.MinifyIdentifiers, o.MinifySyntax = true, true, true
	o.TsconfigRaw = `{"compilerOptions": {"useDefineForClassFields": false}}` // shorter
	result := api.Build(o)
	if len(result.Errors) > 0 {
		lines := api.FormatMessages(result.Errors, api.FormatMessagesOptions{})
		return nil, errors.New(strings.TrimSpace(strings.Join(lines, "")))
	}
	if len(result.OutputFiles) != 1 {
		return nil, fmt.Errorf("esbuild wrote %d files of %s, want 1", len(result.OutputFiles), entry)
	}
	return result.OutputFiles[0].Contents, nil
}
