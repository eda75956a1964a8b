package modules

import (
	"bytes"
	"compress/gzip"
	"io"

	"github.com/andybalholm/brotli"
)

// Compress returns a file in the two encodings that browsers accept. A module takes many seconds.
func Compress(file []byte) (gzipped, brotlied []byte) {
	var gz, br bytes.Buffer
	gzipWriter, _ := gzip.NewWriterLevel(&gz, gzip.BestCompression) // the level is valid
	for _, w := range []io.WriteCloser{gzipWriter, brotli.NewWriterLevel(&br, brotli.BestCompression)} {
		_, _ = w.Write(file) // a Buffer does not fail
		_ = w.Close()
	}
	return gz.Bytes(), br.Bytes()
}
