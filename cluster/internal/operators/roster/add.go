package roster

import (
	"bytes"
	"crypto/rand"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"strings"

	"github.com/tailscale/hujson"

	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/cluster/internal/base/disk"
	"github.com/overtime-server/overtime/cluster/internal/base/text"
)

// NewKey returns a personal key. It begins like a token, so that the audit trail leaves it out wherever it is pasted.
func NewKey() string { return "o1k." + rand.Text() + rand.Text() }

// Add adds a person to a file of operators, which it makes if there is none. Comments in it are kept. With an empty
// key, the person signs in at the proxy. After an error, the file is as it was.
func Add(path, name string, role admin.Role, key string) error {
	if text.IsVariable(path) {
		return fmt.Errorf("%s is an environment variable: add the person to a file, and set it from that", path)
	}
	x := fileEntry{Role: role.String()}
	if key != "" {
		x.Key = fmt.Sprintf("%x", sha256.Sum256([]byte(key)))
	}
	return disk.Edit(path, 0o644, func() ([]byte, error) { // it has no secret, and the node may be another user
		content, err := text.Read(path)
		if errors.Is(err, os.ErrNotExist) || err == nil && len(bytes.TrimSpace(content)) == 0 {
			content, err = []byte("{}\n"), nil
		}
		if err != nil {
			return nil, err
		}
		if content, err = withPerson(content, name, x); err != nil {
			return nil, fmt.Errorf("%s: %w", path, err)
		}
		return content, nil
	})
}

// withPerson returns the text of a file with one more entry.
func withPerson(content []byte, name string, x fileEntry) ([]byte, error) {
	l, err := parse(content, nil)
	if err != nil {
		return nil, err
	}
	if other, taken := l.byName[fold(name)]; taken {
		return nil, fmt.Errorf("%.64q is in the file already: for a new key, delete the entry first", other.name)
	}
	if err := l.add(name, x); err != nil {
		return nil, fmt.Errorf("%.64q: %w", name, err)
	}
	root, err := hujson.Parse(append(bytes.TrimRight(content, " \t\n"), '\n'))
	if err != nil {
		return nil, err
	}
	entry, _ := json.Marshal(x) // it has only strings
	value, err := hujson.Parse(entry)
	if err != nil {
		return nil, err
	}
	appendMember(object(member(object(&root), "people")), name, value.Value, "  ")
	return root.Pack(), nil
}

// object returns a value that is an object, and makes one of null.
func object(v *hujson.Value) *hujson.Object {
	if _, ok := v.Value.(*hujson.Object); !ok {
		v.Value = &hujson.Object{}
	}
	return v.Value.(*hujson.Object)
}

// member returns a member of the file's outer object, and adds it if it is missing.
func member(o *hujson.Object, name string) *hujson.Value {
	for i := range o.Members {
		if strings.EqualFold(o.Members[i].Name.Value.(hujson.Literal).String(), name) { // as package json does
			return &o.Members[i].Value
		}
	}
	return appendMember(o, name, &hujson.Object{}, "")
}

// appendMember adds a member on a line of its own to an object that is indented so far. A comment after the last member
// stays with that one.
func appendMember(o *hujson.Object, name string, value hujson.ValueTrimmed, indent string) *hujson.Value {
	before := string(bytes.TrimRight(o.AfterExtra, " \t\n")) + "\n  " + indent
	o.Members = append(o.Members, hujson.ObjectMember{
		Name:  hujson.Value{BeforeExtra: hujson.Extra(before), Value: hujson.String(name)},
		Value: hujson.Value{BeforeExtra: hujson.Extra(" "), Value: value},
	})
	o.AfterExtra = hujson.Extra("\n" + indent)
	return &o.Members[len(o.Members)-1].Value
}
