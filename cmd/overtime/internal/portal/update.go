package portal

import (
	"cmp"
	"crypto/sha256"
	_ "embed"
	"encoding/json"
	"fmt"
	"net/url"
	"path"
	"slices"
	"strings"

	"golang.org/x/net/html"
)

// updateFile is the name of updateScript in a web client.
const updateFile = "overtime-update.js"

// updateScript is netcode/web/src/portal-update.ts, as make bundle writes it.
//
//go:embed update.js
var updateScript []byte

// Version keeps browsers from mixing the files with those of another upload to the same folder, whose host may let them
// be cached for any time. The addresses of scripts and styles get a version. The other files, whose addresses a script
// may compute, are listed in updateFile, which runs first in each page. Call it once, after Point.
func (s *Site) Version() error {
	all := sha256.New()
	all.Write(updateScript)
	for _, name := range s.names() {
		fmt.Fprintln(all, name, hash(s.files[name]))
	}
	v := &versioner{site: s, version: hash(all.Sum(nil)), modules: true}
	changed := v.rewrite()
	if !v.modules {
		changed = v.rewrite()
	}
	others := map[string]string{}
	for name, content := range changed {
		s.files[name] = content
		if !v.versioned[name] && name != "index.html" {
			others[name] = hash(content)
		}
	}
	list, _ := json.Marshal(others) // strings always encode
	s.files[updateFile] = fmt.Appendf(nil, "'use strict';{const files=%s;\n%s}", list, updateScript)
	return s.checkCount()
}

func hash(content []byte) string { return fmt.Sprintf("%.8x", sha256.Sum256(content)) }

// versioner adds a version to addresses.
type versioner struct {
	site      *Site
	version   string
	versioned map[string]bool // the files whose addresses have it

	// modules says whether those get it too. It is cleared if one of them might also be imported without, which would
	// run it twice, or if a page fixes the content of scripts.
	modules bool
}

// rewrite returns the new content of all files but those of the local game, whose names have a version.
func (v *versioner) rewrite() map[string][]byte {
	files := map[string][]byte{}
	v.versioned = map[string]bool{}
	for name, content := range v.site.files {
		switch {
		case v.site.isOfLocalGame(name):
		case isPage(name):
			files[name] = []byte(v.page(name, string(content)))
		case isScript(name):
			files[name] = []byte(v.script(path.Dir(name), string(content), v.site.served[name] != nil))
		default:
			files[name] = content
		}
	}
	return files
}

// address adds the version to a URL that is relative to a folder, and leaves any other alone.
func (v *versioner) address(dir, ref string) string {
	u, err := url.Parse(strings.TrimSpace(ref))
	if err != nil || u.Scheme != "" || u.Host != "" || u.Path == "" || path.IsAbs(u.Path) {
		return ref
	}
	v.versioned[path.Join(dir, u.Path)] = true
	ref, fragment, hasFragment := strings.Cut(strings.TrimSpace(ref), "#")
	if strings.Contains(ref, "?") {
		ref += "&v=" + v.version
	} else {
		ref += "?v=" + v.version
	}
	if hasFragment {
		ref += "#" + fragment
	}
	return ref
}

// script rewrites imports. Overtime's own client computes only the address of a game's logic.
func (v *versioner) script(dir, text string, ofClient bool) string {
	if !v.modules {
		return text
	}
	s, err := parseScript(text)
	if err != nil || s.computesImport && !ofClient {
		v.modules = false
		return text
	}
	return s.replaceImports(func(module token) string { return v.address(dir, module.text()) })
}

// page rewrites the scripts and the links to styles of an HTML page, and adds updateFile before them.
func (v *versioner) page(name, text string) string {
	dir, top := path.Dir(name), cmp.Or(strings.Repeat("../", strings.Count(name, "/")), "./")
	first := fmt.Sprintf(`<script src="%s%s?v=%s" data-overtime-version="%[3]s"></script>`, top, updateFile, v.version)
	return rewritePage(text, first, func(tag *html.Token, raw string) string {
		if attribute(*tag, "integrity") != "" || attribute(*tag, "type") == "importmap" ||
			hasPolicy(*tag) && strings.Contains(attribute(*tag, "content"), "'sha") {
			v.modules = false
		}
		if tag.Data == "base" {
			dir = path.Join(dir, attribute(*tag, "href"))
		}
		key := v.codeAttribute(*tag)
		i := slices.IndexFunc(tag.Attr, func(a html.Attribute) bool { return a.Key == key })
		if i < 0 {
			return raw
		}
		tag.Attr[i].Val = v.address(dir, tag.Attr[i].Val)
		return tag.String()
	}, func(of html.Token, text string) string {
		if of.Data == "script" && isJavaScript(attribute(of, "type")) {
			return v.script(dir, text, false)
		}
		return text
	})
}

// codeAttribute returns the attribute with which a tag names a script or a style that gets the version, or "".
func (v *versioner) codeAttribute(tag html.Token) string {
	is := func(key, word string) bool {
		return slices.Contains(strings.Fields(strings.ToLower(attribute(tag, key))), word)
	}
	switch {
	case tag.Data == "script" && (v.modules || !is("type", "module")):
		return "src"
	case tag.Data == "link" && (is("rel", "stylesheet") || v.modules && is("rel", "modulepreload")):
		return "href"
	}
	return ""
}
