package npm

import (
	"errors"
	"io/fs"
	"os"
	"path"
	"regexp"
	"strings"

	"github.com/overtime-server/overtime/cmd/overtime/internal/project"
)

// ManualDir is the folder of the manual, in Overtime's source and in the package Main.
const ManualDir = "docs"

var (
	// pageLink matches what precedes the target of a link or an image, and that target. It also matches code, so that
	// nothing in code is taken for a link.
	pageLink = regexp.MustCompile("(?s)```.*?```|`[^`]*`|" + `(\]\(|<img src=")([^)"\s]+)`)

	notAFile  = regexp.MustCompile(`^([a-z]+:|#)`)
	imageFile = regexp.MustCompile(`\.(png|jpg|gif|svg|webp)$`)

	// describedCommit ends a version from git describe, and a pseudo-version of Go.
	describedCommit = regexp.MustCompile(`-g?([0-9a-f]{7,})(?:-dirty)?$`)
)

// manual returns the pages of the manual. They link to each other as files, and to everything else by its URL in the
// repository, as of Version.
func (p Packer) manual() (files, error) {
	f, tree := files{}, os.DirFS(p.Go.Dir)
	if _, err := fs.Stat(tree, ManualDir); errors.Is(err, fs.ErrNotExist) {
		return f, nil // overtime new also packs earlier releases
	}
	return f, fs.WalkDir(tree, ManualDir, func(name string, _ fs.DirEntry, err error) error {
		if err != nil || path.Ext(name) != ".md" {
			return err
		}
		text, err := fs.ReadFile(tree, name)
		f[name] = []byte(linkToRepository(name, string(text), revision(p.Version)))
		return err
	})
}

// linkToRepository replaces the links of a page that do not lead to a page of the manual by URLs.
func linkToRepository(page, text, revision string) string {
	return pageLink.ReplaceAllStringFunc(text, func(match string) string {
		parts := pageLink.FindStringSubmatch(match)
		before, link := parts[1], parts[2]
		target := path.Join(path.Dir(page), link)
		file, _, _ := strings.Cut(target, "#")
		isPage := strings.HasPrefix(file, ManualDir+"/") && path.Ext(file) == ".md"
		if link == "" || notAFile.MatchString(link) || isPage {
			return match
		}
		view := "blob" // which GitHub also accepts for a folder
		if imageFile.MatchString(file) {
			view = "raw"
		}
		return before + "https://" + path.Join(project.Overtime, view, revision, target)
	})
}

// linkToVersion makes the URLs of files on the repository's main branch name those of a version.
func linkToVersion(text []byte, version string) []byte {
	const blob = project.Overtime + "/blob/"
	return []byte(strings.ReplaceAll(string(text), blob+"main/", blob+revision(version)+"/"))
}

// revision returns the name that Git has for the source of a version.
func revision(version string) string {
	if m := describedCommit.FindStringSubmatch(version); m != nil {
		return m[1]
	}
	if strings.HasPrefix(version, "v0.0.0-") { // the source is no repository
		return "main"
	}
	return strings.TrimSuffix(version, "-dirty")
}
