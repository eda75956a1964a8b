package npm

import (
	"os"
	"path"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/cmd/overtime/internal/project"
)

const repository = "https://github.com/overtime-server/overtime/"

func TestPagesLinkToSourceByURL(t *testing.T) {
	for text, want := range map[string]string{
		"[a](../../game/def.go)":           "[a](" + repository + "blob/v1.2.3/game/def.go)",
		"[`a`](../../schema/README.md#b)":  "[`a`](" + repository + "blob/v1.2.3/schema/README.md#b)",
		"![a](a.svg)":                      "![a](" + repository + "raw/v1.2.3/docs/start/a.svg)",
		`<img src="a.png" alt="a">`:        `<img src="` + repository + `raw/v1.2.3/docs/start/a.png" alt="a">`,
		"[a](../logic/state.md#b) [c](#d)": "[a](../logic/state.md#b) [c](#d)",
		"[a](https://go.dev/dl)":           "[a](https://go.dev/dl)",
		"`f[T](x)`\n```go\nf[T](x)\n```":   "`f[T](x)`\n```go\nf[T](x)\n```",
	} {
		if got := linkToRepository("docs/start/tutorial.md", text, "v1.2.3"); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestPackedReadmeLinksToItsVersion(t *testing.T) {
	template, err := os.ReadFile("packages/README.md.tmpl")
	if err != nil {
		t.Fatal(err)
	}
	text := string(linkToVersion(template, "v1.2.3"))
	if strings.Contains(text, "/main/") || !strings.Contains(text, repository+"blob/v1.2.3/docs/") {
		t.Errorf("the links do not name the version:\n%s", text)
	}
}

func TestRevision(t *testing.T) {
	for version, want := range map[string]string{
		"v1.2.3":                               "v1.2.3",
		"v1.2.3-dirty":                         "v1.2.3",
		"v1.2.3-rc.1":                          "v1.2.3-rc.1",
		"v1.2.3-14-g0d35825c-dirty":            "0d35825c",
		"v0.0.0-0-g0d35825":                    "0d35825",
		"v1.2.4-0.20270109094100-0d35825c1234": "0d35825c1234",
		"v0.0.0-0-g0":                          "main",
	} {
		if got := revision(version); got != want {
			t.Errorf("%s: got %s, want %s", version, got, want)
		}
	}
}

func TestPackedManualHasNoBrokenLink(t *testing.T) {
	const source = "../../../.."
	pages, err := Packer{Go: project.Go{Dir: source}, Version: "v1.2.3"}.manual()
	if err != nil || pages["docs/README.md"] == nil || pages["docs/start/tutorial.md"] == nil {
		t.Fatalf("%d pages, error %v", len(pages), err)
	}
	for name, text := range pages {
		for _, m := range pageLink.FindAllStringSubmatch(string(text), -1) {
			link, _, _ := strings.Cut(m[2], "#")
			if _, file, isSource := strings.Cut(link, "/v1.2.3/"); isSource {
				if _, err := os.Stat(path.Join(source, file)); err != nil {
					t.Errorf("%s: %v", name, err)
				}
			} else if link != "" && !notAFile.MatchString(link) && pages[path.Join(path.Dir(name), link)] == nil {
				t.Errorf("%s links to %s, which is not in the package", name, link)
			}
		}
	}
}
