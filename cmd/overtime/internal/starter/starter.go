package starter

import (
	"embed"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

//go:embed mygame cards
var files embed.FS

// Module is the path of the module that games need.
const Module = "github.com/overtime-server/overtime"

// Templates are the beginnings that there are. The first is the default.
var Templates = []string{"coins", "cards", "arena"}

// Game is what to write.
type Game struct {
	Dir      string // new, or empty
	Name     string // of the game and its module: lower-case letters, digits and dashes
	Template string // one of Templates
	Version  string // of Module, or ""
	Replace  string // folder with the source of Module, or ""
	Go       string // version of the language
}

// Write writes the module without its rules, where those are an example's: see Rules. It changes nothing that is there.
func (g *Game) Write() error {
	if !validName(g.Name) {
		return fmt.Errorf("a game's name has lower-case letters, digits and dashes, and begins with a letter: %q", g.Name)
	}
	if !slices.Contains(Templates, g.Template) {
		return fmt.Errorf("there is no template %q, but %s", g.Template, strings.Join(Templates, ", "))
	}
	if old, err := os.ReadDir(g.Dir); err == nil && len(old) > 0 || err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("%s is there already", g.Dir)
	}
	out := map[string]string{"go.mod": g.goMod()}
	from := "mygame"
	for _, name := range []string{"main.go", "game.go", "game_test.go", "page/index.html"} {
		out[name] = read(from + "/" + name)
	}
	if g.Template != "coins" {
		g.borrow(out)
	}
	for name, text := range out {
		at := filepath.Join(g.Dir, filepath.FromSlash(name))
		if err := os.MkdirAll(filepath.Dir(at), 0o755); err != nil {
			return err
		}
		if err := os.WriteFile(at, []byte(g.named(text)), 0o644); err != nil {
			return err
		}
	}
	return nil
}

// borrow makes of the default files those of a game whose rules are an example's.
func (g *Game) borrow(out map[string]string) {
	delete(out, "game.go")
	call := g.Template + ".Game()"
	out["game_test.go"] = strings.NewReplacer("Game()", call, `"testing"
`, `"testing"

	"mygame/`+g.Template+`"
`).Replace(out["game_test.go"])
	main := strings.NewReplacer("Game()", call, `	"embed"
`, `	"embed"

	"mygame/`+g.Template+`"
`).Replace(out["main.go"])
	switch g.Template {
	case "cards":
		out["page/index.html"] = read("cards/index.html")
		main = strings.Replace(main, "Bots: 3", "Bots: 1", 1) // who waits for somebody to play with
	case "arena": // the server has its page
		delete(out, "page/index.html")
		main = strings.NewReplacer("//go:embed all:page\nvar page embed.FS\n\n", "", "\t\"embed\"\n", "", "Page: page, ", "").Replace(main)
	}
	out["main.go"] = main
}

// Rules copies the rules of the template from the source of Module, for which the module must have been downloaded.
func (g *Game) Rules(module string) error {
	if g.Template == "coins" {
		return nil
	}
	from, to := filepath.Join(module, "game", g.Template), filepath.Join(g.Dir, g.Template)
	all, err := os.ReadDir(from)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(to, 0o755); err != nil {
		return err
	}
	for _, f := range all {
		if f.IsDir() || !strings.HasSuffix(f.Name(), ".go") || strings.HasSuffix(f.Name(), "_test.go") {
			continue
		}
		text, err := os.ReadFile(filepath.Join(from, f.Name()))
		if err == nil {
			err = os.WriteFile(filepath.Join(to, f.Name()), text, 0o644) // those of a downloaded module are read-only
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (g *Game) goMod() string {
	s := "module mygame\n\ngo " + g.Go + "\n"
	if g.Replace != "" {
		return s + fmt.Sprintf("\nrequire %s v0.0.0\n\nreplace %s => %s\n", Module, Module, quoted(g.Replace))
	}
	if g.Version != "" {
		s += fmt.Sprintf("\nrequire %s %s\n", Module, g.Version)
	}
	return s
}

// quoted writes a path as go.mod wants it.
func quoted(path string) string {
	if strings.ContainsAny(path, " \t'\"`(),;") {
		return fmt.Sprintf("%q", path)
	}
	return path
}

// named puts the game's name in place of mygame.
func (g *Game) named(text string) string {
	return strings.NewReplacer("mygame", g.Name, "Mygame", strings.ToUpper(g.Name[:1])+g.Name[1:]).Replace(text)
}

func read(name string) string {
	b, err := files.ReadFile(name)
	if err != nil {
		panic(err) // it is embedded
	}
	return string(b)
}

func validName(s string) bool {
	for i, c := range []byte(s) {
		if (c < 'a' || c > 'z') && (i == 0 || (c < '0' || c > '9') && c != '-') {
			return false
		}
	}
	return s != "" && len(s) <= 32
}
