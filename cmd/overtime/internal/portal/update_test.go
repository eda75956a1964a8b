package portal

import (
	"archive/zip"
	"bytes"
	"encoding/json"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"
)

var firstScript = regexp.MustCompile(`<script src="[./]+overtime-update.js\?v=(\w+)" [^>]+></script>`)

// versioned returns the files of a web client after Version, with V for the version and without firstScript. listed are
// those that updateFile looks after.
func versioned(t *testing.T, page map[string]string) (files map[string]string, version string, listed []string) {
	served := map[string][]byte{"overtime.js": []byte(`import(logic, "` + serverMeta + `")`)}
	site, err := Read(folder(page), served)
	if err == nil {
		err = site.Version()
	}
	if err != nil {
		t.Fatal(err)
	}
	files, version = map[string]string{}, string(firstScript.FindSubmatch(site.files["index.html"])[1])
	for name, content := range site.files {
		files[name] = strings.ReplaceAll(firstScript.ReplaceAllString(string(content), ""), version, "V")
	}
	var hashes map[string]string
	_, list, _ := strings.Cut(files[updateFile], "=")
	if err := json.NewDecoder(strings.NewReader(list)).Decode(&hashes); err != nil {
		t.Fatal(err)
	}
	return files, version, slices.Sorted(maps.Keys(hashes))
}

func TestCodeGetsAVersionAndTheRestIsListed(t *testing.T) {
	want := map[string]string{
		"index.html": `<link rel="Stylesheet" href="a.css?x&amp;v=V#y"><link rel="modulepreload" href="lib/a.js?v=V">` +
			`<script type="module" src="game.js?v=V"></script><script src="//cdn.example/c.js"></script>` +
			`<script type=module>import './game.js?v=V'</script><img src=a.png>`,
		"game.js":  "import './overtime.js?v=V'; import(`./lib/a.js?v=V`); new Worker('w.js'); import '//a.example/'",
		"lib/a.js": `export * from "../game.js?v=V"`,
		"a.css":    "", "a.png": "1", "w.js": "",
	}
	page, before := map[string]string{}, strings.NewReplacer("?v=V", "", "&amp;v=V", "")
	for name, text := range want {
		page[name] = before.Replace(text)
	}
	files, version, listed := versioned(t, page)
	for name, text := range want {
		if files[name] != text {
			t.Errorf("%s:\n got %s\nwant %s", name, files[name], text)
		}
	}
	if !slices.Equal(listed, []string{"a.png", "w.js"}) {
		t.Errorf("listed: %q", listed)
	}
	_, same, _ := versioned(t, page)
	page["a.png"] = "2"
	if _, next, _ := versioned(t, page); same != version || next == version {
		t.Errorf("the version is %s, then %s, and after a change %s", version, same, next)
	}
}

func TestNoModuleGetsTwoAddresses(t *testing.T) {
	const entry, game = `<script type=module src=game.js></script>`, `import './overtime.js'`
	for _, more := range []string{
		`<script>import('./' + name)</script>`, "<script>import(`./${name}.js`)</script>", `<script>)</script>`,
		`<script type=importmap>{}</script>`, `<script type=module src=game.js integrity=sha256-x></script>`,
		`<meta http-equiv=content-security-policy content="script-src 'sha256-x'">`,
	} {
		files, _, listed := versioned(t, map[string]string{"index.html": entry + more, "game.js": game})
		if !strings.HasPrefix(files["index.html"], entry) || files["game.js"] != game ||
			!slices.Equal(listed, []string{"game.js", "overtime.js"}) {
			t.Errorf("with %s: %s, %s, %q", more, files["index.html"], files["game.js"], listed)
		}
	}
}

func TestFilesHaveTheTimeOfTheZip(t *testing.T) {
	var b bytes.Buffer
	at := time.Date(2027, 3, 4, 5, 6, 7, 0, time.FixedZone("", 3600))
	if err := (&Site{files: map[string][]byte{"index.html": nil}}).WriteZip(&b, at); err != nil {
		t.Fatal(err)
	}
	z, err := zip.NewReader(bytes.NewReader(b.Bytes()), int64(b.Len()))
	if err != nil || !z.File[0].Modified.Equal(at) {
		t.Errorf("%v, %+v", err, z)
	}
}

func TestPagesAreUnpackedAfterWhatTheyLoad(t *testing.T) {
	want := []string{"a.js", "overtime.js", "z.png", "about.html", "rules.html", "index.html"}
	site := &Site{files: map[string][]byte{}}
	for _, name := range want {
		site.files[name] = nil
	}
	var b bytes.Buffer
	if err := site.WriteZip(&b, time.Now()); err != nil {
		t.Fatal(err)
	}
	z, err := zip.NewReader(bytes.NewReader(b.Bytes()), int64(b.Len()))
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, f := range z.File {
		got = append(got, f.Name)
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
