package files

import (
	"fmt"
	"os"
	"path/filepath"

	"github.com/overtime-server/overtime/cluster/internal/base/text"
	"github.com/overtime-server/overtime/netcode/token"
)

// SecretName is the file in the data folder that holds a single node's own key.
const SecretName = "secret"

// Value returns the value that a file holds; without a file, the one that is given.
func Value(path, given string) (string, error) {
	if path == "" {
		return given, nil
	}
	b, err := text.Secret(path)
	if err == nil && len(b) == 0 {
		err = fmt.Errorf("%s is empty", path)
	}
	return text.Value(string(b)), err
}

// Keys finds the keys that sign players' tokens: in the cluster's secret file, the node's own in its data folder, or one for this process where
// both names are empty.
func Keys(secretFile, data string) ([]token.Key, error) {
	switch {
	case secretFile != "":
		file, err := text.Read(secretFile)
		if err != nil {
			return nil, fmt.Errorf("secret file: %w", err)
		}
		keys, err := token.ParseKeys(text.Lines(file))
		if err != nil {
			return nil, fmt.Errorf("%s: %w (to create a key: head -c 32 /dev/urandom | base64)", secretFile, err)
		}
		return keys, nil
	case data != "":
		if err := os.MkdirAll(data, 0o700); err != nil {
			return nil, fmt.Errorf("--data: %w", err)
		}
		own := filepath.Join(data, SecretName)
		if _, err := os.Stat(own); err == nil { // an editor may have saved it since
			return Keys(own, "")
		}
		return token.LoadOrCreate(own)
	default:
		return []token.Key{token.GenerateKey()}, nil
	}
}

// GossipKeys derives what gossip is encrypted with from the cluster's keys.
func GossipKeys(keys []token.Key) (list [][]byte) {
	for _, k := range keys {
		list = append(list, k.Derive("gossip"))
	}
	return list
}
