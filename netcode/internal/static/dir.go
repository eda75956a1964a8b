package static

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io"
	"io/fs"
	"mime"
	"net/http"
	"net/url"
	"path"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/klauspost/compress/gzhttp"
)

// Bounds of the cache of compressed files. A file that does not fit is compressed while it is sent.
const (
	maxCachedFile = 128 << 20 // bytes before compression
	maxCache      = 256 << 20 // compressed bytes of all files
	maxEntries    = 1 << 16   // on overflow the cache starts empty
)

// Handler serves the files of a file system for GET and HEAD, and a folder's index.html for the folder. Every other
// request goes to next; folders are never listed. A file whose size or modification time changes is read again.
func Handler(files fs.FS, next http.Handler) http.Handler {
	return &dir{files: files, next: next, room: maxCache, entries: map[string]*entry{}}
}

type dir struct {
	files fs.FS
	next  http.Handler
	room  int // capacity of the cache in bytes

	mu      sync.Mutex // guards the following, and entry.cached
	entries map[string]*entry
	used    int
}

// entry is what is known about one version of a file.
type entry struct {
	size     int64
	modified time.Time
	cached   int // bytes that count towards dir.used

	once   sync.Once // guards the writing of the following
	err    error
	file   File   // without Body: the file system has that
	stream bool   // compressible, but not cached
	coding string // the content coding in which the file is stored, if any
}

func (d *dir) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if r.Method != http.MethodGet && r.Method != http.MethodHead {
		d.next.ServeHTTP(w, r)
		return
	}
	name := path.Join(".", path.Clean("/"+r.URL.Path))
	info, err := fs.Stat(d.files, name)
	folder := err == nil && info.IsDir()
	if folder {
		name = path.Join(name, "index.html")
		info, err = fs.Stat(d.files, name)
	}
	switch {
	case err != nil || !info.Mode().IsRegular():
		d.next.ServeHTTP(w, r)
	case folder && r.URL.Path != "" && !strings.HasSuffix(r.URL.Path, "/"):
		// The page's relative links need the slash. The target is relative because a proxy may add a prefix.
		target := url.URL{Path: "./" + path.Base(r.URL.Path) + "/", RawQuery: r.URL.RawQuery}
		w.Header().Set("Location", target.String())
		w.WriteHeader(http.StatusMovedPermanently)
	default:
		if err := d.serve(w, r, name, info); err != nil {
			http.Error(w, "the file cannot be read", http.StatusInternalServerError)
		}
	}
}

func (d *dir) serve(w http.ResponseWriter, r *http.Request, name string, info fs.FileInfo) error {
	e := d.entry(name, info)
	e.once.Do(func() { e.err = d.load(name, e) })
	if e.err != nil {
		d.forget(name)
		return e.err
	}
	if e.file.Gzip != nil && wants(r, "gzip") {
		e.file.ServeHTTP(w, r)
		return nil
	}
	f, err := d.files.Open(name)
	if err != nil {
		return err
	}
	defer f.Close()
	content, ok := f.(io.ReadSeeker)
	if !ok { // as in a zip archive
		body, err := io.ReadAll(f)
		if err != nil {
			return err
		}
		content = bytes.NewReader(body)
	}
	var h http.Handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { send(w, r, content) })
	etag := `"` + e.file.Hash + `"`
	if e.stream && wants(r, "gzip") {
		h, etag = gzhttp.GzipHandler(h), "W/"+etag
	} else if e.stream || e.file.Gzip != nil {
		w.Header().Add("Vary", "Accept-Encoding")
	}
	if e.coding != "" {
		w.Header().Set("Content-Encoding", e.coding)
		// ServeContent leaves out the length of encoded content, but a loader shows its progress by it.
		if r.Header.Get("If-Match") == "" { // a failed precondition has no body
			w.Header().Set("Content-Length", strconv.FormatInt(e.size, 10))
		}
	}
	setHeaders(w.Header(), e.file.Type)
	w.Header().Set("ETag", etag)
	h.ServeHTTP(w, r)
	return nil
}

// entry returns the entry for this version of a file, which may not be loaded yet.
func (d *dir) entry(name string, info fs.FileInfo) *entry {
	d.mu.Lock()
	defer d.mu.Unlock()
	old := d.entries[name]
	switch {
	case old != nil && old.size == info.Size() && old.modified.Equal(info.ModTime()):
		return old
	case old != nil:
		d.used -= old.cached
	case len(d.entries) >= maxEntries:
		clear(d.entries)
		d.used = 0
	}
	e := &entry{size: info.Size(), modified: info.ModTime()}
	d.entries[name] = e
	return e
}

func (d *dir) forget(name string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if e := d.entries[name]; e != nil {
		d.used -= e.cached
		delete(d.entries, name)
	}
}

// load reads a file to find its type, its hash and its compressed form.
func (d *dir) load(name string, e *entry) error {
	f, err := d.files.Open(name)
	if err != nil {
		return err
	}
	defer f.Close()
	hash := sha256.New()
	source := io.TeeReader(f, hash)
	head := make([]byte, min(e.size, 512)) // all that DetectContentType looks at
	if _, err := io.ReadFull(source, head); err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	if contentType, coding, ok := unityFile(name); ok {
		e.file.Type, e.coding = contentType, coding
	} else if e.file.Type = mime.TypeByExtension(path.Ext(name)); e.file.Type == "" {
		e.file.Type = http.DetectContentType(head)
	}
	compressible := e.coding == "" && gzhttp.DefaultContentTypeFilter(e.file.Type)
	if compressible && e.size <= maxCachedFile {
		body := bytes.NewBuffer(append(make([]byte, 0, e.size+bytes.MinRead), head...))
		_, err = body.ReadFrom(source)
		e.file.Type = withTrueCharset(e.file.Type, body.Bytes())
		if zipped := compress(body.Bytes()); d.reserve(name, e, len(zipped)) {
			e.file.Gzip = zipped
		} else {
			e.stream = zipped != nil
		}
	} else {
		_, err = io.Copy(io.Discard, source)
		e.stream = compressible
	}
	e.file.Hash = hex.EncodeToString(hash.Sum(nil)[:16])
	return err
}

// reserve takes room in the cache for an entry that is still current.
func (d *dir) reserve(name string, e *entry, size int) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.entries[name] != e || d.used+size > d.room {
		return false
	}
	e.cached = size
	d.used += size
	return true
}
