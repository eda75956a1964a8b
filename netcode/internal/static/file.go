// Package static serves files the way a static host does: with content ETags, compression and range requests. A node
// serves the game's web client, the TypeScript client and the prediction modules with it.
//
// A file is hashed and compressed once, not for each request: requests for files have no rate limit, and they share
// the CPU with running matches.
package static

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"io"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/klauspost/compress/gzip"
)

// File is a file held in memory. It may serve requests from any goroutine, and must not be changed once it does.
type File struct {
	Type   string // Content-Type
	Hash   string // identifies Body; the ETag is made from it
	Body   []byte
	Gzip   []byte // Body compressed with gzip; may be nil
	Brotli []byte // Body compressed with Brotli; may be nil
}

// NewFile hashes body, and compresses it if that saves at least a tenth.
func NewFile(contentType string, body []byte) *File {
	sum := sha256.Sum256(body)
	return &File{Type: contentType, Hash: hex.EncodeToString(sum[:16]), Body: body, Gzip: compress(body)}
}

// ServeHTTP answers a GET or HEAD request. Unless the caller has set Cache-Control, browsers revalidate on every use.
func (f *File) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	h := w.Header()
	setHeaders(h, f.Type)
	if f.Gzip != nil || f.Brotli != nil {
		h.Add("Vary", "Accept-Encoding")
	}
	body, etag := f.Body, f.Hash
	switch {
	case f.Brotli != nil && wants(r, "br"):
		body, etag = f.Brotli, f.Hash+"-br"
		h.Set("Content-Encoding", "br")
	case f.Gzip != nil && wants(r, "gzip"):
		body, etag = f.Gzip, f.Hash+"-gzip"
		h.Set("Content-Encoding", "gzip")
	}
	h.Set("ETag", `"`+etag+`"`)
	send(w, r, bytes.NewReader(body))
}

// stallTimeout is how long a client may take for each part of a file, about 32 KiB.
const stallTimeout = 30 * time.Second

// send answers with content, honouring conditional and range requests. The server's write timeout does not cut off a
// download that makes progress: a game of 50 MB takes minutes on a slow connection.
func send(w http.ResponseWriter, r *http.Request, content io.ReadSeeker) {
	// ServeContent reads several ranges on a goroutine that can outlive the request, and must not touch w then.
	if !strings.Contains(r.Header.Get("Range"), ",") {
		content = progress{content, http.NewResponseController(w)}
	}
	http.ServeContent(w, r, "", time.Time{}, content)
}

// progress extends the write deadline whenever the next part is read.
type progress struct {
	io.ReadSeeker
	response *http.ResponseController
}

func (p progress) Read(b []byte) (int, error) {
	_ = p.response.SetWriteDeadline(time.Now().Add(stallTimeout)) // fails only where there are no deadlines
	return p.ReadSeeker.Read(b)
}

func setHeaders(h http.Header, contentType string) {
	h.Set("Content-Type", contentType)
	h.Set("X-Content-Type-Options", "nosniff")
	if h.Get("Cache-Control") == "" {
		// Without private, Cloudflare by default tells browsers to keep scripts and styles for four hours.
		h.Set("Cache-Control", "private, no-cache")
	}
}

// compress returns body as gzip, or nil if that saves less than a tenth.
func compress(body []byte) []byte {
	var out bytes.Buffer
	z, _ := gzip.NewWriterLevel(&out, 7) // a valid level; higher ones take much longer and gain little
	_, _ = z.Write(body)                 // a buffer takes everything
	_ = z.Close()
	if out.Len() >= len(body)/10*9 {
		return nil
	}
	return bytes.Clone(out.Bytes())
}

// wants reports whether the response may have a content coding (RFC 9110 12.5.3): a named coding overrides "*", and
// weight 0 refuses. Ranges refer to the uncompressed file.
func wants(r *http.Request, coding string) bool {
	if r.Header.Get("Range") != "" {
		return false
	}
	wildcard := false
	for item := range strings.SplitSeq(strings.Join(r.Header.Values("Accept-Encoding"), ","), ",") {
		name, q, _ := strings.Cut(strings.ToLower(strings.ReplaceAll(item, " ", "")), ";")
		weight, err := strconv.ParseFloat(strings.TrimPrefix(q, "q="), 64)
		accepted := err != nil || weight > 0
		switch name {
		case coding:
			return accepted
		case "*":
			wildcard = accepted
		}
	}
	return wildcard
}
