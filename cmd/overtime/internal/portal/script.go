package portal

import (
	"fmt"
	"strings"

	"github.com/tdewolff/parse/v2"
	"github.com/tdewolff/parse/v2/js"
)

// script rewrites imports. Any other string may be relative to the page or to the script, or no path at all, so it only
// gets a warning. The parser is one in Go, because the author of a game in Go may have no Node.js.
func (r *rewriter) script(text string) string {
	s, err := parseScript(text)
	if err != nil {
		r.warn("a script cannot be parsed, so its absolute paths stay as they are: make them relative")
		return text
	}
	for _, literal := range s.literals {
		for _, parts := range stringPath.FindAllStringSubmatch(string(literal), -1) { // it may have HTML or CSS
			if !s.imports[&literal[0]].isAbsolute() && r.isLocal(parts[2]) {
				r.warn(fmt.Sprintf("the path %q will not be found on a portal: make it relative", parts[2]))
			}
		}
	}
	for _, request := range s.requests {
		if !r.isLocal(request) {
			r.warn(fmt.Sprintf("the request for %q will go to the portal: use server.fetch or server.url", request))
		}
	}
	if s.addsSlash && strings.Contains(text, "__vite__mapDeps") {
		r.warn("its chunks will not be found on a portal: set base: './' in vite.config.js")
	}
	return s.replaceImports(r.imported)
}

// imported returns what stands for the path of a module.
func (r *rewriter) imported(module token) string {
	switch {
	case !module.isAbsolute():
		return module.text()
	case module.continues():
		return r.top() + module.text()[1:]
	}
	return r.relative(module.text())
}

func parseScript(text string) (*scriptPaths, error) {
	code := append(make([]byte, 0, len(text)+1), text...) // with room for the parser's end mark, it makes no copy
	tree, err := js.Parse(parse.NewInputBytes(code), js.Options{})
	if err != nil {
		return nil, err
	}
	s := &scriptPaths{text: text, code: code, imports: map[*byte]token{}}
	js.Walk(s, tree)
	return s, nil
}

// replaceImports returns the script with another text in the token of each module.
func (s *scriptPaths) replaceImports(replace func(module token) string) string {
	var out strings.Builder
	done := 0
	for i := 0; i < len(s.code) && len(s.imports) > 0; i++ {
		if module := s.imports[&s.code[i]]; module != nil {
			out.WriteString(s.text[done:i+1] + replace(module))
			done = i + 1 + len(module.text())
		}
	}
	return out.String() + s.text[done:]
}

// A token is a string or the first part of a template, with its delimiters. It is a slice of the script.
type token []byte

func (t token) continues() bool { return t[len(t)-1] == '{' }

func (t token) text() string {
	if t.continues() {
		return string(t[1 : len(t)-len("${")])
	}
	return string(t[1 : len(t)-1])
}

func (t token) isAbsolute() bool {
	return t != nil && strings.HasPrefix(t.text(), "/") && !strings.HasPrefix(t.text(), "//")
}

// tokenOf returns nil for an expression that is no string or template.
func tokenOf(n js.INode) token {
	switch n := n.(type) {
	case *js.LiteralExpr:
		if n.TokenType == js.StringToken {
			return n.Data
		}
	case *js.TemplateExpr:
		if len(n.List) > 0 {
			return n.List[0].Value
		}
		return n.Tail
	}
	return nil
}

// scriptPaths collects what may be a path in a script.
type scriptPaths struct {
	text string
	code []byte // the parser's copy of it

	computesImport bool // the path of a module is no literal

	imports   map[*byte]token // by where they begin
	requests  []string        // of the global fetch
	literals  [][]byte        // the strings, and all parts of templates
	addsSlash bool            // a function returns "/" + name, as that with which Vite loads the files of a chunk
}

// Enter implements js.IVisitor.
func (s *scriptPaths) Enter(node js.INode) js.IVisitor {
	switch n := node.(type) {
	case *js.ImportStmt:
		s.addImport(n.Module)
	case *js.ExportStmt:
		s.addImport(n.Module)
	case *js.CallExpr:
		if len(n.Args.List) > 0 {
			s.addCall(n.X, tokenOf(n.Args.List[0].Value))
		}
	case *js.ReturnStmt:
		if sum, ok := n.Value.(*js.BinaryExpr); ok && sum.Op == js.AddToken {
			_, ofName := sum.Y.(*js.Var)
			first := tokenOf(sum.X)
			s.addsSlash = s.addsSlash || ofName && first != nil && first.text() == "/"
		}
	case *js.TemplateExpr:
		for _, part := range n.List {
			s.literals = append(s.literals, part.Value)
		}
		s.literals = append(s.literals, n.Tail)
	case *js.LiteralExpr:
		if n.TokenType == js.StringToken {
			s.literals = append(s.literals, n.Data)
		}
	}
	return s
}

// Exit implements js.IVisitor.
func (*scriptPaths) Exit(js.INode) {}

func (s *scriptPaths) addImport(module token) {
	if len(module) > 0 {
		s.imports[&module[0]] = module
	}
}

func (s *scriptPaths) addCall(callee js.IExpr, argument token) {
	switch callee := callee.(type) {
	case *js.LiteralExpr:
		if callee.TokenType == js.ImportToken {
			s.addImport(argument)
			s.computesImport = s.computesImport || argument == nil || argument.continues()
		}
	case *js.Var:
		if string(callee.Name()) == "fetch" && argument.isAbsolute() && argument.text() != "/" {
			s.requests = append(s.requests, argument.text())
		}
	}
}
