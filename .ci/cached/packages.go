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

// inputs returns the files on which the tests of the package in dir may depend. That is all of them, except for the
// tests of other packages, the Go code that it does not import, and the pages that its own code does not name.
func (g graph) inputs(dir string, files []file) ([]file, error) {
	p := g[dir]
	if p == nil {
		return nil, fmt.Errorf("%s is not the folder of a package", dir)
	}
	imported, embedded := map[string]bool{}, map[string]bool{}
	for queue := slices.Concat([]string{p.ImportPath}, p.TestImports, p.XTestImports); len(queue) > 0; {
		next := strings.TrimPrefix(queue[0], p.Module.Path+"/")
		queue = queue[1:]
		if g[next] == nil || imported[next] {
			continue
		}
		imported[next], queue = true, append(queue, g[next].Imports...)
		for _, name := range g[next].EmbedFiles {
			embedded[path.Join(next, name)] = true
		}
	}
	pages, err := namedPages(dir)
	return slices.DeleteFunc(slices.Clone(files), func(f file) bool {
		in := path.Dir(f.path)
		switch {
		case in == dir || embedded[f.path]:
			return false
		case path.Ext(f.path) == ".md":
			return !slices.ContainsFunc(pages, func(ending string) bool { return strings.HasSuffix(f.path, ending) })
		case path.Ext(f.path) == ".go" && g[in] != nil:
			return !imported[in] || strings.HasSuffix(f.path, "_test.go")
		}
		return false
	}), err
}

// pageName matches the end of a string that names pages of the manual: only the extension, if the name is computed.
var pageName = regexp.MustCompile(`[A-Z]*\.md["\x60]`)

// namedPages returns how the paths of the pages end that the Go files in dir name.
func namedPages(dir string) (endings []string, err error) {
	names, _ := filepath.Glob(filepath.Join(dir, "*.go")) // the pattern is well-formed
	for _, name := range names {
		source, err := os.ReadFile(name)
		if err != nil {
			return nil, err
		}
		for _, quoted := range pageName.FindAllString(string(source), -1) {
			endings = append(endings, quoted[:len(quoted)-1])
		}
	}
	return endings, nil
}
