package npm

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
)

func TestParsePlatforms(t *testing.T) {
	for list, want := range map[string]string{
		"":                                 "[" + Host.String() + "]",
		"all":                              "[linux-x64 linux-arm64 darwin-x64 darwin-arm64 win32-x64 win32-arm64]",
		"win32-x64,darwin-arm64 win32-x64": "[win32-x64 darwin-arm64]",
	} {
		if got, err := ParsePlatforms(list); err != nil || fmt.Sprint(got) != want {
			t.Errorf("%q: %v, %v", list, got, err)
		}
	}
	if _, err := ParsePlatforms("linux-amd64"); err == nil || !strings.Contains(err.Error(), "linux-x64") {
		t.Errorf("a name of Go: %v", err)
	}
}

func TestPlatformsAreThoseOfARelease(t *testing.T) {
	config, err := os.ReadFile("../../../../.goreleaser.yaml")
	if err != nil {
		t.Fatal(err)
	}
	lists := regexp.MustCompile(`goos: \[(.*)\]\s+goarch: \[(.*)\]`).FindStringSubmatch(string(config))
	var released []Platform
	for system := range strings.SplitSeq(lists[1], ", ") {
		for arch := range strings.SplitSeq(lists[2], ", ") {
			released = append(released, Platform{system, arch})
		}
	}
	if !slices.Equal(released, Platforms) {
		t.Errorf("a release has %v, and npm %v", released, Platforms)
	}
}
