package peers

import (
	"crypto/rand"
	"encoding/base32"
	"strings"
)

// NewID returns an id that no other has: a letter for its kind and 80 random bits, fit for paths and file names.
func NewID(kind string) string {
	var b [10]byte
	_, _ = rand.Read(b[:]) // never fails, see crypto/rand
	return kind + strings.ToLower(base32.StdEncoding.EncodeToString(b[:]))
}
