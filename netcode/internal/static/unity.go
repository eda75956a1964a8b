package static

import (
	"path"
	"strings"
)

var (
	unityCodings = map[string]string{".gz": "gzip", ".br": "br"}
	unityTypes   = map[string]string{
		".js": "text/javascript; charset=utf-8", ".wasm": "application/wasm",
		".data": "application/octet-stream", ".json": "application/json",
	}
)

// unityFile recognizes a compressed file of a Unity web build, such as Build/game.wasm.br, and returns the type and the
// coding of its content. Unity's loader asks for the file by that name and expects the browser to decompress it. Files
// outside a folder named Build are not recognized, because other pages decompress such files themselves.
func unityFile(name string) (contentType, coding string, ok bool) {
	ext := path.Ext(name)
	contentType, coding = unityTypes[path.Ext(strings.TrimSuffix(name, ext))], unityCodings[ext]
	return contentType, coding, contentType != "" && coding != "" && path.Base(path.Dir(name)) == "Build"
}
