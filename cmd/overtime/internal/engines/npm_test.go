package engines

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

func TestInstallPackage(t *testing.T) {
	web, root := filepath.Join(checkout, "netcode", "web"), t.TempDir()
	dir := filepath.Join(root, "web", PackageDir)
	install := func(want bool) {
		t.Helper()
		if changed, err := InstallPackage(web, dir); changed != want || err != nil {
			t.Fatalf("changed: %v, %v", changed, err)
		}
	}
	put := func(path, text string) {
		t.Helper()
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	install(true)
	manifest := read(t, dir, "package.json")
	if strings.Contains(manifest, "devDependencies") || !strings.Contains(manifest, `"./vite"`) {
		t.Errorf("package.json is %s", manifest)
	}
	put(filepath.Join(dir, "package.json"), strings.ReplaceAll(manifest, "\n", "\r\n")) // as git checks out on Windows
	install(false)

	put(filepath.Join(dir, "dist", "overtime.js"), "old")
	put(filepath.Join(dir, "dist", "removed.js"), "old")
	install(true)
	if read(t, dir, "dist", "overtime.js") != read(t, web, "dist", "overtime.js") ||
		exists(filepath.Join(dir, "dist", "removed.js")) {
		t.Error("the old client has stayed")
	}

	foreign := filepath.Join(root, "fork", PackageDir)
	put(filepath.Join(foreign, "package.json"), "{}")
	put(filepath.Join(root, "web", "node_modules", PackageDir, "package.json"), manifest)
	if _, err := InstallPackage(web, foreign); err == nil || read(t, foreign, "package.json") != "{}" {
		t.Errorf("another package was overwritten (%v)", err)
	}
	if found := FindPackages(root); !slices.Equal(found, []string{dir}) {
		t.Errorf("found %q", found)
	}
}
