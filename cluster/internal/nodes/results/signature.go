package results

import (
	"bytes"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/text"
)

const (
	minSecret      = 16       // bytes
	standardPrefix = "whsec_" // marks a base64 secret in Standard Webhooks
)

// signer signs deliveries in two formats: Overtime-Signature and Standard Webhooks. It is immutable.
type signer struct {
	plain    []byte   // key of Overtime-Signature
	standard [][]byte // keys of webhook-signature; there are several during a rotation
}

// readSigner reads the webhook's secret file. Each line that starts with whsec_ is a secret of its own. All other text
// together is one plain secret, because tools such as base64 wrap long secrets.
func readSigner(path string) (*signer, error) {
	content, err := text.SigningKey(path)
	if err != nil {
		return nil, err
	}
	s := &signer{}
	var first []byte // the first whsec_ line
	number := 0
	for line := range bytes.Lines(content) {
		number++
		encoded, prefixed := bytes.CutPrefix(bytes.TrimSpace(line), []byte(standardPrefix))
		key, valid := decodeKey(encoded)
		switch {
		case prefixed && valid:
			s.standard = append(s.standard, key)
			if first == nil {
				first = bytes.TrimSpace(line)
			}
		case prefixed && len(line) < len(content):
			return nil, fmt.Errorf("%s: line %d: %s must be followed by at least %d bytes in base64",
				path, number, standardPrefix, minSecret)
		default:
			s.plain = append(s.plain, line...)
		}
	}
	s.plain = bytes.TrimSpace(s.plain)
	if len(s.plain) == 0 && first != nil {
		s.plain = first
		return s, nil
	}
	if len(s.plain) < minSecret {
		return nil, fmt.Errorf("%s: the secret is %d bytes, the minimum is %d", path, len(s.plain), minSecret)
	}
	s.standard = append(s.standard, s.plain)
	if key, valid := decodeKey(s.plain); valid { // verifiers decode a secret even without the prefix
		s.standard = append(s.standard, key)
	}
	return s, nil
}

func decodeKey(encoded []byte) (key []byte, valid bool) {
	key, err := base64.StdEncoding.DecodeString(string(encoded))
	return key, err == nil && len(key) >= minSecret
}

// setHeaders signs the delivery with the given id and body.
func (s *signer) setHeaders(h http.Header, id string, at time.Time, body []byte) {
	timestamp := strconv.FormatInt(at.Unix(), 10)
	signatures := make([]string, len(s.standard))
	for i, key := range s.standard {
		signatures[i] = "v1," + base64.StdEncoding.EncodeToString(mac(key, id+"."+timestamp+".", body))
	}
	h.Set("Overtime-Signature", sign(s.plain, at, body))
	h.Set("Webhook-Id", id)
	h.Set("Webhook-Timestamp", timestamp)
	h.Set("Webhook-Signature", strings.Join(signatures, " "))
}

// sign returns the value of Overtime-Signature.
func sign(secret []byte, at time.Time, body []byte) string {
	t := strconv.FormatInt(at.Unix(), 10)
	return "t=" + t + ",v1=" + hex.EncodeToString(mac(secret, t+".", body))
}

func mac(key []byte, prefix string, body []byte) []byte {
	h := hmac.New(sha256.New, key)
	h.Write([]byte(prefix))
	h.Write(body)
	return h.Sum(nil)
}
