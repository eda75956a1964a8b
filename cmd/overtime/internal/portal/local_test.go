package portal

import (
	"strings"
	"testing"
	"testing/fstest"
)

func TestPointWithoutServer(t *testing.T) {
	const worker = `import "/game.js"`
	page := fstest.MapFS{
		"index.html":      {Data: []byte(`<script src=/overtime.js></script><a href="/shop">`)},
		"help/index.html": {Data: []byte(`<meta name="overtime-local" content="old"><p>`)},
	}
	site, err := Read(page, map[string][]byte{"overtime.js": []byte(serverMeta)})
	if err == nil {
		err = site.AddLocalGame("local", map[string][]byte{"local/worker.js": []byte(worker)})
	}
	if err != nil {
		t.Fatal(err)
	}
	if warnings := site.Point(nil, 0); len(warnings) != 1 || !strings.Contains(warnings[0], `"/shop"`) {
		t.Errorf("warnings: %q", warnings)
	}
	const meta = `<meta name="overtime-server" content=""><meta name="overtime-local" content="`
	versioned := "worker-" + hash([]byte(worker)) + ".js"
	named := `<meta name="overtime-worker" content="` + versioned + `">`
	for name, want := range map[string]string{
		"index.html":         meta + `./local">` + named + `<script src="./overtime.js"></script><a href="/shop">`,
		"help/index.html":    meta + `../local">` + named + `<p>`,
		"local/worker.js":    worker,
		"local/" + versioned: worker,
	} {
		if got := string(site.files[name]); got != want {
			t.Errorf("%s is %s, want %s", name, got, want)
		}
	}
}
