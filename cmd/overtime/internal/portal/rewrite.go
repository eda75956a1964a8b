package portal

import (
	"bytes"
	"cmp"
	"fmt"
	"net/url"
	"path"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/net/html"
)

// Names of the meta elements that the web client reads.
const (
	serverMeta  = "overtime-server"
	versionMeta = "overtime-version"
	localMeta   = "overtime-local"
	workerMeta  = "overtime-worker"
)

var ownMetas = []string{serverMeta, versionMeta, localMeta, workerMeta}

// Each pattern has two groups: the text before an absolute path, and that path.
var (
	stylePath  = regexp.MustCompile(`(?i)(\burl\(\s*)(/[^)\s]*)`)
	quotedPath = regexp.MustCompile(`(?i)((?:\burl\(|\bimage-set\(|@import)\s*['"])(/[^'"\n]*)`)
	stringPath = regexp.MustCompile("(['\"`])(/[^'\"`$\\n]+)")
	srcsetPath = regexp.MustCompile(`((?:^|,)\s*)(/[^\s,]*)`)
)

func isPage(name string) bool   { return hasExtension(name, ".html", ".htm") }
func isScript(name string) bool { return hasExtension(name, ".js", ".mjs") }

// isJavaScript reports whether a browser runs a script element of a type.
func isJavaScript(kind string) bool {
	kind = strings.ToLower(strings.TrimSpace(kind))
	return kind == "" || kind == "module" || strings.HasSuffix(kind, "/javascript") ||
		strings.HasSuffix(kind, "/ecmascript")
}

func hasExtension(name string, extensions ...string) bool {
	return slices.Contains(extensions, strings.ToLower(path.Ext(name)))
}

// mentions reports whether a page or a script contains a text.
func (s *Site) mentions(text string) bool {
	return slices.ContainsFunc(s.names(), func(name string) bool {
		return (isPage(name) || isScript(name)) && bytes.Contains(s.files[name], []byte(text))
	})
}

// NeedsVersion reports whether the web client takes its version from the server, which is wrong for a copy that stays
// on a portal while the server is updated.
func (s *Site) NeedsVersion() bool { return s.mentions(".useServedVersion(") }

// Point makes the web client use a server, or none if that is nil, and makes its absolute paths relative. version is
// that of the game, or 0 unless NeedsVersion. The warnings name paths that will not work, and that only the author can
// correct.
func (s *Site) Point(server *url.URL, version uint32) (warnings []string) {
	var address string
	if server != nil {
		address = server.String()
	}
	meta := fmt.Sprintf(`<meta name="%s" content="%s">`, serverMeta, html.EscapeString(address))
	if version != 0 {
		meta += fmt.Sprintf(`<meta name="%s" content="%d">`, versionMeta, version)
	}
	for _, name := range s.names() {
		r := rewriter{site: s, server: server, name: name, depth: strings.Count(name, "/")}
		switch text := s.files[name]; {
		case s.isOfLocalGame(name):
		case isPage(name):
			s.files[name] = []byte(r.page(string(text), meta))
		case isScript(name):
			s.files[name] = []byte(r.script(string(text)))
		case hasExtension(name, ".css"):
			s.files[name] = []byte(r.style(string(text)))
		}
		warnings = append(warnings, r.warnings...)
	}
	return warnings
}

// rewriter changes the paths in one file.
type rewriter struct {
	site     *Site
	server   *url.URL
	name     string
	depth    int // folders between the top and what the file's paths are relative to
	warnings []string
}

// relative returns what stands for a URL on a portal. An absolute path becomes relative if it names a file. Otherwise
// it is a route, and becomes a URL of the server.
func (r *rewriter) relative(ref string) string {
	u, err := url.Parse(strings.TrimSpace(ref))
	if err != nil || u.Host != "" || u.Scheme != "" || !strings.HasPrefix(u.Path, "/") {
		return ref
	}
	if index := path.Join(u.Path, "index.html"); r.site.files[index[1:]] != nil {
		u.Path, u.RawPath = index, "" // portals serve no folders
		ref = u.String()
	}
	below := strings.TrimSpace(ref)[1:]
	if r.site.files[u.Path[1:]] == nil && !r.isFolder(u.Path[1:]) {
		if r.server == nil {
			r.warn(fmt.Sprintf("the path %q leads nowhere without a server", "/"+below))
			return ref
		}
		return r.server.String() + below
	}
	return r.top() + below
}

// top returns the relative path of the web client's folder.
func (r *rewriter) top() string { return cmp.Or(strings.Repeat("../", r.depth), "./") }

