// Package portal packs a game's web client into a zip file for itch.io and similar portals. These serve it from a
// folder of their own host, in a frame, so its paths must be relative and it must be told where its server is.
package portal

import (
	"archive/zip"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"net/netip"
	"net/url"
	"path"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/overtime-server/overtime/game/private"
)

// The limits of itch.io, for the extracted files.
const (
	maxFiles     = 1000
	maxPath      = 240 // characters
	maxFileBytes = 200e6
	maxBytes     = 500e6
)

// Site is a web client. It is not safe for concurrent use.
type Site struct {
	files  map[string][]byte // by path, without a leading slash
	served map[string][]byte // those of them that are Overtime's client
	local  string            // the folder of AddLocalGame, or ""
	worker string            // the name of the script in it that starts this version
}

// ParseServer returns the base URL of a server, from what an author may type: a host, or an HTTPS or WebSocket URL.
func ParseServer(address string) (*url.URL, error) {
	address = strings.TrimSpace(address)
	if !strings.Contains(address, "://") {
		address = "https://" + address
	}
	u, err := url.Parse(address)
	if err == nil {
		u.Scheme = strings.Replace(u.Scheme, "ws", "http", 1)
	}
	if err != nil || u.Hostname() == "" || u.Scheme != "https" && u.Scheme != "http" ||
		u.User != nil || u.RawQuery != "" || u.Fragment != "" {
		return nil, errors.New("want your server's address, such as https://play.example.com")
	}
	ip, _ := netip.ParseAddr(u.Hostname())
	if u.Scheme == "http" && !ip.IsLoopback() && u.Hostname() != "localhost" {
		return nil, errors.New("want https://, because browsers let the pages of portals reach no other server")
	}
	u.Path, u.RawPath = strings.TrimSuffix(strings.TrimSuffix(u.Path, "/"), "/v1/play")+"/", ""
	return u, nil
}

// Read loads a web client, without private files such as .git or .env. served are the scripts of Overtime's client by
// name, which a server provides beside the page. They are added if the page needs them.
func Read(page fs.FS, served map[string][]byte) (*Site, error) {
	s := &Site{files: map[string][]byte{}}
	var total int64
	if err := s.add(private.Without(page), ".", &total); err != nil {
		return nil, err
	}
	if s.files["index.html"] == nil {
		return nil, errors.New("it has no index.html")
	}
	if s.mentions("overtime.js") {
		maps.Copy(s.files, served) // a server prefers these to the page's own too
		s.served = served
	}
	if !s.mentions(serverMeta) {
		return nil, errors.New("it does not contain Overtime's client: if it has a build step, build it first")
	}
	return s, s.checkCount()
}

// AddLocalGame adds the files of a local game, which are all in one folder. Point tells the pages where that is.
func (s *Site) AddLocalGame(folder string, files map[string][]byte) error {
	maps.Copy(s.files, files)
	worker := files[folder+"/worker.js"]
	s.local, s.worker = folder, "worker-"+hash(worker)+".js" // which the next upload does not replace
	s.files[folder+"/"+s.worker] = worker
	return s.checkCount()
}

func (s *Site) isOfLocalGame(name string) bool {
	return s.local != "" && strings.HasPrefix(name, s.local+"/")
}

// add reads a file or a folder. It follows symbolic links, whose loops end at the limits.
func (s *Site) add(page fs.FS, name string, total *int64) error {
	info, err := fs.Stat(page, name)
	switch {
	case err != nil:
		return err
	case utf8.RuneCountInString(name) > maxPath:
		return fmt.Errorf("the path %s has more than the %d characters that itch.io allows", name, maxPath)
	case info.IsDir():
		entries, err := fs.ReadDir(page, name)
		for _, e := range entries {
			if err == nil {
				err = s.add(page, path.Join(name, e.Name()), total)
			}
		}
		return err
	case !info.Mode().IsRegular():
		return fmt.Errorf("%s is not a regular file", name)
	case info.Size() > maxFileBytes:
		return fmt.Errorf("%s is larger than the %d MB that itch.io allows", name, int(maxFileBytes/1e6))
	}
	if *total += info.Size(); *total > maxBytes {
		return fmt.Errorf("it is larger than the %d MB that itch.io allows", int(maxBytes/1e6))
	}
	if s.files[name], err = fs.ReadFile(page, name); err != nil {
		return err
	}
	return s.checkCount()
}

func (s *Site) checkCount() error {
	if len(s.files) > maxFiles {
		return fmt.Errorf("it has more than the %d files that itch.io allows", maxFiles)
	}
	return nil
}

// Len returns the number of files.
func (s *Site) Len() int { return len(s.files) }

func (s *Site) names() []string { return slices.Sorted(maps.Keys(s.files)) }

// unpackingOrder returns the names with the pages last. A browser that got a new page while the other files are still
// being unpacked would cache their old content under the new version's addresses, and keep that mixture.
func (s *Site) unpackingOrder() []string {
	pages := slices.DeleteFunc(s.names(), func(name string) bool { return !isPage(name) || name == "index.html" })
	return slices.Concat(slices.DeleteFunc(s.names(), isPage), pages, []string{"index.html"})
}

// WriteZip writes the files, with index.html in the top folder. Their time must differ from that of earlier uploads,
// because hosts tell by it whether a browser's copy is up to date.
func (s *Site) WriteZip(w io.Writer, modified time.Time) error {
	z := zip.NewWriter(w)
	for _, name := range s.unpackingOrder() {
		header := &zip.FileHeader{Name: name, Method: zip.Deflate, Modified: modified}
		header.SetMode(0o644)
		file, err := z.CreateHeader(header)
		if err == nil {
			_, err = file.Write(s.files[name])
		}
		if err != nil {
			return err
		}
	}
	return z.Close()
}
