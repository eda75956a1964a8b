package main

import (
	"encoding/json"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// goPackage is what go list reports about a package.
type goPackage struct {
	ImportPath                         string
	Module                             struct{ Path string }
	Imports, TestImports, XTestImports []string
	EmbedFiles                         []string
}

// graph holds the packages of the module, by their folder from its root.
type graph map[string]*goPackage

func loadGraph() (graph, error) {
	out, err := output("go", "list", "-json=ImportPath,Module,Imports,TestImports,XTestImports,EmbedFiles", "./...")
	if err != nil {
		return nil, err
	}
	g := graph{}
	for d := json.NewDecoder(strings.NewReader(out)); d.More(); {
		p := new(goPackage)
		if err := d.Decode(p); err != nil {
			return nil, err
		}
		g[strings.TrimPrefix(p.ImportPath, p.Module.Path+"/")] = p
	}
	return g, nil
}

// inputs returns the files on which the tests of the package in dir may depend:
//
//   - its own files, the code that it imports or embeds, and what runs the tests;
//   - the data below its folder, and the files at the relative paths in its source;
//   - if it starts programs, which may compile or read anything, all files but the tests of other packages.
//
// Among these, a page of the manual counts only if the source has its name.
func (g graph) inputs(dir string, files []file) ([]file, error) {
	p := g[dir]
	if p == nil {
		return nil, fmt.Errorf("%s is not the folder of a package", dir)
	}
	imported, embedded := map[string]bool{}, map[string]bool{}
	startsPrograms := slices.Contains(slices.Concat(p.Imports, p.TestImports, p.XTestImports), "os/exec")
	for queue := slices.Concat([]string{p.ImportPath}, p.TestImports, p.XTestImports); len(queue) > 0; {
		next := strings.TrimPrefix(queue[0], p.Module.Path+"/")
		queue = queue[1:]
		if g[next] == nil || imported[next] {
			continue
		}
		imported[next], queue = true, append(queue, g[next].Imports...)
		if strings.HasPrefix(next, "cmd/") && slices.Contains(g[next].Imports, "os/exec") { // these build games
			startsPrograms = true
		}
		for _, name := range g[next].EmbedFiles {
			embedded[path.Join(next, name)] = true
		}
	}
	pages, paths, err := namedFiles(dir)
	isInput := func(name string) bool {
		in := path.Dir(name)
		named := slices.ContainsFunc(paths, func(start string) bool { return strings.HasPrefix(name, start) })
		reached := named || startsPrograms || strings.HasPrefix(name, dir+"/")
		switch {
		case embedded[name]:
			return true
		case path.Ext(name) == ".md":
			return reached && slices.ContainsFunc(pages, func(end string) bool { return strings.HasSuffix(name, end) })
		case g[in] != nil && strings.HasSuffix(name, "_test.go"):
			return named || in == dir
		case g[in] != nil && path.Ext(name) == ".go":
			return named || startsPrograms || imported[in]
		}
		runsTests := in == ".ci" || in == ".ci/watchdog" || strings.HasPrefix(name, ".ci/repeatable/")
		return reached || imported[in] || in == "." || runsTests
	}
	return slices.DeleteFunc(slices.Clone(files), func(f file) bool { return !isInput(f.path) }), err
}

// outerPath matches the start of a string that leads out of a folder, up to any wildcard or formatting verb.
var outerPath = regexp.MustCompile(`["\x60](\.\.)["\x60]|["\x60](\.\./[\w./-]*)`)

// pageName matches the end of a string that names pages of the manual: only the extension, if the name is computed.
var pageName = regexp.MustCompile(`[A-Z]*\.md["\x60]`)

// namedFiles returns what the Go files in dir name: how the paths of pages end, and how those outside dir begin.
func namedFiles(dir string) (endings, starts []string, err error) {
	names, _ := filepath.Glob(filepath.Join(dir, "*.go")) // the pattern is well-formed
	for _, name := range names {
		source, err := os.ReadFile(name)
		if err != nil {
			return nil, nil, err
		}
		for _, m := range outerPath.FindAllStringSubmatch(string(source), -1) {
			start := path.Join(dir, m[2])
			if m[1] != "" || start == "." { // a lone ".." may be joined with more of them
				start = ""
			}
			starts = append(starts, start)
		}
		for _, quoted := range pageName.FindAllString(string(source), -1) {
			endings = append(endings, quoted[:len(quoted)-1])
		}
	}
	return endings, starts, nil
}