// isFolder reports whether a path, such as "sprites/", begins the name of a file.
func (r *rewriter) isFolder(prefix string) bool {
	for name := range r.site.files {
		if strings.HasSuffix(prefix, "/") && strings.HasPrefix(name, prefix) {
			return true
		}
	}
	return false
}

func (r *rewriter) replace(paths *regexp.Regexp, text string) string {
	return paths.ReplaceAllStringFunc(text, func(found string) string {
		parts := paths.FindStringSubmatch(found)
		return parts[1] + r.relative(parts[2])
	})
}

func (r *rewriter) style(text string) string {
	return r.replace(quotedPath, r.replace(stylePath, text))
}

// isLocal reports whether an absolute path, or the beginning of one, leads to the web client's files.
func (r *rewriter) isLocal(ref string) bool {
	file, _, _ := strings.Cut(ref[1:], "?")
	return r.site.files[file] != nil || r.isFolder(file) || r.isFolder(path.Dir(file)+"/")
}

func (r *rewriter) warn(text string) {
	if text = r.name + ": " + text; !slices.Contains(r.warnings, text) {
		r.warnings = append(r.warnings, text)
	}
}

// page rewrites the attributes, styles and scripts of an HTML page, and adds meta. Everything else keeps its bytes.
func (r *rewriter) page(text, meta string) string {
	if local := r.site.local; local != "" { // the client takes it as relative to the page, whatever its <base> says
		meta += fmt.Sprintf(`<meta name="%s" content="%s">`, localMeta, r.top()+local)
		meta += fmt.Sprintf(`<meta name="%s" content="%s">`, workerMeta, r.site.worker)
	}
	return rewritePage(text, meta, func(tag *html.Token, raw string) string {
		if tag.Data == "meta" && slices.Contains(ownMetas, attribute(*tag, "name")) {
			return ""
		} else if r.attributes(tag) {
			return tag.String()
		}
		return raw
	}, r.content)
}

// rewritePage replaces each start tag and each text of an HTML page with what a function returns for it, and adds first
// before its first script or content.
func rewritePage(text, first string, tag func(*html.Token, string) string,
	content func(html.Token, string) string,
) string {
	var out strings.Builder
	var open html.Token // the tag whose text follows
	for z := html.NewTokenizer(strings.NewReader(text)); ; {
		kind := z.Next()
		raw := string(z.Raw()) // Token changes it
		switch kind {
		case html.ErrorToken:
			return out.String() + raw + first
		case html.StartTagToken, html.SelfClosingTagToken:
			open = z.Token()
			if !slices.Contains([]string{"html", "head", "meta", "title"}, open.Data) {
				out.WriteString(first)
				first = ""
			}
			raw = tag(&open, raw)
		case html.TextToken:
			raw = content(open, raw)
		default:
			open = html.Token{}
		}
		out.WriteString(raw)
	}
}

func (r *rewriter) content(of html.Token, text string) string {
	switch {
	case of.Data == "style":
		return r.style(text)
	case of.Data == "script" && attribute(of, "type") == "importmap":
		return r.replace(stringPath, text)
	case of.Data == "script" && isJavaScript(attribute(of, "type")):
		return r.script(text)
	}
	return text
}

// attributes rewrites the paths in a tag, and reports whether there were any.
func (r *rewriter) attributes(tag *html.Token) (changed bool) {
	if r.server != nil && hasPolicy(*tag) {
		r.warn("its Content-Security-Policy must allow connections to the server")
	}
	for i, a := range tag.Attr {
		switch a.Key {
		case "src", "href", "xlink:href", "poster", "action", "data":
			switch {
			case tag.Data != "base":
				tag.Attr[i].Val = r.relative(a.Val)
			case a.Val == "/":
				tag.Attr[i].Val, r.depth = r.top(), 0
			case a.Val != "./" && a.Val != ".":
				r.warn(fmt.Sprintf("its paths will not be found on a portal: remove <base href=%q>", a.Val))
			}
		case "srcset", "imagesrcset":
			tag.Attr[i].Val = r.replace(srcsetPath, a.Val)
		case "style":
			tag.Attr[i].Val = r.style(a.Val)
		}
		changed = changed || tag.Attr[i].Val != a.Val
	}
	return changed
}

func hasPolicy(tag html.Token) bool {
	return strings.EqualFold(attribute(tag, "http-equiv"), "Content-Security-Policy")
}

func attribute(tag html.Token, key string) string {
	for _, a := range tag.Attr {
		if a.Key == key {
			return a.Val
		}
	}
	return ""
}
