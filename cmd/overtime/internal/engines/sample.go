package engines

import (
	"bytes"
	"embed"
	"fmt"
	"maps"
	"path"
	"regexp"
	"strconv"
	"strings"
	"unicode/utf8"
)

// templates has, for each engine, the files of a new project, a sample that fits any game, and the files that replace
// its own for a game with a state tree.
//
//go:embed all:templates
var templates embed.FS

var (
	classLine   = regexp.MustCompile(`(?m)^(?:class_name|public static (?:partial )?class) (\w+)`)
	comment     = regexp.MustCompile(`(?m)^\s*(?:#|//).*$|"(?:[^"\\\n]|\\.)*"`) // or a string
	identifier  = regexp.MustCompile(`\b[A-Za-z_]\w*`)
	treeRoot    = regexp.MustCompile(`class (?:_State extends OvertimeStateRoot|State : Overtime.StateRoot)`)
	starterWord = regexp.MustCompile(`\b[Mm]ygame\b`)
)

// classOf returns the name that generated types have in the engine. In C#, a name for Unity alone comes first.
func classOf(types []byte) string {
	if m := classLine.FindSubmatch(types); m != nil {
		return string(m[1])
	}
	return ""
}

// rename replaces the name of the starter game with that of the project's.
func (p *Project) rename(text []byte) []byte {
	return starterWord.ReplaceAllFunc(text, func(word []byte) []byte {
		if word[0] == 'M' {
			return []byte(p.class)
		}
		return []byte(p.game)
	})
}

func (p *Project) fileName(name string) string { return string(p.rename([]byte(name))) }

// world returns the name of the world that a sample enters, or "" for a game without worlds.
func (p *Project) world() string {
	if bytes.Contains(p.Types, []byte(p.hasWorlds)) {
		return "main"
	}
	return ""
}

// addSample adds the starter game's sample if the game has all that it uses, and otherwise one that fits any game.
func (p *Project) addSample(files fileSet, typesFile string) error {
	sample, starterTypes := fileSet{}, path.Join(p.sampleTo, p.starterTypes)
	if err := p.read(sample, p.sampleFrom, p.sampleTo); err != nil {
		return err
	}
	if !p.declaresAllOf(p.rename(sample[starterTypes])) {
		clear(sample)
		folders := []string{"sample"}
		if treeRoot.Match(p.Types) {
			folders = append(folders, "tree")
		}
		for _, folder := range folders {
			if err := readTree(sample, templates, path.Join("templates", p.Name, folder), p.sampleTo); err != nil {
				return err
			}
		}
	}
	for name, content := range sample {
		if strings.HasPrefix(name, starterTypes) { // also its .uid
			continue
		}
		if utf8.Valid(content) {
			content = p.rename(bytes.ReplaceAll(content, []byte(starterTypes), []byte(typesFile)))
			content = bytes.ReplaceAll(content, []byte(p.worldName+`""`), []byte(p.worldName+strconv.Quote(p.world())))
		}
		files[name] = content
	}
	return nil
}

// declaresAllOf reports whether the game's types have every name that other generated types have.
func (p *Project) declaresAllOf(other []byte) bool {
	names := func(types []byte) map[string]bool {
		set := map[string]bool{}
		for _, name := range identifier.FindAll(comment.ReplaceAll(types, nil), -1) {
			set[string(name)] = true
		}
		return set
	}
	own, missing := names(p.Types), names(other)
	maps.DeleteFunc(missing, func(name string, _ bool) bool { return own[name] })
	return len(missing) == 0
}

func newGodotProject(p *Project, files fileSet) error {
	source := fileSet{}
	if err := p.read(source, p.marker, p.marker); err != nil {
		return err
	}
	// The sample's project also runs the addon's tests, with strict warnings.
	var settings []byte
	skip := false
	for line := range bytes.Lines(source[p.marker]) {
		if line[0] == '[' {
			skip = bytes.HasPrefix(line, []byte("[debug]"))
		}
		if bytes.HasPrefix(line, []byte("config/name=")) {
			line = fmt.Appendf(nil, "config/name=%s\n", strconv.Quote(p.game))
		}
		if !skip && line[0] != ';' {
			settings = append(settings, line...)
		}
	}
	files[p.marker], files[".gitignore"] = bytes.TrimLeft(settings, "\r\n"), []byte("/.godot/\n")
	return nil
}

func newUnityProject(_ *Project, files fileSet) error {
	files[".gitignore"] = []byte("/Library/\n/Logs/\n/Temp/\n/UserSettings/\n/obj/\n")
	return readTree(files, templates, "templates/unity/project", ".")
}
