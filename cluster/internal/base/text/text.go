// Package text reads what operators write: files and values that come from editors of all systems, from PowerShell, from Kubernetes and from
// env files. A byte-order mark, UTF-16, CRLF, blanks around a value and quotes that a shell would have taken away are no part of what was
// meant; what is no text is named. Everything that an operator may have saved or typed is read through this package.
package text

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"unicode/utf8"

	"github.com/tailscale/hujson"

	"github.com/overtime-server/overtime/game/textfile"
)

// maxFile is how many bytes a file may have: more than any certificate chain, and than all rules.
const maxFile = 4 << 20

// Read returns the text of a file in UTF-8, with line feeds only and no mark.
func Read(path string) ([]byte, error) {
	b, err := load(path)
	if err != nil {
		return nil, err
	}
	if b, err = textfile.Decode(b); err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	b = bytes.ReplaceAll(b, []byte("\r\n"), []byte("\n"))
	return bytes.ReplaceAll(b, []byte("\r"), []byte("\n")), nil
}

const variablePrefix = "env:"

var (
	variableName = regexp.MustCompile(`^[A-Z_][A-Z0-9_]*$`)

	// content matches JSON, PEM and keys in place of a path, which an error must not repeat.
	content = regexp.MustCompile(`^\{|^-----|\n|^[\w+/-]{20,}=$|(^|/)[[:alnum:]+_-]{30,}$`)
)

// IsVariable reports whether Read and Secret take a path for an environment variable: env:NAME, unless a file has that
// very name.
func IsVariable(path string) bool { return strings.HasPrefix(path, variablePrefix) && !exists(path) }

func load(path string) ([]byte, error) {
	if IsVariable(path) {
		name := path[len(variablePrefix):]
		if !variableName.MatchString(name) { // a shell may have put the secret in its place
			return nil, errors.New("env: must be followed by the name of a variable, in capitals and without $")
		}
		if value := Value(os.Getenv(name)); value != "" {
			return []byte(value), nil
		}
		return nil, fmt.Errorf("the environment variable %q is empty or not set", name)
	}
	f, err := os.Open(path)
	if err != nil && !errors.Is(err, os.ErrPermission) && content.MatchString(path) {
		return nil, errors.New("no such file; to give the text itself, put it into a variable, and write env:NAME")
	}
	if err != nil {
		return nil, err
	}
	defer f.Close()
	b, err := io.ReadAll(io.LimitReader(f, maxFile+1))
	if err == nil && len(b) > maxFile {
		err = fmt.Errorf("%s has more than %d bytes", path, maxFile)
	}
	return b, err
}

// Secret returns what is in a file with one secret, without blanks around it.
func Secret(path string) ([]byte, error) {
	b, err := Read(path)
	return bytes.TrimSpace(b), err
}

// SigningKey is Secret for a key whose every byte counts. Its line ends stay, and it may be random bytes.
func SigningKey(path string) ([]byte, error) {
	b, err := load(path)
	if err != nil {
		return nil, err
	}
	switch text, err := textfile.Decode(b); {
	case err == nil:
		b = text
	case utf8.Valid(b): // which random bytes are not
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return bytes.TrimSpace(b), nil
}

// Value returns what was meant by a value of a flag or a variable: without a mark, blanks or quotes around it.
func Value(s string) string {
	s = strings.TrimSpace(strings.TrimPrefix(s, "\ufeff"))
	if n := len(s); n >= 2 && s[0] == s[n-1] && (s[0] == '"' || s[0] == '\'') {
		s = strings.TrimSpace(s[1 : n-1])
	}
	return s
}

// Values returns a list of values, each as Value has it, without empty ones.
func Values(list []string) (clean []string) {
	for _, s := range list {
		if s = Value(s); s != "" {
			clean = append(clean, s)
		}
	}
	return clean
}

// Path returns the name of a file or folder as it was meant. A shell puts the user's own folder in place of ~ only where a word begins with it:
// not in --data=~/x, nor in an env file. What is there under the very name counts.
func Path(s string) string {
	s = Value(s)
	if below, ok := strings.CutPrefix(s, "~/"); ok {
		if home, err := os.UserHomeDir(); err == nil && !exists("~") {
			return filepath.Join(home, below)
		}
	}
	return s
}

func exists(path string) bool {
	_, err := os.Lstat(path)
	return err == nil
}

// Lines returns a list of values, one a line, as it was meant: without comments, which begin with #, and each as Value has it. Lines stay where they
// are, for messages that name them.
func Lines(b []byte) []byte {
	lines := strings.Split(string(b), "\n")
	for i, line := range lines {
		line, _, _ = strings.Cut(line, "#")
		lines[i] = Value(line)
	}
	return []byte(strings.Join(lines, "\n"))
}

// JSON returns JSON without comments and commas that nothing follows; everything stays in its line. What is no JSON is returned as it is: whoever
// reads it says what is wrong.
func JSON(b []byte) []byte {
	if plain, err := hujson.Standardize(append(bytes.Clone(b), '\n')); err == nil {
		return plain
	}
	return b
}
