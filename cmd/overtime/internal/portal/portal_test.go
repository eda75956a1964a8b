package portal

import (
	"archive/zip"
	"bytes"
	"fmt"
	"io/fs"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
	"time"
)

func folder(files map[string]string) fstest.MapFS {
	all := fstest.MapFS{}
	for name, content := range files {
		all[name] = &fstest.MapFile{Data: []byte(content)}
	}
	return all
}

var client = map[string][]byte{"overtime.js": []byte(serverMeta), "overtime-predict.js": {}}

// pack returns the contents of the zip file of a web client.
func pack(files map[string]string) (packed map[string]string, warnings []string, err error) {
	server, _ := ParseServer("play.example.com/a&b")
	var b bytes.Buffer
	site, err := Read(folder(files), client)
	if err == nil {
		warnings = site.Point(server, 7)
		err = site.WriteZip(&b, time.Now())
	}
	if err != nil {
		return nil, nil, err
	}
	z, err := zip.NewReader(bytes.NewReader(b.Bytes()), int64(b.Len()))
	if err != nil {
		return nil, nil, err
	}
	packed = map[string]string{}
	for _, f := range z.File {
		content, err := fs.ReadFile(z, f.Name)
		if packed[f.Name] = string(content); err != nil {
			return nil, nil, err
		}
	}
	return packed, warnings, nil
}

const meta = `<meta name="overtime-server" content="https://play.example.com/a&amp;b/">` +
	`<meta name="overtime-version" content="7">`

func TestPathsBecomeRelative(t *testing.T) {
	files := map[string][2]string{ // before and after
		"index.html": {
			"\ufeff<!DOCTYPE html>\r\n<HTML><meta charset=utf-8><title>a <b> src=\"/game.js\"</title><!-- <p> -->" +
				`<SCRIPT SRC=/game.js?v=1></SCRIPT><script type=module>import '/overtime.js'</script>` +
				`<script type=importmap>{"imports": {"lib/": "/lib/"}}</script><a href="/">/game.js</a>` +
				`<img src='/avatar/1' srcset="/a%20b.png 2x, //cdn.example/c.png 3x"><a  href="#top">`,
			"\ufeff<!DOCTYPE html>\r\n<HTML><meta charset=utf-8><title>a <b> src=\"/game.js\"</title><!-- <p> -->" +
				meta + `<script src="./game.js?v=1"></SCRIPT><script type=module>import './overtime.js'</script>` +
				`<script type=importmap>{"imports": {"lib/": "./lib/"}}</script><a href="./index.html">/game.js</a>` +
				`<img src="https://play.example.com/a&amp;b/avatar/1" ` +
				`srcset="./a%20b.png 2x, //cdn.example/c.png 3x"><a  href="#top">`,
		},
		"help/index.html": {
			`<meta name=overtime-server content=old><style>p{background:url(/a%20b.png)}</style>`,
			meta + `<style>p{background:url(../a%20b.png)}</style>`,
		},
		"game.js":  {`import{a}from"/lib/a.js";say("from '/'")`, `import{a}from"./lib/a.js";say("from '/'")`},
		"lib/a.js": {"import(`/game.js`); import './b.js'", "import(`../game.js`); import './b.js'"},
		"lib/a.css": {
			`@import "/lib/a.css"; p{background:url( '/a b.png' ), url(data:,/x)}`,
			`@import "../lib/a.css"; p{background:url( '../a b.png' ), url(data:,/x)}`,
		},
		"help/more.html": {`<base href="/"><img src=/a(1).png>`, meta + `<base href="../"><img src="./a(1).png">`},
		"quoted.js": {`/'/.test("import '/gone.js'"); export * from '/game.js' // import '/game.js'`,
			`/'/.test("import '/gone.js'"); export * from './game.js' // import '/game.js'`},
		"help/a.js":  {"import(`/lib/${name}.js`)", "import(`../lib/${name}.js`)"},
		"help/a.css": {`p{background:URL("/a(1).png")}`, `p{background:URL("../a(1).png")}`},
		"links.html": {`<a href="/help#top">`, meta + `<a href="./help/index.html#top">`},
		"a(1).png":   {},
		"a b.png":    {`"/game.js"`, `"/game.js"`},
		"empty":      {},
	}
	page := map[string]string{".env": "secret", ".git/config": "", "lib/.DS_Store": "",
		"app.js.map": "", "words.server.ts": ""}
	for name, f := range files {
		page[name] = f[0]
	}
	packed, warnings, err := pack(page)
	if err != nil || warnings != nil {
		t.Fatal(err, warnings)
	}
	for name, f := range files {
		if packed[name] != f[1] {
			t.Errorf("%s:\n got %s\nwant %s", name, packed[name], f[1])
		}
	}
	if _, has := packed["overtime-predict.js"]; !has || len(packed) != len(files)+2 {
		t.Errorf("%d files, want those of the page and two of the client", len(packed))
	}
}

func TestPathsInScriptsGetAWarning(t *testing.T) {
	_, warnings, err := pack(map[string]string{
		"index.html": "<script src=/overtime.js></script>", "map.json": "{}", "art/1.png": "x",
		"game.js": "fetch('/map.json?v=2'); load(`/art/${n}.png`); fetch('/map.json?v=2'); s.split('/');" +
			"fetch('/shop'); server.fetch('/mine')",
		"old.html": `<base href="/game/">`,
		"vite.js":  "__vite__mapDeps([0]); var u=function(e){return`/`+e}",
	})
	want := []string{
		`game.js: the path "/map.json?v=2"`, `game.js: the path "/art/"`,
		`game.js: the request for "/shop"`, "old.html: its paths", "vite.js: its chunks",
	}
	if err != nil || !slices.EqualFunc(warnings, want, strings.HasPrefix) {
		t.Errorf("%v, %q", err, warnings)
	}
}

func TestUnfitClientsAreRefused(t *testing.T) {
	const index = "<script src=/overtime.js></script>"
	many := map[string]string{"index.html": index}
	for i := range maxFiles - 2 {
		many[fmt.Sprint(i)] = ""
	}
	for want, files := range map[string]map[string]string{
		"no index.html":  {"dist/index.html": index},
		"1000 files":     many, // with the two of the client
		"240 characters": {"index.html": index, strings.Repeat("a/", 120) + "b": ""},
		"build it first": {"index.html": "<h1>The web client is not built yet</h1>"},
	} {
		if _, _, err := pack(files); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, want %q", err, want)
		}
	}
}

func TestParseServer(t *testing.T) {
	for address, want := range map[string]string{
		"play.example.com":                "https://play.example.com/",
		" https://example.com:8443/game ": "https://example.com:8443/game/",
		"wss://example.com/v1/play":       "https://example.com/",
		"http://127.0.0.1:8080":           "http://127.0.0.1:8080/",
		"http://example.com":              "want https://",
		"https://me:secret@example.com":   "want your server's",
		"https://example.com/?match=1":    "want your server's",
		"ftp://example.com":               "want your server's",
		"":                                "want your server's",
	} {
		u, err := ParseServer(address)
		if err == nil && u.String() != want || err != nil && !strings.HasPrefix(err.Error(), want) {
			t.Errorf("%q: %v, %v; want %s", address, u, err, want)
		}
	}
}
